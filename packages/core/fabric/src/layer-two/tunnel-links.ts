/**
 * Selects the links that can carry the packets of VXLAN tunnels. A link counts unless the fabric shows that it is no
 * routed way, because a document need not describe the addresses of its underlay.
 */
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { carries } from "../ports.ts";
import type { FabricEnd } from "../ports.ts";
import { bridgeTable } from "./bridges.ts";
import { isLinkUsable } from "./host-networks.ts";

const routedWays = memoTable<readonly LinkView[]>("links of a device that may be routed ways");
const tunnelWays = memoTable<readonly LinkView[]>("links of a device that carry tunnels");
const deadEnds = memoTable<boolean>("link groups without a tunnel endpoint behind them");

export const isTransit = (index: FabricIndex, device: string): boolean =>
  ["switch", "router"].includes(index.device(device)?.kind ?? "");

export function tunnelLinks(index: FabricIndex, device: string): readonly LinkView[] {
  return index.remember(tunnelWays, device, () =>
    routedLinks(index, device).filter(({ near, far }) => !isDeadEnd(index, near) && !isDeadEnd(index, far)),
  );
}

function routedLinks(index: FabricIndex, device: string): readonly LinkView[] {
  const { bridgeOf } = bridgeTable(index);
  // A peer link has a routed VLAN for the failure of uplinks. Imports leave it out, because all pairs may reuse its addresses.
  const mayRoute = ({ near, far }: LinkView): boolean =>
    bridgeOf(near.device) === bridgeOf(far.device) ||
    [near, far].some((end) => !isTransit(index, end.device)) ||
    [near, far].every((end) => !onlyBridges(index, end));
  return index.remember(routedWays, device, () =>
    index.linksOf(device).filter((view) => isLinkUsable(view) && mayRoute(view)),
  );
}

/** True for a switched port of a leaf with routed uplinks, unless the leaf has an address of the underlay in one of its VLANs. */
function onlyBridges(index: FabricIndex, end: FabricEnd): boolean {
  const [{ vtep, interfaces = [] } = {}, port] = [index.device(end.device), index.port(end)];
  if (vtep === undefined || port === undefined || port.isRouted === true) return false;
  const { bridgeOf } = bridgeTable(index);
  const hasRoutedUplink = index
    .linksOf(end.device)
    .some(({ nearPort, far }) => nearPort?.isRouted === true && bridgeOf(far.device) !== bridgeOf(end.device));
  const isOfUnderlay = ({ segment }: { readonly segment: string }): boolean => {
    const { vni, vrf } = index.segment(segment) ?? {};
    const vlan = index.vlanOf(segment, end.device) ?? 0;
    const isOnRoutedPort = index
      .linksOf(end.device)
      .some(({ nearPort }) => nearPort?.isRouted === true && carries(nearPort.vlans, vlan) === "yes");
    return vni === undefined && vrf === undefined && !isOnRoutedPort && carries(port.vlans, vlan) !== "no";
  };
  return hasRoutedUplink && !interfaces.some(isOfUnderlay);
}

/**
 * No frame leaves a switch by the link group on which it arrived. A group to two leaves therefore carries their tunnels
 * only if another tunnel endpoint lies behind the switch.
 */
function isDeadEnd(index: FabricIndex, end: FabricEnd): boolean {
  const lag = index.port(end)?.lag;
  if (lag === undefined || !isTransit(index, end.device) || index.device(end.device)?.vtep !== undefined) return false;
  return index.remember(deadEnds, `${end.device}\n${lag}`, () => {
    const ends = index.linksOf(end.device).filter(({ nearPort }) => nearPort?.lag === lag);
    const ahead = new Set(ends.map(({ far }) => far.device));
    if (ahead.size < 2) return false;
    const behind = new Set([end.device]);
    // Iterating over a Set includes entries that are added during the loop.
    for (const device of behind) {
      if (index.device(device)?.vtep !== undefined) return false;
      for (const { far } of isTransit(index, device) ? routedLinks(index, device) : [])
        if (!ahead.has(far.device)) behind.add(far.device);
    }
    return true;
  });
}
