/** Runs a controller with the default configuration on a simulated cluster. Waits are virtual; processor time is real. */
import { readConfig } from "@trunkline/config";
import { Service } from "@trunkline/controller";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { racksOf } from "./cluster.ts";
import { countedWorld } from "./questions.ts";

export interface Cost {
  readonly waitMs: number;
  /** Includes the simulator. */
  readonly cpuMs: number;
  readonly questions: Readonly<Record<string, number>>;
}

export interface SizeFigures {
  readonly look: Cost;
  readonly hungStatus: Cost;
  readonly hungPlan: Cost;
  readonly firstPlans: Cost;
  readonly idle: Cost;
  /** VMs that the plan leaves on the host. */
  readonly unplanned: number;
  readonly isProtected: boolean;
}

const settleMs = 180_000;

export async function measure(hosts: number, idleMs: number, signal: AbortSignal): Promise<SizeFigures> {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({ ...racksOf(hosts), seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const counts = new Map<string, number>();
  const config = readConfig();
  const [failover, balance] = [{ ...config.failover }, { ...config.balance }];
  const service = new Service({
    failover,
    balance,
    store,
    network: config.network,
    storage: config.storage,
    log: silentLog,
    world: countedWorld(cluster.connect("controller").world, counts),
    as: "service",
    observeIntervalMs: config.observe.intervalMs,
    maxMoves: config.admission.maxMoves,
    alarms: { ...config.alarms, storageRatio: config.storage.fullRatio, senders: [] },
  });
  const pass = async (ms: number): Promise<void> => await clock.sleep(ms, signal);
  const cost = async (work: () => Promise<unknown>): Promise<Cost> => {
    counts.clear();
    const [beganMs, before] = [clock.nowMs(), process.cpuUsage()];
    await work();
    const { user, system } = process.cpuUsage(before);
    return { waitMs: clock.nowMs() - beganMs, cpuMs: (user + system) / 1_000, questions: Object.fromEntries(counts) };
  };
  const whileHung = async (host: string, work: () => Promise<unknown>): Promise<Cost> => {
    cluster.hangDaemon(host);
    const found = await cost(work);
    cluster.startDaemon(host);
    await pass(30_000);
    return found;
  };
  const status = async () => await service.problems.list(signal);
  const plan = async () => await service.hosts.previewEvacuation(hostName("h0"), signal);
  const play = async (): Promise<SizeFigures> => {
    await service.start();
    await pass(settleMs);
    const look = await cost(async () => await Promise.all([status(), service.fabric.current(signal)]));
    const target = (await plan()).waves[0]?.[0]?.target ?? "h1";
    let unplanned = Number.NaN;
    const hungPlan = await whileHung(target, async () => (unplanned = (await plan()).blocked.length));
    const hungStatus = await whileHung(target, status);
    [failover.automation, balance.automation] = ["automatic", "full"];
    const firstPlans = await cost(async () => await pass(60_000));
    const idle = await cost(async () => await pass(idleMs));
    const isProtected = service.failover.status().verdict?.state === "good";
    await service.stop(AbortSignal.abort());
    return { look, hungStatus, hungPlan, firstPlans, idle, unplanned, isProtected };
  };
  try {
    return await clock.run(play());
  } finally {
    await store.close();
  }
}
