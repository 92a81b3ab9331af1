/** Decides without flows whether a move takes a VM away from the site of the router that forwards its traffic. */
import type { FabricIndex } from "../../fabric-index.ts";
import type { Gateway, Nic } from "../../fabric.ts";
import { gatewayChoice } from "../../gateway/choice.ts";
import { electGateway, isMemberUp } from "../../gateway/election.ts";

export interface GatewayDetour {
  /** Routers outside the site of the device that forward its traffic. */
  readonly routers: readonly string[];
  /** Reason why the device may use a router in its own site after all. */
  readonly doubt?: string;
}

/** Returns undefined if the device uses a router in its own site, has no gateway, or if a site is unknown. */
export function gatewayDetour(
  index: FabricIndex,
  gateway: Gateway,
  device: string,
  nic?: Pick<Nic, "forwarder">,
): GatewayDetour | undefined {
  const site = index.siteOf(device);
  if (site === undefined) return undefined;
  const isRemote = (router: string): boolean => (index.siteOf(router) ?? site) !== site;
  if (!gateway.members.some((member) => isRemote(member.device))) return undefined;
  const choice = gatewayChoice(index, gateway, device, nic);
  switch (choice.kind) {
    case "none":
      return undefined;
    case "known":
      return isRemote(choice.device) ? { routers: [choice.device] } : undefined;
    case "one-of": {
      const routers = choice.candidates.map((candidate) => candidate.device).filter(isRemote);
      if (routers.length === 0) return undefined;
      return routers.length === choice.candidates.length ? { routers } : { routers, doubt: choice.why };
    }
    case "unknown": {
      const routers =
        electGateway(index, gateway)?.components.map(({ active }) => active) ??
        gateway.members.filter(isMemberUp).map((member) => member.device);
      return routers.length > 0 && routers.every(isRemote)
        ? { routers: routers.toSorted(), doubt: choice.why }
        : undefined;
    }
  }
}
