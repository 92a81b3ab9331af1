/**
 * Confirms that restarted VMs have taken the locks of their RBD images from their failed hosts. A Ceph user without the
 * right to blocklist clients cannot do this. Its VM then runs, but every write of the guest fails.
 */
import type { Snapshot, VmId } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { isCephImage } from "../facts/disks/network-disks.ts";
import type { StoppedByDisk } from "../plane/storage-plane.ts";
import type { DisksOf } from "./stall-watch.ts";

const limits = {
  /** Time for which a lock may stay after the restart. A guest takes the lock with its first write. */
  staleMs: 60_000,
  /** Number of images that one round asks about. The others wait for the next rounds. */
  imagesAtOnce: 16,
} as const;

interface LockReading {
  readonly readAtMs: number;
  readonly staleSinceMs?: number;
  readonly isConfirmed?: boolean;
}

export class CephLocks {
  readonly #world: Pick<World, "files" | "clock">;
  readonly #disksOf: DisksOf;
  #readings = new Map<string, LockReading>();

  constructor(world: Pick<World, "files" | "clock">, disksOf: DisksOf) {
    this.#world = world;
    this.#disksOf = disksOf;
  }

  /** Returns the disks whose lock stays with a failed host. */
  async round(
    { vms }: Pick<Snapshot, "vms">,
    isRestarted: (vm: VmId) => boolean,
    signal: AbortSignal,
  ): Promise<readonly StoppedByDisk[]> {
    const nowMs = this.#world.clock.nowMs();
    const disks = vms
      .filter(({ id, power, isLastSeen }) => power === "running" && !isLastSeen && isRestarted(id))
      .flatMap(({ id: vm, name: vmName, host }) =>
        this.#disksOf(vm).flatMap(({ target, backing: image }) =>
          isCephImage(image) ? { vm, vmName, host, target, image, key: `${vm} ${host} ${target}` } : [],
        ),
      );
    const readingOf = (key: string): LockReading => this.#readings.get(key) ?? { readAtMs: 0 };
    this.#readings = new Map(disks.map(({ key }) => [key, readingOf(key)]));
    const due = disks
      .filter(({ key }) => readingOf(key).isConfirmed !== true)
      .toSorted((one, other) => readingOf(one.key).readAtMs - readingOf(other.key).readAtMs)
      .slice(0, limits.imagesAtOnce);
    const reads = due.map(async ({ key, host, image }): Promise<void> => {
      const use = await this.#world.files(host)?.cephImageUse(image, signal);
      const before = readingOf(key);
      if (use?.known !== true) this.#readings.set(key, { ...before, readAtMs: nowMs });
      else if (use.value.hasStaleLock)
        this.#readings.set(key, { readAtMs: nowMs, staleSinceMs: before.staleSinceMs ?? nowMs });
      // Ceph lists the client of the failed host for 30 s more.
      else this.#readings.set(key, { readAtMs: nowMs, isConfirmed: use.value.watchers.length <= 1 });
    });
    await Promise.all(reads);
    return disks.flatMap(({ key, vm, vmName, host, target }) => {
      const { readAtMs, staleSinceMs = Infinity } = readingOf(key);
      return readAtMs - staleSinceMs >= limits.staleMs ? [{ vm, vmName, host, target, reason: "locked" }] : [];
    });
  }
}
