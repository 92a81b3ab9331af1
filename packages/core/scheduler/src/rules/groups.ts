import type { Rule, VmId } from "@trunkline/model";

/** Finds the VMs that must be together, directly or through others. @returns for each the VM that represents its group. */
export function groupLeaders(rules: readonly Rule[]): ReadonlyMap<VmId, VmId> {
  const leaders = new Map<VmId, VmId>();
  for (const { kind, level, vms } of rules) {
    const leader = vms[0]?.id;
    if (leader === undefined || kind !== "together" || level !== "must") continue;
    const joined = new Set(vms.flatMap(({ id }) => leaders.get(id) ?? []));
    if (joined.size > 0) for (const [id, of] of leaders) if (joined.has(of)) leaders.set(id, leader);
    for (const { id } of vms) leaders.set(id, leader);
  }
  return leaders;
}
