import { sharedLimits } from "@trunkline/ports";
import type { HostShell } from "../shell/host-shell.ts";

/**
 * Files that identify a machine. Cloned machines can share their machine-id(5), but every boot has a unique boot ID
 * (random(4)).
 */
const files = ["/etc/machine-id", "/proc/sys/kernel/random/boot_id"];

export async function machineIdOf(shell: HostShell | undefined, signal: AbortSignal): Promise<string | undefined> {
  try {
    const answer = await shell?.run(["cat", ...files], { timeoutMs: sharedLimits.shellMs, signal });
    return answer?.status === 0 ? answer.stdout.trim().replaceAll("\n", " ") : undefined;
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}
