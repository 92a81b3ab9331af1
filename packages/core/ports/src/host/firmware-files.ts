/**
 * Reads and writes the files that belong to a VM but not to its disks: UEFI variables and TPM state.
 *
 * Duty: a write keeps existing files with another content under a different name.
 */
import type { UefiVariables, VmId } from "@trunkline/model";

export type FirmwareReading =
  | { readonly kind: "read"; readonly base64: string }
  | { readonly kind: "absent" | "failed"; readonly why: string };

export interface FirmwareFiles {
  readUefiVariables(path: string, signal: AbortSignal): Promise<FirmwareReading>;
  /** @returns why the file was not written; null on success. */
  writeUefiVariables(variables: UefiVariables, signal: AbortSignal): Promise<string | null>;
  /** Returns an archive that only `writeTpmState` can read. */
  readTpmState(vm: VmId, signal: AbortSignal): Promise<FirmwareReading>;
  /** @returns why the state was not written; null on success. */
  writeTpmState(vm: VmId, base64: string, signal: AbortSignal): Promise<string | null>;
}
