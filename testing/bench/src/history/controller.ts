/** A controller with the default configuration on a simulated cluster, in virtual time. */
import { readConfig } from "@trunkline/config";
import { Service, defaultMoveOptions } from "@trunkline/controller";
import { assert, moveId } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { JournalMove, Store } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { racksOf } from "../views/cluster.ts";

export interface Controller extends AsyncDisposable {
  readonly service: Service;
  readonly store: Store;
  readonly clock: VirtualClock;
  /** @returns the processor time of this process meanwhile, in milliseconds. */
  readonly pass: (ms: number) => Promise<number>;
}

const settleMs = 360_000;

/** @param fill adds records to the store before the controller starts. */
export async function startController(
  hosts: number,
  signal: AbortSignal,
  fill?: (store: Store, vms: SimulatedCluster) => Promise<void>,
): Promise<Controller> {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({ ...racksOf(hosts), seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  await fill?.(store, cluster);
  // The stored migrations lie a day back, so that they keep no VM from the balancer's search.
  clock.skip(86_400_000);
  const { observe, admission, alarms, ...config } = readConfig();
  const service = new Service({
    failover: { ...config.failover, automation: "automatic" },
    balance: { ...config.balance, automation: "partial" },
    network: config.network,
    storage: config.storage,
    retention: config.retention,
    store,
    log: silentLog,
    world: cluster.connect("controller").world,
    as: "service",
    observeIntervalMs: observe.intervalMs,
    maxMoves: admission.maxMoves,
    alarms: { ...alarms, storageRatio: config.storage.fullRatio, senders: [] },
  });
  const pass = async (ms: number): Promise<number> => {
    const before = process.cpuUsage();
    await clock.run(clock.sleep(ms, signal));
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1_000;
  };
  await clock.run(service.start());
  await pass(settleMs);
  const stop = async (): Promise<void> => {
    await clock.run(service.stop(AbortSignal.abort()));
    await store.close();
  };
  return { service, store, clock, pass, [Symbol.asyncDispose]: stop };
}

/** Migrates one VM to a host that the controller chooses, which gives the largest record. */
export async function oneMigration({ service, clock, pass }: Controller): Promise<JournalMove> {
  const { request } = await clock.run(service.moves.request({ ...defaultMoveOptions, vm: "vm-0" }, "bench"));
  await pass(120_000);
  const move = await service.moves.find(request.id);
  assert(move.report?.outcome === "completed", "the migration of the benchmark completes");
  return move;
}

/** Stores copies of a migration, for one VM after the other. */
export const copiesOf =
  ({ request, state, report }: JournalMove, count: number, vms: number) =>
  async ({ journal }: Store, cluster: SimulatedCluster): Promise<void> => {
    assert(report !== null, "the migration has ended");
    for (let number = 0; number < count; number += 1) {
      const [id, vmName] = [moveId(`copy-${number}`), `vm-${number % vms}`];
      await journal.addMove({ ...request, id, vmName, vm: cluster.vm(vmName).id }, state);
      await journal.addReport(id, { ...report, moveId: id, vm: vmName });
    }
  };
