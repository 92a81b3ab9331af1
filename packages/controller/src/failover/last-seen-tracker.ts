/** Stores where each VM was last observed, because the controller may start after a host has failed. */
import type { HostName, LastSeenVm, Snapshot, VmId, VmObservation } from "@trunkline/model";
import type { Definitions } from "@trunkline/ports";
import { areAsKnown, areAsListed, ran, seenSince } from "./last-seen.ts";

export class LastSeenTracker {
  readonly #store: Definitions;
  readonly #known = new Map<VmId, LastSeenVm>();
  /** Times of arrival of VMs that the last snapshot may still show on another host. */
  readonly #cameAt = new Map<VmId, string>();
  #isLoaded = false;
  #sequence = -1;
  /** VM list of the last snapshot without changes. Undefined after any other change. */
  #listed: readonly VmObservation[] | undefined;

  constructor(store: Definitions) {
    this.#store = store;
  }

  async load(): Promise<void> {
    if (this.#isLoaded) return;
    for (const vm of await this.#store.lastSeen()) if (!this.#known.has(vm.id)) this.#known.set(vm.id, vm);
    this.#isLoaded = true;
  }

  get(vm: VmId): LastSeenVm | undefined {
    return this.#known.get(vm);
  }

  all(): readonly LastSeenVm[] {
    return [...this.#known.values()];
  }

  ranOn(host: HostName): readonly LastSeenVm[] {
    return this.all().filter((vm) => vm.host === host && ran(vm));
  }

  async note(snapshot: Snapshot, failing: ReadonlySet<HostName>, between: ReadonlySet<VmId>): Promise<void> {
    if (snapshot.sequence === this.#sequence) return;
    if (this.#cameAt.size === 0 && this.#isKnown(snapshot.vms)) {
      this.#sequence = snapshot.sequence;
      return;
    }
    const { changed, gone } = seenSince({ snapshot, known: this.#known, failing, between, cameAt: this.#cameAt });
    if (changed.length > 0) await this.put(changed);
    if (gone.length > 0) await this.#store.removeLastSeen(gone);
    for (const vm of gone) this.#known.delete(vm);
    if (gone.length > 0) this.#listed = undefined;
    const observed = snapshot.hosts.flatMap(({ reach, observedAt }) => (reach.kind === "up" ? [observedAt ?? ""] : []));
    for (const [vm, at] of this.#cameAt) if (observed.every((time) => time > at)) this.#cameAt.delete(vm);
    this.#sequence = snapshot.sequence;
  }

  /** Records the new host of a VM after a migration or start, because that host may fail before its next survey. */
  async came(vm: VmId, host: HostName, at: string): Promise<void> {
    const known = this.#known.get(vm);
    this.#cameAt.set(vm, at);
    if (known !== undefined && (known.host !== host || !ran(known))) {
      const hostStartsIt = known.hostStartsIt || (known.startsWithHost && known.host !== host);
      await this.put([{ ...known, host, power: "running", hostStartsIt }]);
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
  }

  /** Compares with the previous VM list first, which is ten times faster for 100,000 VMs. */
  #isKnown(vms: readonly VmObservation[]): boolean {
    const isKnown = (this.#listed !== undefined && areAsListed(vms, this.#listed)) || areAsKnown(vms, this.#known);
    this.#listed = isKnown ? vms : undefined;
    return isKnown;
  }
}
