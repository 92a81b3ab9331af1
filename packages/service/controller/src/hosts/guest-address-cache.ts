/** Polls guests for their IP addresses, which are used to find VMs. */
import type { HostName, Snapshot, VmId, VmObservation } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { askHosts, silentLast } from "../facts/ask-hosts.ts";

const limits = {
  /** Interval between polls for missing or outdated addresses. */
  addressRoundMs: 30_000,
  /** Interval between polls until the first host has answered. */
  addressFirstMs: 1_000,
  addressCacheMs: 900_000,
  addressHostsAtOnce: 8,
  addressMs: 10_000,
} as const;

interface Entry {
  readonly host: HostName;
  readonly readMs: number;
}

type AskedWorld = Pick<World, "hypervisor" | "clock">;

export class GuestAddressCache {
  readonly #world: AskedWorld;
  readonly #entries = new Map<VmId, Entry>();
  readonly #addresses = new Map<VmId, readonly string[]>();
  /** VMs whose last query failed. The next round asks them last. */
  readonly #silent = new Set<VmId>();

  constructor(world: AskedWorld) {
    this.#world = world;
  }

  /** Later answers change the returned map. A copy would delay every search and every list of VMs. */
  known(): ReadonlyMap<VmId, readonly string[]> {
    return this.#addresses;
  }

  learn(vm: VmId, host: HostName, addresses: readonly string[]): void {
    this.#entries.set(vm, { host, readMs: this.#world.clock.nowMs() });
    this.#addresses.set(vm, addresses);
  }

  async watch(snapshot: () => Snapshot, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const seen = snapshot();
      await this.round(seen, signal);
      const pauseMs = seen.vms.length === 0 ? limits.addressFirstMs : limits.addressRoundMs;
      await this.#world.clock.sleep(pauseMs, signal).catch(() => undefined);
    }
  }

  async round({ hosts, vms }: Snapshot, signal: AbortSignal): Promise<void> {
    const nowMs = this.#world.clock.nowMs();
    const up = new Set(hosts.filter(({ reach }) => reach.kind === "up").map(({ name }) => name));
    const running = vms.filter(({ power, isLastSeen, host }) => power === "running" && !isLastSeen && up.has(host));
    const there = new Set(vms.map(({ id }) => id));
    for (const id of this.#entries.keys()) {
      if (there.has(id)) continue;
      this.#entries.delete(id);
      this.#addresses.delete(id);
    }
    const due = running.filter(({ id, host }) => {
      const entry = this.#entries.get(id);
      return entry?.host !== host || nowMs - entry.readMs >= limits.addressCacheMs;
    });
    const ask = async (host: HostName, asked: readonly VmObservation[]): Promise<void> =>
      await this.#ask(host, asked, signal);
    await askHosts(due, { hostsAtOnce: limits.addressHostsAtOnce, clock: this.#world.clock }, ask, signal);
  }

  async #ask(host: HostName, vms: readonly VmObservation[], signal: AbortSignal): Promise<void> {
    for (const { id: vm } of silentLast(vms, this.#silent)) {
      if (signal.aborted) return;
      try {
        const bounded = AbortSignal.any([signal, this.#world.clock.deadline(limits.addressMs)]);
        this.learn(vm, host, await this.#world.hypervisor(host).guestAddresses(vm, bounded));
        this.#silent.delete(vm);
      } catch {
        this.#silent.add(vm);
        return;
      }
    }
  }
}
