/**
 * Reads the rules that PowerCLI exports: `Get-DrsRule` with its VMs, and `Get-DrsVMHostRule` with its VMs and hosts, or
 * with the groups of `Get-DrsClusterGroup`.
 */
import { append } from "@trunkline/model";
import type { EstateVm } from "../estate.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { rowsIn } from "../tables/table.ts";
import type { Row } from "../tables/table.ts";
import type { FoundRule, RuleMember } from "./imported-rule.ts";
import { namesIn } from "./names-in.ts";

const vmRuleList = {
  titles: {
    name: ["name"],
    cluster: ["cluster"],
    enabled: ["enabled"],
    together: ["keeptogether"],
    vms: ["vms", "vm", "vmnames", "vmids"],
  },
  required: ["name", "together", "vms"],
} as const;

const hostRuleList = {
  titles: {
    name: ["name"],
    cluster: ["cluster"],
    enabled: ["enabled"],
    type: ["type"],
    vms: ["vms", "vm", "vmgroup"],
    hosts: ["hosts", "vmhosts", "vmhostgroup"],
  },
  required: ["name", "type", "vms", "hosts"],
} as const;

const groupList = {
  titles: { name: ["name"], cluster: ["cluster"], type: ["grouptype"], members: ["member", "members"] },
  required: ["name", "type", "members"],
} as const;

export const drsKinds = [vmRuleList, hostRuleList, groupList] as const;

const hostRules = {
  mustrunon: { kind: "on", level: "must" },
  shouldrunon: { kind: "on", level: "should" },
  mustnotrunon: { kind: "off", level: "must" },
  shouldnotrunon: { kind: "off", level: "should" },
} as const;

export function drsRules(sheets: readonly Sheet[], vms: readonly EstateVm[], notes: Notes): readonly FoundRule[] {
  const known = new Map<string, EstateVm[]>();
  for (const vm of vms) for (const name of new Set([vm.name, vm.id])) append(known, name, vm);
  const membersOf = (row: Row<"vms" | "cluster">, texts: readonly string[]): readonly RuleMember[] => {
    const candidates = texts.map((text) => known.get(text) ?? known.get(idIn(text)) ?? []);
    // All VMs of a rule are in one cluster, so members with a unique name show which cluster is meant.
    const cluster = candidates.find((found) => found.length === 1)?.[0]?.cluster ?? row.text("cluster");
    return texts.map((text, at) => {
      const found = candidates[at] ?? [];
      const [vm, other] = found.length > 1 ? found.filter((one) => one.cluster === cluster) : found;
      if (found.length > 1 && (vm === undefined || other !== undefined))
        throw row.wrong("vms", `several VMs are called ${text}; export the rule with its Cluster or VMIds`);
      if (vms.length === 0 && idIn(text) !== text)
        throw row.wrong("vms", `the VM ${idIn(text)} is in none of the files; add the RVTools export`);
      return vm ?? { key: text, name: text };
    });
  };
  const groups = new Map(
    notes
      .each(
        rowsIn(sheets, groupList),
        "rule",
        (row) => [row.text("name"), row.text("cluster"), namesIn(row, "members")] as const,
      )
      .flatMap(
        ([name, cluster, members]) =>
          [
            [name, members],
            [`${cluster}\n${name}`, members],
          ] as const,
      ),
  );
  const expanded = (row: Row<"vms" | "hosts" | "cluster">, column: "vms" | "hosts"): readonly string[] =>
    namesIn(row, column).flatMap((name) => groups.get(`${row.text("cluster")}\n${name}`) ?? groups.get(name) ?? [name]);
  return [
    ...notes.each(rowsIn(sheets, vmRuleList), "rule", (row): FoundRule => {
      const kind = row.flag("together") === true ? "together" : "apart";
      const members = membersOf(row, namesIn(row, "vms"));
      return {
        name: row.text("name"),
        kind,
        level: "must",
        vms: members,
        hosts: [],
        isEnabled: row.flag("enabled") !== false,
      };
    }),
    ...notes.each(rowsIn(sheets, hostRuleList), "rule", (row): FoundRule => {
      const type = row.text("type").toLowerCase();
      if (!isHostRule(type))
        throw row.wrong(
          "type",
          `"${row.text("type")}" is none of MustRunOn, ShouldRunOn, MustNotRunOn and ShouldNotRunOn`,
        );
      const members = membersOf(row, expanded(row, "vms"));
      const hosts = expanded(row, "hosts");
      return {
        name: row.text("name"),
        ...hostRules[type],
        vms: members,
        hosts,
        isEnabled: row.flag("enabled") !== false,
      };
    }),
  ];
}

/** PowerCLI writes the ID `vm-12` as `VirtualMachine-vm-12`. */
const idIn = (text: string): string => /(?:^|-)(vm-\d+)$/.exec(text)?.[1] ?? text;

const isHostRule = (type: string): type is keyof typeof hostRules => Object.hasOwn(hostRules, type);
