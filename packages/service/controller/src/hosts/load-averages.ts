import { setImmediate as turn } from "node:timers/promises";
import { loadGrains } from "@trunkline/model";
import type { HostName, LoadSample, Snapshot, VmId, VmObservation } from "@trunkline/model";
import type { LoadAverage, LoadHistory, LoadSubject } from "@trunkline/ports";
import { hostSampleOf, linkSampleOf } from "./load-record.ts";
import { linkId } from "@trunkline/fabric";

const limits = {
  vmsPerTurn: 2_000,
} as const;

/** Sum and number of samples for processor, memory, received and sent traffic. */
type Sums = number[];

export class LoadAverages {
  readonly #history: LoadHistory;
  readonly #onFailure: (error: unknown) => void;
  readonly #hosts = new Map<HostName, Sums>();
  readonly #vms = new Map<VmId, Sums>();
  readonly #links = new Map<string, Sums>();
  #startMs: number | undefined;

  constructor(history: LoadHistory, onFailure: (error: unknown) => void) {
    this.#history = history;
    this.#onFailure = onFailure;
  }

  /** The first sample of a new slot writes the averages of the previous one. */
  async add(snapshot: Snapshot): Promise<void> {
    const { slotMs } = loadGrains.day;
    const startMs = Math.floor(Date.parse(snapshot.takenAt) / slotMs) * slotMs;
    const before = this.#startMs;
    this.#startMs = startMs;
    if (before !== undefined && before !== startMs) await this.#write(before);
    const byHost = new Map<HostName, VmObservation[]>(snapshot.hosts.map(({ name }) => [name, []]));
    for (const [index, vm] of snapshot.vms.entries()) {
      if (index % limits.vmsPerTurn === 0) await turn();
      byHost.get(vm.host)?.push(vm);
      if (vm.power === "running" && !vm.isLastSeen) count(this.#vms, vm.id, vmFigures(vm));
    }
    for (const link of snapshot.links ?? [])
      if (link.measured !== undefined) count(this.#links, linkId(link), linkSampleOf(snapshot.takenAt, link));
    for (const host of snapshot.hosts)
      count(this.#hosts, host.name, hostSampleOf(snapshot.takenAt, host, byHost.get(host.name) ?? []));
  }

  async #write(startMs: number): Promise<void> {
    const averages = [
      ...[...this.#hosts].map(([host, sums]) => averageOf({ host }, sums)),
      ...[...this.#vms].map(([vm, sums]) => averageOf({ vm }, sums)),
      ...[...this.#links].map(([link, sums]) => averageOf({ link }, sums)),
    ];
    this.#links.clear();
    this.#hosts.clear();
    this.#vms.clear();
    try {
      await this.#history.add(startMs, averages);
    } catch (error) {
      this.#onFailure(error);
    }
  }
}

type Figures = Omit<LoadSample, "at">;

const vmFigures = ({ cpuUsedRatio, memoryInUseMiB, memoryMiB, rxBps, txBps }: VmObservation): Figures => ({
  cpuRatio: cpuUsedRatio,
  memoryRatio: memoryInUseMiB === null ? null : memoryInUseMiB / Math.max(1, memoryMiB),
  rxBps,
  txBps,
});

function count<Key>(sums: Map<Key, Sums>, key: Key, { cpuRatio, memoryRatio, rxBps, txBps }: Figures): void {
  let row = sums.get(key);
  if (row === undefined) sums.set(key, (row = [0, 0, 0, 0, 0, 0, 0, 0]));
  add(row, 0, cpuRatio);
  add(row, 2, memoryRatio);
  add(row, 4, rxBps);
  add(row, 6, txBps);
}

function add(row: Sums, at: number, value: number | null): void {
  if (value === null) return;
  row[at] = (row[at] ?? 0) + value;
  row[at + 1] = (row[at + 1] ?? 0) + 1;
}

function averageOf(of: LoadSubject, sums: Sums): LoadAverage {
  const average = (at: number): number | null => {
    const [sum = 0, samples = 0] = [sums[at], sums[at + 1]];
    return samples === 0 ? null : sum / samples;
  };
  return { of, cpuRatio: average(0), memoryRatio: average(2), rxBps: average(4), txBps: average(6) };
}
