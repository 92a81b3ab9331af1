/**
 * Finds the detour to the gateway within one site: frames pass a standby router, which only bridges them to the active
 * one. The switches of a vPC, MLAG or VSS both route, and so do those of an anycast gateway.
 */
import { bridgeName, bridgedPath, gatewayChoice, listed, segmentMembers } from "@trunkline/fabric";
import type { FabricIndex, Gateway } from "@trunkline/fabric";
import { naturally } from "./natural-order.ts";
import type { ReportSources } from "./sources.ts";
import type { Trombone } from "./trombones.ts";

export function localDetours(index: FabricIndex, { places }: ReportSources): readonly Trombone[] {
  const detours = index.fabric.gateways.flatMap((gateway) => detoursOf(index, gateway));
  return [
    ...Map.groupBy(detours, ({ gateway, router, crossing }) =>
      [gateway.kind, router, crossing.from].join("\n"),
    ).values(),
  ].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { gateway, router, crossing, hosts } = first;
    const vmsAt = (placesOf: (hosts: readonly string[]) => readonly string[]): readonly string[] =>
      [
        ...new Set(
          group.flatMap((detour) => {
            const devices = new Set(placesOf(detour.hosts));
            return index
              .endpointsIn(detour.gateway.segment)
              .flatMap(({ name, kind, device }) => (kind === "vm" && devices.has(device) ? [name] : []));
          }),
        ),
      ].sort(naturally);
    const now = new Set(vmsAt((own) => own));
    const clustered = vmsAt((own) =>
      index.fabric.clusters.flatMap((cluster) =>
        cluster.hosts.some((host) => own.includes(host)) ? cluster.hosts : [],
      ),
    );
    const site = index.siteOf(router) ?? "";
    return [
      {
        site,
        routerSite: site,
        isWithinSite: true,
        routers: [router],
        protocol: gateway.kind,
        vlans: listed(group.flatMap((detour) => index.vlanOf(detour.gateway.segment, router) ?? [])),
        doubt: first.doubt,
        hasLocalRouter: true,
        vmsNow: [...now],
        vmsAfterMove: clustered.filter((name) => !now.has(name)),
        from: hosts[0] ?? "",
        crossing,
        places: [...new Set(group.flatMap((detour) => places.get(router)?.gateways.get(detour.gateway.name) ?? []))],
      },
    ];
  });
}

function detoursOf(index: FabricIndex, gateway: Gateway) {
  const { kind, segment, members } = gateway;
  const isRival = (one: string, other: string): boolean =>
    index.siteOf(one) === index.siteOf(other) && bridgeName(index, one) !== bridgeName(index, other);
  const routers = ["hsrp", "vrrp", "glbp"].includes(kind) ? members.map(({ device }) => device) : [];
  if (!routers.some((one) => routers.some((other) => isRival(one, other)))) return [];
  const { endpoints, byPolicy } = segmentMembers(index, segment);
  const alike = Map.groupBy([...new Set([...endpoints.keys(), ...byPolicy])].sort(naturally), (host) =>
    index
      .linksOf(host)
      .map(({ far }) => far.device)
      .join("\n"),
  );
  return [...alike.values()].flatMap((hosts) => {
    const [host = ""] = hosts;
    const choice = gatewayChoice(index, gateway, host);
    const chosen = choice.kind === "known" ? [choice] : choice.kind === "one-of" ? choice.candidates : [];
    return chosen
      .flatMap(({ device: router }) => {
        const path = bridgedPath(index, segment, host, router);
        const step =
          path.kind === "known"
            ? path.crossings.find(({ from }) => routers.includes(from) && isRival(from, router))
            : undefined;
        if (step === undefined || path.kind !== "known" || path.crossings.some(({ isBetweenSites }) => isBetweenSites))
          return [];
        const doubt = choice.kind === "one-of" && !choice.isHashed ? choice.why : undefined;
        const crossing = {
          from: step.from,
          to: step.to,
          capacityBps: index.linkFrom(step.link, step.from)?.capacityBps,
        };
        return [{ gateway, hosts, router, crossing, doubt }];
      })
      .slice(0, 1);
  });
}
