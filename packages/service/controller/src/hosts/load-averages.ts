/** Sums the samples of the current slot of 15 minutes, for its averages and peaks. */
import { setImmediate as turn } from "node:timers/promises";
import { loadFigureNames, loadFiguresOf, loadGrains } from "@trunkline/model";
import type {
  HostName,
  LoadFigureName,
  LoadFigures,
  SlotLoad,
  Snapshot,
  TimedLoad,
  VmId,
  VmObservation,
} from "@trunkline/model";
import type { LoadAverage, LoadSubject } from "@trunkline/ports";
import type { LinkRecord } from "../network/link-record.ts";
import { hostFiguresOf, vmFiguresOf } from "./load-figures.ts";
import type { DiskLatencyOf } from "./load-figures.ts";

const limits = {
  vmsPerTurn: 2_000,
} as const;

/** The sum, the number of samples and the maximum of each figure, in the order of `loadFigureNames`. */
type Sums = Float64Array;
const sumsOfFigure = 3;

export interface ClosedSlot {
  readonly startMs: number;
  readonly loads: readonly LoadAverage[];
}

export class LoadAverages {
  readonly #latencyOf: DiskLatencyOf;
  readonly #links: LinkRecord;
  readonly #hosts = new Map<HostName, Sums>();
  readonly #vms = new Map<VmId, Sums>();
  #startMs: number | undefined;

  constructor(latencyOf: DiskLatencyOf, links: LinkRecord) {
    this.#latencyOf = latencyOf;
    this.#links = links;
  }

  /** @returns the previous slot, if this is the first sample of a new one. */
  async add(snapshot: Snapshot, now: string): Promise<ClosedSlot | undefined> {
    const { slotMs } = loadGrains.day;
    const startMs = Math.floor(Date.parse(now) / slotMs) * slotMs;
    const closed = this.#startMs === startMs ? undefined : this.close(now, false);
    this.#startMs = startMs;
    const byHost = new Map<HostName, VmObservation[]>(snapshot.hosts.map(({ name }) => [name, []]));
    for (const [index, vm] of snapshot.vms.entries()) {
      if (index % limits.vmsPerTurn === 0) await turn();
      byHost.get(vm.host)?.push(vm);
      if (vm.power === "running" && !vm.isLastSeen) count(this.#vms, vm.id, vmFiguresOf(vm, this.#latencyOf));
    }
    for (const host of snapshot.hosts) count(this.#hosts, host.name, hostFiguresOf(host, byHost.get(host.name) ?? []));
    return closed;
  }

  /** @param isLast no slot follows, because the controller stops. */
  close(now: string, isLast: boolean): ClosedSlot | undefined {
    const startMs = this.#startMs;
    if (startMs === undefined) return undefined;
    const loads = [
      ...[...this.#hosts].map(([host, sums]) => ({ of: { host }, ...loadOf(sums) })),
      ...[...this.#vms].map(([vm, sums]) => ({ of: { vm }, ...loadOf(sums) })),
      ...[...this.#links.closeSlots(Date.parse(now), isLast)].map(([link, load]) => ({ of: { link }, ...load })),
    ];
    this.#hosts.clear();
    this.#vms.clear();
    this.#startMs = undefined;
    return { startMs, loads };
  }

  /** The part of the current slot that has passed. */
  openSlotOf(subject: LoadSubject, now: string): TimedLoad | undefined {
    if (this.#startMs === undefined) return undefined;
    const sums =
      "host" in subject ? this.#hosts.get(subject.host) : "vm" in subject ? this.#vms.get(subject.vm) : undefined;
    const load = "link" in subject ? this.#links.openSlotOf(subject.link, Date.parse(now)) : sums && loadOf(sums);
    return load && { at: new Date(this.#startMs).toISOString(), ...load };
  }
}

function count<Key>(all: Map<Key, Sums>, key: Key, figures: LoadFigures): void {
  let sums = all.get(key);
  if (sums === undefined) all.set(key, (sums = new Float64Array(sumsOfFigure * loadFigureNames.length)));
  for (const [index, name] of loadFigureNames.entries()) {
    const [value = null, first] = [figures[name], index * sumsOfFigure];
    if (value === null) continue;
    sums[first] = (sums[first] ?? 0) + value;
    sums[first + 1] = (sums[first + 1] ?? 0) + 1;
    sums[first + 2] = Math.max(sums[first + 2] ?? 0, value);
  }
}

function loadOf(sums: Sums): SlotLoad {
  const figure = (name: LoadFigureName, of: "mean" | "peak"): number | null => {
    const first = loadFigureNames.indexOf(name) * sumsOfFigure;
    const [sum = 0, samples = 0, peak = 0] = [sums[first], sums[first + 1], sums[first + 2]];
    if (samples === 0) return null;
    return of === "mean" ? sum / samples : peak;
  };
  return { ...loadFiguresOf((name) => figure(name, "mean")), peak: loadFiguresOf((name) => figure(name, "peak")) };
}
