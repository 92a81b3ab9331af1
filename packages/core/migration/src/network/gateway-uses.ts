/** Finds the routers that would forward the traffic of a VM on its target. */
import { gatewayAddressText, gatewayChoice, gatewayDetour, gatewaysOfNic } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import { unreadSwitches } from "@trunkline/model";
import type { GatewayUse } from "@trunkline/model";

export function gatewayUses(index: FabricIndex, vm: string, source: string, target: string): readonly GatewayUse[] {
  const nics = new Map(
    index.endpoint(vm)?.nics.flatMap((nic) => gatewaysOfNic(index, nic).map((gateway) => [gateway, nic] as const)),
  );
  return [...nics].map(([gateway, nic]): GatewayUse => {
    const address = gatewayAddressText(gateway);
    const detour = gatewayDetour(index, gateway, target, nic);
    if (detour !== undefined && detour.doubt === undefined)
      return { address, routers: detour.routers, place: "other-site" };
    const choice = gatewayChoice(index, gateway, target, nic);
    const chosen = choice.kind === "known" ? [choice] : choice.kind === "one-of" ? choice.candidates : [];
    const routers = chosen.map(({ device }) => device).filter((device) => device !== unreadSwitches);
    if (detour !== undefined || routers.length === 0) return { address, routers: [], place: "unknown" };
    if ([target, ...routers].every((device) => index.siteOf(device) !== undefined))
      return { address, routers, place: "same-site" };
    const isBeside = switchesOf(index, source) === switchesOf(index, target);
    return { address, routers, place: isBeside ? "same-path" : "unknown" };
  });
}

const switchesOf = (index: FabricIndex, host: string): string =>
  [...new Set(index.linksOf(host).map(({ far }) => far.device))].toSorted().join("\0");
