/**
 * The data of a physical switch, in the order of its ports. Values that the switch does not report are absent or
 * null, never zero or an empty list.
 */

export interface SwitchReading {
  readonly device: SwitchDevice;
  /**
   * The SNMP tables with the VLANs and the MAC addresses. null: no table was found, so the list is empty although the
   * data is unknown.
   */
  readonly sources: { readonly vlans: string | null; readonly macs: string | null };
  readonly ports: readonly PhysicalPort[];
  readonly vlans: readonly SwitchVlan[];
  readonly macs: LearnedMacs;
  /** Neighbours from LLDP first, then from CDP. A device may be in both, and a port may have several neighbours. */
  readonly neighbours: readonly SwitchNeighbour[];
  readonly counters: readonly PhysicalPortCounters[];
}

export interface SwitchDevice {
  readonly sysObjectId: string;
  /** Manufacturer by the enterprise number in `sysObjectId`; null: unknown number. */
  readonly vendorGuess: string | null;
}

export type PortStatus = "up" | "down" | "testing" | "unknown" | "dormant" | "notPresent" | "lowerLayerDown";

export type SpanningTreeState = "disabled" | "blocking" | "listening" | "learning" | "forwarding" | "broken";

export interface PhysicalPort {
  readonly ifIndex: number;
  readonly name: string;
  readonly alias?: string;
  readonly admin?: PortStatus;
  readonly oper?: PortStatus;
  readonly speedBps?: number;
  /** MTU as reported by the switch. Some switches include the Ethernet header. */
  readonly mtu?: number;
  readonly lag?: string;
  readonly bridgePort?: number;
  readonly pvid?: number;
  /** Spanning tree state, which has no meaning while the port is down. */
  readonly stp?: SpanningTreeState;
  /** The VLANs of this port are unknown, even if the VLANs list it. */
  readonly vlansUnread?: true;
}

export interface SwitchVlan {
  readonly id: number;
  readonly name: string;
  /** Ports that send tagged frames; null: unknown. */
  readonly tagged: readonly string[] | null;
  readonly untagged: readonly string[] | null;
  /** Configured ports that forward no frames, because they are down or members of a LAG. */
  readonly idle?: readonly string[];
}

export interface LearnedMac {
  readonly mac: string;
  /** null: not reported. */
  readonly vlan: number | null;
  readonly port: string | null;
}

/** MAC table of a switch, sorted by VLAN and address. Large tables are not stored as arrays, to save memory. */
export interface LearnedMacs extends Iterable<LearnedMac> {
  readonly length: number;
}

export interface SwitchNeighbour {
  readonly protocol: "lldp" | "cdp";
  readonly localPort: string | null;
  readonly chassis: string;
  readonly port: string;
  readonly system: string;
}

/** Counters since the switch started. "Received" means received by the switch. */
export interface PhysicalPortCounters {
  readonly port: string;
  readonly receivedBytes: number;
  readonly receivedFrames: number;
  readonly sentBytes: number;
  readonly sentFrames: number;
  /** 32-bit counters restart at zero after 2^32. */
  readonly bits?: 32;
  readonly faults?: PortFaults;
}

export interface PortFaults {
  readonly errors: number;
  /**
   * Frames that were dropped because the port's output queue was full. Input drops do not count, because most of them
   * are intended.
   */
  readonly drops: number;
}

export interface SwitchAnswer {
  readonly name: string;
  /** IDs that neighbours know the switch by: usually one MAC address, and that of its bridge. */
  readonly chassis: readonly string[];
  readonly reading: SwitchReading;
  /** Further data for each entry of `reading.neighbours`, in the same order. */
  readonly heard: readonly DiscoveredNeighbour[];
  /** Other names of each port: description, alias, MAC address. Neighbours may report any of them. */
  readonly portLabels?: Readonly<Record<string, readonly string[]>>;
  /** Faults by port name. */
  readonly portFaults?: Readonly<Record<string, PortFaults>>;
  readonly remarks: readonly SwitchRemark[];
}

export interface DiscoveredNeighbour {
  /** All names of the neighbour's port, the ID first. Some IDs are numbers without a meaning for other devices. */
  readonly ports: readonly string[];
  /** The neighbour forwards frames for others and is no phone or access point; null: not reported. */
  readonly isSwitch: boolean | null;
}

export interface SwitchRemark {
  readonly message: string;
  /** How to make the data readable: a line of the switch's configuration, if there is one. */
  readonly fix: string;
}
