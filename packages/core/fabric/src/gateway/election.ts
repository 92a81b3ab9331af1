/**
 * Predicts the active router of an HSRP or VRRP group. Members that receive each other's hellos elect one active
 * router. If a filter blocks hellos on a link, each side elects its own. With an `ElectionChange`, predicts the result
 * of a failover or a changed filter. A group of members is certain if unknown ports, cables and filters
 * cannot change it.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Gateway, GatewayMember, Tri } from "../fabric.ts";
import { disjointSets } from "../layer-two/cycles.ts";
import type { Domains, FilterChange } from "./frame-reach.ts";
import { areTogether, frameReach } from "./frame-reach.ts";
import { hiddenWayToMember } from "./hidden-member.ts";
import { electActive } from "./priority.ts";
import type { Elected } from "./priority.ts";

export interface Election {
  readonly gateway: string;
  readonly segment: string;
  readonly kind: "hsrp" | "vrrp";
  readonly components: readonly ElectionComponent[];
}

export interface ElectionComponent extends Elected {
  readonly members: readonly string[];
  /** "unknown" if other members may receive the hellos too. `why` names the missing information. */
  readonly certainty: Tri;
  readonly why?: string;
}

export interface ElectionChange {
  readonly down?: readonly string[];
  readonly filter?: FilterChange;
  /** Active routers before the change. Defaults to the incumbents of the document. */
  readonly incumbents?: readonly string[];
}

const electionTable = memoTable<Election>("elections");

/** @returns undefined for gateway kinds without an election. */
export function electGateway(index: FabricIndex, gateway: Gateway, change?: ElectionChange): Election | undefined {
  const { kind } = gateway;
  if (kind !== "hsrp" && kind !== "vrrp") return undefined;
  if (change !== undefined) return elect(index, gateway, kind, change);
  return index.remember(electionTable, gateway.name, () => elect(index, gateway, kind, {}));
}

export function activesIn(gateway: Gateway, domains: Domains, change: ElectionChange = {}): readonly string[] {
  const incumbents = incumbentsOf(gateway, change);
  const actives = membersByDomain(gateway, domains, change).flatMap(
    (members) => electActive(gateway, members, incumbents)?.active ?? [],
  );
  return actives.toSorted();
}

function elect(index: FabricIndex, gateway: Gateway, kind: "hsrp" | "vrrp", change: ElectionChange): Election {
  const hellos = frameReach(index, gateway, "hello", change.filter);
  const incumbents = incumbentsOf(gateway, change);
  const possible = new Set(membersByDomain(gateway, hellos.possible, change).map(namesOf));
  const components = membersByDomain(gateway, hellos.sure, change).flatMap((members): readonly ElectionComponent[] => {
    const elected = electActive(gateway, members, incumbents);
    if (elected === undefined) return [];
    const others = gateway.members
      .filter((member) => isMemberUp(member) && change.down?.includes(member.device) !== true)
      .map(({ device }) => device);
    const hidden = hiddenWayToMember(index, gateway, elected.active, others);
    const isCertain = hidden === undefined && possible.has(namesOf(members));
    return [
      {
        ...elected,
        members: members.map(({ device }) => device).toSorted(),
        certainty: isCertain ? "yes" : "unknown",
        ...(isCertain ? {} : { why: hidden ?? hellos.doubts.join("; ") }),
      },
    ];
  });
  const inOrder = components.toSorted((left, right) => (left.active < right.active ? -1 : 1));
  return { gateway: gateway.name, segment: gateway.segment, kind, components: inOrder };
}

function membersByDomain(
  gateway: Gateway,
  domains: Domains,
  change: ElectionChange,
): readonly (readonly GatewayMember[])[] {
  const up = gateway.members.filter((member) => isMemberUp(member) && change.down?.includes(member.device) !== true);
  const sets = disjointSets<string>();
  for (const one of up)
    for (const other of up) if (areTogether(domains, one.device, other.device)) sets.join(one.device, other.device);
  return [...Map.groupBy(up, ({ device }) => sets.find(device)).values()];
}

export const isMemberUp = (member: GatewayMember): boolean => member.isUp !== false;

const namesOf = (members: readonly GatewayMember[]): string =>
  members
    .map(({ device }) => device)
    .toSorted()
    .join("\u0000");

const incumbentsOf = (gateway: Gateway, change: ElectionChange): ReadonlySet<string> =>
  new Set(
    change.incumbents ?? gateway.members.filter((member) => member.isIncumbent === true).map((member) => member.device),
  );
