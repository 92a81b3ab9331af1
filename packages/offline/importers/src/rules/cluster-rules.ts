/** Makes rules of the columns "Cluster rule(s)" and "Cluster rule name(s)" of RVTools. */
import type { EstateVm } from "../estate.ts";
import type { Notes } from "../notes.ts";
import type { FoundRule } from "./imported-rule.ts";

export function clusterRules(vms: readonly EstateVm[], notes: Notes): readonly FoundRule[] {
  const members = vms.flatMap((vm) => (vm.rules ?? []).map((rule) => ({ vm, ...rule })));
  const rules = Map.groupBy(members, ({ vm, name }) => JSON.stringify([vm.cluster, name]));
  return [...rules.values()].flatMap((own): readonly FoundRule[] => {
    const { name = "", kind: written = "" } = own[0] ?? {};
    const kind = kinds.get(written.toLowerCase().replaceAll(/[^a-z]/g, ""));
    if (kind !== undefined)
      return [{ name, kind, level: "must", vms: [...new Set(own.map(({ vm }) => vm))], hosts: [], isEnabled: true }];
    notes.add(
      `rule ${name} left out: its kind "${written}" is neither Affinity nor Anti Affinity; export it with PowerCLI`,
    );
    return [];
  });
}

const kinds = new Map<string, FoundRule["kind"]>([
  ["affinity", "together"],
  ["antiaffinity", "apart"],
]);
