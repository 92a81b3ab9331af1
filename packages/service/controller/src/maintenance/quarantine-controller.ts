/**
 * Quarantines unreliable hosts, on request or after repeated connection losses. The balance then moves their VMs away.
 */
import { quarantineHold, withHold, withoutHold } from "@trunkline/scheduler";
import { messageOf, timestampAfter } from "@trunkline/model";
import type { HostName, HostReach, Quarantine, Snapshot } from "@trunkline/model";
import type { World, ServiceLog } from "@trunkline/ports";
import type { BalanceLoop } from "../balance/balance-loop.ts";
import type { CurrentIntents } from "../state/current-intents.ts";

const limits = {
  /** A busy libvirt answers late now and then, for example while a VM arrives. Shorter losses do not count. */
  shortestLossMs: 30_000,
  /** Number of connection losses within `quarantineWindowMs` that lead to a quarantine. */
  quarantineLosses: 3,
  quarantineWindowMs: 3_600_000,
  /** Duration of an automatic quarantine after the last connection loss. */
  quarantineMs: 21_600_000,
} as const;

export interface QuarantineControllerOptions {
  readonly world: World;
  readonly intents: CurrentIntents;
  readonly snapshot: () => Snapshot;
  readonly balance: BalanceLoop;
  readonly log: ServiceLog;
  /** True for a service. The process of a single command is too short to judge a host. */
  readonly outlivesProcess: boolean;
}

export class QuarantineController {
  readonly #options: QuarantineControllerOptions;
  /** Omits hosts that are silent because the controller's own network may have failed. */
  readonly #silentSinceMs = new Map<HostName, number>();
  readonly #lossesMs = new Map<HostName, readonly number[]>();

  constructor(options: QuarantineControllerOptions) {
    this.#options = options;
  }

  /** @param reason null ends the quarantine. */
  async change(host: HostName, reason: string | null, actor: string): Promise<void> {
    const { world } = this.#options;
    world.hypervisor(host);
    if (reason === null) await this.exit(host, actor);
    else await this.#put("operator", { host, since: world.clock.timestamp(), by: actor, reason, until: null });
  }

  /** Ends the quarantine without moving VMs back. */
  async exit(host: HostName, by: string): Promise<void> {
    this.#lossesMs.delete(host);
    await this.#options.intents.hosts.change(
      host,
      (record) => withoutHold(withoutHold(record, "operator", "quarantine"), "quarantine", "quarantine"),
      by,
    );
  }

  /** Judges a host only after it has returned, because other hosts may turn out to be silent as well. Never throws. */
  async heard(host: HostName, reach: HostReach): Promise<void> {
    if (!this.#options.outlivesProcess) return;
    if (reach.kind === "unreachable") return this.#lost(host);
    const sinceMs = this.#silentSinceMs.get(host);
    this.#silentSinceMs.delete(host);
    if (sinceMs !== undefined && this.#options.world.clock.nowMs() - sinceMs >= limits.shortestLossMs)
      await this.#judge(host);
  }

  #lost(host: HostName): void {
    const hosts = this.#options.snapshot().hosts.filter(({ maintenance }) => maintenance === "no");
    const silent = hosts.filter(({ reach }) => reach.kind === "unreachable").length;
    // If most hosts are silent, the controller's own network has probably failed.
    if (silent * 2 > hosts.length) this.#silentSinceMs.clear();
    else if (hosts.some(({ name }) => name === host) && !this.#silentSinceMs.has(host))
      this.#silentSinceMs.set(host, this.#options.world.clock.nowMs());
  }

  async #judge(host: HostName): Promise<void> {
    const { world, intents, log } = this.#options;
    const nowMs = world.clock.nowMs();
    const recent = (this.#lossesMs.get(host) ?? []).filter((ms) => nowMs - ms < limits.quarantineWindowMs);
    const losses = [...recent, nowMs];
    this.#lossesMs.set(host, losses);
    const before = intents.stateOf(host).quarantine;
    if (losses.length < limits.quarantineLosses || before?.until === null) return;
    const since = world.clock.timestamp();
    const until = timestampAfter(since, limits.quarantineMs);
    const minutes = Math.round(limits.quarantineWindowMs / 60_000);
    const reason = `the host stopped answering ${losses.length} times within ${minutes} minutes`;
    try {
      await this.#put("quarantine", { host, since: before?.since ?? since, by: "trunkline", reason, until });
      log.warn(`${host} is in quarantine: ${reason}`, { host });
    } catch (error) {
      log.warn(`could not put ${host} in quarantine: ${messageOf(error)}`, { host });
    }
  }

  async #put(by: "operator" | "quarantine", quarantine: Quarantine): Promise<void> {
    const { intents, balance } = this.#options;
    await intents.hosts.change(quarantine.host, (record) => withHold(record, quarantineHold(by, quarantine)));
    balance.pollSoon();
  }
}
