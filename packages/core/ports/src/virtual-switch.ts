/**
 * A virtual switch whose configuration can be read and whose port VLANs can be changed.
 *
 * Duties: read the switch on each call. Reject with `host.unreachable` if the switch does not answer. `macTable`
 * rejects if the table cannot be read, which differs from an empty table. `setPortVlans` resolves when the switch uses
 * the new VLANs. If the port differs from `before`, it changes nothing and rejects with `fabric.changed`.
 */
import type { FabricPort, PortVlans } from "@trunkline/fabric";
import type { PhysicalPortCounters } from "@trunkline/model";

export interface VirtualSwitch {
  readonly name: string;
  readonly bridge: string;
  readonly ovsdb: string;
  readBridges(signal: AbortSignal): Promise<readonly SwitchBridge[]>;
  macTable(signal: AbortSignal): Promise<readonly MacEntry[]>;
  readonly canReadMacTable: boolean;
  counters(signal: AbortSignal): Promise<readonly PortCounters[]>;
  /** @param before Current VLANs of the port as known to the caller. @throws fabric.changed, host.unreachable. */
  setPortVlans(port: string, before: PortVlans, after: PortVlans, signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
}

export interface SwitchBridge {
  readonly name: string;
  readonly mtu?: number;
  /**
   * "netdev" if a user-space program forwards frames instead of the kernel. A new bridge connected to this one must use
   * the same type.
   */
  readonly datapathType?: string;
  /** `stp_enable`: classic spanning tree, which has no edge ports. */
  readonly runsSpanningTree?: boolean;
  readonly ports: readonly FabricPort[];
  /** Network devices of the host behind all ports. A bond has several, with names that differ from the port. */
  readonly interfaces?: readonly string[];
}

export interface MacEntry {
  readonly mac: string;
  readonly vlan: number;
  readonly port: string;
}

/** Counters from the view of the switch: received frames came from the cable. */
export type PortCounters = Omit<PhysicalPortCounters, "bits">;
