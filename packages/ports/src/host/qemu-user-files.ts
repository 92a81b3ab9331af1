import type { Known } from "@trunkline/migration";
import type { NewVolume } from "../hypervisor.ts";

/**
 * Handles image files as the user of QEMU. On NFS with root_squash, libvirt can neither create such files, nor list or
 * delete those that only this user may read.
 */
export interface QemuUserFiles {
  /** Creates an empty, sparse image. @throws host.failed, also if the file exists; host.unreachable. */
  create(image: NewVolume, signal: AbortSignal): Promise<void>;
  /** Does nothing if the file does not exist. @throws host.failed, host.unreachable. */
  remove(path: string, signal: AbortSignal): Promise<void>;
  /** Unknown if this user may not look into the folder. */
  exists(path: string, signal: AbortSignal): Promise<Known<boolean>>;
}
