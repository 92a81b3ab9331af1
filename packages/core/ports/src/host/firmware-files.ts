/**
 * Reads and writes the files that belong to a VM but not to its disks: UEFI variables and TPM state.
 *
 * Duty: a write keeps existing files with another content under a different name.
 */
import type { Known } from "@trunkline/migration";
import type { UefiVariables } from "@trunkline/model";

export type FirmwareReading =
  | { readonly kind: "read"; readonly base64: string }
  | { readonly kind: "absent" | "failed"; readonly why: string };

export interface FirmwareFiles {
  readUefiVariables(path: string, signal: AbortSignal): Promise<FirmwareReading>;
  /** @returns why the file was not written; null on success. */
  writeUefiVariables(variables: UefiVariables, signal: AbortSignal): Promise<string | null>;
  /** Returns an archive that only `writeTpmState` can read. */
  readTpmState(path: string, signal: AbortSignal): Promise<FirmwareReading>;
  /** @returns why the state was not written; null on success. */
  writeTpmState(path: string, base64: string, signal: AbortSignal): Promise<string | null>;
  /**
   * Returns a checksum for each file or folder, with one command. Null: the path is missing or has no data. Omits the
   * paths that cannot be read. Never rejects.
   */
  checksums(paths: readonly string[], signal: AbortSignal): Promise<Known<ReadonlyMap<string, string | null>>>;
}
