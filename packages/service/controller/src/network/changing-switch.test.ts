import { checkMoves, indexFabric } from "@trunkline/fabric";
import type { SwitchAnswer } from "@trunkline/model";
import { expect, onTestFinished, test } from "vitest";
import { WatchedSwitch } from "../../../adapters/src/physical-switch/watched-switch.ts";
import type { WatchedReader } from "../../../adapters/src/physical-switch/watched-switch.ts";
import { systemClock } from "../../../adapters/src/system/system-clock.ts";
import { fabricOf, switchOf, worldOf } from "./linux-hosts.fixture.ts";
import type { Setup } from "./linux-hosts.fixture.ts";

const setups = { present: {}, missing: { vlans: { "sw/lag2": { 10: "tagged" } } } } satisfies Record<string, Setup>;

test.each([
  ["present", "missing", "quick", ["block"]],
  ["missing", "present", "quick", []],
  ["present", "missing", "slow", ["unknown"]],
  ["missing", "present", "slow", ["block"]],
] as const)("a VLAN was %s and is now %s: with a %s switch, the check finds %j", async (before, now, pace, found) => {
  const never = new Promise<never>(() => undefined);
  const answerOf = async (setup: Setup): Promise<SwitchAnswer> =>
    await Promise.resolve({ ...(switchOf(setup).answer as SwitchAnswer), remarks: [] });
  let answer = answerOf(setups[before]);
  const reader = { readPorts: async () => await answer, readMacs: async () => await never };
  const place = { name: "sw", address: "192.0.2.7", port: 22, login: "ssh" };
  const device = new WatchedSwitch(place, reader as unknown as WatchedReader, {
    clock: systemClock,
    timeoutMs: pace === "slow" ? 20 : 60_000,
  });
  onTestFinished(() => device.close());
  expect(await device.status(new AbortController().signal)).toMatchObject({ state: "answers" });

  answer = pace === "slow" ? never : answerOf(setups[now]);
  const fabric = await fabricOf({}, { ...worldOf({}), physicalSwitches: () => [device] });
  const verdicts = checkMoves(indexFabric(fabric), [{ endpoint: "web1", target: "kvm2" }])
    .filter(({ rule }) => rule === "vlan-path")
    .map(({ severity, certainty }) => (certainty === "yes" ? severity : "unknown"));
  expect([...new Set(verdicts)]).toEqual(found);
});
