/**
 * Rule fhrp-half-filtered: a local gateway in each site needs a filter for both hellos and frames of the virtual MAC.
 * With only one of them filtered, either two active routers use the same MAC address and switches alternate between
 * their ports, or one side has no gateway.
 */
import type { FabricIndex } from "../../fabric-index.ts";
import type { Gateway } from "../../fabric.ts";
import type { ConfigChange, GatewayFilterPart } from "../../config-change.ts";
import type { GatewayBarrier } from "../../gateway/barriers.ts";
import { gatewayBarriers } from "../../gateway/barriers.ts";
import { electGateway } from "../../gateway/election.ts";
import type { Finding } from "../finding.ts";
import { groupText, macText } from "../../gateway/nic-gateway.ts";
import { listText } from "../../words.ts";
import { endsOf, ordered } from "../ordered.ts";

export function fhrpHalfFiltered(index: FabricIndex): readonly Finding[] {
  return ordered(index).gateways.flatMap((gateway) =>
    gatewayBarriers(index, gateway).flatMap((barrier) => barrierFinding(index, gateway, barrier)),
  );
}

function barrierFinding(index: FabricIndex, gateway: Gateway, barrier: GatewayBarrier): readonly Finding[] {
  const { effect, drops, links } = barrier;
  if (effect === "isolated" || effect === "none") return [];
  const isKnown = effect !== "unknown" && drops.hello !== "unknown" && drops.virtualMac !== "unknown";
  const actives = electGateway(index, gateway)?.components.map(({ active }) => active) ?? [];
  const parts = partsOf(barrier);
  const filterStates = (["hello", "virtual-mac", "gateway-arp"] as const).map(
    (part) => `${partNames[part]}: ${dropTexts[drops[filterFields[part]]]}`,
  );
  return [
    {
      rule: "fhrp-half-filtered",
      severity: isKnown ? "block" : "warn",
      certainty: isKnown ? "yes" : "unknown",
      subjects: [...links, gateway.name, ...actives],
      message: `${whatIsHalf(gateway, barrier)}; ${consequence(index, gateway, barrier, actives)}`,
      evidence: [
        ...filterStates,
        ...barrier.sides.map(({ device, choice }) => `${device}: ${"why" in choice ? choice.why : choice.device}`),
      ],
      ...repair(index, gateway, barrier, parts),
    },
  ];
}

const filterFields = { hello: "hello", "virtual-mac": "virtualMac", "gateway-arp": "gatewayArp" } as const;
const partNames = {
  hello: "hellos",
  "virtual-mac": "frames of the virtual MAC",
  "gateway-arp": "gateway ARP",
} as const;
const dropTexts = { yes: "filtered", no: "not filtered", unknown: "unknown" } as const;

interface Parts {
  readonly filtered: readonly GatewayFilterPart[];
  readonly open: readonly GatewayFilterPart[];
}

function partsOf({ drops }: GatewayBarrier): Parts {
  const parts = ["hello", "virtual-mac", "gateway-arp"] as const;
  return {
    filtered: parts.filter((part) => drops[filterFields[part]] === "yes"),
    open: parts.filter((part) => drops[filterFields[part]] !== "yes"),
  };
}

function whatIsHalf(gateway: Gateway, barrier: GatewayBarrier): string {
  const where = listText(barrier.links);
  const { drops } = barrier;
  const mac = macText(gateway);
  if (drops.hello === "yes") {
    const leaks =
      drops.virtualMac === "no" ? `frames of ${mac} are not` : `it is unknown whether frames of ${mac} are filtered`;
    return `hellos of ${groupText(gateway)} are filtered on ${where}, ${drops.virtualMac === "yes" ? `and frames of ${mac} too` : `but ${leaks}`}`;
  }
  const hellos = drops.hello === "no" ? "hellos pass" : "and it is unknown whether hellos pass";
  const dropped = drops.virtualMac === "yes" ? `frames of ${mac}` : `ARP for ${gateway.address}`;
  const isDropped = drops.virtualMac === "yes" || drops.gatewayArp === "yes" ? "filtered" : "perhaps filtered";
  return `${dropped} ${drops.virtualMac === "yes" ? "are" : "is"} ${isDropped} on ${where}, ${hellos}`;
}

function consequence(
  index: FabricIndex,
  gateway: Gateway,
  { effect, sides }: GatewayBarrier,
  actives: readonly string[],
): string {
  switch (effect) {
    case "nondeterministic":
      return `${actives.length === 2 ? "two active routers" : `${actives.length} active routers`} (${listText(actives)}), and the virtual MAC address moves between ports`;
    case "cut-off": {
      const lost = sides.filter(({ choice }) => choice.kind === "none").map(({ device }) => device);
      const count = index.endpointsIn(gateway.segment).filter(({ device }) => sameSide(index, lost, device)).length;
      return `${listText(lost)} ${lost.length === 1 ? "has" : "have"} no gateway${count === 0 ? "" : `, and neither ${count === 1 ? "has the endpoint" : `have the ${count} endpoints`} in that site`}`;
    }
    case "unknown":
      return "it is unknown which gateway each side uses";
    case "isolated":
    case "none":
      return "each side has its own gateway";
  }
}

const sameSide = (index: FabricIndex, lost: readonly string[], device: string): boolean =>
  lost.some((side) => index.siteOf(side) !== undefined && index.siteOf(side) === index.siteOf(device));

/** Completes the filter if both sides have a gateway member. Otherwise removes it, because it cuts one side off. */
function repair(
  index: FabricIndex,
  gateway: Gateway,
  { links, sides }: GatewayBarrier,
  { filtered, open }: Parts,
): Pick<Finding, "fix" | "advice"> {
  const memberSites = new Set(
    gateway.members.filter(({ isUp }) => isUp !== false).map(({ device }) => index.siteOf(device)),
  );
  const isCompletable = sides.every(({ device }) => memberSites.has(index.siteOf(device)));
  const what = isCompletable ? open : filtered;
  if (what.length === 0) return { advice: "check the filters on these links" };
  return { fix: filterChanges(index, links, gateway.name, what, isCompletable) };
}

export function filterChanges(
  index: FabricIndex,
  links: readonly string[],
  gateway: string,
  what: readonly GatewayFilterPart[],
  isAdded: boolean,
): readonly ConfigChange[] {
  return links.flatMap((id) => {
    const link = index.link(id);
    return (link === undefined ? [] : endsOf(link)).map((port): ConfigChange => ({
      kind: "filter-gateway",
      port,
      gateway,
      what,
      isAdded,
    }));
  });
}
