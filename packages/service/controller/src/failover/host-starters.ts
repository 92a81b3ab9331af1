/**
 * Reads what starts VMs at the boot of each host besides their autostart flag. Such a starter counts like autostart: the
 * VMs of its host do not restart elsewhere. The answers are stored, because a failed host cannot be asked.
 */
import { listText } from "@trunkline/model";
import type { HostName, LastSeenVm } from "@trunkline/model";
import { HostRounds } from "../concurrency/host-rounds.ts";
import type { FailoverOptions } from "./failover-options.ts";
import { failoverLimits } from "./limits.ts";
import { ran } from "./stops.ts";

const limits = {
  starterPollMs: 60_000,
  /** Pause after a failed read of a host that has never answered. */
  starterRetryMs: 10_000,
} as const;

export const duplicateRisk = (from: HostName): string =>
  `${from} starts the VM automatically when it returns, so that the VM would run twice`;

type StarterOptions = Pick<FailoverOptions, "world" | "intents" | "snapshot" | "config">;

export class HostStarters {
  readonly #options: StarterOptions;
  readonly #rounds: HostRounds;
  /** Why the last read of each host failed. Null if it succeeded. */
  readonly #problems = new Map<HostName, string | null>();

  constructor(options: StarterOptions) {
    this.#options = options;
    this.#rounds = new HostRounds({
      clock: options.world.clock,
      everyMs: limits.starterPollMs,
      atOnce: failoverLimits.powerAsksAtOnce,
      ask: async ({ name }, signal) => await this.read(name, signal),
    });
  }

  observe(signal: AbortSignal): void {
    const { config, snapshot } = this.#options;
    if (config.automation !== "off") this.#rounds.observe(snapshot(), signal);
  }

  readAgain(host: HostName): void {
    this.#rounds.repeatFor(host);
  }

  /** Keeps the stored answer if the host gives none. @throws store.failed. */
  async read(host: HostName, signal: AbortSignal): Promise<void> {
    const { world, intents } = this.#options;
    const read = await world.system(host)?.vmStarters(signal);
    if (read?.known === true && JSON.stringify(read.value) !== JSON.stringify(intents.starters.get(host)?.found))
      await intents.starters.put({ host, found: read.value });
    this.#problems.set(host, read?.known === false ? read.why : null);
    if (read?.known === false && intents.starters.get(host) === undefined)
      this.#rounds.repeatFor(host, limits.starterRetryMs);
  }

  /**
   * Returns why the host may start the VM when it returns, or null. A starter that somebody has started by hand acts only
   * after an orderly shutdown, so a failure that the controller has watched happen is safe.
   */
  whyHeld(host: HostName, vm: LastSeenVm | undefined): string | null {
    const { intents, snapshot } = this.#options;
    const wasObserved = snapshot().hosts.some(({ name, figures }) => name === host && figures !== null);
    const isSudden = wasObserved && vm !== undefined && ran(vm);
    const found = (intents.starters.get(host)?.found ?? []).filter(({ isByHand }) => isByHand !== true || !isSudden);
    if (found.length === 0) return null;
    const names = listText(found.map(({ name }) => name));
    return `${duplicateRisk(host)} (${names} on ${host}. ${found.map(({ fix }) => fix).join(". ")})`;
  }

  /** Returns a limit of the failover that applies only after an orderly shutdown of a host, or null. */
  caveat(hosts: readonly HostName[]): string | null {
    const { starters } = this.#options.intents;
    const some = hosts.filter((host) => starters.get(host)?.found.some(({ isByHand }) => isByHand === true));
    return some.length === 0
      ? null
      : `after an orderly shutdown of ${listText(some, "or")}, its VMs wait for it, because libvirt-guests was started there by hand with ON_BOOT=start`;
  }

  /** Returns why it is unknown what these hosts start at boot, or null. A host without a shell cannot be asked. */
  doubt(hosts: readonly HostName[]): string | null {
    const { world, intents } = this.#options;
    const unread = hosts.find((host) => world.system(host) !== undefined && intents.starters.get(host) === undefined);
    if (unread === undefined) return null;
    const problem = this.#problems.get(unread);
    return `it is not known yet whether ${unread} starts VMs at boot${typeof problem === "string" ? `: ${problem}` : ""}`;
  }
}
