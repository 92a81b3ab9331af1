/** Finds the bridges and libvirt networks that the NICs of a VM get on a target. */
import type { Fabric } from "@trunkline/fabric";
import {
  commonNetworkName,
  defined,
  listText,
  networkNameOf,
  ownNetworkName,
  remembered,
  renamedNic,
  replacedStart,
} from "@trunkline/model";
import type { HostNames, MoveOptions, NicSource, Renames, VmNic } from "@trunkline/model";
import { bridgeOfNic, networkOfNic, vlansOn } from "../checks/network/nic-facts.ts";
import type { HostNetworking } from "../checks/network/nic-facts.ts";
import { attachmentsOf } from "../checks/network/nic-uplinks.ts";

/** Returns the reading of a target in which the NICs of the source find their networks. A request precedes the hosts' names. */
export function withNamesOf<Networking extends HostNetworking>(
  networking: Networking,
  nics: readonly NicSource[],
  sourceNames: HostNames,
  targetNames: HostNames,
  requested: MoveOptions["networks"] = [],
): Networking {
  const pairs = requested.map(({ from, to }) => [from, to] as const);
  const byName = new Map(nics.map((nic) => [networkNameOf(nic), nic]));
  const networks = [...byName].flatMap(([from, nic]): Renames["networks"] => {
    if (from === undefined) return [];
    const name = replacedStart(from, pairs) ?? ownNetworkName(targetNames, commonNetworkName(sourceNames, from));
    return name === from ? [] : [{ from, to: sourceNamed(name, nic, networking) }];
  });
  return networks.length === 0 ? networking : { ...networking, renames: { networks, images: [] } };
}

/** The NIC keeps its kind if the host has both a bridge and a libvirt network with this name, or neither. */
function sourceNamed(name: string, nic: NicSource, { bridges, networks }: HostNetworking): NicSource {
  const [first, ...rest] = name.split("/");
  const bridge = bridges.find((one) => one.name === name);
  const network = networks.known ? networks.value.find((one) => one.name === first) : undefined;
  const isAmbiguous = (bridge === undefined) === (network === undefined);
  if (rest.length === 0 && (isAmbiguous ? nic.network === undefined : bridge !== undefined))
    return {
      bridge: name,
      ...((bridge === undefined ? nic.isOpenVSwitch === true : bridge.make === "openvswitch") && {
        isOpenVSwitch: true,
      }),
    };
  return defined({
    network: first,
    portGroup: rest.length === 0 ? undefined : rest.join("/"),
    isOpenVSwitch: network?.isOpenVSwitch,
  });
}

export function networksOffered({ bridges, networks }: HostNetworking): readonly string[] {
  const ofLibvirt = (networks.known ? networks.value : [])
    .filter(({ isActive }) => isActive)
    .flatMap(({ name, portGroups = [] }) => [name, ...portGroups.map((group) => `${name}/${group.name}`)]);
  return [...new Set([...bridges.map(({ name }) => name), ...ofLibvirt])];
}

export const whyUnlisted = ({ networks, unread }: HostNetworking): string | undefined =>
  networks.known ? unread.linux : networks.why;

export function whyNotOffered(target: string, to: NicSource, networking: HostNetworking): string | undefined {
  const [name = "", offered] = [networkNameOf(to), networksOffered(networking)];
  if (offered.includes(name)) return undefined;
  const why = whyUnlisted(networking);
  return why === undefined
    ? `${target} has no bridge, active libvirt network or port group ${name}; it has ${listText(offered) || "none"}`
    : `it is unknown whether ${target} has the network ${name}: ${why}`;
}

/** @param networking of the target, with its `renames`. */
export function whyNotConnectable(nic: VmNic, networking: HostNetworking): string | undefined {
  const renamed = renamedNic(nic, networking.renames);
  if (renamed === nic) return undefined;
  const name = networkNameOf(renamed) ?? "";
  const forward = networkOfNic(nic, networking)?.forward;
  if (nic.kind === "hostdev" || forward === "hostdev") return "the network of a card of the host cannot be replaced";
  if (nic.kind !== "network" && (nic.kind === "direct") !== (forward === "macvtap"))
    return `only one of ${networkNameOf(nic) ?? ""} and ${name} uses macvtap`;
  const bridge = bridgeOfNic(nic, networking);
  const vlans = vlansOn(nic, networking);
  if (vlans.length > 0 && bridge?.make === "linux" && bridge.defaultVlan === undefined)
    return `it has the VLAN tag ${vlans.join(", ")}, which ${bridge.name} cannot set, because it is a Linux bridge without VLAN filtering`;
  const lost = nic.vlans.length > 1 ? nic.vlans.filter((vlan) => !vlans.includes(vlan)) : [];
  return lost.length === 0 ? undefined : `it is a trunk, and ${name} lacks VLAN ${lost.join(", ")}`;
}

interface Arrival {
  readonly vm: { readonly nics: readonly VmNic[] };
  readonly target: string;
  readonly sourceNetworking: HostNetworking | undefined;
  readonly targetNetworking: HostNetworking;
}

/** The VMs of a plan share their fabrics, and with them the calculated paths. */
const fabrics = new WeakMap<Fabric, Map<string, Fabric>>();

/** Adds to the target's bridges which renamed NICs they get, so that the checks of VLANs follow the right uplinks. */
export function withArrivingNics(fabric: Fabric, { vm, target, sourceNetworking, targetNetworking }: Arrival): Fabric {
  const arrivals = vm.nics
    .filter((nic) => renamedNic(nic, targetNetworking.renames) !== nic)
    .flatMap((nic) => {
      const vlans = vlansOn(nic, targetNetworking);
      const attachments = attachmentsOf(nic, sourceNetworking);
      const tags = attachments.length === 0 ? [undefined] : attachments.map(({ vlan }) => vlan);
      const bridge = bridgeOfNic(nic, targetNetworking)?.name;
      return tags.map((tag) => ({
        bridge,
        network: nic.network ?? nic.bridge ?? "",
        tag,
        vlan: vlans.find((vlan) => vlan === tag) ?? vlans[0],
      }));
    });
  if (arrivals.length === 0) return fabric;
  const variants = fabrics.get(fabric) ?? new Map<string, Fabric>();
  fabrics.set(fabric, variants);
  return remembered(variants, JSON.stringify([target, arrivals]), () => ({
    ...fabric,
    devices: fabric.devices.map((device) => {
      if (device.name !== target) return device;
      const bridges = device.bridges?.map((one) => ({
        ...one,
        arrivals: arrivals.filter(({ bridge }) => bridge === one.name),
      }));
      return { ...device, bridges };
    }),
  }));
}
