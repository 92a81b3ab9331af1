/**
 * Decides which rules apply if they contradict each other. Must rules take precedence over should rules, then older
 * rules over newer ones. A rule that contradicts those before it is suspended, with a minimal set of them as
 * explanation. Pure.
 */
import type { HostName, Rule, VmId } from "@trunkline/model";
import { eachHost } from "./domains.ts";
import type { PlaceOf } from "./domains.ts";
import { satisfiable } from "./satisfiable.ts";

export interface Effect {
  readonly rule: Rule;
  readonly holds: boolean;
  /**
   * Minimal set of rules that the suspended rule contradicts; empty: no placement satisfies it, whatever the other
   * rules are.
   */
  readonly conflict: readonly Rule[];
}

export function effectsOf(
  rules: readonly Rule[],
  hosts: readonly HostName[],
  domains: PlaceOf = eachHost,
): readonly Effect[] {
  const known = new Set(hosts);
  const holding = new Map<VmId, HeldRule[]>();
  return rules
    .filter(({ isEnabled }) => isEnabled)
    .toSorted(byPrecedence)
    .map((rule, rank): Effect => {
      const connected = connectedTo(rule, holding);
      if (satisfiable([...connected, rule], known, domains)) {
        for (const { id } of rule.vms) holding.set(id, [...(holding.get(id) ?? []), { rule, rank }]);
        return { rule, holds: true, conflict: [] };
      }
      return { rule, holds: false, conflict: minimalConflict(rule, connected, known, domains) };
    });
}

function byPrecedence(one: Rule, other: Rule): number {
  if (one.level !== other.level) return one.level === "must" ? -1 : 1;
  // Trunkline cannot suspend the rule of a manager.
  if ((one.manager === undefined) !== (other.manager === undefined)) return one.manager === undefined ? 1 : -1;
  if (one.createdAt !== other.createdAt) return one.createdAt < other.createdAt ? -1 : 1;
  return one.name < other.name ? -1 : Number(one.name > other.name);
}

interface HeldRule {
  readonly rule: Rule;
  readonly rank: number;
}

/** Rules that share VMs with this one, directly or through other rules. The others cannot conflict with it. */
function connectedTo({ vms }: Rule, holding: ReadonlyMap<VmId, readonly HeldRule[]>): readonly Rule[] {
  const reached = new Set(vms.map(({ id }) => id));
  const ranks = new Map<Rule, number>();
  // The loop also visits the VMs that it adds.
  for (const vm of reached)
    for (const { rule, rank } of holding.get(vm) ?? []) {
      if (ranks.has(rule)) continue;
      ranks.set(rule, rank);
      for (const { id } of rule.vms) reached.add(id);
    }
  return [...ranks].toSorted(([, one], [, other]) => one - other).map(([rule]) => rule);
}

/** Removes rules, newest first, as long as the contradiction remains. */
function minimalConflict(
  rule: Rule,
  connected: readonly Rule[],
  hosts: ReadonlySet<HostName>,
  domains: PlaceOf,
): readonly Rule[] {
  let core = connected;
  for (const candidate of connected.toReversed()) {
    const without = core.filter((one) => one !== candidate);
    if (!satisfiable([...without, rule], hosts, domains)) core = without;
  }
  return core;
}
