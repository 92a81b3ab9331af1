/** Starts a controller with the default settings on a simulated cluster. New tests get their service here. */
import { readConfig } from "@trunkline/config";
import { Service } from "@trunkline/controller";
import type { ServiceOptions } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import { storeOfProcess, withoutSwitches } from "@trunkline/simulator";
import type { SimulatedCluster, SimulatedProcess } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import { limits } from "./limits.ts";

export interface TestService {
  readonly service: Service;
  /** `process.kill()` ends the controller like SIGKILL. */
  readonly process: SimulatedProcess;
  /** Resolves when the controller accepts requests. */
  readonly started: Promise<void>;
}

export interface TestServiceOptions extends Partial<Omit<ServiceOptions, "world" | "store">> {
  /** Of the process; it must be new in the cluster. */
  readonly name: string;
  /** Default: only the hosts were added. */
  readonly readsSwitches?: boolean;
}

export const defaultSettings = readConfig();

export function startService(
  cluster: SimulatedCluster,
  store: OpenStore,
  { name, readsSwitches = false, ...options }: TestServiceOptions,
): TestService {
  const process = cluster.connect(name);
  const service = new Service({
    world: readsSwitches ? process.world : withoutSwitches(process.world),
    store: storeOfProcess(store, process, {}),
    as: "service",
    observeIntervalMs: limits.simulatedObserveMs,
    maxMoves: limits.simulatedMoves,
    network: defaultSettings.network,
    log: silentLog,
    ...options,
  });
  return { service, process, started: service.start() };
}
