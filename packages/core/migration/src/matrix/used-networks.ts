/** Finds the networks that VMs use. A network is a bridge, a libvirt network or a card, with at most one VLAN. */
import { commonNetworkName, grouped, namesOfHost, networkNameOf, noHosts, ownNetworkName } from "@trunkline/model";
import type { HostName, Inventory, VmDescription, VmNic } from "@trunkline/model";
import { bridgeOfNic, networkOfNic, takesHostVlans, withVlans } from "../checks/network/nic-facts.ts";
import type { HostNetworking } from "../checks/network/nic-facts.ts";
import { vlanByHook } from "../checks/network/nic-uplinks.ts";
import { withNamesOf } from "../renames/network-renames.ts";

export interface PlacedVm {
  readonly vm: VmDescription;
  readonly host: HostName;
}

interface NicNetwork {
  readonly id: string;
  readonly label: string;
  /** A NIC that is only in this network. */
  readonly nic: VmNic;
}

export interface UsedNetwork extends NicNetwork {
  readonly users: readonly PlacedVm[];
  /** Returns the reading of a host in which `nic`, which has the names of the first user's host, finds this network. */
  readonly on: <Networking extends HostNetworking>(host: HostName, networking: Networking) => Networking;
}

/** The result for one network on one host. */
export interface NetworkTest {
  readonly state: "ok" | "missing" | "unknown";
  readonly message: string;
  readonly fix?: string | undefined;
  readonly testedAt: string;
  /** Hosts with the same value receive each other's frames. Absent: no frames were compared. */
  readonly group?: HostName | undefined;
  /** The network works between other hosts, so the fault is on the way to this one. */
  readonly isCertain?: boolean;
  /** A port lacked the VLAN at the time of the test. A later reading that differs is newer than the test. */
  readonly doPortsLack?: boolean;
}

export const migrationNetworkId = "migration";

/** Leaves out networks that end at every host, such as those with NAT. */
export function usedNetworks(
  vms: readonly PlacedVm[],
  hosts: ReadonlyMap<HostName, HostNetworking>,
  inventory = noHosts,
): readonly UsedNetwork[] {
  const uses = vms.flatMap((user) =>
    user.vm.nics.flatMap((nic) =>
      networksOfNic(nic, hosts.get(user.host), user.host, inventory).map((network) => ({ network, user })),
    ),
  );
  return [...grouped(uses, ({ network }) => network.id).values()]
    .flatMap((alike) =>
      alike.slice(0, 1).map(({ network, user: first }): UsedNetwork => ({
        ...network,
        users: [...new Set(alike.map(({ user }) => user))],
        on: (host, networking) =>
          host === first.host
            ? networking
            : withNamesOf(networking, [network.nic], namesOfHost(inventory, first.host), namesOfHost(inventory, host)),
      })),
    )
    .filter(
      ({ nic, users, on }) =>
        users.some(({ host }) => !hosts.has(host)) || [...hosts].some(([host, one]) => mayLeave(nic, on(host, one))),
    )
    .toSorted((one, other) => one.label.localeCompare(other.label, "en", { numeric: true }));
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

function mayLeave(nic: VmNic, networking: HostNetworking): boolean {
  const forward = networkOfNic(nic, networking)?.forward ?? "bridge";
  if (nic.kind === "direct" || forward === "macvtap") return true;
  if (forward !== "bridge") return false;
  const bridge = bridgeOfNic(nic, networking);
  return bridge === undefined ? Object.keys(networking.unread).length > 0 : bridge.uplinks?.length !== 0;
}
