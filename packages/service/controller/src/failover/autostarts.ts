/**
 * Decides who starts a VM when its host boots. With automatic failover, the controller takes libvirt's autostart over,
 * because a host that returns after a failure would start VMs that already run elsewhere. `HostBoots` then starts them.
 *
 * Invariant: after a crash at any point, the VM's record shows autostart if the VM had it, and shows that the host may
 * start the VM unless the host has reported otherwise.
 */
import { otherManager } from "@trunkline/migration";
import { isNamed, messageOf } from "@trunkline/model";
import type { HostName, LastSeenVm, VmId, VmSummary } from "@trunkline/model";
import { repeat, sharedLimits } from "@trunkline/ports";
import { askHosts } from "../facts/ask-hosts.ts";
import { isOwnVm } from "../hosts/own-vm.ts";
import type { FailoverOptions } from "./failover-options.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";
import { ranksOf } from "./restart-order.ts";
import { withOwnSignal } from "../concurrency/own-signal.ts";

const limits = {
  autostartPollMs: 5_000,
  autostartHostsAtOnce: 16,
} as const;

export interface AutostartsOptions extends FailoverOptions {
  readonly seen: LastSeenTracker;
  /** False while the controller may still have to start VMs for the last boot of the host. */
  readonly isBootHandled: (host: HostName) => boolean;
}

export class Autostarts {
  readonly #options: AutostartsOptions;
  /** Hosts that are being removed. */
  readonly #leaving = new Set<HostName>();
  /** Last change on each host. Changes run one after the other, so that an old answer never undoes a new setting. */
  readonly #turns = new Map<HostName, Promise<unknown>>();

  constructor(options: AutostartsOptions) {
    this.#options = options;
  }

  async set({ id, host }: VmSummary, isOn: boolean, signal: AbortSignal): Promise<void> {
    const { seen } = this.#options;
    await seen.load();
    await this.#inTurn(host, async () => {
      const known = seen.get(id);
      const isOwn = known?.host === host && this.startedByController()(known);
      await this.#assign({ id, host }, !isOn ? "nobody" : isOwn ? "controller" : "host", signal);
    });
  }

  async has(id: VmId): Promise<boolean> {
    const { seen } = this.#options;
    await seen.load();
    return seen.get(id)?.startsWithHost === true;
  }

  /** Gives autostart back to a host, then removes the host. If the host does not answer, `lost` lists its VMs. */
  async giveBackBefore(host: HostName, remove: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { seen, log } = this.#options;
    await seen.load();
    this.#leaving.add(host);
    try {
      await this.#inTurn(host, async () => {
        for (const vm of seen.all())
          if (vm.host === host && vm.startsWithHost && vm.persistent) await this.#assign(vm, "host", signal);
      }).catch((error: unknown) => log.warn(`could not give autostart back to ${host}: ${messageOf(error)}`, { host }));
      await remove();
    } finally {
      this.#leaving.delete(host);
    }
  }

  /** Returns the VMs with autostart that nothing starts, because their host has left the inventory. */
  lost(): readonly LastSeenVm[] {
    const { seen, world } = this.#options;
    const hosts = new Set(world.inventory.hosts.map(({ name }) => name));
    return seen.all().filter(({ host, startsWithHost }) => startsWithHost && !hosts.has(host));
  }

  /** @returns false if no VM of `lost` has this name or UUID. */
  async forgetLost(wanted: string): Promise<boolean> {
    const vms = this.lost().filter(({ id, name }) => id === wanted || isNamed(name, [wanted]));
    await this.#options.seen.put(vms.map((vm) => ({ ...vm, startsWithHost: false })));
    return vms.length > 0;
  }

  async watch(signal: AbortSignal): Promise<void> {
    const { world, log } = this.#options;
    const poll = async (): Promise<void> => await withOwnSignal(signal, async (own) => await this.#poll(own));
    const onError = (error: unknown): void => log.warn(`could not check the autostart of VMs: ${messageOf(error)}`);
    await repeat(poll, { clock: world.clock, signal, pauseMs: limits.autostartPollMs, onError });
  }

  async #poll(signal: AbortSignal): Promise<void> {
    const { world, config, seen, snapshot, marks } = this.#options;
    if (marks.other !== undefined) return;
    const up = new Set(snapshot().hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
    const isAutomatic = config.automation === "automatic";
    const due = seen.all().filter((vm) => up.has(vm.host) && (isAutomatic || vm.startsWithHost || vm.hostStartsIt));
    const isOwn = this.startedByController();
    const align = async (host: HostName, vms: readonly LastSeenVm[]): Promise<void> =>
      await this.#inTurn(host, async () => await this.#align(host, vms, isOwn, signal));
    await askHosts(due, { hostsAtOnce: limits.autostartHostsAtOnce, clock: world.clock }, align, signal);
    if (isAutomatic) await this.#stopSecondCopies(signal);
  }

  /** Asks the host, because libvirt sends no event for a change of autostart. The next poll repeats failed calls. */
  async #align(
    host: HostName,
    vms: readonly LastSeenVm[],
    isOwn: (vm: LastSeenVm) => boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { world, seen, moves, intents, log, isBootHandled } = this.#options;
    // A migration may still turn autostart on at its target.
    const moving = new Set(moves.unfinished.admitted().map(({ vm }) => vm));
    const enabled = await world
      .hypervisor(host)
      .autostartedVms?.(this.#bounded(signal))
      .catch(() => undefined);
    if (enabled === undefined) return;
    for (const vm of vms) {
      const { id, name } = vm;
      if (seen.get(id) !== vm || moving.has(id)) continue;
      const starter = isOwn(vm) ? "controller" : "host";
      const mayReturn = vm.persistent && isBootHandled(host) && intents.restarts.get(id)?.phase !== "starting";
      if (starter === "controller" ? enabled.has(id) : vm.startsWithHost && mayReturn)
        await this.#assign(vm, starter, signal).then(
          () => log.info(`${name} will be started by the ${starter} when ${host} starts`, { vm: id, host }),
          () => signal.throwIfAborted(),
        );
      else if (vm.hostStartsIt !== enabled.has(id)) await seen.put([{ ...vm, hostStartsIt: enabled.has(id) }]);
    }
  }

  /** @throws host.unreachable, host.failed, store.failed. */
  async #assign(
    { id, host }: Pick<VmSummary, "id" | "host">,
    starter: "controller" | "host" | "nobody",
    signal: AbortSignal,
  ): Promise<void> {
    const { world, seen } = this.#options;
    const record = async (change: Partial<LastSeenVm>): Promise<void> => {
      const known = seen.get(id);
      if (known?.host === host) await seen.put([{ ...known, ...change }]);
    };
    const startsWithHost = starter === "controller";
    if (starter !== "nobody") await record({ hostStartsIt: true, ...(startsWithHost ? { startsWithHost } : {}) });
    await world.hypervisor(host).setAutostart(id, starter === "host", this.#bounded(signal));
    await record({ startsWithHost, hostStartsIt: starter === "host" });
  }

  /** The controller cannot start its own VM or the VMs that it needs, and never starts VMs of another manager. */
  startedByController(): (vm: LastSeenVm) => boolean {
    const { world, config, seen } = this.#options;
    if (config.automation !== "automatic") return () => false;
    const own = seen.all().flatMap((vm) => (isOwnVm(world, vm) ? [vm.name] : []));
    const needed = ranksOf(
      seen.all().map(({ id, name, memoryMiB }) => ({ vm: id, name, memoryMiB })),
      { firstVms: [...own, ...(config.keepAutostart ?? [])], startAfter: config.startAfter },
    );
    return (vm) => !needed.has(vm.id) && !this.#leaving.has(vm.host) && otherManager(vm, world.inventory) === undefined;
  }

  /** Disables autostart of outdated definitions, because their host would start the VM a second time at boot. */
  async #stopSecondCopies(signal: AbortSignal): Promise<void> {
    const { world, log, second, moves } = this.#options;
    const moving = new Set(moves.unfinished.all().map(({ vm }) => vm));
    for (const copy of second.all()) {
      if (!copy.isAutostarted || moving.has(copy.vm)) continue;
      const { vm, name, host, place } = copy;
      const bounded = this.#bounded(signal);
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

  async #inTurn(host: HostName, change: () => Promise<void>): Promise<void> {
    const turn = (this.#turns.get(host) ?? Promise.resolve()).then(change, change);
    this.#turns.set(host, turn);
    await turn;
  }

  #bounded(signal: AbortSignal): AbortSignal {
    return AbortSignal.any([signal, this.#options.world.clock.deadline(sharedLimits.hostAnswerMs)]);
  }
}
