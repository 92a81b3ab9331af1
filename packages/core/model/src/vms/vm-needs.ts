import type { VmReference } from "./vm-references.ts";

export interface VmNeeds {
  /** `emulator` needs swtpm and keeps the state in files. `passthrough` uses the host's chip. */
  readonly tpmBackend?: string;
  readonly consoles: readonly VmConsole[];
  readonly hasSerialPort?: boolean;
  /** Host processors that the VM is pinned to; empty: not pinned. */
  readonly hostCpus: readonly number[];
  /** Host processors to which a vCPU is pinned alone. Absent: none. */
  readonly dedicatedCpus?: readonly number[];
  /** The hardware clock starts with the local time of the host. */
  readonly hasLocalTime?: boolean;
  /** Fixed frequency of the time stamp counter. */
  readonly tscHz?: number;
  /** Hyper-V in the guest may ask to be notified of migrations. */
  readonly hasReenlightenment?: boolean;
  /** NUMA nodes of the host that must provide the memory; an empty list allows all nodes. */
  readonly hostNumaNodes: readonly number[];
  /** Only some of the guest's NUMA cells are bound to these nodes. The others may use any node. */
  readonly isPartlyBound?: boolean;
  /** Size of the VM's huge pages; 0: the host's default size. */
  readonly hugePageKiB?: number;
  readonly secrets: readonly VmSecret[];
  /** References to things outside the VM. Absent: not read. */
  readonly references?: readonly VmReference[];
  readonly sharedFolders?: readonly VmSharedFolder[];
  /** CDs and floppies that libvirt may leave out if the target lacks them. Absent: none. */
  readonly optionalMedia?: readonly VmOptionalMedium[];
  readonly blockJobs: readonly string[];
  readonly blockers: readonly string[];
  /** USB devices of the host. They stay there, and the guest gets the target's device if it has the same one. */
  readonly replaceable: readonly string[];
  readonly manager?: string;
  /**
   * Labels that need a security driver of libvirt, such as "apparmor". libvirt generates a label at each start, whether
   * or not the stored definition names the driver. Absent: none.
   */
  readonly securityLabels?: readonly { readonly model: string; readonly isGenerated: boolean }[];
}

export interface VmSharedFolder {
  readonly tag: string;
  /**
   * Folder on the host. Absent if another program than libvirt started virtiofsd, because only that program knows the
   * folder.
   */
  readonly path?: string;
  /** The virtiofsd that libvirt started. Absent: libvirt chooses one on the host. */
  readonly binary?: string;
}

export interface VmOptionalMedium {
  readonly target: string;
  /** `requisite`: the medium may be missing for a migration, but not for a start. `optional`: for both. */
  readonly policy: "optional" | "requisite";
}

export interface VmConsole {
  readonly kind: string;
}

export interface VmSecret {
  /** Usage in libvirt's XML: "ceph", "iscsi", "passphrase"; "vtpm" for the state of a TPM. */
  readonly type: string;
  readonly uuid?: string;
  readonly usage?: string;
}
