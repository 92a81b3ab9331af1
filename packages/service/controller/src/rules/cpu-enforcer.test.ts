import { expect, onTestFinished, test } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { CpuControl, ResourcePool, VmObservation } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { Hypervisor } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { CpuEnforcer } from "./cpu-enforcer.ts";

const idOf = (digit: string) => vmId(digit.repeat(32));
const usual = { shares: "normal", reservation: 0, limit: null } as const;
const running = (name: string, cpuUsedRatio: number, host = "h1") =>
  ({
    id: idOf(name),
    name,
    host: hostName(host),
    power: "running",
    vcpus: 1,
    cpuUsedRatio,
    isLastSeen: false,
  }) as VmObservation;
const poolOf = (...names: readonly string[]): ResourcePool => ({
  name: "small",
  parent: null,
  isExpandable: true,
  cpu: { ...usual, limit: 1 },
  memory: usual,
  vms: names.map((name) => ({ id: idOf(name), name, cpu: usual, memory: usual })),
});

function start(enforceCpu: boolean) {
  const clock = new VirtualClock();
  const state = {
    enforceCpu,
    pools: [poolOf("a", "b")],
    vms: [running("a", 0), running("b", 1)],
    refusal: "",
    migrating: "",
  };
  const calls: string[] = [];
  const hypervisor = (host: string) =>
    ({
      controlCpu: async (vm: string, control: CpuControl | null) => {
        if (state.refusal !== "") throw new Error(state.refusal);
        calls.push(`${vm[0]} on ${host}: ${control?.limitThreads ?? "restored"}`);
      },
    }) as unknown as Hypervisor;
  const enforcer = new CpuEnforcer({
    whyPassive: () => null,
    world: { clock, hypervisor },
    snapshot: () => state,
    pools: () => state.pools,
    isMigrating: (vm) => vm[0] === state.migrating,
    settings: state,
    log: silentLog,
  });
  const stopped = new AbortController();
  onTestFinished(() => stopped.abort());
  enforcer.watch(stopped.signal);
  const callsWithin = async (ms = 5_000): Promise<readonly string[]> => (await clock.pass(ms), calls.splice(0));
  const states = () => [...(enforcer.statuses()?.values() ?? [])].map((one) => one.why ?? one.state);
  return { state, enforcer, callsWithin, states };
}

test("limits are set once, lowered before others are raised, and restored when a VM leaves the pool", async () => {
  const { state, callsWithin, states } = start(true);
  expect(await callsWithin()).toEqual(["a on h1: 0.1", "b on h1: 0.9"]);
  expect(await callsWithin()).toEqual([]);
  state.vms = [running("a", 1), running("b", 0)];
  expect(states()).toEqual(["pending", "pending"]);
  expect(await callsWithin()).toEqual(["b on h1: 0.1", "a on h1: 0.9"]);
  expect(states()).toEqual(["applied", "applied"]);
  state.pools = [];
  expect(await callsWithin()).toEqual(["a on h1: restored", "b on h1: restored"]);
  expect(await callsWithin(600_000)).toEqual([]);
});

test("limits are set again after a restart, and after a migration but not during it", async () => {
  const { state, enforcer, callsWithin } = start(true);
  await callsWithin();
  enforcer.heard({ kind: "started", vm: idOf("a"), byMigration: false });
  expect(await callsWithin()).toEqual(["a on h1: 0.1"]);
  Object.assign(state, { migrating: "b", vms: [running("a", 0), running("b", 1, "h2")] });
  expect(await callsWithin()).toEqual([]);
  state.migrating = "";
  expect(await callsWithin()).toEqual(["b on h2: 0.9"]);
});

test("a refusal is shown and retried", async () => {
  const { state, callsWithin, states } = start(false);
  expect(await callsWithin()).toEqual(["a on h1: restored", "b on h1: restored"]);
  expect(states()).toEqual([]);
  Object.assign(state, { enforceCpu: true, refusal: "no cgroups" });
  await callsWithin();
  expect(states()).toEqual(["no cgroups", "no cgroups"]);
  state.refusal = "";
  await callsWithin(60_000);
  expect(states()).toEqual(["applied", "applied"]);
});
