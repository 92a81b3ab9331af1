/**
 * Finds names and patterns in rules, pools and settings that match nothing, as after a rename. Such an entry silently
 * has no effect. A name that may belong to something unread is not reported. Pure.
 */
import { unmatchedEntries } from "@trunkline/fabric";
import type { Fabric, FabricSettings } from "@trunkline/fabric";
import { commandLine, isNamed, listText } from "@trunkline/model";
import type { ResourcePool, Rule, Snapshot, VmId } from "@trunkline/model";
import { areAllVmsKnown } from "@trunkline/scheduler";
import type { UnmatchedNames } from "../plane/control-plane.ts";

const vmSettings = ["firstVms", "startAfter", "keepAutostart", "monitoredVms"] as const;

/** All settings that name VMs, hosts or switches. */
export interface NamingSettings {
  readonly failover?: Readonly<Partial<Record<(typeof vmSettings)[number], readonly string[]>>> | undefined;
  readonly network?: FabricSettings | undefined;
}

export interface NamingFacts {
  readonly snapshot: Pick<Snapshot, "hosts" | "vms">;
  /** As stored: without the VMs that match their patterns. */
  readonly rules: readonly Rule[];
  readonly pools?: readonly ResourcePool[];
  readonly settings?: NamingSettings;
  /** Absent unless all switches and the networks of all hosts that answer were read. */
  readonly fabric?: Fabric | undefined;
}

interface Existing {
  readonly hasHost: (name: string) => boolean;
  readonly hasVm: (id: VmId) => boolean;
  readonly hasVmNamed: (pattern: string) => boolean;
  readonly nameOf: (id: VmId) => string | undefined;
}

/** Returns one entry for each rule, pool or setting with such names. */
export function unmatchedNames(facts: NamingFacts): readonly UnmatchedNames[] {
  const { snapshot, rules, pools = [], settings: { failover, network } = {}, fabric } = facts;
  const existing = existingIn(snapshot);
  // Cables and cards are missing from the fabric while their host does not answer.
  const isWhole = fabric !== undefined && snapshot.hosts.every(({ reach }) => reach.kind === "up");
  return [
    ...rules.map((rule) => inRule(rule, existing)),
    ...pools.map((pool) => inPool(pool, existing)),
    ...vmSettings.map((key) => inVmSetting(key, failover?.[key] ?? [], existing)),
    ...(isWhole && network !== undefined ? inNetworkSettings(network, fabric, existing) : []),
  ].flatMap((found) => found ?? []);
}

function existingIn(snapshot: NamingFacts["snapshot"]): Existing {
  const isUnknown = !areAllVmsKnown(snapshot);
  const hosts = new Set<string>(snapshot.hosts.map(({ name }) => name));
  const nameById = new Map(snapshot.vms.map(({ id, name }) => [id, name]));
  const names = new Set(snapshot.vms.map(({ name }) => name));
  return {
    hasHost: (name) => hosts.has(name),
    hasVm: (id) => isUnknown || nameById.has(id),
    hasVmNamed: (pattern) =>
      isUnknown ||
      names.has(pattern) ||
      (pattern.includes("*") && snapshot.vms.some(({ name }) => isNamed(name, [pattern]))),
    nameOf: (id) => nameById.get(id),
  };
}

function inRule(rule: Rule, { hasHost, hasVm, hasVmNamed, nameOf }: Existing): UnmatchedNames | undefined {
  const { name, kind, level, per, vms, patterns = [], hosts } = rule;
  const lostHosts = hosts.filter((host) => !hasHost(host));
  const lostVms = [
    ...vms.flatMap((vm) => (hasVm(vm.id) ? [] : [vm.name])),
    ...patterns.filter((pattern) => !hasVmNamed(pattern)),
  ];
  if (lostHosts.length + lostVms.length === 0) return undefined;
  const members = [
    ...vms.flatMap((vm) => (hasVm(vm.id) ? [nameOf(vm.id) ?? vm.name] : [])),
    ...patterns.filter(hasVmNamed),
    ...(lostVms.length === 0 ? [] : ["VM"]),
  ];
  const places = [...new Set(hosts.map((host) => (hasHost(host) ? host : "HOST")))];
  const options = {
    "--host": places,
    "--should": level === "should",
    "--domains": per === "domain",
    "--replace": true,
  };
  const replace = commandLine`trunkline rule add ${kind} ${name} ${members} ${options}`;
  const remove = commandLine`trunkline rule remove ${name}`;
  return {
    place: { kind: "rule", name },
    names: [...lostHosts, ...lostVms],
    problem: [...matchText("host", lostHosts), ...matchText("VM", lostVms)].join(", and "),
    fix: `enter the new names in, or leave them out of: ${replace}. Or remove the rule: ${remove}`,
  };
}

function inPool({ name, vms }: ResourcePool, { hasVm }: Existing): UnmatchedNames | undefined {
  const lost = vms.filter(({ id }) => !hasVm(id));
  if (lost.length === 0) return undefined;
  const names = lost.map((vm) => vm.name);
  // A new VM in the pool may have the name of a lost one.
  const releases = lost.map(({ id }) => commandLine`trunkline pool release ${name} ${id}`);
  const fix = `remove each from the pool: ${releases.join("; ")}`;
  return { place: { kind: "pool", name }, names, problem: matchText("VM", names).join(""), fix };
}

function inVmSetting(
  key: (typeof vmSettings)[number],
  entries: readonly string[],
  { hasVmNamed }: Existing,
): UnmatchedNames | undefined {
  const patternsOf = (entry: string): readonly string[] =>
    key === "startAfter" ? entry.split(" after ", 2).map((name) => name.trim()) : [entry];
  return inSetting(`failover.${key}`, "VM", entries, (entry) => patternsOf(entry).filter((one) => !hasVmNamed(one)));
}

function inNetworkSettings(
  settings: FabricSettings,
  fabric: Fabric,
  { hasHost }: Existing,
): readonly (UnmatchedNames | undefined)[] {
  const { sites, capacities } = unmatchedEntries(fabric, settings);
  return [
    inSetting("network.sites", "switch or host", settings.sites, (entry) =>
      [sites.get(entry) ?? []].flat().filter((device) => !hasHost(device)),
    ),
    inSetting("network.capacities", "port", settings.capacities, (entry) => [capacities.get(entry) ?? []].flat()),
  ];
}

function inSetting(
  path: string,
  what: string,
  entries: readonly string[],
  unmatchedIn: (entry: string) => readonly string[],
): UnmatchedNames | undefined {
  const judged = entries.map((entry) => ({ entry, unmatched: unmatchedIn(entry) }));
  const names = [...new Set(judged.flatMap(({ unmatched }) => unmatched))];
  if (names.length === 0) return undefined;
  const rest = judged.flatMap(({ entry, unmatched }) => (unmatched.length === 0 ? [entry] : []));
  const command = commandLine`trunkline setting set ${path} ${JSON.stringify(rest)}`;
  return {
    place: { kind: "setting", name: path },
    names,
    problem: matchText(what, names).join(""),
    fix: `add the new names, if any, to: ${command}. If the configuration file has this setting, correct it there`,
  };
}

const matchText = (what: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`no ${what} matches ${listText(names, "or")}`];
