/** Finds out whether free page reporting would make the migrations of a VM much shorter. */
import { commandLine } from "@trunkline/model";
import type { FreeMemory, VmDescription } from "@trunkline/model";
import type { Hypervisor } from "@trunkline/ports";

const limits = {
  leastBytes: 256 * 1024 * 1024,
  leastShare: 0.25,
} as const;

/** Never rejects, because the result is only advice. */
export async function freeMemoryOf(
  hypervisor: Hypervisor,
  { id, name, job, memoryInUseBytes }: VmDescription,
  signal: AbortSignal,
): Promise<FreeMemory | undefined> {
  if (job !== "none" || memoryInUseBytes === undefined || memoryInUseBytes < limits.leastBytes) return undefined;
  const bytes = await hypervisor.unreportedFreeBytes?.(id, signal).catch(() => undefined);
  if (bytes === undefined || bytes < Math.max(limits.leastBytes, memoryInUseBytes * limits.leastShare))
    return undefined;
  const fix = commandLine`virt-xml -c qemu:///system ${name} --edit --memballoon freePageReporting=on`;
  return { bytes, share: Math.min(1, bytes / memoryInUseBytes), fix };
}
