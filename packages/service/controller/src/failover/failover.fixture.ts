/** A controller with failover on three simulated hosts, in virtual time. */
import { expect } from "vitest";
import { silentLog } from "@trunkline/ports";
import type { Store, World } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { HostSpec, VmSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import type { ServiceOptions } from "../service-options.ts";
import type { FailoverConfig } from "./failover-options.ts";

export const hosts = ["h1", "h2", "h3"];
export const never: AbortSignal = new AbortController().signal;

type Successor = Pick<ServiceOptions, "takesOver">;

export interface Played {
  readonly cluster: SimulatedCluster;
  readonly clock: VirtualClock;
  readonly service: Service;
  readonly store: Store;
  readonly world: World;
  /** Stops the controller and starts another one with the same store. */
  readonly restartController: (meanwhile?: () => unknown, next?: Successor) => Promise<Service>;
  readonly configure: (change: Partial<FailoverConfig>) => void;
}

export const web1 = { name: "web1", host: "h1", memoryMiB: 1_024, persistent: true };

interface Stage {
  readonly vms?: readonly VmSpec[];
  readonly cephCluster?: string;
  readonly hostOf?: (number: number) => Partial<HostSpec>;
  readonly storeProblem?: ServiceOptions["storeProblem"];
  readonly alarms?: ServiceOptions["alarms"];
  readonly automation?: FailoverConfig["automation"];
  readonly worldOf?: (world: World, clock: VirtualClock) => World;
  readonly prepare?: (cluster: SimulatedCluster) => void;
}

/** Runs a cluster of three hosts. @returns the phases of the restarts in order. */
export async function phasesOf(
  play: (played: Played) => Promise<void>,
  {
    vms = [web1],
    automation = "automatic",
    worldOf = (world) => world,
    prepare,
    cephCluster,
    hostOf,
    storeProblem,
    alarms,
  }: Stage = {},
): Promise<readonly string[]> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({
    hosts: hosts.map((name, at) => ({
      name,
      memoryMiB: 8_192,
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
      ...(cephCluster === undefined ? {} : { cephCluster }),
      ...hostOf?.(at + 1),
    })),
    ...oneSwitch(hosts, 1e9),
    vms,
    seed: 1,
    clock,
  });
  prepare?.(cluster);
  const world = worldOf(cluster.connect("controller").world, clock);
  const failover = { automation, firstVms: [], startAfter: [], monitoredVms: [] };
  const started = async (next?: Successor): Promise<Service> => {
    const service = new Service({
      ...next,
      world,
      store,
      as: "service",
      observeIntervalMs: 5_000,
      maxMoves: 1,
      failover,
      storeProblem,
      alarms,
      log: silentLog,
    });
    await service.start();
    return service;
  };
  const run = async (): Promise<void> => {
    let service = await started();
    const restartController = async (meanwhile?: () => unknown, next?: Successor): Promise<Service> => {
      await service.stop(AbortSignal.abort());
      await meanwhile?.();
      service = await started(next);
      return service;
    };
    await clock.sleep(60_000, never);
    await play({
      cluster,
      clock,
      service,
      store,
      world,
      restartController,
      configure: (change) => void Object.assign(failover, change),
    });
    await service.stop(AbortSignal.abort());
  };
  await clock.run(run());
  expect(cluster.violations()).toEqual([]);
  const events = await store.events.since(0, 1_000);
  await store.close();
  return events.flatMap(({ event }) => (event.kind === "vm-restart" ? [event.phase] : []));
}
