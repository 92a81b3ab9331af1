import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { TrunklineError, hostName } from "@trunkline/model";
import type { Inventory } from "@trunkline/model";
import { processorSecondsOf } from "../process-time.ts";
import type { FleetAnswer, FleetOrder } from "./fleet.ts";

/** Simulated hosts per process. Each host uses up to seven sockets, and a process can often open only 20,000 files. */
const hostsPerProcess = 1_000;

export interface FleetSize {
  readonly hosts: number;
  readonly vmsPerHost: number;
}

/** @param work receives the hosts, and a function that returns the CPU time of the host processes */
export async function withFleet<T>(
  { hosts, vmsPerHost }: FleetSize,
  signal: AbortSignal,
  work: (inventory: Inventory, processorS: () => number) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-fleet-"));
  const program = fileURLToPath(new URL("./fleet.ts", import.meta.url));
  const fleets = Array.from({ length: Math.ceil(hosts / hostsPerProcess) }, (_, index) => {
    const first = index * hostsPerProcess;
    const order = { folder, first, hosts: Math.min(hostsPerProcess, hosts - first), vmsPerHost };
    return { child: fork(program, [], { execArgv: process.execArgv, signal }), order };
  });
  try {
    const paths = await Promise.all(fleets.map(async ({ child, order }) => await opened(child, order)));
    const processorS = (): number =>
      fleets.reduce((sum, { child }) => sum + processorSecondsOf(child.pid ?? Number.NaN), 0);
    return await work(inventoryOf(paths.flat()), processorS);
  } finally {
    for (const { child } of fleets) child.kill();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function opened(child: ChildProcess, order: FleetOrder): Promise<readonly string[]> {
  return await new Promise((resolve, reject) => {
    child.once("message", (answer: FleetAnswer) => {
      if ("failure" in answer) reject(failed(answer.failure));
      else resolve(answer.paths);
    });
    child.once("error", reject);
    child.once("exit", () => {
      reject(failed("their process ended without a result"));
    });
    child.send(order);
  });
}

function inventoryOf(paths: readonly string[]): Inventory {
  const hosts = paths.map((path, host) => ({
    name: hostName(`host${host}`),
    uri: `qemu+unix:///system?socket=${path}`,
  }));
  return { hosts, switches: [], links: [], probes: [], services: [] };
}

const failed = (why: string): TrunklineError =>
  new TrunklineError("lab.failed", `the simulated hosts failed: ${why}`, {
    hint: "Each host needs several open files. Check the limit with: ulimit -n",
  });
