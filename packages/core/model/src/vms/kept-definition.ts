import type { ImageObservation } from "./disk-identity.ts";
import type { HostName, VmId } from "../ids.ts";
import type { DiskBacking, KeptDefinition } from "../records/vm-details.ts";
import type { VmSnapshot } from "./vm-snapshot.ts";
import type { VmDescription } from "./vm.ts";

export interface BackedUpVm extends KeptDefinition {
  /** Parsed form of the definition. Absent in records of earlier releases. */
  readonly description?: VmDescription;
  /** Identity of the VM's disks. Absent in records of earlier releases, so the disks are not verified. */
  readonly disks?: readonly BackedUpDisk[];
  /** Descriptions of the VM's snapshots, parents first. Absent: none. */
  readonly snapshots?: readonly VmSnapshot[];
  /** Parts of the VM that a start from this definition lacks, each as a sentence. Absent: none. */
  readonly lostInRestart?: readonly string[];
  /** Absent if the VM was never read while it ran. */
  readonly lastRun?: ImagesOfRun | undefined;
  /** Absent in records of earlier releases. The copy of the UEFI variables is in `uefiVariables`. */
  readonly stateFiles?: readonly BackedUpState[];
  /** Copy of the TPM state, in base64. It unlocks disks, so the store seals it, and it must never be shown. */
  readonly tpmState?: string | undefined;
}

/** The file with a VM's UEFI variables, or the folder with its TPM state, as the VM's host reported it. */
export interface BackedUpState extends Pick<BackedUpImage, "image" | "folder"> {
  readonly kind: "uefi" | "tpm";
  readonly path: string;
  /** Checksum right before the copy was read. Null: the path had no data. Absent: unknown. */
  readonly checksum?: string | null | undefined;
  /** Why the record has no copy that a restart may use. Absent: it has one, or the VM has no variables yet. */
  readonly whyNoCopy?: string | undefined;
}

/** The disk images of a VM, as last read while the VM was running. */
export interface ImagesOfRun {
  /** The image that the VM wrote to, by the target of the disk. */
  readonly inUse: Readonly<Record<string, DiskBacking>>;
  /** Names of outdated images: the VM used them earlier, or its definitions on other hosts contain them. */
  readonly older: readonly string[];
}

export interface BackedUpDisk {
  readonly target: string;
  /** The disk's own image first, then its backing chain, nearest first. */
  readonly images: readonly BackedUpImage[];
  /** Why the definition may not name the newest image of this disk. Absent: it does. */
  readonly doubt?: string;
}

export interface BackedUpImage {
  readonly backing: DiskBacking;
  /** Path on the VM's host. Absent for network disks: their address identifies them. */
  readonly path?: string;
  readonly image?: ImageObservation;
  readonly folder?: ImageObservation;
}

/**
 * The VM's disks have changed, or are being copied, since its definition was read. Until it is read again, the VM is
 * not started on another host.
 */
export interface DiskChange {
  readonly vm: VmId;
  readonly host: HostName;
  readonly at: string;
  readonly why: string;
}

/** A definition of a VM on a host where the VM does not belong. */
export interface SecondDefinition {
  readonly vm: VmId;
  readonly name: string;
  readonly host: HostName;
  readonly place: HostName;
  readonly isAutostarted: boolean;
  /** A start of this definition would resume old memory on the VM's disks. Absent: no. */
  readonly hasSavedMemory?: boolean;
  readonly otherDisks: readonly string[];
  readonly since: string;
}

export interface ReplacedDefinition {
  readonly vm: VmId;
  readonly name: string;
  readonly host: HostName;
  readonly at: string;
  readonly xml: string;
}
