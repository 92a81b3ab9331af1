import { nextGuestStep } from "@trunkline/scheduler";
import type { GuestWatch } from "@trunkline/scheduler";
import { isNamed, messageOf } from "@trunkline/model";
import type { VmId, VmObservation } from "@trunkline/model";
import type { FailoverOptions } from "./failover-options.ts";
import { repeat } from "@trunkline/ports";

const limits = {
  guestPollMs: 10_000,
  /** Timeout for one guest. libvirt waits up to 5 s for a guest agent. */
  guestAnswerMs: 9_000,
} as const;

export class GuestMonitor {
  readonly #options: FailoverOptions;
  readonly #watches = new Map<VmId, GuestWatch>();

  constructor(options: FailoverOptions) {
    this.#options = options;
  }

  async watch(signal: AbortSignal): Promise<void> {
    const { world, log } = this.#options;
    const poll = async (): Promise<void> => {
      const vms = this.#monitored();
      const ids = new Set(vms.map(({ id }) => id));
      for (const id of this.#watches.keys()) if (!ids.has(id)) this.#watches.delete(id);
      await Promise.all(vms.map(async (vm) => await this.#observe(vm, signal)));
    };
    const onError = (error: unknown): void => log.warn(`could not monitor guests: ${messageOf(error)}`);
    await repeat(poll, { clock: world.clock, signal, pauseMs: limits.guestPollMs, onError });
  }

  /** Returns the VMs to check. Omits migrating VMs, because a migration pauses them. */
  #monitored(): readonly VmObservation[] {
    const { config, snapshot, moves, intents } = this.#options;
    if (config.monitoredVms.length === 0 || intents.automation().paused) return [];
    const { hosts, vms } = snapshot();
    const up = new Set(hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
    const moving = new Set(moves.unfinished.all().map(({ vm }) => vm));
    return vms.filter(
      ({ id, name, host, power, isLastSeen }) =>
        power === "running" && !isLastSeen && up.has(host) && !moving.has(id) && isNamed(name, config.monitoredVms),
    );
  }

  /** Never rejects. A failed query does not count as a hang. */
  async #observe({ id, name, host }: VmObservation, signal: AbortSignal): Promise<void> {
    const { world, log, moveEvents } = this.#options;
    const bounded = (): AbortSignal => AbortSignal.any([signal, world.clock.deadline(limits.guestAnswerMs)]);
    try {
      const hypervisor = world.hypervisor(host);
      const signs = await hypervisor.guestSigns?.(id, bounded());
      if (signs === undefined) return;
      const { watch, resets } = nextGuestStep(this.#watches.get(id), signs, world.clock.nowMs());
      this.#watches.set(id, watch);
      if (resets === undefined || !this.#monitored().some((vm) => vm.id === id && vm.host === host)) return;
      log.warn(`resetting ${name} on ${host}: ${resets}`, { vm: id, host });
      await hypervisor.reset?.(id, bounded());
      await moveEvents.publish({ kind: "guest-reset", vm: id, vmName: name, host, why: resets });
    } catch (error) {
      if (!signal.aborted)
        log.warn(`could not check whether ${name} on ${host} hangs: ${messageOf(error)}`, { vm: id });
    }
  }
}
