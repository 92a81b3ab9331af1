/** Creates the links of the fabric: the cables, and the OTV overlays between sites. */
import { hasVlan } from "@trunkline/fabric";
import type { Device, Link } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { ConfiguredVlans, InterfaceConfig } from "../switch-config.ts";
import type { Cable } from "./cabling.ts";
import { linkFilters } from "./gateway-filters.ts";
import type { Sites } from "./sites.ts";
import type { Switch } from "./switches.ts";

/** The gateways that send hellos, with their VLAN. */
type Gateways = Parameters<typeof linkFilters>[1];

interface End {
  readonly owner: Switch;
  readonly name: string;
  readonly logical: InterfaceConfig;
}

export function cableLink({ a, b, source, isAssumed }: Cable, sites: Sites, gateways: Gateways): Link {
  const speeds = [a, b].flatMap(({ own }) => own.speedBps ?? []);
  const isPeerLink = a.logical.isPeerLink === true && b.logical.isPeerLink === true;
  const isBetweenSites = sites.has(a.owner) && sites.has(b.owner) && sites.get(a.owner) !== sites.get(b.owner);
  return defined({
    a: endOf(a),
    b: endOf(b),
    kind: isPeerLink ? "peer-link" : isBetweenSites ? "dci" : undefined,
    capacityBps: speeds.length === 0 ? undefined : Math.min(...speeds),
    filters: [a, b].some(({ logical }) => logical.accessLists !== undefined) ? filtersOf([a, b], gateways) : undefined,
    source,
    knowledge: isAssumed ? "assumed" : undefined,
  } as const);
}

/** OTV adds 42 bytes to each frame (draft-hasmit-otv-04). */
const otv = { technology: "otv", overheadBytes: 42 } as const;

/**
 * Two sites with the same number of edge devices are joined device by device. Any other overlay becomes a switch,
 * because a port has only one link.
 */
export function otvLinks(
  switches: readonly Switch[],
  sites: Sites,
  gateways: Gateways,
): { readonly links: readonly Link[]; readonly overlays: readonly Device[] } {
  const ends = switches.flatMap((owner) =>
    [...owner.config.interfaces.values()]
      .filter(({ role }) => role === "otv")
      .map((logical) => ({ owner, name: logical.name, logical })),
  );
  const links: Link[] = [];
  const overlays: Device[] = [];
  const add = (a: End, b: Link["b"], filtered: readonly End[]): void => {
    const capacityBps = Math.min(
      ...filtered.flatMap(({ owner, logical }) => {
        const { speedBps = Infinity, bandwidthBps = Infinity } =
          owner.config.interfaces.get(logical.parent ?? "") ?? {};
        return [speedBps, bandwidthBps];
      }),
    );
    const isWithinSite =
      filtered.length === 2 &&
      sites.has(a.owner) &&
      filtered.every(({ owner }) => sites.get(owner) === sites.get(a.owner));
    links.push(
      defined({
        a: endOf(a),
        b,
        kind: isWithinSite ? undefined : "dci",
        dci: isWithinSite ? undefined : otv,
        capacityBps: capacityBps === Infinity ? undefined : capacityBps,
        filters: filtersOf(filtered, gateways),
        source: "overlay",
      } as const),
    );
  };
  for (const members of Map.groupBy(ends, ({ name, logical }) => logical.overlayId ?? name).values()) {
    const [near = [], far = [], ...others] = Map.groupBy(
      members,
      ({ owner }) => owner.config.otvSite ?? sites.get(owner) ?? owner.name,
    ).values();
    if (far.length === 0) continue;
    if (others.length === 0 && near.length === far.length) {
      for (const [at, end] of near.entries()) {
        const other = far[at];
        if (other !== undefined) add(end, endOf(other), [end, other]);
      }
      continue;
    }
    const name = `otv-overlay-${overlays.length + 1}`;
    overlays.push({
      name,
      kind: "switch",
      ports: members.map(({ owner }) => ({ name: owner.name, vlans: { kind: "trunk", trunks: "all" } })),
    });
    for (const end of members) add(end, { device: name, port: end.owner.name }, [end]);
  }
  return { links, overlays };
}

const endOf = ({ owner, name }: End): Link["a"] => ({ device: owner.name, port: name });

const mayCarry = (vlans: ConfiguredVlans, vlan: number): boolean =>
  vlans.kind === "trunk"
    ? hasVlan(vlans.allowed, vlan)
    : vlans.kind === "access"
      ? vlans.tag === vlan
      : vlans.kind === "unknown";

const filtersOf = (ends: readonly End[], gateways: Gateways): Link["filters"] =>
  linkFilters(
    ends.map(({ owner, logical }) => ({ filters: owner.config.filters, port: logical })),
    gateways.filter(({ vlan }) => ends.every(({ logical }) => mayCarry(logical.vlans, vlan))),
  );
