import type { HostName, VmDescription } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import type { ProofWorld, SendTimes } from "./vlan-proof-capture.ts";
import type { TriedNic } from "./vlan-proof-place.ts";
import { factLimits } from "../limits.ts";

const limits = {
  /** Time for the VM's own answer, shortest time for the listeners to start, and maximum number of announcements. */
  vlanTimeoutMs: 700,
  vlanReadyMs: 25,
  vlanCalls: 200,
  /** First interval between announcements. It doubles with each of them. */
  vlanRepeatMs: 12,
} as const;

export interface TestedVm {
  readonly vm: VmDescription;
  readonly source: HostName;
  readonly target: HostName;
  readonly tried: readonly TriedNic[];
}

/**
 * Makes the VM send packets until `listen` ends, because slow logins delay the listeners. The VM answers the target's ARP probes, then QEMU sends reverse ARP.
 * libvirt marks the VM as tainted by the latter ("custom monitor control commands").
 */
export async function whileSendingProbes<T>(
  world: ProofWorld,
  called: TestedVm,
  signal: AbortSignal,
  listen: (sendTimes: SendTimes) => Promise<T>,
): Promise<T> {
  const done = new AbortController();
  const until = AbortSignal.any([signal, done.signal]);
  const unasked = new AbortController();
  const asking = tryRead(probeFrom(world, called, until)).then((isAsked) => {
    if (!isAsked.known || !isAsked.value) unasked.abort();
  });
  const sendTimes: number[] = [];
  const calling = tryRead(callVm(world, called, until, { unasked: unasked.signal, sendTimes }));
  try {
    return await listen(sendTimes);
  } finally {
    done.abort();
    await Promise.all([calling, asking]);
  }
}

async function callVm(
  world: ProofWorld,
  { vm, source }: TestedVm,
  until: AbortSignal,
  { unasked, sendTimes }: { readonly unasked: AbortSignal; readonly sendTimes: number[] },
): Promise<void> {
  const hypervisor = world.hypervisor(source);
  await world.clock.sleep(limits.vlanReadyMs, until);
  // A VM that received no probe will not answer.
  await tryRead(world.clock.sleep(limits.vlanTimeoutMs - limits.vlanReadyMs, AbortSignal.any([until, unasked])));
  for (let call = 0; call < limits.vlanCalls && !until.aborted; call += 1) {
    const startMs = world.clock.nowMs();
    // Waits for a running announcement, so that none is sent after the VM's migration.
    await hypervisor.announce(vm.id, world.clock.deadline(sharedLimits.questionMs), "once");
    sendTimes.push(startMs);
    await world.clock.sleep(Math.min(factLimits.vlanCallMs, limits.vlanRepeatMs * 2 ** call), until);
  }
}

/** The VM's answer to the ARP probes is captured at the uplink. @returns false if there was nothing to probe. */
async function probeFrom(
  world: ProofWorld,
  { vm, source, target, tried }: TestedVm,
  until: AbortSignal,
): Promise<boolean> {
  const bridges = [...new Set(tried.flatMap(({ there }) => (there.hasDevice ? [there.name] : [])))];
  const packets = world.packets(target);
  if (bridges.length === 0 || packets === undefined) return false;
  const addresses = (await world.hypervisor(source).guestAddresses(vm.id, until)).filter(
    (address) => !address.includes(":"),
  );
  await Promise.all(
    bridges.flatMap((bridge) => addresses.map(async (address) => await packets.sendArpProbes(bridge, address, until))),
  );
  return addresses.length > 0;
}
