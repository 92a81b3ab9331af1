/** Finds gateways in the samples of all NICs, and the devices at which MAC addresses are attached. Pure. */
import { endName } from "@trunkline/fabric";
import type { FabricEnd, FabricIndex } from "@trunkline/fabric";
import type { FoundGateway } from "@trunkline/model";
import type { RouterHello } from "@trunkline/ports";
import type { UsedRouter } from "./identify-peers.ts";

/** Four forwarders of GLBP in both address families. */
const gatewaysPerVlan = 8;

export interface RouterSigns {
  readonly vlan: number | null;
  /** The addresses of the guest. */
  readonly addresses?: readonly string[];
  readonly routers: readonly UsedRouter[];
  readonly hellos: readonly RouterHello[];
}

/**
 * A gateway is a destination of routed frames. Load balancers send hellos too, so hellos alone count only in a VLAN
 * without such frames, only with a virtual MAC address, and not from a guest.
 */
export function gatewaysIn(nics: readonly RouterSigns[]): readonly Omit<FoundGateway, "devices">[] {
  return [...Map.groupBy(nics, ({ vlan }) => vlan)].flatMap(([vlan, own]) => {
    const hellos = Map.groupBy(
      own.flatMap((nic) => nic.hellos),
      ({ mac }) => mac,
    );
    const used = Map.groupBy(
      own.flatMap(({ routers }) => routers),
      ({ mac }) => mac,
    );
    const ofGuests = new Set(own.flatMap(({ addresses = [] }) => addresses));
    const candidates =
      used.size > 0
        ? provenAmong(used)
        : [...hellos].filter(([, [hello]]) => hello?.isVirtual === true && !ofGuests.has(hello.source));
    return candidates
      .toSorted(([, one], [, other]) => other.length - one.length)
      .slice(0, gatewaysPerVlan)
      .map(([mac]) => {
        const heard = hellos.get(mac) ?? [];
        const { protocol = null, group = null, addresses = [], source } = heard[0] ?? {};
        const family = source === undefined ? (used.get(mac)?.[0]?.family ?? 4) : source.includes(":") ? 6 : 4;
        const routers = [...new Set(heard.map((hello) => hello.source))].toSorted().slice(0, gatewaysPerVlan);
        return { mac, vlan, family, protocol, group, address: addresses[0] ?? null, routers };
      });
  });
}

/** One guest can send frames to any MAC address. Beside a proven router, another one needs answers or a second user. */
function provenAmong(
  used: ReadonlyMap<string, readonly UsedRouter[]>,
): readonly (readonly [string, readonly UsedRouter[]])[] {
  const isProven = (uses: readonly UsedRouter[]): boolean => uses.length > 1 || uses[0]?.isAnswered === true;
  const families = new Set([...used.values()].filter(isProven).map(([use]) => use?.family));
  return [...used].filter(([, uses]) => isProven(uses) || !families.has(uses[0]?.family));
}

/**
 * Follows the MAC tables to their ends: a port without a known link, or a device without an entry, such as a switch that
 * is the router itself.
 * @param learned the ports at which the switches have the address. A LAG is listed with its members.
 */
export function attachedDevices(index: FabricIndex, learned: readonly FabricEnd[]): readonly string[] {
  const ports = new Set(learned.map(endName));
  const devices = new Set(learned.map(({ device }) => device));
  const ends = [...devices].flatMap((device) => {
    const next = index.linksOf(device).flatMap(({ near, far }) => (ports.has(endName(near)) ? [far.device] : []));
    return next.length === 0 ? [device] : next.filter((far) => !devices.has(far));
  });
  return [...new Set(ends)].toSorted();
}

/** Describes each gateway whose active router is another one than before. */
export function routerChanges(
  before: readonly FoundGateway[],
  now: readonly FoundGateway[],
): readonly { readonly gateway: string; readonly change: string }[] {
  const placeOf = ({ routers, devices }: FoundGateway): string =>
    [routers.join(" and "), devices.length === 0 ? "" : `at ${devices.join(" and ")}`].join(" ").trim();
  return now.flatMap((gateway) => {
    const { vlan, mac, address, protocol } = gateway;
    // Without a virtual MAC address, only the IP address stays the same.
    const earlier =
      before.find((one) => one.vlan === vlan && one.mac === mac) ??
      before.find((one) => one.vlan === vlan && address !== null && one.address === address && protocol !== "glbp");
    if (earlier === undefined) return [];
    const field = gateway.routers.length > 0 ? "routers" : "devices";
    if (earlier[field].length === 0 || gateway[field].every((one) => earlier[field].includes(one))) return [];
    const name = `${address ?? mac}${vlan === null ? "" : ` in VLAN ${vlan}`}`;
    return [{ gateway: name, change: `the active router is now ${placeOf(gateway)}; it was ${placeOf(earlier)}` }];
  });
}
