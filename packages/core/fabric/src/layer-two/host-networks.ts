/**
 * Assigns the ports of a host to its networks. A host is not one switch: each bridge has its own uplinks, and a network
 * may use only some of them. A port that is assigned to no bridge and no network may belong to any of them.
 */
import { remembered } from "@trunkline/model";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { networkVlan } from "../fabric.ts";
import type { Device, NamedNetwork, ObservedBridge, Port } from "../fabric.ts";
import { pvidOf, untaggedVlan } from "../ports.ts";
import type { BundleView } from "./bridges.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export interface Uplink {
  readonly port: Port;
  /** The port carries no traffic of the network while an active uplink works. */
  readonly isStandby: boolean;
}

/** @returns undefined if the description does not say which ports the network uses. */
export function assignedUplinks({ ports }: Device, { bridge, uplinks }: NamedNetwork): readonly Uplink[] | undefined {
  if (uplinks !== undefined)
    return ports.flatMap((port): readonly Uplink[] => {
      const isStandby = uplinks.standby?.includes(port.name) === true;
      return isStandby || uplinks.active.includes(port.name) ? [{ port, isStandby }] : [];
    });
  if (bridge === undefined) return undefined;
  const own = ports.filter((port) => port.bridge === bridge);
  // A bridge without ports is internal only if all other ports are known to belong elsewhere.
  const isKnown = own.length > 0 || (ports.length > 0 && ports.every((port) => port.bridge !== undefined));
  return isKnown ? own.map((port) => ({ port, isStandby: false })) : undefined;
}

export function isLinkUsable({ link, nearPort, farPort }: LinkView): boolean {
  return link.isUp !== false && nearPort?.isEnabled !== false && farPort?.isEnabled !== false;
}

/** The networks of a host that use one of its ports. */
interface PortUse {
  /** Values of `NamedNetwork.vlan` of all these networks. */
  readonly vlans: Set<number>;
  /** The same for the networks that send through the port now. */
  readonly sending: Set<number>;
}

interface HostUse {
  readonly ports: ReadonlyMap<string, PortUse>;
  /** VLANs whose networks all have assigned uplinks. */
  readonly assigned: ReadonlySet<number>;
}

const uses = memoTable<HostUse>("networks of a host by port");

function useOf(index: FabricIndex, name: string): HostUse | undefined {
  const device = index.device(name);
  if (device === undefined || (device.networks === undefined && device.bridges === undefined)) return undefined;
  return index.remember(uses, name, () => {
    const ports = new Map<string, PortUse>();
    const useAt = (port: string): PortUse => remembered(ports, port, () => ({ vlans: new Set(), sending: new Set() }));
    const [assigned, unassigned] = [new Set<number>(), new Set<number>()];
    const down = new Set(index.linksOf(name).flatMap((view) => (isLinkUsable(view) ? [] : [view.near.port])));
    const networks: readonly ObservedBridge[] = [...(device.networks ?? []), ...(device.bridges ?? [])];
    for (const network of networks) {
      const vlans = network.defaultVlan === networkVlan.untagged ? [network.vlan, network.defaultVlan] : [network.vlan];
      const uplinks = assignedUplinks(device, network);
      (uplinks === undefined ? unassigned : assigned).add(network.vlan);
      const hasActive = uplinks?.some(({ port, isStandby }) => !isStandby && !down.has(port.name)) === true;
      for (const { port, isStandby } of uplinks ?? device.ports.map((one) => ({ port: one, isStandby: false }))) {
        const use = useAt(port.name);
        for (const vlan of vlans) use.vlans.add(vlan);
        if (!isStandby || !hasActive) for (const vlan of vlans) use.sending.add(vlan);
      }
    }
    // A card with VLAN devices hands its untagged frames to the host itself.
    for (const { name: port, bridge, subinterfaces } of device.ports)
      if (subinterfaces !== undefined && bridge === undefined)
        for (const vlans of [useAt(port).vlans, useAt(port).sending]) vlans.add(networkVlan.untagged);
    return { ports, assigned: new Set([...assigned].filter((vlan) => !unassigned.has(vlan))) };
  });
}

/**
 * True if the host's end of the link exchanges untagged frames with one of its networks. The host then takes part in
 * the native VLAN of the switch port, whatever number it uses for these frames itself.
 */
export function takesAnyNative(index: FabricIndex, { near, nearPort }: Pick<LinkView, "near" | "nearPort">): boolean {
  const vlans = useOf(index, near.device)?.ports.get(near.port)?.vlans;
  if (vlans === undefined || nearPort === undefined) return false;
  return vlans.has(networkVlan.untagged) || (vlans.has(networkVlan.all) && untaggedVlan(nearPort.vlans) !== undefined);
}

const reaches = (vlans: ReadonlySet<number>, { farPort }: LinkView, vlan: number): boolean =>
  vlans.has(vlan) ||
  vlans.has(networkVlan.all) ||
  (vlans.has(networkVlan.untagged) && farPort !== undefined && pvidOf(farPort.vlans) === vlan);

/** True if the near end of the link is a port of a host that uses other uplinks for the VLAN. */
export function isForeignUplink(index: FabricIndex, view: LinkView, vlan: number): boolean {
  const { near, nearPort } = view;
  const host = useOf(index, near.device);
  if (host === undefined || nearPort === undefined) return false;
  const use = host.ports.get(near.port);
  if (use === undefined && nearPort.bridge === undefined) return false;
  if ((use !== undefined && reaches(use.vlans, view, vlan)) || nearPort.vlansInUse?.includes(vlan) === true)
    return false;
  return (
    host.assigned.has(vlan) || (index.device(near.device)?.bridges !== undefined && host.assigned.has(networkVlan.all))
  );
}

/** True if a host keeps the bundle as a standby uplink of the VLAN while an active uplink works. */
export function isIdleStandby(index: FabricIndex, domain: VlanDomain, bundle: BundleView): boolean {
  const isIdle = (view: LinkView): boolean => {
    const use = useOf(index, view.near.device)?.ports.get(view.near.port);
    const vlan = use === undefined ? undefined : domain.vlanAt(view.near.device);
    return (
      use !== undefined && vlan !== undefined && reaches(use.vlans, view, vlan) && !reaches(use.sending, view, vlan)
    );
  };
  return bundle.members.every(isIdle) || bundle.back().members.every(isIdle);
}
