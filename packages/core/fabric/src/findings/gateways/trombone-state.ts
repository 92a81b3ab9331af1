/**
 * Rules trombone-egress and trombone-ingress for the current fabric: endpoints that leave their site through a gateway
 * in another site, or whose address only another site advertises. Counted by gateway and site, because the cause is the
 * design and not a single flow.
 */
import { append } from "@trunkline/model";
import type { FabricIndex } from "../../fabric-index.ts";
import type { Endpoint, Gateway, HostRoutePolicy } from "../../fabric.ts";
import type { Finding } from "../finding.ts";
import { gatewayDetour } from "./gateway-detour.ts";
import { gatewaysOfNic, gatewayText, siteText } from "../../gateway/nic-gateway.ts";
import { countText, listText } from "../../words.ts";
import { ordered } from "../ordered.ts";

export function tromboneState(index: FabricIndex): readonly Finding[] {
  return [
    ...ordered(index).gateways.flatMap((gateway) => egress(index, gateway)),
    ...ordered(index).hostRoutes.flatMap((policy) => ingress(index, policy)),
  ];
}

function egress(index: FabricIndex, gateway: Gateway): readonly Finding[] {
  const detoursBySite = new Map<string, { readonly by: Set<string>; readonly endpoints: string[] }>();
  for (const endpoint of insiders(index, gateway.segment)) {
    const site = index.siteOf(endpoint.device);
    const nic = endpoint.nics.find((candidate) => gatewaysOfNic(index, candidate).includes(gateway));
    if (site === undefined || nic === undefined) continue;
    const detour = gatewayDetour(index, gateway, endpoint.device, nic);
    // Rule fhrp-election reports uncertain routers.
    if (detour === undefined || detour.doubt !== undefined) continue;
    const group = detoursBySite.get(site) ?? { by: new Set<string>(), endpoints: [] };
    detoursBySite.set(site, group);
    for (const router of detour.routers) group.by.add(router);
    group.endpoints.push(endpoint.name);
  }
  return [...detoursBySite]
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([site, { by, endpoints }]): Finding => {
      const devices = [...by].sort();
      const hasMember = gateway.members.some(({ device }) => index.siteOf(device) === site);
      return {
        rule: "trombone-egress",
        severity: "info",
        certainty: "yes",
        subjects: [gateway.name, site, ...devices],
        message: `${countText(endpoints.length, "endpoint")} of segment ${gateway.segment} in site ${site} ${endpoints.length === 1 ? "uses" : "use"} a gateway in another site: ${gatewayText(gateway, listText(devices.map((device) => siteText(index, device))))}`,
        figures: [{ name: "endpoints with a gateway in another site", before: endpoints.length, unit: "count" }],
        evidence: [`endpoints: ${listText(endpoints.toSorted())}`],
        advice: hasMember
          ? `let a member of gateway ${gateway.name} in ${site} forward too, best as an anycast gateway; filters between the sites also work, but an incomplete one cuts VMs off`
          : `add a member of gateway ${gateway.name} in ${site}, and keep its traffic in the site`,
      };
    });
}

const insiders = (index: FabricIndex, segment: string): readonly Endpoint[] =>
  index.endpointsIn(segment).filter(({ kind }) => kind !== "external");

function ingress(index: FabricIndex, policy: HostRoutePolicy): readonly Finding[] {
  if (policy.mode !== "prefix") return [];
  const entries = new Set(policy.ingress.map(({ site }) => site));
  const endpointsBySite = new Map<string, string[]>();
  for (const { name, device } of insiders(index, policy.segment)) {
    const site = index.siteOf(device);
    if (site !== undefined && !entries.has(site)) append(endpointsBySite, site, name);
  }
  const from = listText([...entries].sort());
  return [...endpointsBySite]
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([site, endpoints]): Finding => ({
      rule: "trombone-ingress",
      severity: "info",
      certainty: "yes",
      subjects: [policy.segment, site],
      message: `traffic to ${countText(endpoints.length, "endpoint")} of segment ${policy.segment} in site ${site} arrives through ${from}, because no other site advertises the prefix`,
      figures: [{ name: "endpoints reached through another site", before: endpoints.length, unit: "count" }],
      evidence: [`endpoints: ${listText(endpoints.toSorted())}`],
      advice: `advertise host routes (LISP, injected host routes, EVPN with ingress optimisation), or advertise the prefix from ${site} too`,
    }));
}
