import { loadFigureNames, loadFiguresOf } from "@trunkline/model";
import type { HostName, LoadSample, Snapshot, VmId } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { LinkRecord } from "../network/link-record.ts";
import { MigrationTraffic } from "../network/migration-traffic.ts";
import { hostLimits } from "./limits.ts";
import { LoadAverages } from "./load-averages.ts";
import { hostFiguresOf, vmFiguresOf } from "./load-figures.ts";
import type { DiskLatencyOf } from "./load-figures.ts";

/** Values per VM. NaN means unknown. */
const width = loadFigureNames.length;

interface Sample {
  readonly takenAt: string;
  /** The array may be too short for VMs that were added later. */
  readonly figures: Float32Array;
}

/** Keeps recent load samples of all VMs in typed arrays: about 3 KiB per VM. Objects would need ten times as much. */
class VmLoads {
  readonly #places = new Map<VmId, number>();
  readonly #free: number[] = [];
  /** Oldest first. */
  #samples: readonly Sample[] = [];

  add({ takenAt, vms }: Pick<Snapshot, "takenAt" | "vms">, latencyOf: DiskLatencyOf): void {
    for (const { id } of vms) if (!this.#places.has(id)) this.#places.set(id, this.#free.pop() ?? this.#places.size);
    const places = this.#places.size + this.#free.length;
    const figures = new Float32Array(places * width).fill(Number.NaN);
    const isSeen = new Uint8Array(places);
    for (const vm of vms) {
      const place = this.#places.get(vm.id) ?? 0;
      isSeen[place] = 1;
      // During a migration there are two copies of a VM, and only one runs.
      if (vm.power !== "running" || vm.isLastSeen) continue;
      const own = vmFiguresOf(vm, latencyOf);
      for (const [offset, name] of loadFigureNames.entries()) figures[place * width + offset] = own[name] ?? Number.NaN;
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
      return { at: takenAt, ...loadFiguresOf((name) => figure(loadFigureNames.indexOf(name))) };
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
  readonly links: LinkRecord;
  readonly averages: LoadAverages;
  readonly latencyOf: DiskLatencyOf;

  constructor(latencyOf: DiskLatencyOf = () => undefined, links = new LinkRecord(new MigrationTraffic())) {
    this.latencyOf = latencyOf;
    this.links = links;
    this.averages = new LoadAverages(latencyOf, links);
  }

  async watch(clock: Clock, snapshot: () => Snapshot, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.add(snapshot());
      await clock.sleep(limits.loadSampleMs, signal).catch(() => undefined);
    }
  }

  add({ takenAt, hosts, vms }: Snapshot): void {
    this.vms.add({ takenAt, vms }, this.latencyOf);
    const byHost = Map.groupBy(vms, ({ host }) => host);
    for (const host of hosts) {
      const samples = this.#samples.get(host.name) ?? [];
      samples.push({ at: takenAt, ...hostFiguresOf(host, byHost.get(host.name) ?? []) });
      this.#samples.set(host.name, samples.slice(-hostLimits.loadSamples));
    }
    const names = new Set(hosts.map(({ name }) => name));
    for (const name of this.#samples.keys()) if (!names.has(name)) this.#samples.delete(name);
  }

  /** Oldest first. */
  of(host: HostName): readonly LoadSample[] {
    return this.#samples.get(host) ?? [];
  }
}
