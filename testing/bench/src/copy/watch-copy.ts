/** Times a migration by libvirt's events, whatever program drives it. */
import { readFileSync } from "node:fs";
import { realWorld } from "@trunkline/adapters";
import type { Lab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";

export interface Copy {
  readonly copyMs: number;
  /** Highest processor time of the target's QEMU and of the relay's processes. The source's QEMU also runs the guest. */
  readonly busiestMs: number;
  readonly stdout: string;
}

const sampleMs = 20;
/** The unit of /proc/PID/stat. */
const tickMs = 10;

/** Returns the user and system time of all threads (proc_pid_stat(5)), or undefined after the process has ended. */
function processorMs(pid: number): number | undefined {
  try {
    const [user = 0, system = 0] = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ").slice(11) ?? [];
    return (Number(user) + Number(system)) * tickMs;
  } catch {
    return undefined;
  }
}

export async function watchCopy(
  lab: Lab,
  vm: string,
  [source, target]: readonly [string, string],
  migrate: () => Promise<{ readonly stdout: string }>,
): Promise<Copy> {
  const world = realWorld(lab.inventory());
  const used = new Map<number, { readonly before: number; now: number }>();
  const times: { began?: number; ended?: number } = {};
  const findProcesses = async (): Promise<void> => {
    const qemus = await lab.qemuPids(target, vm);
    for (const pid of qemus) used.set(pid, { before: processorMs(pid) ?? 0, now: 0 });
    for (const host of [source, target])
      for (const pid of await lab.programPids(host, vm, "relay")) used.set(pid, { before: 0, now: 0 });
  };
  const sampler = setInterval(() => {
    if (times.ended === undefined) for (const [pid, time] of used) time.now = processorMs(pid) ?? time.now;
  }, sampleMs);
  try {
    const { signal } = new AbortController();
    await world.hypervisor(hostName(source)).watch(({ kind }) => {
      if (kind !== "round" || times.began !== undefined) return;
      times.began = performance.now();
      void findProcesses();
    }, signal);
    await world.hypervisor(hostName(target)).watch(({ kind }) => {
      if (kind === "resumed") times.ended ??= performance.now();
    }, signal);
    const { stdout } = await migrate();
    const busiestMs = Math.max(...used.values().map(({ before, now }) => now - before));
    return { copyMs: (times.ended ?? Number.NaN) - (times.began ?? Number.NaN), busiestMs, stdout };
  } finally {
    clearInterval(sampler);
    await world.close();
  }
}
