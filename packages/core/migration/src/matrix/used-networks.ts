/** Finds the networks that VMs use. A network is a bridge, a libvirt network or a card, with at most one VLAN. */
import { commonNetworkName, namesOfHost, networkNameOf, noHosts, ownNetworkName, renamedNic } from "@trunkline/model";
import type { HostName, Inventory, VmDescription, VmNic } from "@trunkline/model";
import {
  bridgeOfNic,
  endsAtHost,
  isLocalLibvirtNetwork,
  pathMtuOf,
  takesHostVlans,
  withVlans,
} from "../checks/network/nic-facts.ts";
import type { HostNetworking } from "../checks/network/nic-facts.ts";
import { vlanByHook } from "../checks/network/nic-uplinks.ts";
import { withNamesOf } from "../renames/network-renames.ts";

export interface PlacedVm {
  readonly vm: VmDescription;
  readonly host: HostName;
}

/** The fields of a VM or container that the network matrix reads. */
export interface NetworkUser {
  readonly vm: Pick<VmDescription, "id" | "name"> & { readonly nics: readonly Partial<Pick<VmNic, "mac" | "mtu">>[] };
  readonly host: HostName;
}

/** A row of the matrix. */
export interface TestedNetwork {
  readonly id: string;
  readonly label: string;
  readonly users: readonly NetworkUser[];
  /** The largest MTU that the definitions of these VMs name. */
  readonly mtu?: number | undefined;
}

export interface NicNetwork {
  readonly id: string;
  readonly label: string;
  /** A NIC that is only in this network. */
  readonly nic: VmNic;
}

export interface UsedNetwork extends NicNetwork, TestedNetwork {
  readonly users: readonly PlacedVm[];
  /** Returns the reading of a host in which `nic`, which has the names of the first user's host, finds this network. */
  readonly on: <Networking extends HostNetworking>(host: HostName, networking: Networking) => Networking;
}

export const migrationNetworkId = "migration";

/** Leaves out the NICs whose network ends at their host. */
export function usedNetworks(
  vms: readonly PlacedVm[],
  hosts: ReadonlyMap<HostName, HostNetworking>,
  inventory = noHosts,
): readonly UsedNetwork[] {
  const uses = vms.flatMap((user) => {
    const own = hosts.get(user.host);
    return user.vm.nics
      .filter((nic) => own === undefined || !isLocalLibvirtNetwork(nic, own))
      .flatMap((nic) =>
        networksOfNic(nic, own, user.host, inventory).map((network) => ({ network, user, mtu: usedMtu(nic, own) })),
      );
  });
  // A bridge that has an uplink on another host may have lost it on this one.
  const mayLeave = ({ nic, users, on }: UsedNetwork): boolean =>
    users.some(({ host }) => {
      const own = hosts.get(host);
      return own === undefined || (endsAtHost(nic, on(host, own)) === undefined && Object.keys(own.unread).length > 0);
    }) || [...hosts].some(([host, one]) => endsAtHost(nic, on(host, one)) === false);
  return [...Map.groupBy(uses, ({ network }) => network.id).values()]
    .flatMap((alike) =>
      alike.slice(0, 1).map(({ network, user: first }): UsedNetwork => ({
        ...network,
        users: [...new Set(alike.map(({ user }) => user))],
        mtu: alike
          .flatMap(({ mtu }) => mtu ?? [])
          .toSorted((one, other) => one - other)
          .at(-1),
        on: (host, networking) =>
          host === first.host
            ? networking
            : withNamesOf(networking, [network.nic], namesOfHost(inventory, first.host), namesOfHost(inventory, host)),
      })),
    )
    .filter(mayLeave)
    .toSorted((one, other) => one.label.localeCompare(other.label, "en", { numeric: true }));
}

/** Undefined if the definition names no MTU, because the guest may then use a smaller one than its bridge. */
export function usedMtu(nic: VmNic, networking: HostNetworking | undefined): number | undefined {
  const bridge = networking && bridgeOfNic(nic, networking);
  return nic.mtu === undefined ? undefined : Math.min(nic.mtu, (bridge && pathMtuOf(bridge)) ?? Infinity);
}

export interface NicMove {
  readonly source: string;
  readonly target: string;
  readonly sourceNetworking: HostNetworking;
  readonly targetNetworking: HostNetworking;
  readonly inventory?: Inventory | undefined;
}

/** Returns the networks of a NIC as the record knows them at the target. A name that only a request gives is part of the ID. */
export function networksOnTarget(move: NicMove, nic: VmNic): readonly NicNetwork[] {
  const { source, target, inventory = noHosts } = move;
  const networks = networksOfNic(nic, move.sourceNetworking, source, inventory);
  const [own = "", name = ""] = [nic, renamedNic(nic, move.targetNetworking.renames)].map(networkNameOf);
  const usual = ownNetworkName(namesOfHost(inventory, target), commonNetworkName(namesOfHost(inventory, source), own));
  return name === own || name === usual ? networks : networks.map((one) => ({ ...one, id: `${one.id} as ${name}` }));
}

/** @param networking that of the NIC's own host. */
export function networksOfNic(
  nic: VmNic,
  networking: HostNetworking | undefined,
  host: string,
  inventory = noHosts,
): readonly NicNetwork[] {
  const name = nic.network ?? nic.bridge ?? nic.device;
  if (name === undefined || nic.isLinkDown === true || !["bridge", "network", "direct"].includes(nic.kind)) return [];
  const own = networkNameOf(nic) ?? name;
  const { id, place } = withAllNames(own, host, inventory) ?? {
    id: `${nic.network === undefined ? "device" : "network"} ${own}`,
    place: own,
  };
  const bridge = networking && bridgeOfNic(nic, networking);
  const byHook = bridge && vlanByHook(nic, bridge);
  const isInherited = nic.network !== undefined && takesHostVlans(nic) && nic.vlans.length < 2;
  const vlans = byHook === undefined ? (isInherited ? [] : nic.vlans) : [byHook];
  const labelWith = (vlan: number | undefined): string => (vlan === undefined ? place : `${place} (VLAN ${vlan})`);
  if (vlans.length === 0) return [{ id, label: labelWith(nic.vlans[0] ?? bridge?.uplinks?.[0]?.vlan), nic }];
  return vlans.map((vlan) => ({ id: `${id} ${vlan}`, label: labelWith(vlan), nic: withVlans(nic, [vlan]) }));
}

/**
 * The ID contains the name on each host, so that no test outlives a change of a name.
 * @returns undefined if the network has only one name.
 */
function withAllNames(
  own: string,
  host: string,
  inventory: Inventory,
): { readonly id: string; readonly place: string } | undefined {
  const ofHost = namesOfHost(inventory, host);
  const common = commonNetworkName(ofHost, own);
  // The host uses the common name for another network.
  if (ownNetworkName(ofHost, common) !== own) return undefined;
  const others = inventory.hosts
    .flatMap(({ name, names }) => (names === undefined ? [] : [[name, ownNetworkName(names, common)] as const]))
    .filter(([, name]) => name !== common)
    .toSorted(([one], [other]) => one.localeCompare(other, "en"));
  if (others.length === 0) return undefined;
  return {
    id: `names ${common} ${others.map((pair) => pair.join("=")).join(" ")}`,
    place: [...new Set([common, ...others.map(([, name]) => name)])].join(" = "),
  };
}
