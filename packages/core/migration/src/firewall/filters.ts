/** Reduces a firewall to the rules that can decide about one kind of bridged packet, so that two hosts can be compared. */
import type { BridgeFirewall, FirewallChain, FirewallMatch, PacketKind } from "./rules.ts";

const limits = {
  /** Exceptions that are kept for a chain. Jumps can multiply their number. */
  exceptions: 10_000,
} as const;

/** What one base chain does with a kind of packet. */
export interface Filter {
  readonly chain: FirewallChain;
  /** In the order of the rules. */
  readonly exceptions: readonly Decision[];
  readonly otherwise: Decision["verdict"];
}

interface BridgedPacket extends PacketKind {
  /** True if the frame has no tag at the first hook, whatever it has later. */
  readonly arrivesUntagged?: boolean;
}

interface Decision {
  /** The matches that the kind of packet leaves open. Empty: the decision is certain. */
  readonly condition: string;
  readonly verdict: "accept" | "drop";
  /** True if the decision applies to all packets that no earlier rule has singled out. */
  readonly isUsual: boolean;
}

/** Returns the base chains that may drop such a packet. The packet must pass all of them. */
export function filtersFor(firewall: BridgeFirewall, packet: BridgedPacket): readonly Filter[] {
  return firewall.chains
    .filter((chain) => sees(firewall, chain, packet))
    .flatMap((chain) => {
      const isIp = chain.family !== "bridge";
      const hidesBridge = isIp && packet.vlan !== "" && firewall.seesVlanDevices;
      const decisions = decisionsOf(firewall, chain, hidesBridge ? { ...packet, bridge: undefined } : packet);
      const otherwise = decisions.find(isCertain)?.verdict ?? chain.policy ?? "accept";
      const exceptions = decisions.slice(0, decisions.findLastIndex(({ verdict }) => verdict !== otherwise) + 1);
      // Exceptions in the other IP hooks protect addresses of the host and its containers, and differ on every host.
      const hasExceptions = exceptions.length > 0 && (!isIp || chain.hook === "forward");
      return otherwise === "drop" || hasExceptions ? [{ chain, exceptions, otherwise }] : [];
    });
}

export const dropsAll = ({ exceptions, otherwise }: Filter): boolean => otherwise === "drop" && exceptions.length === 0;

/** True if the filter drops packets by default, even if rules accept some. */
export const dropsUsually = ({ exceptions, otherwise }: Filter): boolean =>
  (exceptions.find(({ isUsual }) => isUsual)?.verdict ?? otherwise) === "drop";

/** True if `filter` passes every packet that `other` passes: it only has more rules that accept, or fewer that drop. */
export function passesAllOf(filter: Filter, other: Filter): boolean {
  if (dropsAll(other)) return true;
  if (filter.otherwise === "drop" && other.otherwise === "accept") return false;
  return runsOf(filter, other, "accept") === runsOf(other, filter, "drop");
}

/**
 * Lists the exceptions without the harmless ones that `other` lacks. Neighbouring rules with the same verdict are
 * sorted, because their order has no effect.
 */
function runsOf({ exceptions }: Filter, other: Filter, harmless: Decision["verdict"]): string {
  const textOf = ({ condition, verdict }: Decision): string => `${verdict} ${condition}`;
  const shared = new Set(other.exceptions.map(textOf));
  const kept = exceptions.filter((one) => one.verdict !== harmless || shared.has(textOf(one)));
  let run = 0;
  const numbered = kept.map((one, at) => {
    if (one.verdict !== kept[at - 1]?.verdict) run += 1;
    return `${run} ${textOf(one)}`;
  });
  return [...new Set(numbered)].toSorted().join("\n");
}

const bridgedHooks: ReadonlySet<string | undefined> = new Set(["prerouting", "forward", "postrouting"]);

function sees({ calledBy, seesVlans }: BridgeFirewall, chain: FirewallChain, packet: BridgedPacket): boolean {
  const { family, vlan, bridge = "" } = packet;
  if (!bridgedHooks.has(chain.hook)) return false;
  if (chain.family === "bridge") return true;
  const isUntagged = vlan === "" || (packet.arrivesUntagged === true && chain.hook === "prerouting");
  if (family === "arp" || !(isUntagged || seesVlans) || !isAmong(calledBy[family], bridge)) return false;
  return chain.family === "inet" || chain.family === (family === "ipv4" ? "ip" : "ip6");
}

function decisionsOf({ chains }: BridgeFirewall, base: FirewallChain, packet: PacketKind): readonly Decision[] {
  const inTable = chains.filter(
    ({ program, family, table }) => program === base.program && family === base.family && table === base.table,
  );
  const byName = new Map(inTable.map((chain) => [chain.name, chain]));
  const walked = new Map<string, readonly Decision[]>();
  const enter = (name: string): readonly Decision[] => {
    const chain = byName.get(name);
    if (chain !== undefined && !walked.has(name)) {
      // The kernel refuses loops. This entry ends one in a damaged listing.
      walked.set(name, []);
      walked.set(name, walk(chain, packet, enter));
    }
    return walked.get(name) ?? [];
  };
  return enter(base.name);
}

function walk(
  { rules, policy }: FirewallChain,
  packet: PacketKind,
  enter: (chain: string) => readonly Decision[],
): readonly Decision[] {
  const decisions: Decision[] = [];
  let notReturned = "";
  for (const { matches, action } of rules) {
    const condition = conditionOf(matches, packet);
    if (condition === undefined) continue;
    const own: readonly Decision[] =
      "chain" in action
        ? enter(action.chain)
        : action.kind === "return"
          ? []
          : [{ condition: "", verdict: action.kind, isUsual: true }];
    for (const { condition: inner, verdict, isUsual } of own) {
      const decision = {
        condition: `${notReturned} ${condition} ${inner}`.trim(),
        verdict,
        isUsual: isUsual && condition === "",
      };
      if (isCertain(decision)) return [...decisions, decision];
      if (decisions.length < limits.exceptions) decisions.push(decision);
    }
    if (action.kind !== "return" && action.kind !== "goto") continue;
    if (condition === "") return decisions;
    notReturned += `not (${condition})`;
  }
  return policy === undefined ? decisions : [...decisions, { condition: notReturned, verdict: policy, isUsual: true }];
}

/** @returns undefined if the rule matches no such packet. */
function conditionOf(matches: readonly FirewallMatch[], packet: PacketKind): string | undefined {
  const open: string[] = [];
  for (const { field, values, isNegated, text } of matches) {
    const value = field && packet[field];
    if (value === undefined) open.push(text);
    else if (isAmong(values, value) === isNegated) return undefined;
  }
  return open.join(" ");
}

const isCertain = ({ condition }: Decision): boolean => condition === "";

const isAmong = (patterns: readonly string[], value: string): boolean =>
  patterns.some((pattern) => (pattern.endsWith("*") ? value.startsWith(pattern.slice(0, -1)) : pattern === value));
