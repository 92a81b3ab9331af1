/** Finds the sites from which a VLAN reaches its gateway only in another site, with the VMs that are or could be there. */
import { areJoined, bridgedPath, gatewayDetour, gatewaysOfNic, ordered, segmentMembers } from "@trunkline/fabric";
import type { FabricIndex, Gateway, GatewayDetour } from "@trunkline/fabric";
import { naturally } from "./natural-order.ts";
import type { ReportSources, SourcePlace } from "./sources.ts";

/** Gateways whose traffic from one site takes the same detour. */
export interface Trombone {
  readonly site: string;
  readonly routerSite: string;
  /** The traffic stays in its site, but passes a standby router. `crossing` is then the link that leaves this router. */
  readonly isWithinSite?: true;
  readonly routers: readonly string[];
  readonly protocol: Gateway["kind"];
  readonly vlans: readonly number[];
  /** Set if the detour is not certain. */
  readonly doubt?: string;
  /** True if all these gateways have a member in the site, so filters between the sites would end the detour. */
  readonly hasLocalRouter: boolean;
  /** VMs in the site, whose routed traffic takes the detour now. */
  readonly vmsNow: readonly string[];
  /** VMs that would take the detour after a move to a host of their cluster in the site. */
  readonly vmsAfterMove: readonly string[];
  /** The host or switch of the drawn example. */
  readonly from: string;
  /** The first link between the sites on the example's path, if the path is known. */
  readonly crossing?: {
    readonly from: string;
    readonly to: string;
    readonly capacityBps?: number;
    readonly latencyUs?: number;
  };
  readonly places: readonly SourcePlace[];
}

interface SiteDetour extends GatewayDetour {
  readonly gateway: Gateway;
  readonly site: string;
  readonly from: string;
  readonly vmsNow: readonly string[];
  readonly vmsAfterMove: readonly string[];
}

export function trombonesOf(index: FabricIndex, sources: ReportSources): readonly Trombone[] {
  const detours = ordered(index).gateways.flatMap((gateway) => detoursOf(index, gateway));
  const alike = Map.groupBy(detours, ({ gateway, site, routers, doubt }) =>
    JSON.stringify([site, routers, gateway.kind, doubt === undefined, hasMemberIn(index, gateway, site)]),
  );
  return [...alike.values()]
    .flatMap((group) => tromboneOf(index, sources, group))
    .sort((a, b) => b.vmsNow.length - a.vmsNow.length || b.vmsAfterMove.length - a.vmsAfterMove.length);
}

const hasMemberIn = (index: FabricIndex, { members }: Gateway, site: string): boolean =>
  members.some(({ device }) => index.siteOf(device) === site);

function detoursOf(index: FabricIndex, gateway: Gateway): readonly SiteDetour[] {
  const vms = index
    .endpointsIn(gateway.segment)
    .filter(({ kind, nics }) => kind === "vm" && nics.some((nic) => gatewaysOfNic(index, nic).includes(gateway)));
  return [...Map.groupBy(sendersOf(index, gateway), (device) => index.siteOf(device))].flatMap(([site, devices]) => {
    // The router depends on the site, not on the host, so one connected device stands for its site.
    const from =
      devices.find((device) =>
        gateway.members.some((member) => areJoined(index, gateway.segment, device, member.device)),
      ) ?? devices[0];
    const detour = from === undefined ? undefined : gatewayDetour(index, gateway, from);
    if (site === undefined || from === undefined || detour === undefined) return [];
    const neighbours = new Set(
      index.fabric.clusters.flatMap(({ hosts }) => (hosts.some((host) => index.siteOf(host) === site) ? hosts : [])),
    );
    const vmsNow = vms.filter(({ device }) => index.siteOf(device) === site).map(({ name }) => name);
    const vmsAfterMove = vms
      .filter(
        ({ device }) => index.siteOf(device) !== site && (neighbours.has(device) || index.fabric.clusters.length === 0),
      )
      .map(({ name }) => name);
    return [{ ...detour, gateway, site, from, vmsNow, vmsAfterMove }];
  });
}

/** Returns the hosts where VMs of the segment run or may run. Without VMs, the switches that the segment reaches. */
function sendersOf(index: FabricIndex, { segment, members }: Gateway): readonly string[] {
  const { endpoints, byPolicy } = segmentMembers(index, segment);
  const { devices, clusters } = ordered(index);
  if (clusters.length > 0) return [...new Set([...endpoints.keys(), ...byPolicy])].sort(naturally);
  const kind = index.fabric.endpoints.length > 0 ? "host" : "switch";
  return devices
    .filter(
      (device) =>
        device.kind === kind && members.some((member) => areJoined(index, segment, device.name, member.device)),
    )
    .map(({ name }) => name);
}

function tromboneOf(
  index: FabricIndex,
  { places, switches }: ReportSources,
  group: readonly SiteDetour[],
): readonly Trombone[] {
  const [first] = group;
  if (first === undefined) return [];
  const { gateway, site, routers, doubt, from } = first;
  const names = (list: readonly string[]): readonly string[] => [...new Set(list)].sort(naturally);
  const vlans = group.flatMap((detour) => index.vlanOf(detour.gateway.segment, detour.from) ?? []);
  return [
    {
      site,
      routerSite: names(routers.flatMap((router) => index.siteOf(router) ?? [])).join(", "),
      routers,
      protocol: gateway.kind,
      vlans: [...new Set(vlans)].sort((a, b) => a - b),
      doubt:
        doubt ??
        (switches?.areSitesGuessed === true
          ? "the sites are taken from SNMP locations, which may be rooms of one site"
          : undefined),
      hasLocalRouter: hasMemberIn(index, gateway, site),
      vmsNow: names(group.flatMap(({ vmsNow }) => vmsNow)),
      vmsAfterMove: names(group.flatMap(({ vmsAfterMove }) => vmsAfterMove)),
      from,
      crossing: crossingOf(index, gateway.segment, from, routers[0] ?? from),
      places: group.flatMap((detour) => places.get(routers[0] ?? "")?.gateways.get(detour.gateway.name) ?? []),
    },
  ];
}

function crossingOf(index: FabricIndex, segment: string, from: string, router: string): Trombone["crossing"] {
  const path = bridgedPath(index, segment, from, router);
  const crossing = path.kind === "known" ? path.crossings.find(({ isBetweenSites }) => isBetweenSites) : undefined;
  if (crossing === undefined) return undefined;
  const view = index.linkFrom(crossing.link, crossing.from);
  return { from: crossing.from, to: crossing.to, capacityBps: view?.capacityBps, latencyUs: view?.latencyUs };
}
