import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { DiskBacking } from "@trunkline/model";
import type { HostShell } from "@trunkline/ports";
import { runAllowed } from "./disk-look.ts";
import { errorOutputOf, noShell } from "@trunkline/ports";

/** Never rejects. */
export async function volumePath(
  shell: HostShell | undefined,
  { pool, volume }: Extract<DiskBacking, { kind: "volume" }>,
  signal: AbortSignal,
): Promise<Known<string>> {
  if (shell === undefined) return unknown(noShell);
  const command = ["virsh", "-c", "qemu:///system", "vol-path", "--pool", pool, volume];
  try {
    const { status, stdout, stderr } = await runAllowed(shell, command, signal);
    return status === 0 ? known(stdout.trim()) : unknown(errorOutputOf({ status, stderr }));
  } catch (error) {
    return unknown(messageOf(error));
  }
}
