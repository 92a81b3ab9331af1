import type { Known } from "@trunkline/migration";
import type { NewVolume } from "../hypervisor.ts";

/**
 * Creates, finds and deletes image files as the user of QEMU. libvirt works as root, which has no access to these files
 * on NFS with root_squash.
 */
export interface QemuUserFiles {
  /** Creates an empty, sparse image. @throws host.failed, also if the file exists; host.unreachable. */
  create(image: NewVolume, signal: AbortSignal): Promise<void>;
  /** Does nothing if the file does not exist. @throws host.failed, host.unreachable. */
  remove(path: string, signal: AbortSignal): Promise<void>;
  /** Needs no sudo if the login user may look into the folder. Unknown if no user may. */
  exists(path: string, signal: AbortSignal): Promise<Known<boolean>>;
}
