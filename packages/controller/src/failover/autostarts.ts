/**
 * Starts protected VMs in place of libvirt's autostart, because a host that returns after a failure would start VMs
 * that already run elsewhere. Hosts get autostart back when automatic failover is turned off.
 */
import { otherManager } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { LastSeenVm, VmId } from "@trunkline/model";
import type { FailoverOptions } from "./failover-options.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";
import { controllerLimits } from "../limits.ts";
import { repeat, sharedLimits } from "@trunkline/ports";

const limits = {
  autostartPollMs: 5_000,
} as const;

export interface AutostartsOptions extends FailoverOptions {
  readonly seen: LastSeenTracker;
}

export class Autostarts {
  readonly #options: AutostartsOptions;
  readonly #checked = new Map<VmId, string>();
  #listAgainMs = 0;

  constructor(options: AutostartsOptions) {
    this.#options = options;
  }

  /** @returns whether the host itself must start the VM. */
  async set(id: VmId, isOn: boolean): Promise<boolean> {
    const { config, seen } = this.#options;
    const known = seen.get(id);
    if (config.automation !== "automatic" || known === undefined || this.#isManagedElsewhere(known)) return isOn;
    await seen.put([{ ...known, startsWithHost: isOn }]);
    return false;
  }

  has(id: VmId): boolean {
    return this.#options.seen.get(id)?.startsWithHost === true;
  }

  async watch(signal: AbortSignal): Promise<void> {
    const { world, config, log } = this.#options;
    const poll = async (): Promise<void> =>
      config.automation === "automatic" ? await this.#take(signal) : await this.#giveBack(signal);
    const onError = (error: unknown): void => log.warn(`could not check the autostart of VMs: ${messageOf(error)}`);
    await repeat(poll, { clock: world.clock, signal, pauseMs: limits.autostartPollMs, onError });
  }

  async #take(signal: AbortSignal): Promise<void> {
    const { store, seen, world } = this.#options;
    const nowMs = world.clock.nowMs();
    const entries = nowMs < this.#listAgainMs ? [] : await store.definitions.list();
    if (entries.length > 0) this.#listAgainMs = nowMs + controllerLimits.definitionRoundMs / 2;
    for (const { vm, host, readAt } of entries) {
      const known = seen.get(vm);
      if (this.#checked.get(vm) === readAt || known?.host !== host) continue;
      const kept = await store.definitions.find(vm);
      // The VM may have moved during the read.
      const now = seen.get(vm);
      if (now?.host !== host) continue;
      // The record is stored first: after a crash in between, host and controller would both start the VM, which is
      // safer than neither.
      if (kept?.isAutostarted === true && !this.#isManagedElsewhere(now))
        await seen.put([{ ...now, startsWithHost: true, hostStartsIt: true }]);
      this.#checked.set(vm, readAt);
    }
    // A VM's other manager may become known only after the controller took over its autostart.
    await this.#returnAutostart((vm) => this.#isManagedElsewhere(vm), signal);
    // A migration may still turn autostart on at its target.
    const moving = new Set(this.#options.moves.unfinished.admitted().map(({ vm }) => vm));
    await this.#setAutostartOfEach(
      (vm) => vm.hostStartsIt && !moving.has(vm.id) && !this.#isManagedElsewhere(vm),
      false,
      (vm) => ({ ...vm, hostStartsIt: false }),
      signal,
    );
    await this.#stopSecondCopies(signal);
  }

  /** Disables autostart of outdated definitions, because their host would start the VM a second time at boot. */
  async #stopSecondCopies(signal: AbortSignal): Promise<void> {
    const { world, log, second, moves } = this.#options;
    const moving = new Set(moves.unfinished.all().map(({ vm }) => vm));
    for (const copy of second.all()) {
      if (!copy.isAutostarted || moving.has(copy.vm)) continue;
      const { vm, name, host, place } = copy;
      const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]);
      const hypervisor = world.hypervisor(host);
      const state = await hypervisor.domainState(vm, bounded);
      if (state.kind !== "present" || state.power !== "shutoff") continue;
      const isDone = await hypervisor.setAutostart(vm, false, bounded).then(
        () => true,
        () => false,
      );
      signal.throwIfAborted();
      if (!isDone) continue;
      second.notAutostarted(copy);
      log.warn(`disabled the autostart of ${name} on ${host}, because the VM belongs to ${place}`, { vm, host });
    }
  }

  async #giveBack(signal: AbortSignal): Promise<void> {
    this.#checked.clear();
    await this.#returnAutostart(() => true, signal);
  }

  async #returnAutostart(isDue: (vm: LastSeenVm) => boolean, signal: AbortSignal): Promise<void> {
    await this.#setAutostartOfEach(
      (vm) => vm.startsWithHost && isDue(vm),
      true,
      (vm) => ({ ...vm, startsWithHost: false, hostStartsIt: false }),
      signal,
    );
  }

  /** The controller never starts VMs of another manager, so their host must do it. */
  #isManagedElsewhere(vm: LastSeenVm): boolean {
    return otherManager(vm, this.#options.world.inventory) !== undefined;
  }

  async #setAutostartOfEach(
    isDue: (vm: LastSeenVm) => boolean,
    isOn: boolean,
    update: (vm: LastSeenVm) => LastSeenVm,
    signal: AbortSignal,
  ): Promise<void> {
    const { world, log, seen, snapshot } = this.#options;
    const up = new Set(snapshot().hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
    for (const { id, host, name } of seen.all().filter((vm) => isDue(vm) && up.has(vm.host))) {
      const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]);
      const isReported = await world
        .hypervisor(host)
        .setAutostart(id, isOn, bounded)
        .then(
          () => true,
          () => false,
        );
      signal.throwIfAborted();
      const now = seen.get(id);
      if (!isReported || now?.host !== host) continue;
      await seen.put([update(now)]);
      const who = isOn ? "the host" : "the controller";
      log.info(`${name} will be started by ${who} when ${host} starts`, { vm: id, host });
    }
  }
}
