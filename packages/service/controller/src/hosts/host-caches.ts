/** Measures caches that a host can release, but that libvirt counts as used memory, such as the cache of ZFS. */
import { holdsMemory, ordinaryMemoryMiB } from "@trunkline/model";
import type { HostName, Snapshot } from "@trunkline/model";
import type { World } from "@trunkline/ports";

const limits = {
  readMs: 3_000,
  /** Age at which a host is asked again. A reading of twice this age no longer counts. */
  ageMs: 60_000,
  /** A host is asked only if less than this share of its memory is free, and the other share is used outside of VMs. */
  freeRatio: 0.6,
  outsideRatio: 0.05,
} as const;

interface Reading {
  readonly atMs: number;
  /** Memory that the host needs for itself. This stays the same while the cache grows and shrinks. */
  readonly ownMiB: number | undefined;
}

export class HostCaches {
  readonly #world: Pick<World, "system" | "clock">;
  #readings: ReadonlyMap<HostName, Reading> = new Map();

  constructor(world: Pick<World, "system" | "clock">) {
    this.#world = world;
  }

  /** The same object until a host is read again. */
  get readings(): object {
    return this.#readings;
  }

  /** Never rejects. */
  async read(snapshot: Snapshot): Promise<void> {
    const { clock } = this.#world;
    const resident = residentMiB(snapshot);
    await Promise.all(
      snapshot.hosts.map(async ({ name, reach, figures }) => {
        const isCurrent = clock.nowMs() - (this.#readings.get(name)?.atMs ?? -Infinity) < limits.ageMs;
        if (figures === null || reach.kind !== "up" || isCurrent) return;
        const { memoryMiB, memoryFreeMiB } = figures;
        const withoutVmsMiB = memoryMiB - (resident.get(name) ?? 0);
        if (
          memoryFreeMiB >= memoryMiB * limits.freeRatio ||
          withoutVmsMiB - memoryFreeMiB < memoryMiB * limits.outsideRatio
        )
          return;
        const request = { facts: ["availableMiB"], paths: [], virtiofsds: [] } as const;
        const answer = await this.#world
          .system(name)
          ?.resources(request, clock.deadline(limits.readMs))
          .catch(() => undefined);
        const available = answer?.availableMiB;
        const ownMiB = available?.known === true ? Math.max(0, withoutVmsMiB - available.value) : undefined;
        this.#readings = new Map(this.#readings).set(name, { atMs: clock.nowMs(), ownMiB });
      }),
    );
  }

  /** Counts the caches as free memory. */
  addTo(snapshot: Snapshot): Snapshot {
    if (this.#readings.size === 0) return snapshot;
    const resident = residentMiB(snapshot);
    const hosts = snapshot.hosts.map((host) => {
      const { name, figures } = host;
      const { atMs = 0, ownMiB } = this.#readings.get(name) ?? {};
      if (figures === null || ownMiB === undefined || this.#world.clock.nowMs() - atMs > 2 * limits.ageMs) return host;
      const memoryFreeMiB = Math.max(figures.memoryFreeMiB, figures.memoryMiB - ownMiB - (resident.get(name) ?? 0));
      return { ...host, figures: { ...figures, memoryFreeMiB } };
    });
    return { ...snapshot, hosts };
  }
}

function residentMiB({ vms }: Snapshot): ReadonlyMap<HostName, number> {
  const sums = new Map<HostName, number>();
  for (const vm of vms)
    if (holdsMemory(vm))
      sums.set(vm.host, (sums.get(vm.host) ?? 0) + Math.min(vm.memoryInUseMiB ?? Infinity, ordinaryMemoryMiB(vm)));
  return sums;
}
