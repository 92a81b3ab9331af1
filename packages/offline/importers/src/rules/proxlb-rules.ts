/**
 * Rules that ProxLB reads from the tags of VMs (proxlb/models/tags.py in gyptazy/ProxLB): `plb_affinity_*`,
 * `plb_anti_affinity_*`, `plb_ignore_*` and `plb_pin_NODE`. Several pins allow several nodes.
 */
import type { EstateVm } from "../estate.ts";
import type { FoundRule } from "./imported-rule.ts";

export function proxlbRules(vms: readonly EstateVm[]): readonly FoundRule[] {
  const groups = new Map<string, { readonly rule: Omit<FoundRule, "vms">; readonly vms: EstateVm[] }>();
  const add = (vm: EstateVm, rule: Omit<FoundRule, "vms" | "isEnabled">): void => {
    const key = JSON.stringify([vm.cluster, rule.name]);
    const known = groups.get(key);
    if (known === undefined) groups.set(key, { rule: { ...rule, isEnabled: true }, vms: [vm] });
    else known.vms.push(vm);
  };
  for (const vm of vms) {
    for (const tag of vm.tags) {
      if (tag.startsWith("plb_affinity")) add(vm, { name: tag, kind: "together", level: "should", hosts: [] });
      else if (tag.startsWith("plb_anti_affinity")) add(vm, { name: tag, kind: "apart", level: "should", hosts: [] });
      else if (tag.startsWith("plb_ignore")) add(vm, { name: tag, kind: "stay", level: "must", hosts: [] });
    }
    const hosts = vm.tags
      .flatMap((tag) => (tag.startsWith("plb_pin_") ? [tag.slice("plb_pin_".length)] : []))
      .toSorted();
    if (hosts.length > 0) add(vm, { name: `plb_pin_${hosts.join("_")}`, kind: "on", level: "must", hosts });
  }
  return [...groups.values()].map(({ rule, vms: members }) => ({ ...rule, vms: members }));
}
