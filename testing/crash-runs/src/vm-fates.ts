/**
 * Records from the simulator's truth why each VM is off, and which of these facts a controller has been told. It reads
 * nothing from the controller.
 */
import type { VmId } from "@trunkline/model";
import type { Copy, Ending, Host, SimulatedCluster } from "@trunkline/simulator";

/** Time that a controller gets to store what a host has told it. */
const storeMs = 2_000;

export interface Stop {
  readonly copy: Copy;
  readonly atMs: number;
  /** `orderly`: libvirt-guests stopped the VM, because its host shuts down. */
  readonly cause: "killed" | "power" | "orderly" | "planned";
  /** Only the event has the cause: the VM was transient, or QEMU got SIGTERM. */
  readonly needsEvent: boolean;
  hasEvent: boolean;
  /** The record of a VM follows its migration, so a failure of the host before its end hides the reason of the stop. */
  readonly wasMigrating: boolean;
  /** When a controller first got the event or the state of the stopped VM. */
  noticedMs: number | undefined;
  /** When the host next went down. */
  hostDown: { readonly atMs: number; readonly isInMaintenance: boolean } | undefined;
}

export class VmFates {
  /** Hosts that an operator has put into maintenance. */
  readonly maintenance = new Set<string>();
  readonly #cluster: SimulatedCluster;
  readonly #nowMs: () => number;
  readonly #stops = new Map<VmId, Stop>();
  /** Starts of the guests that a controller has seen running. */
  readonly #seen = new Set<Copy["memory"]["start"]>();
  /** The same, while no other copy of their VM existed. */
  readonly #seenAlone = new Set<Copy["memory"]["start"]>();
  readonly #answeredMs = new Map<string, number>();
  /** Facts that the present controller has been told, but may not have stored yet. */
  #unstored: { readonly atMs: number; readonly learn: () => void }[] = [];

  constructor(cluster: SimulatedCluster, nowMs: () => number) {
    this.#cluster = cluster;
    this.#nowMs = nowMs;
  }

  /** Returns the last stop of a VM that has not run since. */
  stopOf(vm: VmId): Stop | undefined {
    return this.#stops.get(vm);
  }

  copies(): readonly Copy[] {
    return this.#cluster.hosts.flatMap(({ copies }) => [...copies.values()]);
  }

  /** Returns the other guests with the same UUID, or with one of the copy's disks that is not shareable. */
  rivalsOf(copy: Copy): readonly Copy[] {
    const sharesDisk = (other: Copy): boolean =>
      [...copy.disks].some(([target, { image }]) =>
        [...other.disks].some(
          ([otherTarget, disk]) =>
            disk.image === image && !(copy.vm.sharedDisks.has(target) && other.vm.sharedDisks.has(otherTarget)),
        ),
      );
    return this.copies().filter(
      (other) =>
        hasGuest(other) &&
        other.memory.start !== copy.memory.start &&
        (other.vm.id === copy.vm.id || sharesDisk(other)),
    );
  }

  wasSeenRunning({ copy }: Stop): boolean {
    return this.#seen.has(copy.memory.start);
  }

  wasSeenAlone({ memory }: Copy): boolean {
    return this.#seenAlone.has(memory.start);
  }

  /** Returns since when the VM is down without a plan, or undefined. */
  unplannedSinceMs(vm: VmId): number | undefined {
    const stop = this.#stops.get(vm);
    if (stop === undefined || !this.wasSeenRunning(stop)) return undefined;
    // No controller can know of a kill whose only evidence, the event, came while none ran.
    if (stop.cause === "killed") return stop.needsEvent && !stop.hasEvent ? undefined : stop.atMs;
    return stop.cause !== "planned" && stop.hostDown?.isInMaintenance === false ? stop.hostDown.atMs : undefined;
  }

  /** When the host last reported its VMs to a controller. */
  answeredMs(host: Host): number {
    return this.#answeredMs.get(host.name) ?? -Infinity;
  }

  started({ vm }: Copy): void {
    this.#stops.delete(vm.id);
  }

  stopped(copy: Copy, { reason, stateReason = reason, isByOutsider }: Ending): void {
    if (reason === "migrated-away" || !hasGuest(copy)) return;
    const { host, vm } = copy;
    // The VM has stopped before, and only loses a spare copy.
    const isSpare =
      (reason === "destroyed" && isByOutsider !== true) ||
      (copy.reason === "user" && this.copies().some((other) => other.vm.id === vm.id));
    if (isSpare && this.#stops.has(vm.id)) return;
    const unplanned = host.power === "on" ? "killed" : "power";
    const planned = reason !== "destroyed" && host.guestsAtShutdown.includes(vm.id) ? "orderly" : "planned";
    this.#stops.set(vm.id, {
      copy,
      atMs: this.#nowMs(),
      cause: reason === "crashed" || reason === "failed" ? unplanned : planned,
      needsEvent: stateReason !== reason || !host.definitions.has(vm.id),
      hasEvent: false,
      wasMigrating: copy.job === "migration-out",
      noticedMs: undefined,
      hostDown: undefined,
    });
  }

  /** A host has sent the event `stopped` to the controller. */
  reportedStop(host: Host, vm: VmId): void {
    const [stop, atMs] = [this.#stops.get(vm), this.#nowMs()];
    if (stop?.copy.host !== host) return;
    this.#unstored.push({ atMs, learn: () => Object.assign(stop, { hasEvent: true, noticedMs: atMs }) });
  }

  /** A host has sent the states of all its VMs to the controller. */
  surveyed(host: Host): void {
    const atMs = this.#nowMs();
    const running = [...host.copies.values()].filter(({ power }) => power === "running");
    const starts = running.map(({ memory }) => memory.start);
    const alone = running.filter((copy) => !this.rivalsOf(copy).some(({ vm }) => vm.id === copy.vm.id));
    const stops = [...this.#stops.values()].filter(
      ({ copy, hostDown }) => copy.host === host && hostDown === undefined && host.definitions.has(copy.vm.id),
    );
    const learn = (): void => {
      this.#answeredMs.set(host.name, atMs);
      for (const start of starts) this.#seen.add(start);
      for (const { memory } of alone) this.#seenAlone.add(memory.start);
      for (const stop of stops) stop.noticedMs ??= atMs;
    };
    this.#unstored.push({ atMs, learn });
  }

  controllerDied(): void {
    this.#unstored = [];
  }

  /** Call this every second. */
  update(): void {
    const nowMs = this.#nowMs();
    while (this.#unstored[0] !== undefined && this.#unstored[0].atMs <= nowMs - storeMs)
      this.#unstored.shift()?.learn();
    // Another copy of the VM has survived, or has arrived by a migration.
    for (const { vm, power } of this.copies()) if (power === "running") this.#stops.delete(vm.id);
    for (const stop of this.#stops.values()) {
      const { name, power } = stop.copy.host;
      if (power !== "on") stop.hostDown ??= { atMs: nowMs, isInMaintenance: this.maintenance.has(name) };
    }
  }
}

/** False for the target of a migration that has not received the guest yet. */
export const hasGuest = ({ memory }: Copy): boolean => memory.counter >= 0;
