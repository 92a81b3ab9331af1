/** Measures how long the disk requests of VMs take on each host. */
import type { HostName, Snapshot, VmId } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { Clock, DiskWaits, Hypervisor } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";

const limits = {
  vmsPerHost: 200,
  /** Minimum number of disk requests between two readings. With fewer, a single slow one would decide. */
  minRequests: 20,
} as const;

const nsPerMs = 1_000_000;

interface HostReading {
  readonly counters: ReadonlyMap<VmId, DiskWaits>;
  readonly waitMs: number | undefined;
  readonly ofVms?: ReadonlyMap<VmId, number>;
}

export interface DiskWaitSource {
  readonly clock: Clock;
  hypervisor(host: HostName): Pick<Hypervisor, "diskWaits">;
}

export class DiskWaitWatch {
  readonly #world: DiskWaitSource;
  readonly #everyMs: number;
  #readings: ReadonlyMap<HostName, HostReading> = new Map();
  #dueMs = -Infinity;

  constructor(world: DiskWaitSource, everyMs: number) {
    this.#world = world;
    this.#everyMs = everyMs;
  }

  /** The median of each host's VMs, so that one VM on slow storage does not stand for its host. */
  waitsMs(): ReadonlyMap<HostName, number> {
    const known = [...this.#readings].flatMap(([host, { waitMs }]) =>
      waitMs === undefined ? [] : [[host, waitMs] as const],
    );
    return new Map(known);
  }

  latenciesMs(): ReadonlyMap<VmId, number> {
    return new Map([...this.#readings.values()].flatMap(({ ofVms = [] }) => [...ofVms]));
  }

  /** Reads one host after the other if a round is due. */
  async observe({ vms }: Pick<Snapshot, "vms">, signal: AbortSignal): Promise<void> {
    const { clock } = this.#world;
    if (clock.nowMs() < this.#dueMs) return;
    this.#dueMs = Infinity;
    const readings = new Map<HostName, HostReading>();
    try {
      const running = vms.filter(({ power, isLastSeen }) => power === "running" && !isLastSeen);
      for (const [host, own] of Map.groupBy(running, (vm) => vm.host)) {
        const ids = own.map(({ id }) => id).toSorted();
        readings.set(host, await this.#read(host, ids.slice(0, limits.vmsPerHost), signal));
      }
    } finally {
      this.#readings = readings;
      this.#dueMs = clock.nowMs() + this.#everyMs;
    }
  }

  async #read(host: HostName, vms: readonly VmId[], signal: AbortSignal): Promise<HostReading> {
    const hypervisor = this.#world.hypervisor(host);
    const counters = new Map<VmId, DiskWaits>();
    if (hypervisor.diskWaits === undefined || signal.aborted) return { counters, waitMs: undefined };
    const bounded = AbortSignal.any([signal, this.#world.clock.deadline(sharedLimits.questionMs)]);
    const ofVms = new Map<VmId, number>();
    for (const vm of vms) {
      const now = await tryRead(hypervisor.diskWaits(vm, bounded));
      if (!now.known) continue;
      counters.set(vm, now.value);
      const before = this.#readings.get(host)?.counters.get(vm) ?? now.value;
      const requests = now.value.requests - before.requests;
      const waitedNs = now.value.waitedNs - before.waitedNs;
      if (requests >= limits.minRequests && waitedNs >= 0) ofVms.set(vm, waitedNs / requests / nsPerMs);
    }
    const sorted = Float64Array.from(ofVms.values()).sort();
    return { counters, ofVms, waitMs: sorted[Math.floor((sorted.length - 1) / 2)] };
  }
}
