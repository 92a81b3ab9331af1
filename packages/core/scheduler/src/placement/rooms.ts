/**
 * Decides whether VMs fit on a host, and ranks the hosts by cost. Every choice of a host starts from here.
 *
 * INVARIANT: the memory of each VM that runs on a host, is on its way there or is planned to go there counts once, in
 * the size of its pages.
 */
import { holdsMemory, memoryFix, memoryRoom, ordinaryMemoryMiB } from "@trunkline/model";
import type { CheckResult, HostName, HostObservation, Snapshot, VmObservation } from "@trunkline/model";
import { comfortMemoryRatio } from "../balance/points-lost.ts";
import { HostMemory } from "../batch/host-memory.ts";
import type { Arrival } from "../evacuation/arrival.ts";
import { asIfAwake, whyUnavailable } from "../host/availability.ts";
import { HostReservations } from "../pools/host-reservations.ts";
import { RuleIndex } from "../rules/rule-index.ts";
import { sumOf } from "../sum-of.ts";
import { Claims, noClaims, pageClaims } from "./claims.ts";
import type { Claim, PagedVm } from "./claims.ts";
import { HostCosts } from "./host-costs.ts";
import type { HostCost } from "./host-costs.ts";
import { byCost } from "./ranking.ts";

/**
 * `spread` prefers the host with the lowest cost. `pack` prefers the host with the least memory left, so that large VMs
 * still fit on the others.
 */
export type Placing = "spread" | "pack";

export interface Candidate extends HostCost {
  readonly host: HostName;
  /** In the kind of pages that the VM uses. */
  readonly memoryLeftMiB: number;
  readonly memoryRatio: number;
  /** Points of the should rules that the VM breaks there. They take precedence over the other costs. */
  readonly ruleCost: number;
}

export interface Candidates {
  /** Best first. */
  readonly fit: readonly Candidate[];
  readonly unfit: readonly UnfitHost[];
  /** Hosts in standby that would fit after waking. Hosts that wake anyway come first. */
  readonly asleep: readonly Candidate[];
}

interface UnfitHost {
  readonly host: HostName;
  readonly check: CheckResult;
}

/** One VM, or VMs that must be together. */
export type Group = readonly [VmObservation, ...VmObservation[]];

interface Room {
  readonly host: HostObservation;
  readonly closed: CheckResult | undefined;
  readonly canWake: boolean;
  readonly sizeMiB: number;
  capacityMiB: number;
  freeMiB: number;
  isWaking: boolean;
}

export function candidatesFor(vm: VmObservation, snapshot: Snapshot, arrivals: readonly Arrival[]): Candidates {
  return new Rooms(snapshot, arrivals, [vm]).candidatesFor([vm], "spread");
}

export class Rooms {
  readonly ruleIndex: RuleIndex;
  /** Has the huge pages of all VMs. Callers add the claims of disks, which only the checks of a move know. */
  readonly claims = new Claims();
  readonly #reservations: HostReservations;
  readonly #rooms = new Map<HostName, Room>();
  readonly #newCosts: () => HostCosts;
  #knownCosts: HostCosts | undefined;

  /** @param placed the VMs for which the caller will ask for candidates. */
  constructor(snapshot: Snapshot, arrivals: readonly Arrival[], placed: readonly VmObservation[] = []) {
    const running = snapshot.vms.filter(holdsMemory);
    const vmsOn = Map.groupBy(running, ({ host }) => host);
    for (const host of snapshot.hosts.toSorted((left, right) => (left.name < right.name ? -1 : 1)))
      this.#rooms.set(host.name, roomOf(host, vmsOn.get(host.name) ?? []));
    for (const vm of running) this.claims.take(this.pageClaimsOn(vm, vm.host));
    const hosts = [...this.#rooms.values()].map(({ host }) => host);
    this.ruleIndex = new RuleIndex(snapshot, arrivals);
    this.#reservations = new HostReservations({ ...snapshot, hosts }, arrivals);
    const copies = Map.groupBy(arrivals.length === 0 ? [] : running, ({ id }) => id);
    const coming = [...new Map(arrivals.map((one) => [`${one.vm} ${one.target}`, one])).values()]
      .filter(({ vm, target }) => copies.get(vm)?.some(({ host }) => host === target) !== true)
      .map((arrival) => ({ ...arrival, copy: copies.get(arrival.vm)?.[0] }));
    const paged = Map.groupBy(
      arrivals.length === 0 ? [] : snapshot.vms.filter(({ hasHugePages }) => hasHugePages === true),
      ({ id }) => id,
    );
    for (const arrival of coming) {
      const { hasHugePages, hugePageKiB } = arrival.copy ?? paged.get(arrival.vm)?.[0] ?? arrival;
      this.#occupy(arrival.target, { memoryMiB: arrival.memoryMiB, hasHugePages, hugePageKiB });
    }
    this.#newCosts = () => {
      const costs = new HostCosts(snapshot, hosts, placed);
      for (const { copy, target } of coming) if (copy !== undefined) costs.arrive(copy, target);
      return costs;
    };
  }

  /** Many callers need only the memory. */
  get #costs(): HostCosts {
    return (this.#knownCosts ??= this.#newCosts());
  }

  candidatesFor(group: Group, placing: Placing): Candidates {
    const [fit, asleep]: [Candidate[], Candidate[]] = [[], []];
    const unfit: UnfitHost[] = [];
    this.ruleIndex.without(group.length > 1 ? group : [], () => {
      const together = this.#withFollowers(group);
      for (const [host, room] of this.#rooms) {
        if (!this.#isOther(group[0], room)) continue;
        const obstacle = room.closed === undefined || room.canWake ? this.#whyNot(group, together, room) : room.closed;
        const check = obstacle ?? room.closed;
        if (check !== undefined) unfit.push({ host, check });
        if (obstacle === undefined) (room.canWake ? asleep : fit).push(this.#candidateOf(group, room));
      }
    });
    const order = placing === "spread" ? cheapestFirst : bestFilledFirst;
    const sleeps = ({ host }: Candidate): number => Number(this.#rooms.get(host)?.isWaking !== true);
    return {
      fit:
        placing === "spread"
          ? byCost(keepingMemory(fit), costOf).sort((one, other) => one.ruleCost - other.ruleCost)
          : fit.sort(order),
      unfit,
      asleep: asleep.sort((one, other) => sleeps(one) - sleeps(other) || order(one, other)),
    };
  }

  /** @returns undefined if the VM does not fit on this host now. */
  candidateOn(vm: VmObservation, host: HostName): Candidate | undefined {
    const room = this.#rooms.get(host);
    if (room === undefined || room.closed !== undefined || !this.#isOther(vm, room)) return undefined;
    return this.#whyNot([vm], this.#withFollowers([vm]), room) === undefined
      ? this.#candidateOf([vm], room)
      : undefined;
  }

  memory(): HostMemory {
    const known = [...this.#rooms].filter(([, { host }]) => host.figures !== null);
    const left = new Map(known.map(([host, { capacityMiB, freeMiB }]) => [host, { capacityMiB, freeMiB }]));
    return new HostMemory(left, this.claims);
  }

  pageClaimsOn(vm: PagedVm, host: HostName): readonly Claim[] {
    const room = vm.hasHugePages === true ? this.#rooms.get(host) : undefined;
    return room === undefined ? noClaims : pageClaims(vm, room.host);
  }

  closed(host: HostName): CheckResult | undefined {
    return this.#rooms.get(host)?.closed;
  }

  place(vm: VmObservation, target: HostName): void {
    this.#occupy(target, vm);
    this.#costs.arrive(vm, target);
    this.ruleIndex.place(vm.id, target);
    this.#reservations.place(vm.id, target);
  }

  /** Frees the VM's capacity on its present host. */
  depart(vm: VmObservation): void {
    this.#occupy(vm.host, vm, -1);
    this.#costs.depart(vm);
  }

  /** The cost of the host for a VM without any demand. Undefined: the host accepts no VMs. */
  loadOf(host: HostName): number | undefined {
    const room = this.#rooms.get(host);
    return room === undefined || room.closed !== undefined ? undefined : this.#candidateOf([], room).load;
  }

  leftMiBOf(host: HostName): number {
    const room = this.#rooms.get(host);
    return room === undefined ? 0 : leftMiB(room);
  }

  memoryRatioOf(host: HostName): number | undefined {
    const room = this.#rooms.get(host);
    return room === undefined || room.host.figures === null ? undefined : 1 - leftMiB(room) / room.sizeMiB;
  }

  /** VMs that must be together with the group will follow it, and need room as well. */
  #withFollowers(group: Group): readonly VmObservation[] {
    const followers = this.ruleIndex.followersOf(group[0].id);
    return [...group, ...followers.filter(({ id }) => !group.some((vm) => vm.id === id))];
  }

  /** No VM leaves or enters the cluster of a manager. */
  #isOther(vm: VmObservation, { host }: Room): boolean {
    return host.name !== vm.host && this.#rooms.get(vm.host)?.host.manager?.name === host.manager?.name;
  }

  #whyNot(group: Group, together: readonly VmObservation[], room: Room): CheckResult | undefined {
    const { name } = room.host;
    let reservedThreads = 0;
    for (const vm of group) {
      const check = this.#reservations.forbids(vm, name, reservedThreads) ?? this.ruleIndex.forbids(vm, name);
      if (check !== undefined) return check;
      reservedThreads += this.#reservations.of(vm.id);
    }
    const neededMiB = sumOf(together, ordinaryMemoryMiB);
    const needs = together.length === 1 ? "needs" : "and the VMs that must be together with it need";
    if (leftMiB(room) >= neededMiB) {
      const pages = pageClaimsOf(together, room);
      return pages.length === 0 ? undefined : this.claims.refusal(pages, `${group[0].name} ${needs}`);
    }
    return {
      rule: "memory-fits",
      severity: "block",
      subject: name,
      message: `${name} has ${Math.max(0, leftMiB(room))} MiB left for VMs after all planned arrivals, but ${group[0].name} ${needs} ${neededMiB} MiB`,
      fix: memoryFix(name, room, neededMiB),
    };
  }

  #candidateOf(vms: readonly VmObservation[], room: Room): Candidate {
    const host = room.host.name;
    const ordinaryLeftMiB = leftMiB(room) - sumOf(vms, ordinaryMemoryMiB);
    const memoryRatio = 1 - ordinaryLeftMiB / room.sizeMiB;
    const [pages] = pageClaimsOf(vms, room);
    const memoryLeftMiB = pages === undefined ? ordinaryLeftMiB : this.claims.left(pages.supply) - pages.amount;
    const { cpuRatio, load, network, detour } = this.#costs.of(vms, host, memoryRatio);
    const ruleCost = sumOf(vms, ({ id }) => this.ruleIndex.costOf(id, host));
    return { host, memoryLeftMiB, memoryRatio, ruleCost, cpuRatio, load, network, detour };
  }

  #occupy(target: HostName, vm: PagedVm, sign: 1 | -1 = 1): void {
    const room = this.#rooms.get(target);
    if (room === undefined) return;
    const memoryMiB = sign * ordinaryMemoryMiB(vm);
    this.claims[sign === 1 ? "take" : "release"](pageClaims(vm, room.host));
    room.capacityMiB -= memoryMiB;
    room.freeMiB -= memoryMiB;
    room.isWaking = true;
  }
}

/** A host that would be nearly full gets no advantage from its shorter network paths. */
function keepingMemory(fit: readonly Candidate[]): readonly Candidate[] {
  const roomy = fit.filter(({ memoryRatio }) => memoryRatio <= comfortMemoryRatio);
  if (roomy.length === 0 || roomy.length === fit.length) return fit;
  const least = Math.min(...roomy.map(({ network }) => network));
  return fit.map((one) => (one.network < least ? { ...one, network: least } : one));
}

function roomOf(observed: HostObservation, vms: readonly VmObservation[]): Room {
  const awake = observed.standby?.canWake === true ? asIfAwake(observed) : undefined;
  const canWake = awake !== undefined && whyUnavailable(awake) === undefined;
  const host = canWake ? awake : observed;
  const figures = host.figures ?? { memoryMiB: 0, memoryFreeMiB: 0 };
  // Proxmox VE and vSphere overcommit memory, so only the memory in use counts on their hosts.
  const assignedMiB =
    host.manager === undefined ? sumOf(vms, ordinaryMemoryMiB) : figures.memoryMiB - figures.memoryFreeMiB;
  return {
    host,
    closed: whyUnavailable(observed),
    canWake,
    sizeMiB: Math.max(1, memoryRoom(figures, 0).capacityMiB),
    ...memoryRoom(figures, assignedMiB),
    isWaking: observed.standby?.phase !== "asleep" && observed.standby?.phase !== "turning-off",
  };
}

const pageClaimsOf = (vms: readonly VmObservation[], { host }: Room): readonly Claim[] =>
  vms.some(({ hasHugePages }) => hasHugePages === true) ? vms.flatMap((vm) => pageClaims(vm, host)) : noClaims;

const leftMiB = ({ capacityMiB, freeMiB }: Room): number => Math.min(capacityMiB, freeMiB);

export const costOf = ({ load, network }: Candidate): number => load + network;

export const cheapestFirst = (left: Candidate, right: Candidate): number =>
  left.ruleCost - right.ruleCost || costOf(left) - costOf(right);
const bestFilledFirst = (left: Candidate, right: Candidate): number =>
  left.ruleCost - right.ruleCost || left.memoryLeftMiB - right.memoryLeftMiB;
