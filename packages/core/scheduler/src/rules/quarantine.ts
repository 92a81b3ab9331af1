/**
 * Creates a rule for each VM on a host in quarantine, so that it should leave the host. It then moves only if the gain
 * exceeds the cost and no must rule forbids it. One rule for each VM, so that a VM which cannot leave does not keep the
 * others. Pure.
 */
import { holdsMemory } from "@trunkline/model";
import type { HostObservation, Quarantine, Rule, Snapshot } from "@trunkline/model";

export interface QuarantineRule extends Rule {
  readonly quarantine: Quarantine;
}

export const isOfQuarantine = (rule: Rule): rule is QuarantineRule => "quarantine" in rule;

export function withQuarantineRules(snapshot: Snapshot): Snapshot {
  const rules = snapshot.hosts.flatMap((host) => rulesOf(host, snapshot));
  return rules.length === 0 ? snapshot : { ...snapshot, rules: [...snapshot.rules, ...rules] };
}

function rulesOf({ name, quarantine, maintenance }: HostObservation, { vms }: Snapshot): readonly QuarantineRule[] {
  if (quarantine === undefined || maintenance !== "no") return [];
  return vms
    .filter((vm) => vm.host === name && holdsMemory(vm))
    .map((vm) => ({
      // This name is unique, because names of configured rules have no blanks and VM names are unique on a host.
      name: `quarantine of ${name}, ${vm.name}`,
      kind: "off",
      level: "should",
      vms: [{ id: vm.id, name: vm.name }],
      hosts: [name],
      isEnabled: true,
      createdAt: quarantine.since,
      createdBy: quarantine.by,
      quarantine,
    }));
}
