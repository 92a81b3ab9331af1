import type { PortVlans } from "@trunkline/fabric";
import { renamedNic } from "@trunkline/model";
import type { NicSource, Renames, VirtualNetwork, VmNic } from "@trunkline/model";
import type { AddressFamily, BridgeFirewall } from "../../firewall/rules.ts";
import type { Known } from "../known.ts";
import type { NetworkTools } from "./network-tools.ts";

export interface VlanProof {
  readonly mac: string;
  readonly bridge: string;
  /** VLAN on the switches. Absent: the host sends untagged frames. */
  readonly vlan?: number;
  readonly uplink?: string;
  /** The cards below the uplink that carry traffic now. */
  readonly cables?: readonly string[];
  /** Set if the VLANs of the target's own uplink could not be read. */
  readonly whyUnread?: string;
  /** Whether a frame of the VM arrived at the target, with a tag that its bridge passes to the NIC. */
  readonly isHeard: Known<boolean>;
  /** The other direction, for each member of a bond. Absent if no frame arrived, or if the frame proves both directions. */
  readonly returns?: readonly ReturnFrame[];
  /** Names what the frame does not prove: further VLANs of the NIC, further uplinks of the bridge, or the frame's own tag. */
  readonly untested?: readonly string[];
  /** Set if the broadcast arrived in a VLAN that the target's bridge does not use; 0: untagged. */
  readonly strayVlan?: number;
  readonly hasLeft?: Known<boolean>;
  /**
   * Whether each host receives frames from others in this network. On the target, only hosts that are known to be in
   * it count.
   */
  readonly hearsOthers?: { readonly source: Known<boolean>; readonly target: Known<boolean> };
  readonly speaker?: string;
  readonly switchPort?: string;
  /** End of the test. Absent: no packet was sent. */
  readonly testedAt?: string;
}

/** The test of a NIC whose network has another name on the target, or is missing there. */
export interface NetworkMatch {
  readonly mac: string;
  /** Whether packets pass between the NIC's network and its replacement. Absent: the NIC keeps its network. */
  readonly isSame?: Known<boolean> | undefined;
  /** Another network of the target, which packets of the NIC's network reach. */
  readonly proposal?: string | undefined;
}

/** What a guest was seen to send through a NIC, and whether such frames pass between source and target. */
export interface GuestTraffic {
  readonly mac: string;
  /** The guest sent IP packets only with tags, and untagged test frames of the source reach no other host. */
  readonly usesOnlyTags?: boolean;
  /** The VLANs that the guest tags itself. */
  readonly vlans: Known<readonly GuestVlan[]>;
  readonly families: readonly AddressFamily[];
  /** Frames of the NIC's MTU. Absent: not tested. */
  readonly fullSize?: (FrameTest & { readonly bytes: number }) | undefined;
}

export interface GuestVlan extends FrameTest {
  readonly vlan: number;
  /** The MAC addresses from which the guest sends in this VLAN. */
  readonly senders: readonly string[];
  /**
   * Set if the target itself drops the VLAN, at the bridge's uplink or at the NIC's port. `hook`: at the port, and the
   * port on the source has the VLAN although the VM's definition does not name it.
   */
  readonly droppedAt?: "uplink" | "port" | "hook" | undefined;
}

export interface FrameTest {
  readonly arrives: Known<boolean>;
  /** For lost frames: true if such frames pass between the source and another machine, so that the VM has something to lose. */
  readonly worksOnSource?: boolean;
}

/** What the target's bridge does with the frames of a NIC, besides forwarding them. */
export interface BridgePath {
  readonly mac: string;
  /** Time for which spanning tree keeps a new port from forwarding. */
  readonly portDelayMs?: number | undefined;
  /** Absent for Open vSwitch, which bypasses the firewall. */
  readonly targetFirewall?: Known<BridgeFirewall> | undefined;
  /** Absent if the VM does not run on the source, or if the target drops nothing. */
  readonly sourceFirewall?: Known<BridgeFirewall> | undefined;
  /** Of the target. Read only if its spanning tree or its firewall may need a fix. */
  readonly tools?: Known<NetworkTools> | undefined;
  /** The families in which the guest has addresses. IPv4 if no address is known. */
  readonly families: readonly AddressFamily[];
}

/** A test frame that the target sent through one device to the source. */
export interface ReturnFrame {
  readonly device: string;
  readonly isStandby: boolean;
  readonly hasArrived: Known<boolean>;
}

export interface HostNetworking {
  readonly bridges: readonly HostBridge[];
  /** Reason why the Linux or Open vSwitch bridges could not be listed. Empty: the list is complete. */
  readonly unread: Readonly<Partial<Record<BridgeMake, string>>>;
  readonly networks: Known<readonly VirtualNetwork[]>;
  readonly devices: Known<readonly HostUplink[]>;
  /** Set for the target of a VM whose networks have other names there. All lookups take the NIC as it is on the source. */
  readonly renames?: Renames | undefined;
}

export type BridgeMake = "linux" | "openvswitch";

export interface HostBridge {
  /** The ports of VMs that do not reach each other. Absent: none, or not read. */
  readonly isolatedPorts?: readonly string[];
  readonly name: string;
  readonly make: BridgeMake;
  readonly mtu?: number;
  /** For Open vSwitch: "netdev" if it forwards in user space instead of the kernel. */
  readonly datapathType?: string;
  readonly uplinks?: readonly HostUplink[];
  /** Set for a VLAN-aware Linux bridge: the VLAN of NICs without a tag; 0 if they get none. */
  readonly defaultVlan?: number;
  /** For a VLAN-aware Linux bridge: the PVID of each VM's port. */
  readonly nicVlans?: Readonly<Record<string, number>>;
}

export interface HostUplink {
  readonly name: string;
  readonly mtu?: number;
  /** The tag that the uplink adds because it is a VLAN device. */
  readonly vlan?: number;
  /** Its VLANs as a port of a VLAN-aware bridge or of Open vSwitch. */
  readonly vlans?: PortVlans;
  /** VLANs whose tagged frames go to a VLAN device on the uplink, and never to the bridge. */
  readonly subinterfaces?: readonly number[];
  readonly cables?: readonly HostCable[];
}

export interface HostCable {
  readonly name: string;
  readonly isUp: boolean;
  /** A member of a bond that carries no traffic while another member works. */
  readonly isStandby: boolean;
}

export const standardMtu = 1500;

export function pathMtuOf({ mtu, uplinks = [] }: HostBridge): number | undefined {
  const sizes = [mtu, ...uplinks.map((uplink) => uplink.mtu)].filter((size) => size !== undefined);
  return sizes.length === 0 ? undefined : Math.min(...sizes);
}

export function bridgeOfNic(nic: NicSource, { bridges, networks, renames }: HostNetworking): HostBridge | undefined {
  const { network, bridge } = renamedNic(nic, renames);
  const name =
    network === undefined || !networks.known
      ? bridge
      : (networks.value.find((candidate) => candidate.name === network)?.bridge ?? bridge);
  return bridges.find((candidate) => candidate.name === name);
}

export const networkOfNic = (nic: VmNic, { networks, renames }: HostNetworking): VirtualNetwork | undefined =>
  networks.known ? networks.value.find(({ name }) => name === renamedNic(nic, renames).network) : undefined;

/** True for isolated and routed networks, and those with NAT. */
export const isLocalLibvirtNetwork = (nic: VmNic, networking: HostNetworking): boolean =>
  !["bridge", "macvtap", "hostdev"].includes(networkOfNic(nic, networking)?.forward ?? "bridge");

/** True if no frame of the NIC leaves the host. Undefined if the host's reading lacks the NIC's network. */
export function endsAtHost(nic: VmNic, networking: HostNetworking): boolean | undefined {
  if (isLocalLibvirtNetwork(nic, networking)) return true;
  if (nic.kind === "direct" || networkOfNic(nic, networking)?.forward === "macvtap") return false;
  const bridge = bridgeOfNic(nic, networking);
  return bridge && lacksUplink(bridge);
}

/** libvirt builds its local networks from such bridges. */
export const lacksUplink = ({ uplinks }: HostBridge): boolean => uplinks?.length === 0;

/**
 * Returns the VLANs that libvirt gives a NIC on this host: those of its definition, else those of its port group or of
 * the default group, else those of the network (formatnetwork, "Setting VLAN tag").
 */
export function vlansOn(nic: VmNic, networking: HostNetworking): readonly number[] {
  const network = networkOfNic(nic, networking);
  const { vlans } = nic;
  const inheritsVlans = takesHostVlans(nic);
  const { portGroup, network: named } = renamedNic(nic, networking.renames);
  // A NIC that leaves its libvirt network for a bridge loses the VLANs of that network.
  if (inheritsVlans && nic.network !== undefined && named === undefined) return [];
  if (network === undefined || !inheritsVlans) return vlans;
  const group = network.portGroups?.find(({ name, isDefault }) =>
    portGroup === undefined ? isDefault : name === portGroup,
  );
  return group !== undefined && group.vlans.length > 0 ? group.vlans : (network.vlans ?? []);
}

export const takesHostVlans = ({ vlans, portGroup, inheritsVlans }: VmNic): boolean =>
  inheritsVlans ?? (vlans.length === 0 || portGroup !== undefined);

/** Returns the VLANs of a NIC on its own host. Undefined if they come from a network that could not be read. */
export function currentVlans(nic: VmNic, networking: HostNetworking | undefined): readonly number[] | undefined {
  if (nic.vlans.length > 0 || nic.inheritsVlans !== undefined) return nic.vlans;
  return networking && networkOfNic(nic, networking) && vlansOn(nic, networking);
}

export const withVlans = (nic: VmNic, vlans: readonly number[]): VmNic => ({ ...nic, vlans, inheritsVlans: false });
