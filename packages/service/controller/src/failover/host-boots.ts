/**
 * Detects that a host has booted, even if no controller saw its outage. Queues a restart for VMs that stopped with the
 * host or have autostart. Also records VMs whose definitions are missing from the host.
 *
 * Invariants:
 * - After an interrupted connection, a stopped VM counts as shut down only when its host is known not to have booted.
 * - The restarts are stored before the new boot, so a crash in between loses none.
 */
import { otherManager } from "@trunkline/migration";
import type { HostBoot, HostName, LastSeenVm } from "@trunkline/model";
import { sharedLimits, msSince } from "@trunkline/ports";
import { HostRounds } from "../concurrency/host-rounds.ts";
import type { FailoverOptions } from "./failover-options.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";
import { isLeftByMove, ran } from "./stops.ts";
import type { VmRestarts } from "./vm-restarts.ts";

const limits = {
  /** Interval between reads of the boot ID while the connection to the host lasts. */
  bootPollMs: 3_600_000,
  bootHostsAtOnce: 64,
  /** Attempts to read the boot ID before libvirt's less exact uptime decides. */
  bootIdTries: 3,
} as const;

export interface HostBootsOptions extends FailoverOptions {
  readonly seen: LastSeenTracker;
  readonly restarts: () => Pick<VmRestarts, "beginAfterBoot" | "reportMissing">;
}

export class HostBoots {
  readonly #options: HostBootsOptions;
  readonly #rounds: HostRounds;
  /** Hosts whose current boot is stored, and whose connection has lasted since. */
  readonly #verified = new Set<HostName>();
  /** The running check of each host. A lost connection removes the entry, which discards the result. */
  readonly #checks = new Map<HostName, symbol>();

  constructor(options: HostBootsOptions) {
    this.#options = options;
    this.#rounds = new HostRounds({
      clock: options.world.clock,
      everyMs: limits.bootPollMs,
      atOnce: limits.bootHostsAtOnce,
      ask: async ({ name }, signal) => await this.#check(name, signal),
    });
  }

  /**
   * Stores of earlier releases have no boots, but their definitions show in which boot they were read. Must run before
   * the definitions are read again.
   */
  async load(): Promise<void> {
    const { store, intents, world } = this.#options;
    const definitions = Map.groupBy(await store.definitions.list(), ({ host }) => host);
    for (const { name: host } of world.inventory.hosts) {
      const [newest] = (definitions.get(host) ?? []).toSorted((one, other) => (one.readAt < other.readAt ? 1 : -1));
      if (newest === undefined || intents.boots.get(host) !== undefined) continue;
      const disks = (await store.definitions.find(newest.vm))?.disks ?? [];
      const [id] = disks.flatMap(({ images }) => images.flatMap(({ image }) => image?.bootId ?? []));
      await intents.boots.put({ host, id, seenAt: newest.readAt });
    }
  }

  isVerified(host: HostName): boolean {
    return this.#verified.has(host);
  }

  connectionLost(host: HostName): void {
    this.#verified.delete(host);
    this.#checks.delete(host);
    this.#rounds.repeatFor(host);
  }

  async observe(signal: AbortSignal): Promise<void> {
    const { snapshot, intents } = this.#options;
    const hosts = new Set(snapshot().hosts.map(({ name }) => name));
    for (const boot of intents.boots.all()) {
      const { host } = boot;
      if (!hosts.has(host)) {
        this.connectionLost(host);
        await intents.boots.remove(host);
      } else if (boot.isAutostartDue === true && this.isVerified(host) && !this.#isInMaintenance(host)) {
        await this.#queue(host, ({ startsWithHost }) => startsWithHost);
        await intents.boots.put({ ...boot, isAutostartDue: false });
      }
    }
    for (const { name, reach } of snapshot().hosts) if (reach.kind !== "up") this.connectionLost(name);
    this.#rounds.observe(snapshot(), signal);
  }

  async #check(host: HostName, signal: AbortSignal): Promise<void> {
    const { world, intents, config, log, refreshHosts } = this.#options;
    const check = Symbol(host);
    this.#checks.set(host, check);
    const isCurrent = (): boolean => this.#checks.get(host) === check;
    const before = intents.boots.get(host);
    const id = await this.#bootIdOf(host, signal);
    const hasBooted = before !== undefined && (await this.#hasBooted(before, id, signal));
    const seenAt = world.clock.timestamp();
    // The snapshot may still show the VMs of the earlier boot.
    if (hasBooted) await refreshHosts([host]);
    if (!isCurrent()) return;
    if (hasBooted) {
      log.info(`${host} has booted`, { host });
      const isHeld = this.#isInMaintenance(host);
      await this.#recordLosses(host, seenAt, true);
      await this.#queue(host, (vm) =>
        vm.stop?.cause === "host"
          ? config.automation === "automatic" || vm.startsWithHost
          : vm.startsWithHost && !isHeld,
      );
      // An update leaves stopped VMs off, as it does with libvirt's autostart.
      const isUpdated = intents.stateOf(host).holds.some(({ by }) => by === "update");
      await intents.boots.put({ host, id, seenAt, bootedAt: seenAt, isAutostartDue: isHeld && !isUpdated });
    } else {
      // A host that was removed and added again has no stored boot.
      if (before === undefined) await this.#recordLosses(host, seenAt, false);
      if (before !== undefined && !this.isVerified(host) && config.automation === "automatic")
        await this.#reportMissing(host);
      await intents.boots.put({ ...intents.boots.get(host), host, id: id ?? before?.id, seenAt });
    }
    if (isCurrent()) this.#verified.add(host);
  }

  async #bootIdOf(host: HostName, signal: AbortSignal): Promise<string | undefined> {
    for (let tries = 0; tries < limits.bootIdTries; tries += 1) {
      const id = await this.#options.world.system(host)?.bootId(signal);
      if (id?.known !== false) return id?.value;
    }
    return undefined;
  }

  /** @throws host.unreachable, host.failed. */
  async #hasBooted(
    { host, id: before, seenAt }: HostBoot,
    id: string | undefined,
    signal: AbortSignal,
  ): Promise<boolean> {
    if (before !== undefined && id !== undefined) return id !== before;
    if (this.isVerified(host)) return false;
    const { world } = this.#options;
    const passedMs = msSince(world.clock, seenAt);
    const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.questionMs)]);
    const { uptimeMs = Infinity } = await world.hypervisor(host).survey(new Map(), bounded);
    return uptimeMs < passedMs;
  }

  /**
   * Records which VMs have stopped with the host, and which definitions the host has lost. A single stopped VM that is
   * gone was probably deleted, so stopped VMs count only if the host has none of its VMs.
   */
  async #recordLosses(host: HostName, at: string, hasBooted: boolean): Promise<void> {
    const { seen, snapshot } = this.#options;
    const hasLostAll = !snapshot().vms.some((vm) => vm.host === host && seen.get(vm.id)?.host === host);
    if (!hasBooted && !hasLostAll) return;
    const present = new Set(snapshot().vms.map(({ id }) => id));
    if (hasBooted) await seen.hostWentDown(host);
    const changed = this.#stoppedOn(host).flatMap((vm) => {
      const isLost = vm.persistent && !present.has(vm.id);
      const isMissing = isLost && (hasLostAll || (hasBooted && (ran(vm) || vm.stop !== undefined)));
      const hasStopped = ran(vm) && (hasBooted || isMissing);
      if (!isMissing && !hasStopped) return [];
      const stop = vm.stop ?? (hasStopped ? ({ cause: "host", host, at } as const) : undefined);
      return [{ ...vm, stop, isMissing: isMissing || undefined }];
    });
    if (changed.length > 0) await seen.put(changed);
  }

  async #queue(host: HostName, isDue: (vm: LastSeenVm) => boolean): Promise<void> {
    for (const vm of this.#stoppedOn(host).filter(isDue)) await this.#options.restarts().beginAfterBoot(vm);
  }

  /** A VM that has left its host unobserved may have died with another host, or may have been shut down. */
  async #reportMissing(host: HostName): Promise<void> {
    const { snapshot, restarts, moves, intents } = this.#options;
    const present = new Set(snapshot().vms.flatMap((vm) => (vm.host === host ? [vm.id] : [])));
    for (const { vm } of moves.unfinished.all()) present.add(vm);
    for (const { vms } of intents.failures.all()) for (const vm of vms) present.add(vm);
    for (const vm of this.#stoppedOn(host).filter(ran))
      if (vm.isUnverified === true || (vm.persistent && !present.has(vm.id))) await restarts().reportMissing(vm);
  }

  /** Returns the records of the host's VMs that run nowhere. */
  #stoppedOn(host: HostName): readonly LastSeenVm[] {
    const { seen, snapshot, world } = this.#options;
    const stopped = new Map(seen.on(host).map((vm) => [vm.id, vm]));
    for (const vm of snapshot().vms)
      if (stopped.has(vm.id) && ran(vm) && !isLeftByMove(vm) && !vm.isLastSeen) stopped.delete(vm.id);
    return [...stopped.values()].filter((vm) => otherManager(vm, world.inventory) === undefined);
  }

  #isInMaintenance(host: HostName): boolean {
    return this.#options.intents.stateOf(host).holds.some(({ kind }) => kind === "maintenance");
  }
}
