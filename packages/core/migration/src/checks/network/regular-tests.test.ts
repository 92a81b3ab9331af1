import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { reachOf, withObservation } from "../../matrix/observations.ts";
import type { Observation } from "../../matrix/observations.ts";
import { facts } from "../facts.fixture.ts";
import { unknown } from "../known.ts";
import { knownProblemsOfTarget } from "./regular-tests.ts";
import type { RegularTests } from "./regular-tests.ts";

const [h1, h2, h3] = [hostName("h1"), hostName("h2"), hostName("h3")];
const gap: Observation = {
  network: "lan",
  host: h2,
  peers: [h1, h3],
  by: "cluster",
  state: "missing",
  message: "lost",
  testedAt: "2027-01-01T00:00:00Z",
  isCertain: true,
};
const works: Observation = { ...gap, state: "ok" };
const heard: Observation = { ...works, by: "vm", peers: [h1], testedAt: "2027-01-01T00:01:00Z" };
const failed = { sourceHost: unknown("h1 does not answer") };

const testsWith = (found: readonly Observation[], isOfMigrations = false): RegularTests => ({
  hostChecks: new Map(),
  networks: {
    reach: (id, _host, question) =>
      (id === "migration") === isOfMigrations
        ? reachOf(
            found.map((one) => ({ ...one, order: Date.parse(one.testedAt) })).reduce(withObservation, []),
            question,
          )
        : undefined,
  },
});

test.each<[string, object, Observation[], string[]]>([
  ["a healthy target", {}, [works], []],
  ["a gap, and no packet of the VM", {}, [gap], ["block"]],
  ["a gap that packets of the VM disprove", {}, [gap, heard], []],
  ["a gap after the packets of a VM whose host has failed", failed, [{ ...heard, testedAt: "2026" }, gap], ["block"]],
  ["a gap that may be that of the failed source", failed, [{ ...gap, isCertain: false }], ["warn"]],
  ["two hosts on the same side of a gap", {}, [{ ...gap, peers: [h3] }, heard], []],
])("%s", (_, change, observations, severities) => {
  const found = knownProblemsOfTarget(facts({ vlanProofs: [], ...change }), [], testsWith(observations));
  expect(found.map(({ severity }) => severity)).toEqual(severities);
});

test.each([
  ["unknown", 1],
  ["pass", 0],
] as const)("closed migration ports hold while the dry run's own result is %s", (severity, count) => {
  const current = [{ rule: "migration-network", severity, subject: "h1 to h2", message: "" }] as const;
  expect(knownProblemsOfTarget(facts(), current, testsWith([gap], true))).toHaveLength(count);
});
