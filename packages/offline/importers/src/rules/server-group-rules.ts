import type { EstateVm } from "../estate.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { rowsIn } from "../tables/table.ts";
import { namesIn } from "./names-in.ts";
import type { FoundRule } from "./imported-rule.ts";

export const serverGroupList = {
  titles: { name: ["name"], policy: ["policy", "policies"], members: ["members"] },
  required: ["name", "policy", "members"],
} as const;

const policies = {
  affinity: { kind: "together", level: "must" },
  "soft-affinity": { kind: "together", level: "should" },
  "anti-affinity": { kind: "apart", level: "must" },
  "soft-anti-affinity": { kind: "apart", level: "should" },
} as const;

export function serverGroupRules(
  sheets: readonly Sheet[],
  vms: readonly EstateVm[],
  notes: Notes,
): readonly FoundRule[] {
  const known = new Map(vms.map((vm) => [vm.id, vm]));
  return notes.each(rowsIn(sheets, serverGroupList), "rule", (row): FoundRule => {
    const [policy = ""] = namesIn(row, "policy");
    if (!isPolicy(policy)) throw row.wrong("policy", `"${policy}" is not a policy of server groups`);
    const members = namesIn(row, "members").map((id) => known.get(id) ?? { key: id, name: id });
    return { name: row.text("name"), ...policies[policy], vms: members, hosts: [], isEnabled: true };
  });
}

const isPolicy = (text: string): text is keyof typeof policies => Object.hasOwn(policies, text);
