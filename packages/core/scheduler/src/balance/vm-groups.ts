/**
 * Combines VMs that must be together, and already share a host, into one large VM for the search. So a group can move
 * to a better host although no member may move alone. The finished plan lists the members separately. Pure.
 */
import type { VmId } from "@trunkline/model";
import { indexesOf } from "../rules/counted-rules.ts";
import { totalOf, vmIndexesOf } from "./cluster.ts";
import type { BalanceCluster, BalanceVm } from "./cluster.ts";
import { groupLeaders } from "../rules/groups.ts";

/**
 * @param moved VMs that were moved recently. Their groups are not combined yet, so that a new group does not move again
 * at once.
 * @returns the same cluster if there are no groups.
 */
export function withGroups(cluster: BalanceCluster, moved: ReadonlyMap<VmId, string>): BalanceCluster {
  const groups = groupsOf(cluster).filter((group) => !group.some(({ vm }) => moved.has(vm.id)));
  if (groups.length === 0) return cluster;
  const firsts = new Map(groups.map((group) => [group[0], group]));
  const grouped = new Set(groups.flat());
  const vms = cluster.vms.flatMap((vm): readonly BalanceVm[] => {
    const group = firsts.get(vm);
    return group !== undefined ? [asOne(group)] : grouped.has(vm) ? [] : [vm];
  });
  const vmIndexes = vmIndexesOf(vms, cluster.left);
  const counted = cluster.counted.map((before, at) => {
    const rule = cluster.rules[at];
    return rule === undefined ? before : { ...before, vms: indexesOf(rule, vmIndexes) };
  });
  return { ...cluster, vms, vmIndexes, counted };
}

function groupsOf({ rules, vms, left }: BalanceCluster): readonly (readonly BalanceVm[])[] {
  const first = groupLeaders(rules);
  if (first.size === 0) return [];
  const held = new Set(left.flatMap(({ vm }) => first.get(vm.id) ?? []));
  const groups = new Map<VmId, BalanceVm[]>();
  for (const vm of vms) {
    const group = first.get(vm.vm.id);
    if (group === undefined) continue;
    const members = groups.get(group) ?? [];
    members.push(vm);
    groups.set(group, members);
  }
  return [...groups].flatMap(([group, members]) => {
    const isWhole = members.every(({ host }) => host === members[0]?.host);
    return members.length > 1 && isWhole && !held.has(group) ? [members] : [];
  });
}

function asOne(group: readonly BalanceVm[]): BalanceVm {
  const [first, ...rest] = group;
  if (first === undefined) throw new RangeError("a group has members");
  return {
    ...first,
    others: rest.map(({ vm }) => vm),
    // If one member moves only for rules, so does the group.
    resting: group.find(({ resting }) => resting !== null)?.resting ?? null,
    ...totalOf(group),
  };
}
