/** The members of rules as VMs come and go. Pure. */
import { isInStandby, isNamed } from "@trunkline/model";
import type { Rule, RuleStatus, Snapshot, VmObservation } from "@trunkline/model";

/** Adds the VMs that match the patterns of each rule. */
export function withMatchingVms(rules: readonly Rule[], vms: readonly VmObservation[]): readonly Rule[] {
  if (rules.every(({ patterns }) => patterns === undefined)) return rules;
  return rules.map((rule) => {
    const { patterns } = rule;
    if (patterns === undefined) return rule;
    const matching = vms
      .filter(({ name }) => isNamed(name, patterns))
      .toSorted((one, other) => (one.name < other.name ? -1 : 1));
    return {
      ...rule,
      vms: [...new Map([...rule.vms, ...matching].map(({ id, name }) => [id, { id, name }])).values()],
    };
  });
}

/** True if a VM that the snapshot lacks does not exist. The snapshot keeps the VMs of silent and sleeping hosts. */
export const areAllVmsKnown = ({ hosts }: Pick<Snapshot, "hosts">): boolean =>
  hosts.every((host) => host.figures !== null || isInStandby(host));

/** Names the members that no host has. If another VM has taken the name, the rule is broken, because it does not cover that VM. */
export function withMissingVms(statuses: readonly RuleStatus[], { hosts, vms }: Snapshot): readonly RuleStatus[] {
  if (statuses.length === 0 || !areAllVmsKnown({ hosts })) return statuses;
  const [ids, names] = [new Set(vms.map(({ id }) => id)), new Set(vms.map(({ name }) => name))];
  return statuses.map((status) => {
    const { rule, state } = status;
    const missing = rule.manager === undefined ? rule.vms.filter(({ id }) => !ids.has(id)) : [];
    if (missing.length === 0) return status;
    const why = missing.map(({ name }) =>
      names.has(name)
        ? `its member ${name} no longer exists, and the rule does not cover the new VM ${name}. Include that VM with: trunkline rule add --replace`
        : `no host has its member ${name}`,
    );
    const isReplaced = missing.some(({ name }) => names.has(name));
    return {
      ...status,
      state: state === "kept" && isReplaced ? "broken" : state,
      why: [...status.why, ...why],
      missing,
    };
  });
}
