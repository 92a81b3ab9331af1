/** The network devices of a Linux host. */
import type { PortVlans } from "@trunkline/fabric";

export interface HostLink {
  readonly name: string;
  readonly mtu: number;
  readonly mac?: string;
  /** Of a member of a bond: the card's address before it took that of the bond. */
  readonly permanentMac?: string;
  readonly isUp: boolean;
  /** "bridge", "vlan", "bond", "tun", "veth", "openvswitch"…; absent for network cards. */
  readonly kind?: string;
  /** Bridge or bond of this port; "ovs-system" for Open vSwitch. */
  readonly master?: string;
  /** Device below a VLAN or macvtap device. */
  readonly lower?: string;
  readonly vlan?: number;
  readonly isVlanAware: boolean;
  /** Of a VLAN-aware bridge: the VLAN of new ports (`vlan_default_pvid`); 0 if they get none. */
  readonly defaultVlan?: number;
  /** VLANs of a VLAN-aware bridge's own device, or of one of its ports. */
  readonly portVlans?: PortVlans;
  /** A member of a bond that carries no traffic while another member works. */
  readonly isStandby?: true;
  /** A port of a bridge that spanning tree blocks. */
  readonly isBlocked?: true;
  /** A port of a bridge that reaches no other isolated port. */
  readonly isIsolated?: true;
  /** A new port of a bridge that spanning tree does not let forward yet. */
  readonly isOpening?: true;
  /** Of a bridge that runs the kernel's spanning tree: the time until a new port forwards. */
  readonly portDelayMs?: number;
  /** The device uses service tags (IEEE 802.1ad) instead of ordinary VLAN tags. */
  readonly hasServiceTags?: true;
}

/**
 * Returns the bridge ports that lead to switches, not to VMs or the host itself. veth ports, which containers and labs use, count only if there is no other
 * port.
 */
export function uplinksAmong(ports: readonly HostLink[]): readonly HostLink[] {
  const outward = ports.filter(mayBeUplink);
  const cables = outward.filter(({ kind }) => kind !== "veth");
  return cables.length === 0 ? outward : cables;
}

export const mayBeUplink = ({ kind }: HostLink): boolean => !inward.has(kind ?? "");

const inward: ReadonlySet<string> = new Set(["tun", "openvswitch", "dummy", "macvtap", "bridge"]);
