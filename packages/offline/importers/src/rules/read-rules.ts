import type { EstateVm } from "../estate.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import type { TableKind } from "../tables/table.ts";
import { clusterRules } from "./cluster-rules.ts";
import { drsKinds, drsRules } from "./drs-rules.ts";
import type { ImportedRule } from "./imported-rule.ts";
import { proxmoxRuleList, proxmoxRules } from "./proxmox-rules.ts";
import { proxlbRules } from "./proxlb-rules.ts";
import { serverGroupList, serverGroupRules } from "./server-group-rules.ts";

export const ruleKinds: readonly TableKind[] = [proxmoxRuleList, ...drsKinds, serverGroupList];

/** @param vms of the same files. Rules refer to them by the IDs of their system. */
export function readRules(sheets: readonly Sheet[], vms: readonly EstateVm[], notes: Notes): readonly ImportedRule[] {
  const found = [
    proxlbRules(vms),
    proxmoxRules(sheets, vms, notes),
    // These come before the rules of vInfo, which does not show that a rule is disabled.
    drsRules(sheets, vms, notes),
    clusterRules(vms, notes),
    serverGroupRules(sheets, vms, notes),
  ].flat();
  const rules = new Map<string, ImportedRule>();
  const identities = new Set<string>();
  for (const { isEnabled, ...rule } of found) {
    const identity = JSON.stringify([rule.name, rule.kind, rule.vms.map(({ key }) => key).toSorted(), rule.hosts]);
    if (identities.has(identity)) continue;
    identities.add(identity);
    const why = !isEnabled ? "is disabled" : whyWithoutEffect(rule);
    if (why === undefined) {
      const name = freeName(rule.name, rules);
      rules.set(name, { ...rule, name });
    } else notes.add(`rule ${rule.name} left out: it ${why}`);
  }
  return [...rules.values()];
}

function whyWithoutEffect({ kind, vms, hosts }: ImportedRule): string | undefined {
  if (vms.length === 0) return "has no VMs";
  if ((kind === "together" || kind === "apart") && vms.length === 1) return "has a single VM";
  return (kind === "on" || kind === "off") && hosts.length === 0 ? "has no hosts" : undefined;
}

/** Names of rules here have only letters, digits, dots, dashes and underscores. */
function freeName(name: string, taken: ReadonlyMap<string, unknown>): string {
  const plain =
    name
      .replaceAll(/[^\w.-]+/g, "-")
      .replaceAll(/^-|-$/g, "")
      .slice(0, 60) || "rule";
  let [free, number] = [plain, 2];
  for (; taken.has(free); number += 1) free = `${plain}-${number}`;
  return free;
}
