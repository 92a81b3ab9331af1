/**
 * CPU reservations on each host. A VM with a reservation may only run where all reservations fit at once. Memory needs
 * no such check, because VMs do not share it.
 */
import { countText, holdsMemory } from "@trunkline/model";
import type { CheckResult, HostName, Snapshot, VmId, VmObservation } from "@trunkline/model";
import type { Arrival } from "../evacuation/arrival.ts";

export const reservationRule = "cpu-reservation";

export class HostReservations {
  readonly #ofVms: ReadonlyMap<VmId, number>;
  readonly #left = new Map<HostName, number>();

  constructor({ pools = [], hosts, vms }: Pick<Snapshot, "pools" | "hosts" | "vms">, arrivals: readonly Arrival[]) {
    const members = pools.flatMap((pool) => pool.vms);
    this.#ofVms = new Map(
      members.flatMap(({ id, cpu }) => (cpu.reservation > 0 ? [[id, cpu.reservation] as const] : [])),
    );
    if (this.#ofVms.size === 0) return;
    for (const { name, figures } of hosts) this.#left.set(name, figures?.cpuThreads ?? 0);
    const counted = new Set<string>();
    const present = vms.filter(holdsMemory).map(({ id, host }) => ({ vm: id, target: host }));
    for (const { vm, target } of [...present, ...arrivals]) {
      if (counted.has(`${vm} ${target}`)) continue;
      counted.add(`${vm} ${target}`);
      this.place(vm, target);
    }
  }

  of(vm: VmId): number {
    return this.#ofVms.get(vm) ?? 0;
  }

  left(host: HostName): number {
    return this.#left.get(host) ?? Infinity;
  }

  place(vm: VmId, target: HostName): void {
    const threads = this.of(vm);
    if (threads > 0) this.#left.set(target, this.left(target) - threads);
  }

  /** @param takenThreads reservations of VMs that arrive together with this one. */
  forbids(vm: Pick<VmObservation, "id" | "name">, target: HostName, takenThreads = 0): CheckResult | undefined {
    const check = this.check(vm, target, takenThreads);
    return check?.severity === "block" ? check : undefined;
  }

  check({ id, name }: Pick<VmObservation, "id" | "name">, target: HostName, takenThreads = 0): CheckResult | undefined {
    const threads = this.of(id);
    if (threads === 0) return undefined;
    const left = this.left(target) - takenThreads;
    const what = `${countText(threads, "thread")} ${threads === 1 ? "is" : "are"} reserved for ${name}`;
    if (left >= threads)
      return {
        rule: reservationRule,
        severity: "pass",
        subject: name,
        message: `${what}, and ${target} can keep them`,
      };
    return {
      rule: reservationRule,
      severity: "block",
      subject: name,
      message: `${what}, but ${target} has only ${countText(Math.max(0, left), "unreserved thread")}`,
      fix: `first migrate another VM with a reservation away from ${target}, or reserve less: trunkline pool assign`,
    };
  }
}
