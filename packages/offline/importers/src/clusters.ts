/** Divides hosts and VMs into the clusters that are planned separately. Pure. */
import type { Estate, EstateHost, EstateVm } from "./estate.ts";
import { HostIndex } from "./match-hosts.ts";
import type { ImportedRule } from "./rules/imported-rule.ts";

export interface Cluster {
  readonly name: string;
  readonly hosts: readonly EstateHost[];
  readonly vms: readonly EstateVm[];
  readonly rules: readonly ImportedRule[];
}

export interface NewHosts {
  readonly count: number;
  readonly threads: number;
  readonly memoryMiB: number;
}

export interface Clusters {
  readonly clusters: readonly Cluster[];
  /** Rules that have no effect on the plan, or only in part. */
  readonly notes: readonly string[];
}

export function clustersOf(estate: Estate, rules: readonly ImportedRule[]): Clusters {
  const hosts = Map.groupBy(estate.hosts, ({ cluster }) => cluster);
  const vms = Map.groupBy(estate.vms, ({ cluster }) => cluster);
  const clusterOf = new Map(estate.vms.map(({ key, cluster }) => [key, cluster]));
  const parts = rules.flatMap((rule) =>
    [...Map.groupBy(rule.vms, ({ key }) => clusterOf.get(key))].map(([cluster, own]) => ({
      cluster,
      rule: { ...rule, vms: own },
    })),
  );
  const rulesOf = Map.groupBy(parts, ({ cluster }) => cluster);
  const notes = unknownVmNotes(estate, rules);
  const clusters = [...new Set([...hosts.keys(), ...vms.keys()])].toSorted().map((name) => {
    const index = new HostIndex(hosts.get(name));
    const own = (rulesOf.get(name) ?? []).map(({ rule }) => {
      const unknown = rule.hosts.filter((host) => index.only(host) === undefined);
      if (unknown.length > 0)
        notes.push(`rule ${rule.name} names hosts that are not in the plan: ${unknown.join(", ")}`);
      return { ...rule, hosts: rule.hosts.map((host) => index.only(host)?.name ?? host) };
    });
    return { name, hosts: hosts.get(name) ?? [], vms: vms.get(name) ?? [], rules: own };
  });
  return { clusters, notes };
}

export function onNewHosts(
  estate: Estate,
  rules: readonly ImportedRule[],
  { count, threads, memoryMiB }: NewHosts,
): Clusters {
  const hosts = Array.from({ length: count }, (_, index) => {
    const name = `new-${String(index + 1).padStart(String(count).length, "0")}`;
    return { name, cluster: "new", threads, memoryMiB, isInMaintenance: false };
  });
  const vms = estate.vms.map((vm) => ({ ...vm, cluster: "new", host: "" }));
  return {
    clusters: [{ name: "new", hosts, vms, rules: rules.filter((rule) => rule.hosts.length === 0) }],
    notes: [
      ...unknownVmNotes(estate, rules),
      ...rules.flatMap((rule) =>
        rule.hosts.length === 0 ? [] : [`rule ${rule.name} left out: it names the old hosts`],
      ),
    ],
  };
}

function unknownVmNotes({ vms }: Estate, rules: readonly ImportedRule[]): string[] {
  const keys = new Set(vms.map(({ key }) => key));
  return rules.flatMap((rule) => {
    const unknown = rule.vms.flatMap(({ key, name }) => (keys.has(key) ? [] : [name]));
    return unknown.length === 0 ? [] : [`rule ${rule.name} names VMs that are not in the plan: ${unknown.join(", ")}`];
  });
}
