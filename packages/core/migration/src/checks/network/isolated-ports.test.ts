import type { CheckResult } from "@trunkline/model";
import { expect, it } from "vitest";
import { checkMove } from "../checks.ts";
import { facts } from "../facts.fixture.ts";
import { withoutChangesToGuest } from "../own-risks.ts";

/** @param isolatedPorts undefined if the source does not list its devices. */
function isolation(isIsolated: boolean, isolatedPorts: readonly string[] | undefined): readonly CheckResult[] {
  const usual = facts();
  const nics = usual.vm.nics.map((nic) => ({ ...nic, port: "vnet0", isIsolated }));
  const bridges = isolatedPorts && usual.sourceNetworking.bridges.map((bridge) => ({ ...bridge, isolatedPorts }));
  const sourceNetworking = { ...usual.sourceNetworking, bridges: bridges ?? [] };
  return checkMove({ ...usual, vm: { ...usual.vm, nics }, sourceNetworking }).filter(
    ({ rule }) => rule === "isolated-ports",
  );
}

it.each([
  ["with an isolated neighbour", true, ["vnet0", "vnet1"], ["warn"]],
  ["that only the kernel reports", false, ["vnet0", "vnet1"], ["warn"]],
  ["whose neighbours are unknown", true, undefined, ["unknown"]],
  ["that is the only isolated one", true, ["vnet0"], []],
  ["that is not isolated", false, ["vnet1", "vnet2"], []],
] as const)("a port %s", (_, isIsolated, ports, severities) => {
  expect(isolation(isIsolated, ports).map(({ severity }) => severity)).toEqual(severities);
});

it.each([
  ["host-device", "warn", "block"],
  ["host-file", "warn", "block"],
  ["network-filter", "warn", "block"],
  ["network-filter", "unknown", "block"],
  ["shared-memory", "warn", "block"],
  ["isolated-ports", "unknown", "block"],
  ["isolated-ports", "warn", "warn"],
  ["host-device", "pass", "pass"],
  ["cpu-pinning", "warn", "warn"],
] as const)("for automation, %s with %s becomes %s", (rule, severity, expected) => {
  expect(withoutChangesToGuest([{ rule, severity, subject: "web", message: "so" }])[0]?.severity).toBe(expected);
});
