/**
 * The rules of a cluster and the current or planned place of each VM: which rules apply, which are broken, and what a
 * move would change. Planners record their moves here, so that the plan as a whole follows the rules. Pure.
 */
import { commandLine, holdsMemory } from "@trunkline/model";
import type {
  BalanceAutomation,
  CheckResult,
  HostName,
  Rule,
  RuleStatus,
  Snapshot,
  VmId,
  VmObservation,
} from "@trunkline/model";
import { isAwayFromController } from "./away-from-controller.ts";
import { isOfPrivateNetwork } from "./private-network.ts";
import type { Arrival } from "../evacuation/arrival.ts";
import { effectsOf } from "./conflicts.ts";
import type { Effect } from "./conflicts.ts";
import { countedRules } from "./counted-rules.ts";
import { domainsOf } from "./domains.ts";
import type { PlaceOf } from "./domains.ts";
import { breachText, breakingText, conflictText, isAutomation } from "./rule-text.ts";
import type { PlacesView } from "./rule-text.ts";
import { RuleCounts } from "./rule-counts.ts";

export const placementRule = "placement-rules";

export class RuleIndex {
  readonly domains: PlaceOf;
  readonly #rules: readonly Rule[];
  readonly #effects: readonly Effect[];
  readonly #counted: readonly Rule[];
  readonly #counts: RuleCounts;
  readonly #hostNames: readonly HostName[];
  readonly #hostOf = new Map<VmId, HostName>();
  readonly #vmIndexes: ReadonlyMap<VmId, number>;
  readonly #hostIndexes: ReadonlyMap<HostName, number>;
  readonly #staying = new Map<VmId, Rule>();
  readonly #automation = new Map<VmId, Rule>();
  readonly #leaving = new Map<VmId, VmObservation>();

  constructor(
    { rules, hosts, vms, inventory }: Pick<Snapshot, "rules" | "hosts" | "vms" | "inventory">,
    arrivals: readonly Arrival[],
  ) {
    this.#rules = rules;
    this.domains = domainsOf(inventory);
    this.#hostNames = hosts.map(({ name }) => name).toSorted();
    this.#hostIndexes = new Map(this.#hostNames.map((name, index) => [name, index]));
    this.#effects = effectsOf(rules, this.#hostNames, this.domains);
    const holding = this.#effects.flatMap(({ rule, holds }) => (holds ? [rule] : []));
    for (const rule of holding)
      for (const { id } of rule.vms) {
        const ruleByVm = rule.kind === "stay" ? this.#staying : isAutomation(rule.kind) ? this.#automation : undefined;
        if (ruleByVm?.has(id) === false) ruleByVm.set(id, rule);
      }
    this.#counted = holding.filter(({ kind }) => kind !== "stay" && !isAutomation(kind));
    const ids = [...new Set(this.#counted.flatMap((rule) => rule.vms.map(({ id }) => id)))];
    this.#vmIndexes = new Map(ids.map((id, index) => [id, index]));
    if (ids.length > 0) {
      const emptied = new Set(hosts.flatMap(({ name, maintenance }) => (maintenance === "no" ? [] : [name])));
      const members = vms.filter(({ id }) => this.#vmIndexes.has(id));
      const observed = new Set(members.flatMap(({ id, isLastSeen }) => (isLastSeen ? [] : [id])));
      for (const vm of members) {
        // The last data of a failed host still list the VMs that have restarted elsewhere.
        if (!holdsMemory(vm) || (vm.isLastSeen && observed.has(vm.id))) continue;
        // A VM that leaves a host in maintenance neither keeps other VMs there nor keeps them away.
        if (emptied.has(vm.host)) this.#leaving.set(vm.id, vm);
        else this.#hostOf.set(vm.id, vm.host);
      }
      // A VM that is off arrives without memory, unless it starts there.
      for (const { vm, target, memoryMiB } of arrivals)
        if (memoryMiB > 0 || this.#hostOf.has(vm) || this.#leaving.has(vm)) this.#depart(vm, target);
    }
    const places = Int32Array.from(ids, (id) => this.#hostIndex(this.#hostOf.get(id)));
    const counted = countedRules(this.#counted, this.#vmIndexes, this.#hostNames, this.domains);
    this.#counts = new RuleCounts(counted, places, this.#hostNames.length);
  }

  get #view(): PlacesView {
    return { hostOf: (vm) => this.#hostOf.get(vm), domains: this.domains };
  }

  staysBy(vm: VmId): Rule | undefined {
    return this.#staying.get(vm);
  }

  /** Automation level that a rule sets for the VM. The oldest such rule counts. */
  automationBy(vm: VmId): { readonly rule: Rule; readonly automation: BalanceAutomation } | undefined {
    const rule = this.#automation.get(vm);
    return rule !== undefined && isAutomation(rule.kind) ? { rule, automation: rule.kind } : undefined;
  }

  /**
   * Checks a move: one result for each rule that it would break, or a single pass. A move from one forbidden host to
   * another only gives a warning, because it breaks the rule no further.
   * @param isAutomatic false if a person requested the move. Then rules between VMs only give a warning.
   */
  checks(
    { id, name }: { readonly id: VmId; readonly name: string },
    target: HostName,
    isAutomatic: boolean,
  ): readonly CheckResult[] {
    const broken = this.#broken(id, target);
    const found = broken.map((rule): CheckResult => ({
      rule: placementRule,
      severity: rule.level === "must" && (isAutomatic || !isOfVmsOnly(rule)) ? "block" : "warn",
      subject: name,
      message: breakingText(rule, { id, name }, target, this.#view),
      fix: fixOf(rule),
    }));
    for (const rule of this.#excluding(id, target))
      if (!broken.includes(rule))
        found.push({
          rule: placementRule,
          severity: "warn",
          subject: name,
          message: `${breakingText(rule, { id, name }, target, this.#view)}; the rule stays broken`,
          fix: "choose a host that the rule allows",
        });
    if (found.length > 0) return found;
    const message = this.#vmIndexes.has(id) ? `no rule is broken by ${name} on ${target}` : "no rule applies to it";
    return [{ rule: placementRule, severity: "pass", subject: name, message }];
  }

  forbids(vm: { readonly id: VmId; readonly name: string }, target: HostName): CheckResult | undefined {
    if (this.costOf(vm.id, target) !== Infinity) return undefined;
    return this.checks(vm, target, true).find(({ severity }) => severity === "block");
  }

  /** Runs `judge` as if these VMs had no host, so that VMs that move together do not hold each other back. */
  without(vms: readonly { readonly id: VmId }[], judge: () => void): void {
    const placeAll = (hostOf: (id: VmId) => number): void => {
      for (const { id } of vms) {
        const index = this.#vmIndexes.get(id);
        if (index !== undefined) this.#counts.place(index, hostOf(id));
      }
    };
    placeAll(() => -1);
    judge();
    placeAll((id) => this.#hostIndex(this.#hostOf.get(id)));
  }

  /** Change of the rule points if the VM moves, see `rulePoints`; infinite: a must rule forbids it. */
  costOf(vm: VmId, target: HostName): number {
    const [index, host] = [this.#vmIndexes.get(vm), this.#hostIndexes.get(target)];
    return index === undefined || host === undefined ? 0 : this.#counts.changeBy(index, host);
  }

  place(vm: VmId, target: HostName): void {
    const [index, host] = [this.#vmIndexes.get(vm), this.#hostIndexes.get(target)];
    if (index === undefined || host === undefined) return;
    this.#counts.place(index, host);
    this.#depart(vm, target);
  }

  /**
   * VMs that must follow this one: they must be together with it, leave a host in maintenance, and have no target yet.
   */
  followersOf(vm: VmId): readonly VmObservation[] {
    if (this.#leaving.size === 0) return [];
    const together = this.#counted.filter(
      ({ kind, level, vms }) => kind === "together" && level === "must" && vms.some(({ id }) => id === vm),
    );
    const ids = new Set(together.flatMap(({ vms }) => vms.map(({ id }) => id)));
    return [...ids].flatMap((id) => (id === vm ? [] : (this.#leaving.get(id) ?? [])));
  }

  statuses(): readonly RuleStatus[] {
    const effects = new Map(this.#effects.map((effect) => [effect.rule, effect]));
    const numbers = new Map(this.#counted.map((rule, index) => [rule, index]));
    return this.#rules.map((rule): RuleStatus => {
      const { holds, conflict } = effects.get(rule) ?? { holds: false, conflict: [] };
      if (!rule.isEnabled) return { rule, state: "disabled", why: [], conflictsWith: [] };
      if (!holds) {
        const conflictsWith = conflict.map(({ name }) => name);
        return { rule, state: "suspended", why: [conflictText(rule, conflict)], conflictsWith };
      }
      const isBroken = this.#counts.breaches(numbers.get(rule) ?? -1) > 0;
      const why = isBroken ? breachText(rule, this.#view) : [];
      return { rule, state: isBroken ? "broken" : "kept", why, conflictsWith: [] };
    });
  }

  holding(): readonly Rule[] {
    return this.#counted;
  }

  #broken(vm: VmId, target: HostName): readonly Rule[] {
    const [index, host] = [this.#vmIndexes.get(vm), this.#hostIndexes.get(target)];
    if (index === undefined || host === undefined) return [];
    return this.#counted.filter(
      ({ vms }, rule) => vms.some(({ id }) => id === vm) && this.#counts.moreBreaches(rule, index, host) > 0,
    );
  }

  /** True if a must rule about hosts does not allow the VM on this one. */
  keepsOff(vm: VmId, host: HostName): boolean {
    return this.#excluding(vm, host).some(({ level }) => level === "must");
  }

  /** The VM's `on` and `off` rules that do not allow the target. */
  #excluding(vm: VmId, target: HostName): readonly Rule[] {
    if (!this.#vmIndexes.has(vm)) return [];
    return this.#counted.filter(
      (rule) =>
        !isOfVmsOnly(rule) &&
        rule.hosts.includes(target) === (rule.kind === "off") &&
        rule.vms.some(({ id }) => id === vm),
    );
  }

  #depart(vm: VmId, target: HostName): void {
    this.#leaving.delete(vm);
    this.#hostOf.set(vm, target);
  }

  #hostIndex(host: HostName | undefined): number {
    return host === undefined ? -1 : (this.#hostIndexes.get(host) ?? -1);
  }
}

const isOfVmsOnly = ({ kind }: Rule): boolean => kind === "together" || kind === "apart";

function fixOf(rule: Rule): string {
  if (isOfPrivateNetwork(rule)) return "migrate these VMs to one host together, or each by hand to separate them";
  if (isAwayFromController(rule)) return "choose another host, or add a second controller";
  if (rule.manager !== undefined) return `change the rule in ${rule.createdBy}`;
  return `${commandLine`trunkline rule disable ${rule.name}`}${isOfVmsOnly(rule) ? ", or move the others first" : ""}`;
}
