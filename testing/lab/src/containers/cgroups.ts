/** systemd in a container manages a control group of its own, which outlives the container's processes. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { KILL_TIMEOUT_MS } from "../limits.ts";
import { run, runUnchecked } from "../process/run.ts";
import { waitFor } from "../process/wait.ts";

/** The parent of the control groups of a lab's containers. undefined: the machine has no cgroup v2. */
export function cgroupOf(lab: string): string | undefined {
  const mounted = /^\S+ (\S+) cgroup2 /m.exec(readFileSync("/proc/self/mounts", "utf8"))?.[1];
  return mounted === undefined ? undefined : join(mounted, `trunkline-lab-${lab}`);
}

/** Call this after the lab's processes have ended. */
export async function removeCgroups(lab: string): Promise<void> {
  const cgroup = cgroupOf(lab);
  if (cgroup === undefined || !existsSync(cgroup)) return;
  const remove = ["find", cgroup, "-depth", "-type", "d", "-exec", "rmdir", "{}", "+"];
  // The kernel ends the processes of a container shortly after its first process.
  await waitFor(async () => (await runUnchecked(remove)).exitCode === 0 || undefined, { timeoutMs: KILL_TIMEOUT_MS });
  if (existsSync(cgroup)) await run(remove);
}
