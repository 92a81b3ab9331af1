/**
 * Checks whether all rules can hold at the same time, ignoring capacity. VMs that must be together form a group. `on`
 * and `off` limit the hosts of each group, and groups that must be apart need different ones. This is list colouring of
 * a graph: matching finds simple contradictions quickly, and a search finds the others. If the search takes too long,
 * the rules count as satisfiable, because only a proven contradiction may suspend a rule. Pure.
 */
import type { HostName, Rule, VmId } from "@trunkline/model";
import { limits } from "../limits.ts";
import { eachHost, placesOf } from "./domains.ts";
import type { PlaceOf } from "./domains.ts";

export function satisfiable(
  rules: readonly Rule[],
  hosts: ReadonlySet<HostName>,
  domains: PlaceOf = eachHost,
): boolean {
  const [only] = rules;
  const alone = only !== undefined && rules.length === 1 ? satisfiableAlone(only, hosts) : undefined;
  if (alone !== undefined) return alone;
  const groups = new Groups();
  for (const { kind, vms } of rules) if (kind === "together") groups.join(vms.map(({ id }) => id));
  // Allowed hosts of groups that a rule names. All others may run anywhere.
  const choices = new Map<VmId, ReadonlySet<HostName>>();
  const choicesOf: ChoicesOf = (group) => choices.get(group) ?? hosts;
  const apart: Apart[] = [];
  for (const rule of rules) {
    const { kind, vms, hosts: named } = rule;
    const concerned = vms.map(({ id }) => groups.of(id));
    if (kind === "on" || kind === "off") {
      const meant = new Set(named);
      for (const group of new Set(concerned))
        choices.set(group, new Set([...choicesOf(group)].filter((host) => meant.has(host) === (kind === "on"))));
    }
    if (kind !== "apart") continue;
    if (new Set(concerned).size < concerned.length) return false;
    // A should rule spreads its VMs over as many hosts as there are.
    if (rule.level === "must") apart.push({ groups: concerned, placeOf: placesOf(rule, domains) });
  }
  for (const group of new Set([...choices.keys(), ...apart.flatMap(({ groups: concerned }) => concerned)]))
    if (choicesOf(group).size === 0) return false;
  // The groups of one rule need different places. Matching checks that quickly for any number of groups.
  if (!apart.every((rule) => canMatch(rule, choicesOf))) return false;
  return canColour(apart, choicesOf);
}

/**
 * Decides without a search whether a rule that shares no VM with another rule can be satisfied. Returns undefined if
 * the rule needs a search.
 */
function satisfiableAlone(
  { kind, level, per, vms, hosts: named }: Rule,
  hosts: ReadonlySet<HostName>,
): boolean | undefined {
  if (vms.length === 0) return true;
  if (kind === "on") return named.some((host) => hosts.has(host));
  if (kind === "off") return named.length < hosts.size ? true : undefined;
  if (kind !== "apart" || level === "should") return true;
  const isEachOnce = new Set(vms.map(({ id }) => id)).size === vms.length;
  return per === "domain" ? undefined : isEachOnce && vms.length <= hosts.size;
}

interface Apart {
  readonly groups: readonly VmId[];
  readonly placeOf: PlaceOf;
}

class Groups {
  readonly #parents = new Map<VmId, VmId>();

  of(vm: VmId): VmId {
    let top = vm;
    for (let parent = this.#parents.get(top); parent !== undefined; parent = this.#parents.get(top)) top = parent;
    return top;
  }

  join([first, ...others]: readonly VmId[]): void {
    if (first === undefined) return;
    for (const other of others) {
      const [one, two] = [this.of(first), this.of(other)];
      if (one !== two) this.#parents.set(two, one);
    }
  }
}

type ChoicesOf = (group: VmId) => ReadonlySet<HostName>;

/** Matching by augmenting paths: each group takes a place, and the group that had it looks for another one. */
function canMatch({ groups, placeOf }: Apart, choicesOf: ChoicesOf): boolean {
  const holders = new Map<string, VmId>();
  const seat = (group: VmId, tried: Set<string>): boolean => {
    for (const host of choicesOf(group)) {
      const place = placeOf(host);
      if (tried.has(place)) continue;
      tried.add(place);
      const holder = holders.get(place);
      if (holder !== undefined && !seat(holder, tried)) continue;
      holders.set(place, group);
      return true;
    }
    return false;
  };
  return groups.every((group) => seat(group, new Set()));
}

/** Search with backtracking, groups with the fewest choices first. @returns true also if it takes too long. */
function canColour(apart: readonly Apart[], choicesOf: ChoicesOf): boolean {
  const neighbours = new Map<VmId, Apart[]>();
  for (const rule of apart)
    for (const group of rule.groups) neighbours.set(group, [...(neighbours.get(group) ?? []), rule]);
  const places = new Map<VmId, HostName>();
  let tries = 0;
  const openTo = (group: VmId): readonly HostName[] => {
    const taken = (neighbours.get(group) ?? []).map(({ groups, placeOf }) => {
      const held = groups.flatMap((other) => (other === group ? [] : (places.get(other) ?? [])));
      return { placeOf, held: new Set(held.map(placeOf)) };
    });
    return [...choicesOf(group)].filter((host) => taken.every(({ placeOf, held }) => !held.has(placeOf(host))));
  };
  const placeRest = (): boolean => {
    let next: { group: VmId; open: readonly HostName[] } | undefined;
    for (const group of neighbours.keys()) {
      if (places.has(group)) continue;
      const open = openTo(group);
      if (next === undefined || open.length < next.open.length) next = { group, open };
    }
    if (next === undefined) return true;
    for (const host of next.open) {
      tries += 1;
      if (tries > limits.ruleSearchSteps) return true;
      places.set(next.group, host);
      if (placeRest()) return true;
      places.delete(next.group);
    }
    return false;
  };
  return placeRest();
}
