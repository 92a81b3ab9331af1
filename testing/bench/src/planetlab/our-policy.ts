/** Trunkline's power planner and balancer with their defaults. No host fails in CloudSim, so there is no reserve. */
import { readConfig } from "@trunkline/config";
import type { Snapshot } from "@trunkline/model";
import { DemandHistory } from "@trunkline/scheduler";
import { snapshotOf } from "../cluster-snapshot.ts";
import { PowerManager } from "../dpm-week/power-manager.ts";
import { demandByHost, stepS } from "./data-center.ts";
import type { DataCenter } from "./data-center.ts";

export function ourPolicy(center: DataCenter): () => void {
  const occupied = new Set(center.vms.map(({ host }) => host));
  const manager = new PowerManager(center, {
    settings: { ...readConfig().power, failoverHosts: 0 },
    hosts: center.hosts.map((host) => ({
      figures: { idleWatts: host.watts[0] ?? 0, peakWatts: host.watts.at(-1) ?? 0, asleepWatts: 0, wakeMs: 0 },
      isAsleep: !occupied.has(host),
    })),
    demand: new DemandHistory({ stepMs: stepS * 1_000, keepMs: dayMs }),
    emptiedAtOnce: Infinity,
  });
  return () => {
    const observed = observe(center);
    manager.manage(observed);
    manager.balance(observed);
  };
}

function observe(center: DataCenter): Snapshot {
  const demand = demandByHost(center);
  const hosts = center.hosts.map(({ mips }) => ({ threads: mips / mipsPerThread, memoryMiB, ownThreads: 0 }));
  const vms = center.vms.map(({ index, host, mips, memoryMB, demandMips }) => {
    const threads = (demandMips * Math.min(1, host.mips / (demand[host.index] ?? 0))) / mipsPerThread;
    const waitingThreads = demandMips / mipsPerThread - threads;
    return { index, host: host.index, vcpus: mips / mipsPerThread, memoryMiB: memoryMB, threads, waitingThreads };
  });
  return snapshotOf(hosts, vms, firstMs + center.step * stepS * 1_000);
}

/** Divides the MIPS of all hosts and VMs. */
const mipsPerThread = 20;
/** Hosts get more memory than any placement needs, because CloudSim does not check memory when it migrates a VM. */
const memoryMiB = 1_048_576;
const dayMs = 86_400_000;
const firstMs = 1_800_000_000_000;
