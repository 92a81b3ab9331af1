/**
 * Counts how far a placement breaks rules. Each move updates only the rules of its VM. A breach is a VM that would have
 * to move for the rule to hold. `together`: all VMs except those on the host with most of them. `apart`: all but one VM
 * on each host. `on`, `off`: each VM on a forbidden host. Pure.
 *
 * A should rule `apart` costs points for each pair of VMs on one host, so that it spreads them as far as it can. It is
 * kept if they are spread evenly over all hosts.
 */
import type { PlaceRuleKind, RuleLevel } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";

export interface CountedRule {
  readonly kind: PlaceRuleKind;
  readonly level: RuleLevel;
  readonly vms: readonly number[];
  /** Hosts that a rule of the kind `on` or `off` allows, as 1 at the index of the host. */
  readonly isOpen: Uint8Array;
  /**
   * For `apart`: the fault domain of each host, as a number below the number of hosts. Absent: each host is a domain of
   * its own.
   */
  readonly places?: Int32Array;
}

/**
 * Cost of a breach in points of VMs' scores. A must rule outweighs all that the VMs of a host can lose by load. A
 * should rule equals one VM that gets no resources at all.
 */
export const rulePoints: Readonly<Record<RuleLevel, number>> = { must: 40_000, should: 100 };

export class RuleCounts {
  readonly #rules: readonly CountedRule[];
  readonly #hostCount: number;
  readonly #hosts: Int32Array;
  /** The rules of a VM are in `#rulesOf`, from `#first[vm]` up to `#first[vm + 1]`. */
  readonly #first: Int32Array;
  readonly #rulesOf: Int32Array;
  readonly #counts: Int32Array;
  readonly #breaches: Int32Array;
  /** What the points of each rule are counted for: breaches, or pairs of VMs. */
  readonly #charged: Int32Array;
  #points = 0;
  #mustBreaches = 0;

  constructor(rules: readonly CountedRule[], hosts: Int32Array, hostCount: number) {
    this.#rules = rules;
    this.#hostCount = hostCount;
    this.#hosts = hosts.slice();
    this.#first = new Int32Array(hosts.length + 1);
    for (const { vms } of rules) for (const vm of vms) add(this.#first, vm + 1, 1);
    accumulate(this.#first);
    this.#rulesOf = new Int32Array(this.#first.at(-1) ?? 0);
    this.#counts = new Int32Array(rules.length * hostCount);
    this.#breaches = new Int32Array(rules.length);
    this.#charged = new Int32Array(rules.length);
    const next = this.#first.slice();
    for (const [rule, { vms }] of rules.entries())
      for (const vm of vms) {
        this.#rulesOf[next[vm] ?? 0] = rule;
        add(next, vm, 1);
        const host = hosts[vm] ?? -1;
        if (host >= 0) add(this.#counts, rule * hostCount + this.#placeOf(rule, host), 1);
      }
    for (let rule = 0; rule < rules.length; rule += 1) this.#recount(rule);
  }

  points(): number {
    return this.#points;
  }

  mustBreaches(): number {
    return this.#mustBreaches;
  }

  breaches(rule: number): number {
    return this.#breaches[rule] ?? 0;
  }

  concerns(vm: number): boolean {
    return (this.#first[vm] ?? 0) < (this.#first[vm + 1] ?? 0);
  }

  /** @returns the change of the points if the VM moves; infinite if the move increases the breaches of a must rule. */
  changeBy(vm: number, target: number): number {
    let change = 0;
    for (let at = this.#first[vm] ?? 0; at < (this.#first[vm + 1] ?? 0); at += 1) {
      const more = this.moreBreaches(this.#rulesOf[at] ?? 0, vm, target);
      const { level } = this.#rule(this.#rulesOf[at] ?? 0);
      if (more > 0 && level === "must") return Infinity;
      change += more * rulePoints[level];
    }
    return change;
  }

  /** Rules whose breaches this move reduces. */
  mendedBy(vm: number, target: number): readonly number[] {
    if (!this.concerns(vm)) return [];
    const rules = this.#rulesOf.subarray(this.#first[vm], this.#first[vm + 1]);
    return [...rules].filter((rule) => this.moreBreaches(rule, vm, target) < 0);
  }

  mostGain(vm: number): number {
    let most = 0;
    for (let at = this.#first[vm] ?? 0; at < (this.#first[vm + 1] ?? 0); at += 1) {
      const rule = this.#rulesOf[at] ?? 0;
      const { kind, level } = this.#rule(rule);
      const isSpread = kind === "apart" && level === "should";
      const steps = isSpread ? Math.max(0, this.#count(rule, this.#hosts[vm] ?? -1) - 1) : 1;
      if (this.breaches(rule) > 0) most += steps * rulePoints[level];
    }
    return most;
  }

  moreBreaches(rule: number, vm: number, target: number): number {
    const source = this.#hosts[vm] ?? -1;
    if (source === target) return 0;
    const { kind, level, isOpen } = this.#rule(rule);
    if (kind === "on" || kind === "off") return (source < 0 ? 1 : (isOpen[source] ?? 0)) - (isOpen[target] ?? 0);
    if (kind === "apart") {
      if (source >= 0 && this.#placeOf(rule, source) === this.#placeOf(rule, target)) return 0;
      if (level === "should") return this.#count(rule, target) - Math.max(0, this.#count(rule, source) - 1);
      return Number(this.#count(rule, target) >= 1) - Number(this.#count(rule, source) >= 2);
    }
    return this.#together(rule, vm, target) - this.breaches(rule);
  }

  place(vm: number, host: number): void {
    const source = this.#hosts[vm] ?? -1;
    this.#hosts[vm] = host;
    for (let at = this.#first[vm] ?? 0; at < (this.#first[vm + 1] ?? 0); at += 1) {
      const rule = this.#rulesOf[at] ?? 0;
      if (source >= 0) add(this.#counts, rule * this.#hostCount + this.#placeOf(rule, source), -1);
      if (host >= 0) add(this.#counts, rule * this.#hostCount + this.#placeOf(rule, host), 1);
      this.#recount(rule);
    }
  }

  #recount(rule: number): void {
    const { kind, vms, level, isOpen } = this.#rule(rule);
    let breaches = 0;
    let pairs: number | undefined;
    if (kind === "together") breaches = this.#together(rule, -1, -1);
    else if (kind === "apart") {
      const counts = new Map<number, number>();
      for (const vm of vms) {
        const host = this.#hosts[vm] ?? -1;
        if (host >= 0) counts.set(this.#placeOf(rule, host), this.#count(rule, host));
      }
      const { places } = this.#rule(rule);
      const placeCount = level === "must" ? Infinity : places === undefined ? this.#hostCount : new Set(places).size;
      breaches = movesToSpread([...counts.values()], placeCount);
      if (level === "should") pairs = sumOf([...counts.values()], (count) => (count * (count - 1)) / 2);
    } else
      for (const vm of vms) {
        const host = this.#hosts[vm] ?? -1;
        breaches += Number(host >= 0 && isOpen[host] !== 1);
      }
    this.#points += ((pairs ?? breaches) - (this.#charged[rule] ?? 0)) * rulePoints[level];
    this.#charged[rule] = pairs ?? breaches;
    if (level === "must") this.#mustBreaches += breaches - this.breaches(rule);
    this.#breaches[rule] = breaches;
  }

  /** Breaches of a `together` rule after moving one VM; `moved` below 0: without a move. */
  #together(rule: number, moved: number, target: number): number {
    let [present, most] = [0, 0];
    const source = moved < 0 ? -1 : (this.#hosts[moved] ?? -1);
    for (const vm of this.#rule(rule).vms) {
      const host = vm === moved ? target : (this.#hosts[vm] ?? -1);
      if (host < 0) continue;
      present += 1;
      const count = this.#count(rule, host) + (moved < 0 ? 0 : Number(host === target) - Number(host === source));
      if (count > most) most = count;
    }
    return present - most;
  }

  #count(rule: number, host: number): number {
    return host < 0 ? 0 : (this.#counts[rule * this.#hostCount + this.#placeOf(rule, host)] ?? 0);
  }

  #placeOf(rule: number, host: number): number {
    return this.#rule(rule).places?.[host] ?? host;
  }

  #rule(rule: number): CountedRule {
    const found = this.#rules[rule];
    if (found === undefined) throw new RangeError(`there is no rule ${rule}`);
    return found;
  }
}

/** Number of VMs that must move until no two places differ by more than one VM. */
function movesToSpread(counts: readonly number[], places: number): number {
  const vms = sumOf(counts, (count) => count);
  const each = Math.floor(vms / places);
  const above = (most: number): number => sumOf(counts, (count) => Math.max(0, count - most));
  return Math.max(above(each + 1), above(each) - (vms % places));
}

function accumulate(counts: Int32Array): void {
  for (let at = 1; at < counts.length; at += 1) add(counts, at, counts[at - 1] ?? 0);
}

function add(counts: Int32Array, at: number, by: number): void {
  counts[at] = (counts[at] ?? 0) + by;
}
