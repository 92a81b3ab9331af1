/** Checks hosts for updates, and keeps the last result of each host in memory. */
import { messageOf, notChecked } from "@trunkline/model";
import type {
  CheckedHostUpdates,
  HostName,
  HostObservation,
  HostUpdates,
  PendingUpdates,
  Snapshot,
} from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { hostUpdatesVerdict, updatesVerdict } from "@trunkline/scheduler";

const limits = {
  /** Age at which a result no longer counts. Distributions publish updates daily. */
  resultMs: 86_400_000,
} as const;

export class UpdateChecks {
  readonly #world: World;
  /** A text is the reason why the check failed. */
  readonly #results = new Map<HostName, HostUpdates | string>();

  constructor(world: World) {
    this.#world = world;
  }

  async check(host: HostName, signal: AbortSignal): Promise<HostUpdates> {
    const software = this.#world.software(host);
    try {
      const waiting = await software.waiting(signal);
      const result = { host, checkedAt: this.#world.clock.timestamp(), ...waiting };
      this.#results.set(host, result);
      return result;
    } catch (error) {
      if (!signal.aborted) this.#results.set(host, messageOf(error));
      throw error;
    }
  }

  forget(host: HostName): void {
    this.#results.delete(host);
  }

  pending(snapshot: Snapshot): PendingUpdates {
    const { hosts: listed } = this.#world.inventory;
    const excluded = new Set(listed.flatMap(({ name, software }) => (software === "none" ? [name] : [])));
    const hosts = snapshot.hosts.filter(({ name }) => !excluded.has(name)).map((host) => this.#resultOf(host));
    return { hosts, verdict: updatesVerdict(hosts) };
  }

  #resultOf({ name: host, reach, holds = [] }: HostObservation): CheckedHostUpdates {
    const unknown = (why: string): CheckedHostUpdates => ({ host, updates: null, verdict: notChecked(why) });
    const result = this.#results.get(host);
    if (reach.kind === "unreachable")
      return unknown(`the host is ${holds.some(({ by }) => by === "power") ? "in standby" : "unreachable"}`);
    if (result === undefined) return unknown("not checked yet");
    if (typeof result === "string") return unknown(result);
    const ageMs = msSince(this.#world.clock, result.checkedAt);
    if (ageMs > limits.resultMs) return unknown("the last check is more than a day old");
    return { host, updates: result, verdict: hostUpdatesVerdict(result) };
  }
}
