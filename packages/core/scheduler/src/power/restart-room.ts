/**
 * Keeps the room that a failover needs while a plan wakes hosts and puts them to sleep. Sums of memory are not enough,
 * because a large VM needs its room on one host. Uses the test of the failover status. Pure.
 */
import type { HostName, Snapshot, StandbyReason } from "@trunkline/model";
import type { Arrival } from "../evacuation/arrival.ts";
import { afterEvacuation, reserveShortage } from "../failover/reserve.ts";
import { asIfAwake } from "../host/availability.ts";
import { limits } from "../limits.ts";

type Shortage = ReturnType<typeof reserveShortage>;

export class RestartRoom {
  readonly #shortageOf: (snapshot: Snapshot) => Shortage;
  #snapshot: Snapshot;
  #known: Shortage | undefined;
  #testsLeft: number;

  constructor(snapshot: Snapshot, arrivals: readonly Arrival[], failoverHosts: number) {
    this.#snapshot = snapshot;
    this.#shortageOf = (changed) => reserveShortage(changed, failoverHosts, { arrivals });
    this.#testsLeft = limits.testedRestarts / Math.max(1, snapshot.vms.length);
  }

  get #shortage(): Shortage {
    return (this.#known ??= this.#shortageOf(this.#snapshot));
  }

  /** Returns a reason if more VMs could restart with this host. */
  whyWake(host: HostName): StandbyReason | undefined {
    const { lost, why } = this.#shortage;
    return lost > 0 && this.#shortageOf(this.#withAwake(host)).lost < lost
      ? { kind: "reserve", message: why }
      : undefined;
  }

  wake(host: HostName): void {
    this.#snapshot = this.#withAwake(host);
    this.#known = undefined;
  }

  /** Takes the host out of the cluster, unless fewer VMs could restart then. */
  tryToSleep(host: HostName, moves: readonly Pick<Arrival, "vm" | "target">[]): StandbyReason | undefined {
    if (this.#testsLeft <= 0) return undefined;
    const after = afterEvacuation(this.#snapshot, { host, moves });
    const shortage = this.#shortageOf(after);
    if (shortage.lost > this.#shortage.lost) return { kind: "reserve", message: `without it, ${shortage.why}` };
    [this.#snapshot, this.#known] = [after, shortage];
    this.#testsLeft -= 1;
    return undefined;
  }

  #withAwake(name: HostName): Snapshot {
    return {
      ...this.#snapshot,
      hosts: this.#snapshot.hosts.map((host) => (host.name === name ? asIfAwake(host) : host)),
    };
  }
}
