import type { Fabric, FabricPort } from "@trunkline/fabric";
import type { PortRef } from "@trunkline/model";
import type { HostSpec, VmSpec } from "../host/spec.ts";

export type { BridgeSpec, DiskSpec, HostSpec, VmSpec } from "../host/spec.ts";

export interface ClusterSpec {
  readonly hosts: readonly HostSpec[];
  readonly switches?: readonly SwitchSpec[];
  readonly links?: readonly LinkSpec[];
  readonly vms: readonly VmSpec[];
  /** Size of storage pools by name, for each host with a local pool of this name. Default: 4 TiB. */
  readonly poolBytes?: Readonly<Record<string, number>>;
  /** QEMU's locks on files refuse a second writer. Default: no, as on NFS with `nolock`. RBD images never have a lock. */
  readonly locksFiles?: boolean;
  /** Fabric document of the operators, which may be wrong. */
  readonly fabric?: Fabric;
  /**
   * Possible places of clients: a port of a switch, and its VLAN. VM traffic goes to the first one, or to the first
   * switch if there is none.
   */
  readonly probes?: readonly { readonly name: string; readonly at: PortRef; readonly vlan: number }[];
}

export interface SwitchSpec {
  readonly name: string;
  readonly ports: readonly FabricPort[];
}

export interface LinkSpec {
  readonly a: PortRef;
  readonly b: PortRef;
  readonly rateBps: number;
  /** Capacity according to the inventory; absent: the inventory has none. */
  readonly capacityBps?: number;
  readonly moveBudget?: { readonly moves?: number; readonly rateBps?: number };
}
