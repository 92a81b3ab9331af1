import { RuleIndex, withMatchingVms, withMissingVms } from "@trunkline/scheduler";
import { TrunklineError, assert } from "@trunkline/model";
import type { Rule, RulePreview, RuleStatus, RuleVm, Snapshot } from "@trunkline/model";
import { uriOfHost } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import type { BalanceLoop } from "../balance/balance-loop.ts";
import type { BalanceSpec, NetworkHealth, RulePlane, RuleSpec, UnmatchedNames } from "../plane/control-plane.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import { chooseVm } from "../state/choose-vm.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import { RecentPreviews } from "../state/recent-previews.ts";
import type { PreviewedMoves } from "../state/recent-previews.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import type { MoveEvents } from "../state/move-events.ts";
import { ruleLimits } from "./limits.ts";
import { unmatchedNames } from "./unmatched-names.ts";
import type { NamingSettings } from "./unmatched-names.ts";
import type { Activities } from "../state/activities.ts";

const limits = {
  /** Time limit for checking the migrations of a dry run again. */
  planMs: 120_000,
  /** Maximum number of rules, because every plan checks all of them. */
  rules: 1_000,
  ruleMoves: 200,
} as const;

export interface RuleControllerOptions {
  readonly world: World;
  readonly intents: CurrentIntents;
  readonly activities: Activities;
  readonly cluster: ClusterView;
  readonly snapshot: () => Snapshot;
  readonly unfinished: UnfinishedMoves;
  readonly moveEvents: MoveEvents;
  readonly balance: BalanceLoop;
  readonly settings: NamingSettings;
  readonly networkHealth: () => Promise<NetworkHealth>;
  /** Returns the harm that these rules would do to failover. */
  readonly warningsOf: (rules: readonly Rule[]) => readonly string[];
}

export class RuleController implements RulePlane {
  readonly #previews: RecentPreviews;
  readonly #options: RuleControllerOptions;

  constructor(options: RuleControllerOptions) {
    this.#options = options;
    this.#previews = new RecentPreviews(options.world.clock);
  }

  get #rules(): CurrentIntents["rules"] {
    return this.#options.intents.rules;
  }

  async list(signal: AbortSignal): Promise<readonly RuleStatus[]> {
    await this.#options.cluster.observe(signal);
    return this.#statusesWith(this.#rules.all());
  }

  async unmatchedNames(): Promise<readonly UnmatchedNames[]> {
    const { snapshot, intents, settings, networkHealth } = this.#options;
    const { index, isWhole } = await networkHealth();
    return unmatchedNames({
      snapshot: snapshot(),
      rules: this.#rules.all().filter(({ isEnabled }) => isEnabled),
      pools: intents.pools.all(),
      settings,
      fabric: isWhole === true ? index?.fabric : undefined,
    });
  }

  #ruleOf({ name, kind, level, vms, hosts, per, replace }: RuleSpec, createdBy: string): Rule {
    const { world, snapshot } = this.#options;
    const seen = snapshot();
    const replaced = replace === true ? this.#find(name) : undefined;
    if (replaced === undefined && this.#rules.get(name) !== undefined)
      throw new TrunklineError("rule.exists", `a rule named ${name} already exists`);
    if (replaced === undefined && this.#rules.all().length >= limits.rules)
      throw new TrunklineError("rule.invalid", `the limit of ${limits.rules} rules is reached`);
    // An edited rule names its members by ID. A member that has vanished stands for the new VM with its name.
    const successorOf = (id: string): string =>
      seen.vms.some((vm) => vm.id === id) ? id : (replaced?.vms.find((vm) => vm.id === id)?.name ?? id);
    // The name of a VM may contain a star, too.
    const patterns = [...new Set(vms)].filter(
      (wanted) => wanted.includes("*") && seen.vms.every((vm) => vm.name !== wanted),
    );
    const meant = new Map(
      vms
        .filter((wanted) => !patterns.includes(wanted))
        .map((wanted) => {
          const { id, name: known } = chooseVm(seen, successorOf(wanted), undefined);
          return [id, { id, name: known } satisfies RuleVm] as const;
        }),
    );
    const [least, places] = [kind === "together" || kind === "apart" ? 2 : 1, kind === "on" || kind === "off"];
    if (meant.size < least && patterns.length === 0)
      throw new TrunklineError("rule.invalid", `a rule of the kind "${kind}" needs at least two VMs`);
    if (places !== hosts.length > 0)
      throw new TrunklineError(
        "rule.invalid",
        places ? `a rule of the kind "${kind}" needs hosts` : `a rule of the kind "${kind}" cannot have hosts`,
      );
    if (per === "domain") {
      if (kind !== "apart")
        throw new TrunklineError("rule.invalid", 'only rules of the kind "apart" support fault domains');
      if (world.inventory.hosts.every(({ domain }) => domain === undefined))
        throw new TrunklineError("rule.invalid", "the inventory contains no fault domains", {
          hint: "Set the fault domain of each host with hosts[].domain, such as rack-1 (trunkline help inventory).",
        });
    }
    for (const host of hosts) uriOfHost(world, host);
    const createdAt = world.clock.timestamp();
    return {
      name,
      kind,
      level,
      vms: [...meant.values()],
      ...(patterns.length > 0 && { patterns }),
      hosts: [...new Set(hosts)],
      per,
      isEnabled: replaced?.isEnabled ?? true,
      createdAt,
      createdBy,
    };
  }

  async preview(spec: RuleSpec, signal: AbortSignal): Promise<RulePreview> {
    await this.#options.cluster.observe(signal);
    const rule = this.#ruleOf(spec, "preview");
    const rules = this.#rulesWith(rule);
    const before = new Map(this.#statusesWith(this.#rules.all()).map((status) => [status.rule.name, status.state]));
    const after = this.#statusesWith(rules);
    const others = after.filter((one) => one.rule.name !== rule.name && before.get(one.rule.name) !== one.state);
    const status = after.find((one) => one.rule.name === rule.name);
    assert(status !== undefined, "a rule has a status");
    const wanted = planSpecOf(rule);
    const { balance } = this.#options;
    const plan = await balance.planWith(this.#withImported(rules), wanted, signal);
    const without = await balance.planWith(this.#withImported(this.#rules.all()), wanted, signal);
    const anyway = new Map(without.moves.map(({ vm, target }) => [vm, target]));
    // A VM outside the rule that moves anyway may only get another target.
    const members = new Set(status.rule.vms.map(({ id }) => id));
    const caused = plan.moves
      .filter(({ vm, target }) => (members.has(vm) ? anyway.get(vm) !== target : !anyway.has(vm)))
      .map(({ vm }) => vm);
    if (plan.moves.length > 0) this.#previews.add(subjectOf(rule), plan.moves);
    return { status: withWarnings(status, this.#harmOf(rule)), others, plan, caused };
  }

  async add(spec: RuleSpec, actor: string): Promise<RuleStatus> {
    this.#options.cluster.requireReady();
    const change = spec.replace === true ? "changed" : "added";
    return await this.#rules.inTurn(async () => await this.#put(this.#ruleOf(spec, actor), change, actor));
  }

  async setEnabled(name: string, isEnabled: boolean, actor: string): Promise<RuleStatus> {
    this.#options.cluster.requireReady();
    return await this.#rules.inTurn(async () => {
      const rule = this.#find(name);
      if (rule.isEnabled === isEnabled) return this.#statusOf(name);
      return await this.#put({ ...rule, isEnabled }, isEnabled ? "enabled" : "disabled", actor);
    });
  }

  async remove(name: string, by: string): Promise<void> {
    await this.#rules.inTurn(async () => {
      this.#find(name);
      await this.#rules.remove(name);
      await this.#options.moveEvents.publish({ kind: "rule", rule: name, change: "removed", by });
    });
  }

  async #put(rule: Rule, change: "added" | "changed" | "enabled" | "disabled", by: string): Promise<RuleStatus> {
    const harm = this.#harmOf(rule);
    const shown = rule.isEnabled ? this.#previews.take(subjectOf(rule)) : undefined;
    if (shown !== undefined) await this.#refuseChangedPlan(rule, shown);
    await this.#rules.put(rule);
    await this.#options.moveEvents.publish({ kind: "rule", rule: rule.name, change, by });
    this.#options.balance.pollSoon(shown);
    return withWarnings(this.#statusOf(rule.name), harm);
  }

  #rulesWith(rule: Rule): readonly Rule[] {
    return [...this.#rules.all().filter(({ name }) => name !== rule.name), rule];
  }

  /** @throws plan.changed if a VM of the rule can no longer go to the target that the dry run has shown. */
  async #refuseChangedPlan(rule: Rule, shown: PreviewedMoves): Promise<void> {
    const { balance, snapshot, unfinished, world } = this.#options;
    const rules = this.#withImported(this.#rulesWith(rule));
    const { moves } = await balance.planWith(rules, planSpecOf(rule), world.clock.deadline(limits.planMs), shown);
    const kept = [...moves, ...unfinished.all(), ...snapshot().vms.map(({ id, host }) => ({ vm: id, target: host }))];
    const members = this.#statusesWith([rule]).find((one) => one.rule.name === rule.name)?.rule.vms ?? [];
    for (const { id, name } of members) {
      const target = shown.findLast(({ vm }) => vm === id)?.target;
      if (target !== undefined && !kept.some((move) => move.vm === id && move.target === target))
        throw new TrunklineError(
          "plan.changed",
          `${name} can no longer migrate to ${target}, so the rule was not stored`,
        );
    }
  }

  #harmOf(rule: Rule): readonly string[] {
    const others = this.#rules.all().filter(({ name }) => name !== rule.name);
    if (!rule.isEnabled) return [];
    const { vms } = this.#options.snapshot();
    const rules = withMatchingVms([...others, rule], vms);
    const isNamed = ({ name }: { readonly name: string }): boolean => name === rule.name;
    const isMisread = vms.some(isNamed) && rules.find(isNamed)?.vms.some(isNamed) !== true;
    const misread = `${rule.name} is the name of the rule, so the rule does not apply to the VM ${rule.name}`;
    return [...(isMisread ? [misread] : []), ...this.#options.warningsOf(rules)];
  }

  #find(name: string): Rule {
    const rule = this.#rules.get(name);
    if (rule !== undefined) return rule;
    const imported = this.#withImported([]).find((one) => one.name === name);
    if (imported !== undefined)
      throw new TrunklineError("host.managed", `the rule ${name} belongs to ${imported.createdBy}`, {
        hint: `Change it in ${imported.createdBy}.`,
      });
    throw new TrunklineError("rule.unknown", `there is no rule ${name}`, {
      details: {
        known: this.#rules
          .all()
          .map((one) => one.name)
          .slice(0, ruleLimits.namesInError),
      },
    });
  }

  #statusOf(name: string): RuleStatus {
    const status = this.#statusesWith(this.#rules.all()).find(({ rule }) => rule.name === name);
    if (status === undefined) throw new TrunklineError("rule.unknown", `there is no rule ${name}`);
    return status;
  }

  #withImported(rules: readonly Rule[]): readonly Rule[] {
    const imported = this.#options.snapshot().rules.filter(({ manager }) => manager !== undefined);
    return withMatchingVms([...imported, ...rules], this.#options.snapshot().vms);
  }

  #statusesWith(rules: readonly Rule[]): readonly RuleStatus[] {
    const { snapshot, activities } = this.#options;
    // Plans count a VM where it will be. A status counts it where it runs, also on a host in maintenance.
    const hosts = snapshot().hosts.map((host) => ({ ...host, maintenance: "no" as const }));
    const vms = activities.now().vms();
    const index = new RuleIndex({ ...snapshot(), hosts, vms, rules: this.#withImported(rules) }, []);
    const unmatched = new Map(
      unmatchedNames({ snapshot: snapshot(), rules }).map(({ place, problem, fix }) => [
        place.name,
        [`${problem}; ${fix}`],
      ]),
    );
    return withMissingVms(index.statuses(), snapshot()).map((status) =>
      withWarnings(status, unmatched.get(status.rule.name) ?? []),
    );
  }
}

const withWarnings = (status: RuleStatus, added: readonly string[]): RuleStatus =>
  added.length === 0 ? status : { ...status, warnings: [...(status.warnings ?? []), ...added] };

const subjectOf = (rule: Rule): string => JSON.stringify({ ...rule, createdAt: null, createdBy: null });

/** Uses the lowest balance level that applies rules of this kind. */
const planSpecOf = ({ level }: Rule): BalanceSpec => ({
  threshold: level === "must" ? 1 : 2,
  maxMoves: limits.ruleMoves,
});
