/** Follows the BGP sessions for EVPN. A neighbour whose sessions are unknown is assumed to pass all routes on. */
import { bareAddress, disjointSets } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { unreadIn } from "../switch-config.ts";
import type { Doubt, EvpnSession, Remark } from "../tunnel-config.ts";
import type { Switch } from "./switches.ts";

export interface Speaker {
  /** Equal for switches that exchange routes without a border gateway. */
  readonly domain: string;
  /** Set for a border gateway. Equal for gateways that exchange routes. */
  readonly backbone?: string;
  readonly rewritesTargets: boolean;
  /** The reason why no session works. */
  readonly defect?: Remark;
  readonly doubt?: Doubt;
  /** The sessions of the whole domain that do not work. */
  readonly brokenSessions: readonly (Remark & { readonly owner: Switch })[];
}

interface Peering {
  readonly session: EvpnSession;
  readonly far?: Switch;
  readonly back?: EvpnSession;
  readonly defect?: Remark;
}

/** Stands for all neighbours with unknown sessions. No switch can have this name. */
const outside = " outside";

export function speakersOf(switches: readonly Switch[]): ReadonlyMap<Switch, Speaker> {
  const owners = new Map<string | undefined, Switch[]>();
  for (const one of switches)
    for (const { addresses, vrf = "default" } of one.config.interfaces.values())
      for (const address of vrf === "default" ? addresses : []) append(owners, bareAddress(address), one);
  const peerings = new Map(
    switches.map((one) => [one, (one.config.bgp?.sessions ?? []).map((session) => peeringOf(one, session, owners))]),
  );
  const working = (one: Switch): readonly Peering[] =>
    peerings.get(one)?.filter(({ defect }) => defect === undefined) ?? [];
  const [domains, backbones] = [disjointSets<string>(), disjointSets<string>()];
  const isBorder = (one: Switch): boolean => one.config.bgp?.sessions.some((session) => session.isBorder) === true;
  for (const one of switches)
    for (const { session, far, back } of working(one))
      if (session.isBorder || back?.isBorder === true) backbones.join(one.name, far?.name ?? outside);
      else domains.join(one.name, far?.name ?? session.address ?? one.name);
  const bordered = new Set(switches.filter(isBorder).map(({ name }) => domains.find(name)));
  const open = switches.filter(
    (one) =>
      !bordered.has(domains.find(one.name)) &&
      (working(one).length === 0 || working(one).some(({ far }) => far === undefined)),
  );
  for (const { name } of open) domains.join(name, outside);
  const rewrites = (one: Switch): boolean =>
    working(one).some(
      ({ session, back }) => session.rewritesTargets && (session.isBorder || back?.rewritesTargets !== false),
    );
  const broken = Map.groupBy(
    [...peerings].flatMap(([owner, own]) =>
      own.flatMap(({ defect }) => (defect === undefined ? [] : [{ ...defect, owner }])),
    ),
    ({ owner }) => domains.find(owner.name),
  );
  const rewriting = switches.filter(rewrites);
  return new Map(
    switches.map((one): readonly [Switch, Speaker] => {
      const { bgp, platform, tunnel } = one.config;
      const own = working(one);
      const isRead = !["cumulus", "nvue"].includes(platform);
      const filters = own.map(({ session, far, back }): Doubt | undefined => {
        if (back?.passesRoutes === false && far?.config.tunnel === undefined && far?.config.bgp?.asn !== bgp?.asn)
          return {
            text: `gets its EVPN routes from ${far?.name}, which lacks "retain route-target all" or an unchanged next hop`,
            command: "retain",
            line: back.line,
            file: far?.config.file,
          };
        const line = session.filterLine ?? back?.filterLine;
        return line === undefined
          ? undefined
          : {
              ...unreadIn("with a filter for its EVPN routes", line, "route-map"),
              file: session.filterLine === undefined ? far?.config.file : undefined,
            };
      });
      const none = { text: "lacks a BGP neighbour for EVPN", line: bgp?.line ?? tunnel?.line ?? 1 };
      const isInternal = own.some(({ session }) => session.remoteAs === bgp?.asn);
      return [
        one,
        {
          domain: domains.find(one.name),
          brokenSessions: broken.get(domains.find(one.name)) ?? [],
          backbone: isBorder(one) ? backbones.find(one.name) : undefined,
          rewritesTargets:
            rewrites(one) || (isInternal && rewriting.some(({ config }) => config.bgp?.asn === bgp?.asn)),
          defect: isRead && own.length === 0 ? (peerings.get(one)?.[0]?.defect ?? none) : undefined,
          doubt: filters.includes(undefined)
            ? filters.find((filter, at) => filter !== undefined && own[at]?.session.isBorder === true)
            : filters[0],
        },
      ];
    }),
  );
}

function peeringOf(
  near: Switch,
  session: EvpnSession,
  owners: ReadonlyMap<string | undefined, readonly Switch[]>,
): Peering {
  const broken = (text: string, line: number, file?: string): Peering => ({ session, defect: { text, line, file } });
  if (!session.sendsTargets)
    return broken("sends its EVPN routes without route targets (extended communities)", session.line);
  const [far, ...others] = owners.get(session.address) ?? [];
  if (far?.config.bgp === undefined || others.length > 0) return { session };
  const { bgp, file } = far.config;
  const candidates = bgp.sessions.filter(
    ({ address }) => address === undefined || owners.get(address)?.includes(near) === true,
  );
  const back = candidates.find(({ address }) => address !== undefined) ?? candidates[0];
  if (back === undefined) return broken(`is not an EVPN neighbour of ${far.name}`, bgp.line, file);
  if (![undefined, bgp.asn, back.localAs].includes(session.remoteAs))
    return broken(`expects another autonomous system than that of ${far.name}`, session.line);
  if (back.address !== undefined && ![undefined, near.config.bgp?.asn, session.localAs].includes(back.remoteAs))
    return broken(`is in another autonomous system than ${far.name} expects`, back.line, file);
  return back.sendsTargets
    ? { session, far, back }
    : broken(`gets the EVPN routes of ${far.name} without route targets (extended communities)`, back.line, file);
}
