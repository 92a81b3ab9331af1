/** Samples the VMs and containers of a Proxmox node. The counters of their devices take the place of libvirt's. */
import { unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostName, ManagerReading, PhysicalPortCounters, VmId } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { sampleHost } from "./sample-host.ts";
import type { Guest, HostSampling, SampledVm } from "./sample-host.ts";
import { withoutLogin } from "../knowledge/tested-clusters.ts";

/** Time over which the traffic is counted before a sample, to choose how many packets it reads. */
const estimateMs = 1_000;

/** The names of the devices are those of qemu-server and pve-container, such as tap100i0 for net0 of VM 100. */
export const nodeGuests = ({ vms }: ManagerReading): readonly Guest[] =>
  vms.flatMap(({ id, key, name, host, power, nics, isContainer }) => {
    const prefix = `${isContainer === true ? "veth" : "tap"}${key}i`;
    const devices = new Map(
      nics.flatMap((nic) =>
        nic.mac === undefined || !/^net\d+$/.test(nic.name)
          ? []
          : [[nic.mac, nic.name.replace("net", prefix)] as const],
      ),
    );
    const guest = { id, name, host, macs: [...devices.keys()], devices, txBps: null, rxBps: null, isLastSeen: false };
    return power === "running" && devices.size > 0 ? [guest] : [];
  });

interface Counted {
  readonly atMs: number;
  readonly devices: ReadonlyMap<string, PhysicalPortCounters>;
}

export async function sampleNode(
  sampling: HostSampling & { readonly world: Pick<World, "network" | "clock"> },
  host: HostName,
  waiting: readonly Guest[],
  signal: AbortSignal,
): Promise<ReadonlyMap<VmId, Known<SampledVm>>> {
  const { world, current } = sampling;
  const failed = (why: string) => new Map(waiting.map(({ id }) => [id, unknown(why)]));
  const reader = world.network(host);
  if (reader === undefined) return failed(withoutLogin(host));
  const count = async (): Promise<Counted> => {
    const counters = await reader.counters(signal);
    return { atMs: world.clock.nowMs(), devices: new Map(counters.map((one) => [one.port, one])) };
  };
  const sample = async (): Promise<ReadonlyMap<VmId, Known<SampledVm>>> => {
    const first = await count();
    await world.clock.sleep(estimateMs, signal);
    const start = await count();
    let end: Promise<Counted> | undefined;
    const afterwards = async (vm: VmId): Promise<Guest | undefined> => {
      const guest = await current(vm);
      return guest && withRates(guest, start, await (end ??= count()));
    };
    const guests = waiting.map((guest) => withRates(guest, first, start));
    return await sampleHost({ ...sampling, current: afterwards }, host, guests, signal);
  };
  const result = await tryRead(sample());
  return result.known ? result.value : failed(result.why);
}

/** A device receives what its guest sends. One that is missing counts nothing, and its sample gives the reason. */
function withRates(guest: Guest, from: Counted, to: Counted): Guest {
  const bpsOf = (field: "receivedBytes" | "sentBytes"): number => {
    const bytes = [...(guest.devices?.values() ?? [])].map((device) =>
      Math.max(0, (to.devices.get(device)?.[field] ?? 0) - (from.devices.get(device)?.[field] ?? Infinity)),
    );
    return (8_000 * bytes.reduce((sum, one) => sum + one, 0)) / Math.max(1, to.atMs - from.atMs);
  };
  return { ...guest, txBps: bpsOf("receivedBytes"), rxBps: bpsOf("sentBytes") };
}
