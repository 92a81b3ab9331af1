import { ruleMembers } from "@trunkline/model";
import type { BalanceAutomation, HostName, Rule, RuleKind, RuleVm, VmId } from "@trunkline/model";
import { isAwayFromController } from "./away-from-controller.ts";
import { isOfPrivateNetwork, whyTogether } from "./private-network.ts";
import { limits } from "../limits.ts";
import { placesOf } from "./domains.ts";
import type { PlaceOf } from "./domains.ts";

export interface PlacesView {
  readonly hostOf: (vm: VmId) => HostName | undefined;
  readonly domains: PlaceOf;
}

export const isAutomation = (kind: RuleKind): kind is BalanceAutomation => kind in automationTexts;

const automationTexts: Readonly<Record<BalanceAutomation, string>> = {
  manual: "manual",
  partial: "partially automatic",
  full: "automatic",
};

export function ruleText({
  kind,
  level,
  vms,
  hosts,
  per,
  patterns,
}: Pick<Rule, "patterns" | "kind" | "level" | "vms" | "hosts" | "per">): string {
  const vmNames = listed(ruleMembers({ vms, patterns }));
  if (kind === "together") return `${vmNames} ${level} share one host`;
  if (kind === "apart")
    return `${vmNames} ${level} run ${per === "domain" ? "in separate fault domains" : "on separate hosts"}`;
  if (kind === "stay") return `${vmNames} ${level === "must" ? "stay" : "should stay"} where they are`;
  if (isAutomation(kind)) return `load balancing is ${automationTexts[kind]} for ${vmNames}`;
  return `${vmNames} ${level} ${kind === "on" ? "run on" : "not run on"} ${listed(hosts)}`;
}

export function breachText(rule: Rule, { hostOf, domains }: PlacesView): readonly string[] {
  const { kind, vms, hosts } = rule;
  if (kind === "apart" && rule.per === "domain") {
    const shared = new Map<string, string[]>();
    for (const { id, name } of vms) {
      const host = hostOf(id);
      if (host !== undefined) shared.set(domains(host), [...(shared.get(domains(host)) ?? []), `${name} on ${host}`]);
    }
    return [...shared.values()].flatMap((names) => (names.length > 1 ? [`${listed(names)} may fail together`] : []));
  }
  const byHost = new Map<HostName, string[]>();
  for (const { id, name } of vms) {
    const host = hostOf(id);
    if (host !== undefined) byHost.set(host, [...(byHost.get(host) ?? []), name]);
  }
  const groups = [...byHost].toSorted(([one], [other]) => (one < other ? -1 : 1));
  if (kind === "together") {
    const places = groups.map(([host, names]) => `${listed(names)} on ${host}`);
    return [`they are on ${groups.length} hosts: ${places.join("; ")}`];
  }
  const isWrong = ([host, names]: readonly [HostName, readonly string[]]): boolean =>
    kind === "apart" ? names.length > 1 : hosts.includes(host) === (kind === "off");
  return groups.filter(isWrong).map(([host, names]) => `${listed(names)} on ${host}`);
}

export function breakingText(rule: Rule, vm: RuleVm, target: HostName, { hostOf, domains }: PlacesView): string {
  const { name, kind, level, vms, hosts } = rule;
  const prefix = `rule ${name} says that ${vm.name} ${level}`;
  if (kind === "on") return `${prefix} run on ${listed(hosts)}, not on ${target}`;
  if (kind === "off") return `${prefix} not run on ${target}`;
  const placeOf = placesOf(rule, domains);
  const isNear = (id: VmId): boolean => {
    const host = hostOf(id);
    return host !== undefined && placeOf(host) === placeOf(target);
  };
  const others = vms.filter(({ id }) => id !== vm.id && isNear(id) === (kind === "apart"));
  const placed = others.flatMap((other) => {
    const host = hostOf(other.id);
    return host === undefined
      ? []
      : [kind === "apart" && rule.per !== "domain" ? other.name : `${other.name} on ${host}`];
  });
  if (rule.per === "domain")
    return `${prefix} not share a fault domain with ${listed(placed)}, which may fail with ${target}`;
  if (isAwayFromController(rule))
    return `${vm.name} should not share ${target} with ${listed(placed)}, because no VM restarts when the controller's host fails`;
  if (kind === "apart") return `${prefix} not share a host with ${listed(placed)} (on ${target})`;
  if (isOfPrivateNetwork(rule))
    return `${vm.name} needs the same host as ${listed(placed)}, because ${whyTogether(rule)}`;
  return `${prefix} share a host with ${listed(placed)}`;
}

export function conflictText(rule: Rule, conflict: readonly Rule[]): string {
  if (conflict.length === 0) return `no placement on the known hosts could keep it: ${ruleText(rule)}`;
  const others = conflict.map((other) => `${other.name} (${ruleText(other)})`);
  return `it contradicts ${others.join(" and ")}, which ${conflict.length === 1 ? "takes" : "take"} precedence`;
}

function listed(names: readonly string[]): string {
  const shown = names.slice(0, limits.namesInReason);
  const more = names.length - shown.length;
  return more === 0 ? shown.join(", ") : `${shown.join(", ")} and ${more} more`;
}
