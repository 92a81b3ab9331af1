/** Reads and sets the properties of image files that libvirt does not carry to a copy. */
import type { FolderTrial, ImageFile, Known } from "@trunkline/migration";
import type { NewVolume } from "../hypervisor.ts";

export interface Account {
  readonly name: string;
  readonly id: number;
}

export interface NewImages {
  /** Returns one description for each path, and follows symbolic links. */
  describeFiles(paths: readonly string[], signal: AbortSignal): Promise<Known<readonly ImageFile[]>>;
  /** @param keys names or IDs. @returns null if the host knows none of them, and otherwise the first one that it knows. */
  findAccount(kind: "user" | "group", keys: readonly string[], signal: AbortSignal): Promise<Known<Account | null>>;
  /** Tries `preallocate` with a temporary file. Unknown if the host may not write to the folder. */
  tryFolder(folder: string, format: string, signal: AbortSignal): Promise<Known<FolderTrial>>;
  /**
   * Overwrites a new, empty image with one that has these options of `qemu-img create`. The file keeps its owner.
   * @throws host.failed, host.unreachable.
   */
  formatImage(image: NewVolume, options: string, signal: AbortSignal): Promise<void>;
  /** Reserves room for the first bytes of a file. Its content and length stay the same, so a VM may use it meanwhile. */
  preallocate(path: string, bytes: number, signal: AbortSignal): Promise<Known<true>>;
}
