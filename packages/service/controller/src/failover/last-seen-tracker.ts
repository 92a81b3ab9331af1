/** Stores where each VM was last observed, because the controller may start after a host has failed. */
import { isBefore } from "@trunkline/model";
import type { HostName, LastSeenVm, Snapshot, VmId, VmObservation, Timeline } from "@trunkline/model";
import type { Definitions } from "@trunkline/ports";
import { areAsKnown, areAsListed, seenSince, withSecondCopies, withoutEarlierHosts } from "./last-seen.ts";
import { afterHostWentDown, ran, settledStops } from "./stops.ts";
import type { HeardEnd, StopFacts } from "./stops.ts";

const limits = {
  /** Time after the end of a VM by which the surveys of its host show the end, and the record has it. */
  endMs: 10_000,
} as const;

export class LastSeenTracker {
  readonly #store: Definitions;
  readonly #timeline: Timeline;
  readonly #known = new Map<VmId, LastSeenVm>();
  /** Times of arrival of VMs that the last snapshot may still show on another host. */
  readonly #cameAt = new Map<VmId, string>();
  readonly #ends = new Map<VmId, HeardEnd>();
  readonly #returning = new Set<HostName>();
  #isLoaded = false;
  #version = 0;
  /** Changes with the snapshot, and when a host or a VM is no longer in doubt. */
  #noted = "";
  /** VM list of the last snapshot without changes. Undefined after any other change. */
  #listed: readonly VmObservation[] | undefined;

  constructor(store: Definitions, timeline: Timeline) {
    this.#timeline = timeline;
    this.#store = store;
  }

  async load(): Promise<void> {
    if (this.#isLoaded) return;
    for (const vm of await this.#store.lastSeen()) if (!this.#known.has(vm.id)) this.#known.set(vm.id, vm);
    this.#isLoaded = true;
    this.#version += 1;
  }

  /** Hosts that were silent, and whose VMs have not been compared with their records since. */
  get returning(): ReadonlySet<HostName> {
    return this.#returning;
  }

  /** Changes with every record, and with `returning`. */
  get version(): number {
    return this.#version;
  }

  get(vm: VmId): LastSeenVm | undefined {
    return this.#known.get(vm);
  }

  all(): readonly LastSeenVm[] {
    return [...this.#known.values()];
  }

  on(host: HostName): readonly LastSeenVm[] {
    return this.all().filter((vm) => vm.host === host);
  }

  /** @param end undefined: the VM has started. */
  heard(vm: VmId, end: HeardEnd | undefined): void {
    if (end === undefined) this.#ends.delete(vm);
    else this.#ends.set(vm, end);
  }

  async settleStops(facts: Omit<StopFacts, "records" | "ends" | "timeline">): Promise<void> {
    const changed = settledStops({ ...facts, records: this.all(), ends: this.#ends, timeline: this.#timeline });
    if (changed.length > 0) await this.#putStops(changed);
  }

  /** Records that a host was off, so that the VMs which stopped just before do not count as planned stops. */
  async hostWentDown(host: HostName, ofFailure?: readonly VmId[]): Promise<void> {
    const changed = afterHostWentDown(this.on(host), ofFailure);
    if (changed.length > 0) await this.put(changed);
    for (const { id, earlierHost } of this.all())
      if (earlierHost === host) await this.change(id, { earlierHost: undefined });
  }

  async note(snapshot: Snapshot, failing: ReadonlySet<HostName>, between: ReadonlySet<VmId>): Promise<void> {
    const noted = `${snapshot.sequence} ${failing.size} ${between.size}`;
    if (noted === this.#noted) return;
    if (this.#cameAt.size > 0 || !this.#isKnown(snapshot.vms)) {
      const before = { known: this.#known, cameAt: this.#cameAt, ends: this.#ends, timeline: this.#timeline };
      const { changed, gone } = seenSince({ snapshot, failing, between, ...before });
      if (changed.length > 0) await this.#putStops(changed);
      if (gone.length > 0) await this.#remove(gone);
    }
    const explained = withoutEarlierHosts(this.all(), snapshot);
    if (explained.length > 0) await this.put(explained);
    const doubled = withSecondCopies(this.all(), snapshot, this.#timeline);
    if (doubled.length > 0) await this.put(doubled);
    for (const { name, reach } of snapshot.hosts)
      if (reach.kind === "unreachable") this.#returning.add(name);
      else if (reach.kind === "up" && !failing.has(name) && this.#returning.delete(name)) this.#version += 1;
    for (const [vm, { host, at }] of this.#ends) {
      const observedAt = snapshot.hosts.find(({ name }) => name === host)?.observedAt ?? at;
      if (!between.has(vm) && this.#timeline.msBetween(at, observedAt) >= limits.endMs) this.#ends.delete(vm);
    }
    const observed = snapshot.hosts.flatMap(({ reach, observedAt }) => (reach.kind === "up" ? [observedAt ?? ""] : []));
    for (const [vm, at] of this.#cameAt)
      if (observed.every((time) => isBefore(this.#timeline, at, time))) this.#cameAt.delete(vm);
    this.#noted = noted;
  }

  /** Records the new host of a VM after a migration or start, because that host may fail before its next survey. */
  async came(vm: VmId, host: HostName, at: string): Promise<void> {
    const known = this.#known.get(vm);
    this.#cameAt.set(vm, at);
    if (known !== undefined && (known.host !== host || !ran(known) || known.stop !== undefined)) {
      const hostStartsIt = known.hostStartsIt || (known.startsWithHost && known.host !== host);
      await this.put([{ ...known, host, power: "running", hostStartsIt, stop: undefined, isMissing: undefined }]);
    }
  }

  /** Marks the running VMs whose changes the controller does not follow at present. */
  async markUnverified(isUnobserved: (vm: LastSeenVm) => boolean): Promise<void> {
    const due = this.all().filter((vm) => vm.isUnverified !== true && ran(vm) && isUnobserved(vm));
    if (due.length > 0) await this.put(due.map((vm) => ({ ...vm, isUnverified: true })));
  }

  async put(vms: readonly LastSeenVm[]): Promise<void> {
    await this.#store.putLastSeen(vms);
    for (const vm of vms) this.#known.set(vm.id, vm);
    this.#listed = undefined;
    this.#version += 1;
  }

  /** Records that a user wants a VM to stay off, whatever has stopped it. */
  async leaveOff(vm: VmId): Promise<void> {
    this.#ends.delete(vm);
    await this.change(vm, { power: "shutoff", stop: undefined, isMissing: undefined });
  }

  /** Changes the newest record of a VM, if there is one. */
  async change(vm: VmId, change: Partial<LastSeenVm>): Promise<void> {
    const known = this.#known.get(vm);
    if (known !== undefined) await this.put([{ ...known, ...change }]);
  }

  /** Forgets the events that these records contain, so that each crash counts once. */
  async #putStops(vms: readonly LastSeenVm[]): Promise<void> {
    const ended = vms.filter(({ id, power, stop }) => {
      const before = this.#known.get(id);
      return power === "shutoff" && before !== undefined && (ran(before) || stop?.at !== before.stop?.at);
    });
    const used = ended.map(({ id }) => [id, this.#ends.get(id)] as const);
    await this.put(vms);
    for (const [id, end] of used) if (this.#ends.get(id) === end) this.#ends.delete(id);
  }

  async #remove(vms: readonly VmId[]): Promise<void> {
    await this.#store.removeLastSeen(vms);
    for (const vm of vms) this.#known.delete(vm);
    this.#listed = undefined;
    this.#version += 1;
  }

  /** Compares with the previous VM list first, which is ten times faster for 100,000 VMs. */
  #isKnown(vms: readonly VmObservation[]): boolean {
    const isKnown = (this.#listed !== undefined && areAsListed(vms, this.#listed)) || areAsKnown(vms, this.#known);
    this.#listed = isKnown ? vms : undefined;
    return isKnown;
  }
}
