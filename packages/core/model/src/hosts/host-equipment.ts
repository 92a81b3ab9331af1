/** The host resources that one VM needs. Only these are read from the host. */
export interface HostEquipment {
  /** libvirt's TPM backends that the host supports: `emulator`, `passthrough`. */
  readonly tpmBackends: readonly string[];
  readonly cpus?: readonly number[];
  /** Running VMs that have a vCPU pinned to one of the VM's dedicated processors. */
  readonly pinnedVms?: readonly string[];
  /** Frequency of the time stamp counter, if the processor cannot scale it. */
  readonly fixedTscHz?: number | undefined;
  readonly numaNodes?: readonly HostNumaNode[];
  readonly secrets?: readonly HostSecret[];
  readonly networkFilters?: readonly string[];
  /** The filters of the VM's NICs, and all filters that these include. */
  readonly usedFilters?: readonly NetworkFilter[];
  /** libvirt's active security drivers, such as `apparmor`. */
  readonly securityModels?: readonly string[];
  readonly unanswered?: Readonly<Partial<Record<"secrets" | "networkFilters", string>>>;
}

export interface NetworkFilter {
  readonly name: string;
  /** The definition without its UUID and comments, for comparisons. */
  readonly rules: string;
  readonly includes: readonly string[];
  /** Whether a rule accepts or drops by the state of a connection. */
  readonly acceptsConnections: boolean;
  readonly dropsConnections: boolean;
}

export interface HostNumaNode {
  readonly id: number;
  readonly freePages: readonly { readonly sizeKiB: number; readonly count: number }[];
}

export interface HostSecret {
  readonly uuid: string;
  /** "volume", "ceph", "iscsi", "tls" or "vtpm"; absent: not specified. */
  readonly type?: string;
  readonly usage: string;
}
