export interface VirtualNetwork {
  readonly name: string;
  readonly isActive: boolean;
  /** The bridge of its VMs. Absent for networks without one, such as a pool of macvtap devices. */
  readonly bridge?: string;
  /** Absent: not read. */
  readonly forward?: NetworkForward;
  /** True if the network uses Open vSwitch (`<virtualport type='openvswitch'/>`). */
  readonly isOpenVSwitch?: boolean;
  /** True if its VMs do not reach each other (`<port isolated='yes'/>`). */
  readonly isolatesPorts?: boolean;
  readonly mtu?: number;
  readonly vlans?: readonly number[];
  readonly portGroups?: readonly PortGroup[];
  readonly addresses?: readonly string[];
  /** Host devices that the network assigns to VMs: below macvtap, or the card with the virtual functions. */
  readonly devices?: readonly string[];
}

/**
 * libvirt's forward modes, named after what a VM is connected to (formatnetwork, "Connectivity"). `isolated`: no
 * connection to the outside. `bridge`: a bridge that the administrator made. `macvtap` and `hostdev`: devices of the
 * host.
 */
export type NetworkForward = "isolated" | "nat" | "route" | "open" | "bridge" | "macvtap" | "hostdev";

export interface PortGroup {
  readonly name: string;
  readonly isDefault: boolean;
  readonly vlans: readonly number[];
}
