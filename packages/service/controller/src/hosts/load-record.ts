import type {
  HostName,
  HostObservation,
  LoadSample,
  NetworkLink,
  Snapshot,
  VmObservation,
  VmId,
} from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { hostLimits } from "./limits.ts";
import { endName, linkId } from "@trunkline/fabric";

/** Values per VM: processor, memory, received, sent. NaN means unknown. */
const width = 4;

interface Sample {
  readonly takenAt: string;
  /** The array may be too short for VMs that were added later. */
  readonly figures: Float32Array;
}

/** Keeps recent load samples of all VMs in typed arrays: about 2 KiB per VM. Objects would need ten times as much. */
class VmLoads {
  readonly #places = new Map<VmId, number>();
  readonly #free: number[] = [];
  /** Oldest first. */
  #samples: readonly Sample[] = [];

  add({ takenAt, vms }: Pick<Snapshot, "takenAt" | "vms">): void {
    for (const { id } of vms) if (!this.#places.has(id)) this.#places.set(id, this.#free.pop() ?? this.#places.size);
    const places = this.#places.size + this.#free.length;
    const figures = new Float32Array(places * width).fill(Number.NaN);
    const isSeen = new Uint8Array(places);
    for (const { id, power, isLastSeen, cpuUsedRatio, memoryInUseMiB, memoryMiB, rxBps, txBps } of vms) {
      const place = this.#places.get(id) ?? 0;
      isSeen[place] = 1;
      // During a migration there are two copies of a VM, and only one runs.
      if (power !== "running" || isLastSeen) continue;
      const first = place * width;
      figures[first] = cpuUsedRatio ?? Number.NaN;
      figures[first + 1] = memoryInUseMiB === null ? Number.NaN : memoryInUseMiB / Math.max(1, memoryMiB);
      figures[first + 2] = rxBps ?? Number.NaN;
      figures[first + 3] = txBps ?? Number.NaN;
    }
    this.#samples = [...this.#samples, { takenAt, figures }].slice(-hostLimits.vmLoadSamples);
    for (const [id, place] of this.#places) if (isSeen[place] === 0) this.#forget(id, place);
  }

  of(vm: VmId): readonly LoadSample[] {
    const place = this.#places.get(vm);
    if (place === undefined) return [];
    const samples = this.#samples.map(({ takenAt, figures }): LoadSample => {
      const figure = (offset: number): number | null => {
        const value = figures[place * width + offset] ?? Number.NaN;
        return Number.isNaN(value) ? null : value;
      };
      return { at: takenAt, cpuRatio: figure(0), memoryRatio: figure(1), rxBps: figure(2), txBps: figure(3) };
    });
    const first = samples.findIndex((sample) => Object.values(sample).filter((value) => value !== null).length > 1);
    return first === -1 ? [] : samples.slice(first);
  }

  /** Clears the samples, because another VM will reuse the position. */
  #forget(vm: VmId, place: number): void {
    this.#places.delete(vm);
    this.#free.push(place);
    for (const { figures } of this.#samples) figures.fill(Number.NaN, place * width, (place + 1) * width);
  }
}

const limits = {
  /** Interval between samples. */
  loadSampleMs: 15_000,
} as const;

export class LoadRecord {
  readonly vms = new VmLoads();
  readonly #samples = new Map<HostName, LoadSample[]>();

  #links = new Map<string, readonly LoadSample[]>();

  async watch(clock: Clock, snapshot: () => Snapshot, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.add(snapshot());
      await clock.sleep(limits.loadSampleMs, signal).catch(() => undefined);
    }
  }

  add({ takenAt, hosts, vms, links = [] }: Snapshot): void {
    this.#links = new Map(
      links.map((link) => [
        linkId(link),
        [...this.ofLink(linkId(link)), linkSampleOf(takenAt, link)].slice(-hostLimits.loadSamples),
      ]),
    );
    this.vms.add({ takenAt, vms });
    const byHost = Map.groupBy(vms, ({ host }) => host);
    for (const host of hosts) {
      const samples = this.#samples.get(host.name) ?? [];
      samples.push(hostSampleOf(takenAt, host, byHost.get(host.name) ?? []));
      this.#samples.set(host.name, samples.slice(-hostLimits.loadSamples));
    }
    const names = new Set(hosts.map(({ name }) => name));
    for (const name of this.#samples.keys()) if (!names.has(name)) this.#samples.delete(name);
  }

  /** Oldest first. */
  of(host: HostName): readonly LoadSample[] {
    return this.#samples.get(host) ?? [];
  }

  ofLink(link: string): readonly LoadSample[] {
    return this.#links.get(link) ?? [];
  }
}

/** `txBps` leaves the end that the link's ID names first, because either end may report the link. */
export function linkSampleOf(at: string, { a, b, measured }: NetworkLink): LoadSample {
  const { fromABps = null, fromBBps = null } = measured ?? {};
  const [txBps, rxBps] = endName(a) < endName(b) ? [fromABps, fromBBps] : [fromBBps, fromABps];
  return { at, cpuRatio: null, memoryRatio: null, rxBps, txBps };
}

export function hostSampleOf(
  at: string,
  { reach, figures }: HostObservation,
  vms: readonly VmObservation[],
): LoadSample {
  if (reach.kind !== "up" || figures === null)
    return { at, cpuRatio: null, memoryRatio: null, rxBps: null, txBps: null };
  const { cpuUsedRatio, memoryMiB, memoryFreeMiB } = figures;
  return {
    at,
    cpuRatio: cpuUsedRatio,
    memoryRatio: memoryMiB === 0 ? null : 1 - memoryFreeMiB / memoryMiB,
    rxBps: sumOf(vms.map(({ rxBps }) => rxBps)),
    txBps: sumOf(vms.map(({ txBps }) => txBps)),
  };
}

/** Null if no value is known. 0 for a host without VMs. */
function sumOf(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return values.length > 0 && known.length === 0 ? null : known.reduce((sum, value) => sum + value, 0);
}
