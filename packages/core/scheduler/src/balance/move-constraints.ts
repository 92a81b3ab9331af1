/**
 * Constraints and costs of single moves, as lookup tables for the search. If the copying cost of a move is unknown, the
 * highest known cost per MiB is assumed. If it were zero, another unchecked move would look better after each answer,
 * and the questions would never end. Pure.
 */
import { isBlocked } from "@trunkline/model";
import type { HostName, VmId } from "@trunkline/model";
import type { KnownMove } from "../evacuation/known-verdicts.ts";
import type { BalanceCluster } from "./cluster.ts";
import { columnsOf } from "./columns.ts";
import { moveCost, targetCostsOf } from "./move-cost.ts";
import type { MoveConstraints } from "./pressure-table.ts";

export interface MoveConstraintInput {
  readonly moves: Iterable<KnownMove>;
  readonly leftHosts: ReadonlyMap<VmId, readonly HostName[]> | undefined;
  readonly isApart: ((source: HostName, target: HostName) => boolean) | undefined;
  readonly horizonMs: number;
  readonly onlyChecked?: boolean | undefined;
}

interface CheckedTarget {
  readonly host: number;
  isForbidden: boolean;
  cost: number;
  readonly next: CheckedTarget | undefined;
}

const apartStates = { notAsked: 0, no: 1, yes: 2 } as const;

/** A class, so that V8 keeps the compiled search when the constraints change between rounds. */
export class KnownConstraints implements MoveConstraints {
  readonly #cluster: BalanceCluster;
  readonly #places: Int32Array;
  readonly #copiedMiB: Float64Array;
  readonly #isApart: MoveConstraintInput["isApart"];
  /** Cache of `isApart` for each pair of hosts, because the result is the same for all VMs. */
  readonly #apart: Uint8Array;
  /** For each VM, the first element of a linked list. */
  readonly #checked: (CheckedTarget | undefined)[];
  readonly #returns = new Set<number>();
  readonly #targetCost: ReturnType<typeof targetCostsOf>;
  readonly #maxCostPerMiB: number;
  readonly #onlyChecked: boolean;

  constructor(
    cluster: BalanceCluster,
    { moves, leftHosts = new Map(), isApart, horizonMs, onlyChecked = false }: MoveConstraintInput,
  ) {
    const { hosts, vms, vmIndexes, hostIndexes } = cluster;
    this.#cluster = cluster;
    this.#places = columnsOf(cluster).places;
    this.#copiedMiB = columnsOf(cluster).vms.copiedMiB;
    this.#isApart = isApart;
    this.#onlyChecked = onlyChecked;
    this.#apart = new Uint8Array(isApart === undefined ? 0 : hosts.length * hosts.length);
    this.#checked = vms.map(() => undefined);
    this.#targetCost = targetCostsOf(cluster);
    let maxCostPerMiB = 0;
    for (const move of moves) maxCostPerMiB = Math.max(maxCostPerMiB, this.#add(move, horizonMs));
    this.#maxCostPerMiB = maxCostPerMiB;
    for (const [id, left] of leftHosts)
      for (const name of left) {
        const [vm, host] = [vmIndexes.get(id), hostIndexes.get(name)];
        if (vm !== undefined && host !== undefined) this.#returns.add(vm * hosts.length + host);
      }
  }

  isForbidden(vm: number, host: number): boolean {
    const source = this.#places[vm] ?? host;
    return (
      this.#areApart(source, host) || (this.#find(vm, host)?.isForbidden ?? (this.#onlyChecked && host !== source))
    );
  }

  isReturn(vm: number, host: number): boolean {
    return this.#returns.size > 0 && this.#returns.has(vm * this.#cluster.hosts.length + host);
  }

  costOf(vm: number, host: number): number {
    const cost = this.#find(vm, host)?.cost ?? (this.#copiedMiB[vm] ?? 0) * this.#maxCostPerMiB;
    return cost + this.targetCostOf(vm, host);
  }

  targetCostOf(vm: number, host: number): number {
    return this.#targetCost === undefined ? 0 : this.#targetCost(vm, host);
  }

  /** @returns the cost of copying per MiB. */
  #add({ vm: id, target, verdict }: KnownMove, horizonMs: number): number {
    const { vms, vmIndexes, hostIndexes } = this.#cluster;
    const vm = vmIndexes.get(id) ?? Infinity;
    const host = hostIndexes.get(target);
    if (vm >= vms.length || host === undefined) return 0;
    const isForbidden = isBlocked(verdict.checks);
    const cost = isForbidden ? 0 : moveCost(verdict, horizonMs);
    const before = this.#find(vm, host);
    // Each member of a group has its own constraints and costs.
    if (before === undefined) this.#checked[vm] = { host, isForbidden, cost, next: this.#checked[vm] };
    else {
      before.isForbidden ||= isForbidden;
      before.cost += cost;
    }
    return cost / Math.max(1, this.#copiedMiB[vm] ?? 1);
  }

  #find(vm: number, host: number): CheckedTarget | undefined {
    let target = this.#checked[vm];
    while (target !== undefined && target.host !== host) target = target.next;
    return target;
  }

  #areApart(source: number, target: number): boolean {
    if (this.#isApart === undefined) return false;
    const { hosts } = this.#cluster;
    const pair = source * hosts.length + target;
    if (this.#apart[pair] === apartStates.notAsked) {
      const [from, to] = [hosts[source], hosts[target]];
      const isApart = from !== undefined && to !== undefined && this.#isApart(from.name, to.name);
      this.#apart[pair] = isApart ? apartStates.yes : apartStates.no;
    }
    return this.#apart[pair] === apartStates.yes;
  }
}
