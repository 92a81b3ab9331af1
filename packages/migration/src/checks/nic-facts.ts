import type { PortVlans } from "@trunkline/fabric";
import type { VirtualNetwork } from "@trunkline/model";
import type { Known } from "./known.ts";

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
}

export type BridgeMake = "linux" | "openvswitch";

export interface HostBridge {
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

export function pathMtuOf({ mtu, uplinks = [] }: HostBridge): number | undefined {
  const sizes = [mtu, ...uplinks.map((uplink) => uplink.mtu)].filter((size) => size !== undefined);
  return sizes.length === 0 ? undefined : Math.min(...sizes);
}

export function bridgeOfNic(
  { network, bridge }: { readonly network?: string; readonly bridge?: string },
  { bridges, networks }: HostNetworking,
): HostBridge | undefined {
  const name =
    network === undefined || !networks.known
      ? bridge
      : (networks.value.find((candidate) => candidate.name === network)?.bridge ?? bridge);
  return bridges.find((candidate) => candidate.name === name);
}
