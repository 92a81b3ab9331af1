import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import type { NetworkTest } from "../../matrix/used-networks.ts";
import { facts, nic } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import { knownProblemsOfTarget } from "./regular-tests.ts";

const gap: NetworkTest = {
  state: "missing",
  message: "lost",
  testedAt: "2027-01-01T00:00:00Z",
  group: hostName("h2"),
  isCertain: true,
};
const works: NetworkTest = { ...gap, state: "ok", group: hostName("h1") };
const heard = { vlanProofs: [{ mac: nic().mac, bridge: "br0", isHeard: known(true) }] };
const failed = { sourceHost: unknown("h1 does not answer") };

test.each([
  ["a healthy target", {}, works, works, []],
  ["a gap, and no packet of the VM", {}, works, gap, ["block"]],
  ["a gap that packets of the VM disprove", heard, works, gap, []],
  ["a gap, and an earlier packet before the source failed", { ...heard, ...failed }, works, gap, ["block"]],
  ["a gap that may be that of the failed source", failed, works, { ...gap, isCertain: false }, ["warn"]],
  ["two hosts on the same side of a gap", {}, gap, gap, []],
])("%s", (_, change, onSource, onTarget, severities) => {
  const networkTest = (host: string, id: string) =>
    id === "migration" ? undefined : host === "h1" ? onSource : onTarget;
  const found = knownProblemsOfTarget(facts({ vlanProofs: [], ...change }), [], { readiness: new Map(), networkTest });
  expect(found.map(({ severity }) => severity)).toEqual(severities);
});

test.each([
  ["unknown", 1],
  ["pass", 0],
] as const)("closed migration ports hold while the dry run's own result is %s", (severity, count) => {
  const networkTest = (_: string, id: string) => (id === "migration" ? gap : undefined);
  const current = [{ rule: "migration-network", severity, subject: "h1 to h2", message: "" }] as const;
  expect(knownProblemsOfTarget(facts(), current, { readiness: new Map(), networkTest })).toHaveLength(count);
});
