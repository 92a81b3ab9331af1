/**
 * Finds the running copies of a VM by the CPU time of their guests. This works without libvirtd, which the benchmark
 * kills, and without the guest's address, which all copies share.
 */
import { readFileSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import { limits } from "./limits.ts";

export interface Copy {
  readonly host: string;
  readonly pid: number;
  readonly guestMs: number;
}

/** Excludes paused copies. */
export async function runningCopies(lab: Lab, vm: string, signal: AbortSignal): Promise<readonly Copy[]> {
  const hosts = lab.plan.hosts.map((host) => host.node.name);
  const found = await Promise.all(hosts.map(async (host) => ({ host, pids: await lab.qemuPids(host, vm) })));
  const copies = found.flatMap(({ host, pids }) => pids.map((pid) => ({ host, pid, before: guestTimeNs(pid) })));
  await sleep(limits.watchMs, undefined, { signal });
  return copies.flatMap(({ host, pid, before }) => {
    const gained = guestTimeNs(pid) - before;
    return gained < limits.idleNs ? [] : [{ host, pid, guestMs: Number(gained / nsPerMs) }];
  });
}

const nsPerMs = 1_000_000n;

/** CPU time of the vCPU threads (proc(5), schedstat). QEMU names them "CPU n/…". */
function guestTimeNs(pid: number): bigint {
  try {
    return readdirSync(`/proc/${pid}/task`)
      .map((task) => `/proc/${pid}/task/${task}`)
      .filter((thread) => readFileSync(`${thread}/comm`, "utf8").startsWith("CPU "))
      .map((thread) => BigInt(readFileSync(`${thread}/schedstat`, "utf8").split(" ")[0] ?? "0"))
      .reduce((sum, time) => sum + time, 0n);
  } catch {
    return 0n;
  }
}
