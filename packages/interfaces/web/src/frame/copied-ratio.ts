import type { ProgressMessage } from "@trunkline/api";

/** Share of the guest's memory that has been copied. It can decrease between rounds because the guest keeps writing. */
export function copiedRatio({ memoryTotalBytes, memoryRemainingBytes }: ProgressMessage["progress"]): number | null {
  return memoryTotalBytes === 0 ? null : 1 - memoryRemainingBytes / memoryTotalBytes;
}
