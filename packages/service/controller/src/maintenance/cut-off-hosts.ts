/**
 * Empties hosts whose VM network has no link while libvirt still answers. The VMs migrate live through the migration
 * network. The host accepts VMs again when its link has returned and stays up.
 */
import { setMaxListeners } from "node:events";
import { isLasting, nextNetworkLoss, whyNotEmptied } from "@trunkline/scheduler";
import type { CutOffHost } from "@trunkline/scheduler";
import { messageOf } from "@trunkline/model";
import type { HostName, NetworkLoss, Snapshot } from "@trunkline/model";
import { repeat, momentOf } from "@trunkline/ports";
import type { ServiceLog, World } from "@trunkline/ports";
import { HostRounds } from "../concurrency/host-rounds.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import { readBridgeLinks } from "../facts/network/bridge-links.ts";
import { controllerLimits } from "../limits.ts";
import type { MaintenanceController } from "./maintenance-controller.ts";

const limits = {
  linkReadMs: 10_000,
  linkReadsAtOnce: 16,
  pollMs: 5_000,
} as const;

export interface CutOffHostsOptions {
  readonly world: World;
  readonly intents: CurrentIntents;
  readonly snapshot: () => Snapshot;
  readonly maintenance: MaintenanceController;
  readonly isEnabled: () => boolean;
  readonly log: ServiceLog;
}

export class CutOffHosts {
  readonly #options: CutOffHostsOptions;
  readonly #rounds: HostRounds;
  readonly #abortController = new AbortController();
  readonly #losses = new Map<HostName, NetworkLoss>();
  #watching: Promise<void> | undefined;

  constructor(options: CutOffHostsOptions) {
    this.#options = options;
    setMaxListeners(controllerLimits.concurrentQuestions, this.#abortController.signal);
    this.#rounds = new HostRounds({
      clock: options.world.clock,
      everyMs: limits.linkReadMs,
      atOnce: limits.linkReadsAtOnce,
      ask: async ({ name }, signal) => await this.#read(name, signal),
    });
  }

  start(): void {
    const { world, intents, snapshot, log } = this.#options;
    const { signal } = this.#abortController;
    for (const loss of intents.networkLosses.all()) this.#losses.set(loss.host, loss);
    this.#watching ??= repeat(async () => this.#rounds.observe(snapshot(), signal), {
      clock: world.clock,
      signal,
      pauseMs: limits.pollMs,
      onError: (error) => log.warn(`could not check the links of the hosts: ${messageOf(error)}`),
    });
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await this.#watching;
  }

  list(): readonly CutOffHost[] {
    const { world, intents } = this.#options;
    const now = momentOf(world.clock);
    return [...this.#losses.values()].flatMap((loss) => {
      if (loss.worksSince !== null || !isLasting(loss, now)) return [];
      const isEmptied = intents.networkLosses.get(loss.host) !== undefined;
      return [{ ...loss, whyKept: isEmptied ? null : this.#whyKept() }];
    });
  }

  async #read(host: HostName, signal: AbortSignal): Promise<void> {
    const { world, intents, maintenance, log } = this.#options;
    const bridges = await readBridgeLinks(world, host, signal);
    if (bridges === undefined) return;
    const now = momentOf(world.clock);
    const loss = nextNetworkLoss(this.#losses.get(host), { host, bridges }, now);
    const stored = intents.networkLosses.get(host);
    if (loss === undefined) {
      this.#losses.delete(host);
      if (stored === undefined) return;
      log.info(`the VM network of ${host} works again, so the host accepts VMs`, { host });
      await maintenance.endNetworkLoss(host);
      return;
    }
    this.#losses.set(host, loss);
    if (stored !== undefined || loss.worksSince !== null || !isLasting(loss, now) || this.#whyKept() !== null) return;
    log.warn(`the VMs leave ${host}, because ${loss.bridges.join(", ")} has no link`, { host });
    await maintenance.emptyCutOff(loss);
  }

  #whyKept(): string | null {
    const { snapshot, isEnabled } = this.#options;
    const { hosts, automation } = snapshot();
    const reachable = hosts.filter(({ reach }) => reach.kind === "up").length;
    return whyNotEmptied([...this.#losses.values()], reachable, {
      isEnabled: isEnabled(),
      isPaused: automation.paused,
    });
  }
}
