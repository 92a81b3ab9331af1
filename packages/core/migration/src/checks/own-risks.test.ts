import { isBlocked } from "@trunkline/model";
import { expect, test } from "vitest";
import { checkMove } from "./checks.ts";
import { fabric, facts } from "./facts.fixture.ts";
import { heldBlocks } from "./held-blocks.ts";
import { known } from "./known.ts";
import { withoutOptionalRisks } from "./own-risks.ts";

const unread = { kind: "unknown", why: "no OVSDB" } as const;
const heard = [{ mac: "52:54:00:00:00:01", bridge: "br0", vlan: 10, uplink: "uplink", isHeard: known(true) }];

test.each([
  ["all ports are known", {}, false],
  ["only the target's port is unknown", { fabric: fabric({ "sw1/p2": unread }) }, true],
  ["packets pass the target's unknown port", { fabric: fabric({ "sw1/p2": unread }), vlanProofs: heard }, false],
  ["the ports of both hosts are unknown", { fabric: fabric({ "sw1/p1": unread, "sw1/p2": unread }) }, false],
])("an optional migration when %s", (_name, change, isRefused) => {
  const given = facts(change);
  const checks = checkMove(given).filter(({ rule }) => rule.startsWith("vlan-"));
  expect(isBlocked(checks)).toBe(false);
  expect(isBlocked(withoutOptionalRisks(given, checks))).toBe(isRefused);
});

test("a risk that load balancing refused does not block a later migration by a user", () => {
  const given = facts({ fabric: fabric({ "h2/uplink": unread }) });
  const doubts = checkMove(given).filter(({ rule }) => rule === "vlan-trunked");
  const blind = {
    ...given,
    targetNetworking: { ...given.targetNetworking, bridges: [], unread: { linux: "no shell" } },
  };
  const at = "2026-01-01T00:00:00Z";
  const refused = withoutOptionalRisks(given, doubts);
  const proven = doubts.map((check) => ({ ...check, severity: "block" as const }));
  expect(isBlocked(refused)).toBe(true);
  expect(heldBlocks(blind, doubts, { at, checks: refused })).toEqual([]);
  expect(heldBlocks(blind, doubts, { at, checks: proven })).toHaveLength(proven.length);
});
