/** Replaces the VMs and hosts of rules by the caller's indexes. Pure. */
import type { HostName, Rule, VmId } from "@trunkline/model";
import { eachHost, placesOf } from "./domains.ts";
import type { PlaceOf } from "./domains.ts";
import type { CountedRule } from "./rule-counts.ts";
import { isAutomation } from "./rule-text.ts";

export function countedRules(
  rules: readonly Rule[],
  vmIndexes: ReadonlyMap<VmId, number>,
  hostNames: readonly HostName[],
  domains: PlaceOf,
): readonly CountedRule[] {
  if (rules.length === 0) return [];
  const hostIndexes = new Map(hostNames.map((name, index) => [name, index]));
  let places: Int32Array | undefined;
  return rules.map((rule): CountedRule => {
    const { kind, level, hosts } = rule;
    if (kind === "stay" || isAutomation(kind)) throw new TypeError(`a rule of the kind ${kind} counts nothing`);
    const isOpen = new Uint8Array(hostNames.length).fill(Number(kind !== "on"));
    for (const name of hosts) {
      const host = hostIndexes.get(name);
      if (host !== undefined) isOpen[host] = Number(kind === "on");
    }
    const counted = { kind, level, vms: indexesOf(rule, vmIndexes), isOpen };
    if (placesOf(rule, domains) === eachHost) return counted;
    return { ...counted, places: (places ??= domainIndexes(hostNames, domains)) };
  });
}

/** VMs without an index are left out, and VMs with the same index count as one. */
export const indexesOf = ({ vms }: Rule, vmIndexes: ReadonlyMap<VmId, number>): readonly number[] => [
  ...new Set(vms.flatMap(({ id }) => vmIndexes.get(id) ?? [])),
];

/** For each host, the index of the first host in its fault domain. */
function domainIndexes(hostNames: readonly HostName[], domains: PlaceOf): Int32Array {
  const first = new Map<string, number>();
  for (const [index, name] of hostNames.entries()) if (!first.has(domains(name))) first.set(domains(name), index);
  return Int32Array.from(hostNames, (name) => first.get(domains(name)) ?? 0);
}
