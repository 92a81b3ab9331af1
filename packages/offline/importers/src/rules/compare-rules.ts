/** Compares imported rules with those of the cluster. Pure. */
import { ruleText } from "@trunkline/scheduler";
import { hostNamed, vmsNamed } from "@trunkline/model";
import type { HostName, Rule, RuleVm, Snapshot } from "@trunkline/model";
import type { ImportedRule, RuleMember } from "./imported-rule.ts";

export type RuleComparison =
  | { readonly state: "new"; readonly name: string; readonly text: string; readonly rule: NewRule }
  | { readonly state: "same" | "different" | "not-possible"; readonly name: string; readonly text: string };

export type NewRule = Pick<Rule, "name" | "kind" | "level" | "vms" | "hosts">;

export function compareRules(
  imported: readonly ImportedRule[],
  cluster: Pick<Snapshot, "hosts" | "vms" | "rules">,
): readonly RuleComparison[] {
  return imported.map((rule): RuleComparison => {
    const { name, kind, level } = rule;
    const vms = rule.vms.map((member) => vmsHere(member, cluster));
    const hosts = rule.hosts.map((host) => hostNamed(cluster.hosts, host)?.name);
    const missing = [
      ...rule.vms.flatMap((vm, at) =>
        vms[at]?.length === 1 ? [] : [vms[at]?.length === 0 ? vm.name : `${vm.name} (several)`],
      ),
      ...rule.hosts.filter((_, at) => hosts[at] === undefined),
    ];
    if (missing.length > 0) return { state: "not-possible", name, text: `not in this cluster: ${missing.join(", ")}` };
    const known = hosts.filter((host): host is HostName => host !== undefined);
    const here: NewRule = { name, kind, level, vms: vms.flat(), hosts: known };
    const text = ruleText(here);
    const equal = cluster.rules.find((other) => isSame(other, here));
    if (equal !== undefined)
      return { state: "same", name, text: equal.name === name ? text : `${text}, as in rule ${equal.name}` };
    const other = cluster.rules.find((one) => one.name === name);
    if (other === undefined) return { state: "new", name, text, rule: here };
    return { state: "different", name, text: `here: ${ruleText(other)}; in the file: ${text}` };
  });
}

function vmsHere({ key, name }: RuleMember, { vms }: Pick<Snapshot, "vms">): readonly RuleVm[] {
  const found = vmsNamed(vms, key);
  const named = found.length > 0 ? found : vmsNamed(vms, name);
  return [...new Map(named.map((vm) => [vm.id, { id: vm.id, name: vm.name }])).values()];
}

function isSame(one: Rule, other: NewRule): boolean {
  const setOf = (rule: NewRule): string =>
    JSON.stringify([rule.vms.map(({ id }) => id).toSorted(), rule.hosts.toSorted()]);
  return one.kind === other.kind && one.level === other.level && setOf(one) === setOf(other);
}
