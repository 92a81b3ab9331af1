/**
 * Describes a packet's destination for routing: target device, subnet of the address, and routers that advertise it.
 *
 * The subnet of a stretched segment does not identify the site. With host routes, the routers of the endpoint's site
 * advertise the single address, and the longer prefix wins. Otherwise, the sites in the policy advertise the subnet,
 * and the lowest metric wins.
 */
import type { IpAddress } from "../address/ip.ts";
import { parseInterfaceAddress, parsePrefix, prefixKey, prefixOf } from "../address/ip.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { HostRoutePolicy } from "../fabric.ts";
import { isRouter, routersIn } from "./routers.ts";

export interface Destination {
  readonly device: string;
  /** Segment that connects the last router with the device. Undefined if the device itself is the destination. */
  readonly segment?: string;
  /** Segment whose subnet contains the address. Differs from `segment` if LISP moved the endpoint across subnets. */
  readonly home?: string;
  readonly address?: IpAddress;
  readonly hostRoute: readonly string[];
  readonly prefixRoute: readonly Advertiser[];
  /** Cache key. Equal for destinations that all routers treat alike. */
  readonly key: string;
}

export interface Advertiser {
  readonly device: string;
  readonly metric: number;
}

export interface EndpointPlace {
  readonly device: string;
  readonly segment: string;
  readonly home: string;
  readonly address: string | undefined;
  /** Site that host routes point to, and the endpoint's segment in that site. */
  readonly routed: { readonly site: string | undefined; readonly segment: string };
}

const policies = memoTable<ReadonlyMap<string, HostRoutePolicy>>("host-route policies by segment");
const advertisers = memoTable<readonly Advertiser[]>("advertisers of a prefix");
const declared = memoTable<DeclaredPrefixes>("declared prefixes");
const addressClasses = memoTable<string>("declared prefixes of an address");

export function policyOf(index: FabricIndex, segment: string): HostRoutePolicy | undefined {
  return index
    .remember(policies, "", () => new Map(index.fabric.hostRoutes.map((policy) => [policy.segment, policy])))
    .get(segment);
}

export function endpointDestination(index: FabricIndex, place: EndpointPlace): Destination {
  const { device, segment, home, routed } = place;
  const address = place.address === undefined ? undefined : parseInterfaceAddress(place.address);
  const policy = policyOf(index, home);
  const follows = policy !== undefined && policy.mode !== "prefix";
  const hostRoute =
    follows && routed.site !== undefined
      ? routersIn(index, routed.segment).filter(
          (router) => isRouter(index, router) && index.siteOf(router) === routed.site,
        )
      : [];
  return {
    device,
    segment,
    home,
    address,
    hostRoute,
    prefixRoute: index.remember(advertisers, home, () => prefixAdvertisers(index, home, policy)),
    key: [
      device,
      segment,
      home,
      follows ? `${routed.site}/${routed.segment}` : "",
      addressClass(index, place.address),
    ].join("\u0000"),
  };
}

export function deviceDestination(index: FabricIndex, device: string, address?: string): Destination {
  const own =
    address ??
    index
      .device(device)
      ?.interfaces?.map((one) => one.address)
      .toSorted()[0];
  const parsed = own === undefined ? undefined : parseInterfaceAddress(own);
  return {
    device,
    address: parsed,
    hostRoute: [],
    prefixRoute: [{ device, metric: 0 }],
    key: [device, addressClass(index, own)].join("\u0000"),
  };
}

/** Prefix length of the segment's subnet that contains the address, or 0 if no known subnet does. */
export function subnetLength(index: FabricIndex, segment: string, address: IpAddress | undefined): number {
  const prefixes = (index.segment(segment)?.subnets ?? []).flatMap((subnet) => parsePrefix(subnet) ?? []);
  const fitting = prefixes.filter(
    ({ network, length }) =>
      address === undefined || prefixKey({ network, length }) === prefixKey(prefixOf(address, length)),
  );
  return Math.max(0, ...fitting.map(({ length }) => length));
}

function prefixAdvertisers(
  index: FabricIndex,
  segment: string,
  policy: HostRoutePolicy | undefined,
): readonly Advertiser[] {
  const routers = routersIn(index, segment).filter((router) => isRouter(index, router));
  const sites = policy?.ingress ?? [];
  if (sites.length === 0) return routers.map((device) => ({ device, metric: 0 }));
  return routers.flatMap((device) => {
    const entries = sites.filter(({ site }) => site === index.siteOf(device)).map(({ metric = 0 }) => metric);
    return entries.length === 0 ? [] : [{ device, metric: Math.min(...entries) }];
  });
}

interface DeclaredPrefixes {
  readonly keys: ReadonlySet<string>;
  readonly lengths: readonly number[];
}

/** Cache key of the configured prefixes that contain the address. Routers treat addresses with equal keys alike. */
function addressClass(index: FabricIndex, text: string | undefined): string {
  if (text === undefined) return "";
  return index.remember(addressClasses, text, () => {
    const { keys, lengths } = index.remember(declared, "", () => declaredPrefixes(index));
    const address = parseInterfaceAddress(text);
    if (address === undefined) return "";
    return lengths
      .map((length) => prefixKey(prefixOf(address, length)))
      .filter((key) => keys.has(key))
      .join(" ");
  });
}

function declaredPrefixes(index: FabricIndex): DeclaredPrefixes {
  const prefixes = index.fabric.devices.flatMap(({ routes = [], discards = [] }) =>
    [...routes, ...discards].flatMap(({ prefix }) => parsePrefix(prefix) ?? []),
  );
  return {
    keys: new Set(prefixes.map(prefixKey)),
    lengths: [...new Set(prefixes.map(({ length }) => length))].toSorted((left, right) => left - right),
  };
}
