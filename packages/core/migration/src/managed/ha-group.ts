/** Proxmox's HA manager migrates all guests of a positive resource affinity when one of them is requested. */
import { listText } from "@trunkline/model";
import type { CheckResult, HostName, ManagedVm, ManagerReading } from "@trunkline/model";

/** Returns the other guests that rules keep together with the VM. Rules with a common member count as one. */
export function companionsOf({ rules, vms }: ManagerReading, vm: ManagedVm): readonly ManagedVm[] {
  const together = rules.filter(({ kind, isEnabled }) => kind === "together" && isEnabled);
  const group = new Set([vm.id]);
  for (const member of group)
    for (const rule of together) if (rule.vms.includes(member)) for (const id of rule.vms) group.add(id);
  return group.size === 1 ? [] : vms.filter(({ id }) => id !== vm.id && group.has(id));
}

export const haPartners = (reading: ManagerReading, vm: ManagedVm): readonly ManagedVm[] =>
  vm.isHaManaged ? companionsOf(reading, vm).filter(({ isHaManaged }) => isHaManaged) : [];

/** @param followers the partners that are not on the target yet. */
export function groupChecks(vm: ManagedVm, followers: readonly ManagedVm[], target: HostName): readonly CheckResult[] {
  if (followers.length === 0) return [];
  const about = { rule: "manager-group", subject: vm.name } as const;
  const names = (guests: readonly ManagedVm[]): string => listText(guests.map(({ name }) => name));
  const containers = followers.filter(({ isContainer, power }) => isContainer === true && power !== "shutoff");
  if (containers.length === 0)
    return [
      {
        ...about,
        severity: "warn",
        message: `the HA manager also moves ${names(followers)} to ${target}; the checks and the prediction include this`,
      },
    ];
  return [
    {
      ...about,
      severity: "block",
      message: `the HA manager would take ${names(containers)} along to ${target}, and a container must restart for that`,
      fix: "take the container out of the HA rule, or allow its restart with --accept manager-group",
    },
  ];
}
