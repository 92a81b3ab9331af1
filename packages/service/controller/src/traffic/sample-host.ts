/** Samples the VMs of one host, and compares the result with their counters. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostName, Rates, VmId, VmObservation } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { NicSample, SampledNic, World } from "@trunkline/ports";

const limits = {
  /** NICs of a host in one round. Each needs a tcpdump process. */
  nics: 24,
  /** Headers that a NIC should yield in one round. A flow with a tenth of its traffic then has a standard error of 5 %. */
  headers: 4_000,
  minBytesPerSample: 2 ** 10,
  /** The filter of the kernel calculates with 32 bits. No NIC is fast enough to reach this limit. */
  maxBytesPerSample: 2 ** 30,
  /** An empty sample of a VM with more traffic than this shows that sampling does not work. */
  missedBps: 1e6,
} as const;

export interface Guest extends Pick<VmObservation, "id" | "name" | "host" | "macs" | "txBps" | "rxBps" | "isLastSeen"> {
  /** For a guest of Proxmox VE: the node's end of each NIC, by MAC address. */
  readonly devices?: ReadonlyMap<string, string>;
}

export interface SampledVm {
  readonly counted: Rates;
  /** By MAC address. */
  readonly nics: ReadonlyMap<string, NicSample>;
}

export interface HostSampling {
  readonly world: Pick<World, "packets">;
  readonly seconds: number;
  /** NICs with the same value receive the same hellos. */
  readonly segmentOf: (mac: string) => string;
  /** The VM as it runs after the sample. */
  readonly current: (vm: VmId) => Guest | undefined | Promise<Guest | undefined>;
}

/**
 * Omits VMs beyond the limit of a round, and VMs that have left meanwhile.
 * @param waiting the VM that has waited longest first.
 */
export async function sampleHost(
  { world, seconds, segmentOf, current }: HostSampling,
  host: HostName,
  waiting: readonly Guest[],
  signal: AbortSignal,
): Promise<ReadonlyMap<VmId, Known<SampledVm>>> {
  const nics: (SampledNic & { readonly vm: Guest })[] = [];
  for (const vm of waiting) {
    if (nics.length > 0 && nics.length + vm.macs.length > limits.nics) break;
    const bytesPerSample = bytesPerSampleAt(trafficBps(vm), seconds);
    for (const mac of vm.macs.slice(0, limits.nics))
      nics.push({
        vm,
        mac,
        device: vm.devices?.get(mac),
        bytesPerSample,
        hearsHellos: nics.every((other) => segmentOf(other.mac) !== segmentOf(mac)),
      });
  }
  const answer = (await world.packets(host)?.sampleTraffic(nics, seconds, signal)) ?? unknown(noShell);
  if (!answer.known) return new Map(waiting.map(({ id }) => [id, answer]));
  const results = new Map<VmId, Known<SampledVm>>();
  for (const before of new Set(nics.map(({ vm }) => vm))) {
    const after = await current(before.id);
    const own = nics.flatMap(({ vm, mac }, at) =>
      vm === before ? [[mac, answer.value[at] ?? unknown("no answer")] as const] : [],
    );
    if (after?.host === host && after.txBps !== null) results.set(before.id, judged(before, after, own));
  }
  return results;
}

/** Returns the power of two that yields about the wanted number of headers at this rate. */
export function bytesPerSampleAt(bps: number, seconds: number): number {
  const wanted = 2 ** Math.round(Math.log2((bps * seconds) / 8 / limits.headers));
  return Math.min(limits.maxBytesPerSample, Math.max(limits.minBytesPerSample, wanted));
}

function judged(
  before: Guest,
  after: Guest,
  answers: readonly (readonly [string, Known<NicSample>])[],
): Known<SampledVm> {
  const nics = new Map<string, NicSample>();
  for (const [mac, answer] of answers) {
    if (!answer.known) return answer;
    nics.set(mac, answer.value);
  }
  const isEmpty = [...nics.values()].every(({ flows }) => flows.length === 0);
  if (isEmpty && Math.min(trafficBps(before), trafficBps(after)) > limits.missedBps)
    return unknown("the host counts traffic, but tcpdump saw no frame with the MAC addresses of the VM");
  return known({ counted: { sentBps: after.txBps ?? 0, receivedBps: after.rxBps ?? 0 }, nics });
}

const trafficBps = ({ txBps, rxBps }: Guest): number => (txBps ?? 0) + (rxBps ?? 0);
