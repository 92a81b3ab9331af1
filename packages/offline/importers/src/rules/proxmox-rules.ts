/** Reads `pvesh get /cluster/ha/rules --output-format json` (PVE::HA::Rules in pve-ha-manager). */
import { proxmoxRuleMeaning } from "@trunkline/model";
import type { EstateVm } from "../estate.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { rowsIn } from "../tables/table.ts";
import type { FoundRule, RuleMember } from "./imported-rule.ts";

export const proxmoxRuleList = {
  titles: {
    name: ["rule"],
    type: ["type"],
    resources: ["resources"],
    affinity: ["affinity"],
    nodes: ["nodes"],
    strict: ["strict"],
    disable: ["disable"],
  },
  required: ["name", "type", "resources"],
} as const;

export function proxmoxRules(sheets: readonly Sheet[], vms: readonly EstateVm[], notes: Notes): readonly FoundRule[] {
  const known = Map.groupBy(vms, ({ id }) => id);
  return notes.each(rowsIn(sheets, proxmoxRuleList), "rule", (row): FoundRule => {
    const members = partsOf(row.text("resources")).flatMap((resource): readonly RuleMember[] => {
      const [kind, id = ""] = resource.split(":");
      if (kind === "ct") return [];
      if (vms.length === 0)
        throw row.wrong("resources", `the VM ${id} is in none of the files; add the list of resources`);
      const found = known.get(id) ?? [{ key: resource, name: resource }];
      if (found.length > 1)
        throw row.wrong("resources", `several clusters have a VM ${id}; use the files of one at a time`);
      return found;
    });
    const rule = { name: row.text("name"), vms: members, isEnabled: row.flag("disable") !== true };
    const meaning = proxmoxRuleMeaning(row.text("type"), row.text("affinity"), row.flag("strict") === true);
    if (meaning.kind === "unknown") throw row.wrong(meaning.field, meaning.why);
    // A priority may follow the name of a node.
    const hosts = partsOf(row.text("nodes")).map((node) => node.replace(/:\d+$/, ""));
    return { ...rule, ...meaning, hosts: meaning.kind === "on" || meaning.kind === "off" ? hosts : [] };
  });
}

const partsOf = (text: string): readonly string[] => text.split(/[\s,;]+/).filter((part) => part !== "");
