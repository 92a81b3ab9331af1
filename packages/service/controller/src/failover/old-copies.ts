/**
 * Removes the copies that restarted VMs have left on failed hosts.
 *
 * Invariant:
 * - An old copy is removed only while another host has the VM with the same disks. An active copy is ended only while
 *   the VM runs there, and only after a start by Trunkline or a broken migration.
 */
import { messageOf } from "@trunkline/model";
import type { DomainState, HostName, VmId, VmRestart } from "@trunkline/model";
import { disksOnlyOn } from "../definitions/second-definitions.ts";
import { undefineCopy } from "../definitions/start-from-backup.ts";
import type { FailoverOptions } from "./failover-options.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";
import { isLeftByMove } from "./stops.ts";
import { isMoving, isRunning, runningOn, stateOn } from "./vm-whereabouts.ts";

export interface OldCopiesOptions extends Pick<
  FailoverOptions,
  "world" | "snapshot" | "moves" | "intents" | "marks" | "log"
> {
  readonly seen: LastSeenTracker;
}

export class OldCopies {
  readonly #options: OldCopiesOptions;

  constructor(options: OldCopiesOptions) {
    this.#options = options;
  }

  on(host: HostName): readonly VmRestart[] {
    return this.#options.intents.restarts
      .all()
      .filter(({ phase, oldCopies }) => phase === "running" && oldCopies.includes(host));
  }

  async clear(host: HostName, signal: AbortSignal): Promise<void> {
    if (this.#options.marks.whyPassive() !== null) return;
    for (const restart of this.on(host))
      try {
        await this.#clearOne(host, restart, signal);
      } catch (error) {
        if (signal.aborted) throw error;
        this.#options.log.warn(`could not remove the old copy of ${restart.name} on ${host}: ${messageOf(error)}`, {
          host,
        });
      }
  }

  async #clearOne(host: HostName, restart: VmRestart, signal: AbortSignal): Promise<void> {
    const { world, log, seen } = this.#options;
    const { vm, name } = restart;
    const runsOn = runningOn(this.#options, vm, host);
    const hypervisor = world.hypervisor(host);
    const old = await stateOn(this.#options, host, vm, signal);
    if (runsOn === null && isRunning(old)) {
      if (await this.#isBack(host, restart, signal)) await this.#forgetCopy(host, restart);
      return;
    }
    const place = runsOn ?? (old.kind === "absent" || isStopped(old) ? this.#stoppedOn(restart, host) : null);
    if (place === null) return;
    if (
      old.kind === "unreachable" ||
      (old.kind === "present" && old.job === "migration-in") ||
      isMoving(this.#options, vm)
    )
      return;
    const own = await stateOn(this.#options, place, vm, signal);
    if (runsOn === null && own.kind === "absent") {
      // The VM was probably deleted. This definition may be its last one, so a person decides about it.
      if (old.kind === "present") {
        await hypervisor.setAutostart(vm, false, signal);
        log.warn(`${host} keeps the old definition of ${name}, because ${place} no longer has the VM`, { host, vm });
      }
      await this.#forgetCopy(host, restart);
      return;
    }
    // A paused or sleeping VM does not prove that it works, so it justifies only the removal of a stopped copy.
    const isPausedThere = own.kind === "present" && own.power === "paused" && (old.kind === "absent" || isStopped(old));
    if (runsOn === null ? !isStopped(own) : !isRunning(own) && !isPausedThere) return;
    const isTransient = this.#options
      .snapshot()
      .vms.some((copy) => copy.id === vm && copy.host === place && !copy.persistent);
    // After a migration without --persistent, the stopped copy is the VM's only stored definition.
    if (isTransient && isStopped(old)) {
      await this.#forgetCopy(host, restart);
      return;
    }
    const others = old.kind === "present" ? await disksOnlyOn(world, { vm, place, host }, signal) : [];
    if (others.length > 0) {
      await this.#keepCopy(host, { place, vm, name, others, isStopped: isStopped(old) }, signal);
      if (isStopped(old)) await this.#forgetCopy(host, restart);
      return;
    }
    if (old.kind === "present" && old.power !== "shutoff" && !isLeftByMove(old) && restart.wasFoundRunning === true) {
      // Nothing proves which copy is the wanted one. The audit reports both.
      await this.#forgetCopy(host, restart);
      return;
    }
    if (old.kind === "present" && old.power !== "shutoff") {
      log.warn(`${name} runs on ${host} and on ${place}; ending the old copy on ${host}`, { host, vm });
      // The record comes first, so that no crash of the controller hides that the VM ran twice.
      if (!isLeftByMove(old)) await seen.change(vm, { endedCopy: { host, at: world.clock.timestamp() } });
      await hypervisor.destroy(vm, signal);
    }
    if (old.kind === "present")
      try {
        const listed = await hypervisor.snapshots?.(vm, signal);
        const restored = listed?.length === 0 ? [] : await world.hypervisor(place).snapshots?.(vm, signal);
        await undefineCopy(hypervisor, vm, restored, signal);
      } catch (error) {
        // A definition with saved memory, checkpoints or snapshots that the new host lacks stays. Disables autostart instead.
        await hypervisor.setAutostart(vm, false, signal);
        log.warn(
          `could not remove the old definition of ${name} on ${host}; the VM is on ${place}: ${messageOf(error)}`,
          { host, vm },
        );
      }
    await this.#forgetCopy(host, restart);
  }

  /** Returns the last host of a restarted VM that is active nowhere. Null if that host has failed, too. */
  #stoppedOn({ vm, target, oldCopies }: VmRestart, besides: HostName): HostName | null {
    const { seen, snapshot, intents } = this.#options;
    if (snapshot().vms.some(({ id, power }) => id === vm && power !== "shutoff")) return null;
    const place = [seen.get(vm)?.host ?? null, target].find(
      (host) => host !== null && host !== besides && !oldCopies.includes(host),
    );
    return place === undefined || place === null || intents.failures.get(place) !== undefined ? null : place;
  }

  /** Keeps a copy whose disks may differ from the VM's, because only its definition may reference them. */
  async #keepCopy(
    host: HostName,
    { place, vm, name, others, isStopped }: OtherCopy,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#options.world
      .hypervisor(host)
      .setAutostart(vm, false, signal)
      .catch(() => undefined);
    const what = isStopped ? "keeps the old definition" : "still runs the old copy";
    const why = `${others.join(", ")} may differ from the disks of ${name} on ${place}`;
    this.#options.log.warn(`${host} ${what} of ${name}: ${why}`, { host, vm });
  }

  async #forgetCopy(host: HostName, restart: VmRestart): Promise<void> {
    const oldCopies = restart.oldCopies.filter((other) => other !== host);
    await this.#options.intents.restarts.put({ ...restart, oldCopies });
  }

  /** True if a later migration has brought the VM back to this host. */
  async #isBack(host: HostName, { vm, target }: VmRestart, signal: AbortSignal): Promise<boolean> {
    if (target === null || target === host || isMoving(this.#options, vm)) return false;
    if (this.#options.seen.get(vm)?.host !== host) return false;
    const there = await stateOn(this.#options, target, vm, signal);
    return there.kind === "absent" || (there.kind === "present" && there.power === "shutoff");
  }
}

interface OtherCopy {
  readonly place: HostName;
  readonly vm: VmId;
  readonly name: string;
  readonly others: readonly string[];
  readonly isStopped: boolean;
}

const isStopped = (state: DomainState): boolean => state.kind === "present" && state.power === "shutoff";
