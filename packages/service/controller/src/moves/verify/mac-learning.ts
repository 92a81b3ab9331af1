/** Measures when the network learned the VM's new port. Polls the MAC table of each switch until it forwards the VM's address towards the target. */
import { carries, indexFabric, vlanReach } from "@trunkline/fabric";
import type { Fabric, PortVlans } from "@trunkline/fabric";
import { messageOf } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { TaggedVm } from "../../facts/network/evpn-moves.ts";

const limits = {
  /** Timeout for learning, and polling intervals for virtual and physical switches. */
  learnMs: 3_000,
  learnPauseMs: 10,
  latePauseMs: 50,
  physicalLearnPauseMs: 1_000,
} as const;

export interface Learning {
  /** Time until the last virtual switch had learned the VM's port; undefined if a switch did not learn it. */
  readonly learnedMs: number | undefined;
  readonly evidence: readonly CheckResult[];
}

interface Asked {
  readonly name: string;
  readonly portsOf: (mac: string, vlan: number, signal: AbortSignal) => Promise<readonly string[]>;
  readonly pauseMs: number;
  /** Physical switches are polled too rarely to measure when they learned. */
  readonly isPhysical: boolean;
}

interface Expectation {
  readonly device: Asked;
  readonly vlan: number;
  readonly mac: string;
  readonly port: string;
}

export async function watchLearning(
  world: World,
  fabric: Fabric,
  vm: TaggedVm,
  target: string,
  signal: AbortSignal,
): Promise<Learning> {
  const startedMs = world.clock.nowMs();
  const expectations = expectationsOf(world, fabric, vm, target);
  const results = await Promise.all(
    expectations.map(async (expectation) => await learn(world, expectation, startedMs, signal)),
  );
  const evidence = results.map((result) => result.check);
  const times = results.flatMap((result, at) =>
    expectations[at]?.device.isPhysical === true ? [] : [result.learnedMs],
  );
  const all = times.length > 0 && times.every((time) => time !== undefined);
  return { learnedMs: all ? Math.max(...times) : undefined, evidence };
}

function expectationsOf(world: World, fabric: Fabric, vm: TaggedVm, target: string): readonly Expectation[] {
  const index = indexFabric(fabric);
  const readable = readableSwitches(world).filter(({ name }) => name !== target);
  return vm.nics.flatMap((nic) =>
    nic.vlans.flatMap((vlan) =>
      readable.flatMap((device): Expectation[] => {
        const reach = vlanReach(index, vlan, device.name, target);
        const next = reach.kind === "disconnected" ? undefined : reach.path[1];
        // Parallel links may carry different VLANs.
        const link = index
          .linksOf(device.name)
          .find(({ near, far }) => far.device === next && mayCarry(index.port(near)?.vlans, vlan));
        return link === undefined ? [] : [{ device, vlan, mac: nic.mac, port: link.near.port }];
      }),
    ),
  );
}

const mayCarry = (vlans: PortVlans | undefined, vlan: number): boolean =>
  vlans === undefined || carries(vlans, vlan) !== "no";

function readableSwitches(world: World): readonly Asked[] {
  const virtual = world
    .virtualSwitches()
    .filter(({ canReadMacTable }) => canReadMacTable)
    .map((device): Asked => ({
      name: device.name,
      portsOf: async (mac, vlan, signal) =>
        (await device.macTable(signal)).flatMap((entry) =>
          entry.mac === mac && entry.vlan === vlan ? entry.port : [],
        ),
      pauseMs: limits.learnPauseMs,
      isPhysical: false,
    }));
  const physical = (world.physicalSwitches?.() ?? []).map((device): Asked => ({
    name: device.name,
    portsOf: async (mac, vlan, signal) => await device.portsOf(mac, vlan, signal),
    pauseMs: limits.physicalLearnPauseMs,
    isPhysical: true,
  }));
  return [...virtual, ...physical];
}

async function learn(
  world: World,
  { device, vlan, mac, port }: Expectation,
  startedMs: number,
  caller: AbortSignal,
): Promise<{ learnedMs: number | undefined; check: CheckResult }> {
  // Physical switches may answer slowly.
  const signal = device.isPhysical ? AbortSignal.any([caller, world.clock.deadline(limits.learnMs)]) : caller;
  const rule = "switch-learned";
  const subject = `${device.name}/${port}`;
  let seen: readonly string[] = [];
  while (world.clock.nowMs() - startedMs < limits.learnMs) {
    try {
      seen = await device.portsOf(mac, vlan, signal);
    } catch (error) {
      const isLate = signal.aborted && !caller.aborted;
      const why = isLate ? `it did not answer within ${limits.learnMs / 1000} s` : messageOf(error);
      const message = `it is unknown whether ${device.name} has learned the new port of ${mac}: ${why}`;
      return { learnedMs: undefined, check: { rule, severity: "unknown", subject, message } };
    }
    if (seen.includes(port)) {
      const learnedMs = Math.round(world.clock.nowMs() - startedMs);
      const message = `${device.name} forwards ${mac} in VLAN ${vlan} to ${port}, ${learnedMs} ms after the guest resumed`;
      return { learnedMs, check: { rule, severity: "pass", subject, message } };
    }
    const waitedMs = world.clock.nowMs() - startedMs;
    // Each look reads the whole table, so a switch that is late is asked less often.
    await world.clock.sleep(Math.max(device.pauseMs, Math.min(limits.latePauseMs, waitedMs)), caller);
  }
  const message = `${device.name} forwards ${mac} in VLAN ${vlan} to ${seen[0] ?? "no port"} instead of ${port}`;
  const fix = `make the VM announce its address again: virsh qemu-monitor-command --hmp VM announce_self`;
  return { learnedMs: undefined, check: { rule, severity: "warn", subject, message, fix } };
}
