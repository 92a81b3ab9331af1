/** Verifies the guest's memory with its own checksums, and its disk from inside and outside of the guest. */
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";

export interface IntegrityResult {
  readonly memoryErrors: number;
  readonly memoryPagesChecked: number;
  readonly diskWritesLost: number;
}

export async function verifyIntegrity(lab: Lab, vm: string): Promise<IntegrityResult> {
  const status = await lab.guestStatus(vm, { verify: true });
  if (status === undefined)
    throw new TrunklineError("lab.failed", `the guest ${vm} does not answer its status port`, {
      hint: "Read its console log in the lab's folder.",
    });
  const disk = lab.readDiskRecords(vm);
  const missing = Math.max(0, status.recordsWritten - disk.valid);
  return {
    memoryErrors: status.memoryErrors,
    memoryPagesChecked: status.memoryPagesChecked,
    diskWritesLost: missing + disk.corrupt + status.diskVerifyErrors + status.writeErrors,
  };
}
