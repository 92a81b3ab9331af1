/**
 * The real controller with the simulated hosts h1, h2 and h3. The host h9 exists, but is not in the inventory.
 *
 * Virtual time passes only while a call of the controller waits. So a call takes no real time, and nothing changes
 * between two requests: a migration that was requested stays under way.
 */
import { vi } from "vitest";
import { Service } from "@trunkline/controller";
import type { ControlPlane, ServiceOptions } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import type { Store } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import type { HostSpec, VmSpec } from "@trunkline/simulator";

export interface SimulatedController {
  readonly cluster: SimulatedCluster;
  /** For spies that inject faults. Its calls do not let virtual time pass. */
  readonly controller: Service;
  /** The controller, with calls that let virtual time pass until they end. */
  readonly plane: ControlPlane;
  /** Lets virtual time pass for the controller and its hosts. */
  readonly pass: (ms: number) => Promise<void>;
  readonly virtualMs: () => number;
  readonly stop: () => Promise<void>;
}

const hosts = ["h1", "h2", "h3", "h9"];

/** vm-00000 is on h1, vm-00001 on h2, and so on in turn. Every tenth VM is stopped, beginning with the first. */
export const simulatedVms = (count: number): readonly VmSpec[] =>
  Array.from({ length: count }, (_, index) => ({
    name: `vm-${String(index).padStart(5, "0")}`,
    host: `h${(index % 3) + 1}`,
    memoryMiB: 512 * ((index % 7) + 1),
    cpuDemand: (index % 9) / 10,
    isStopped: index % 10 === 0,
  }));

export async function startController(
  store: Store,
  epoch: string,
  vms = simulatedVms(6),
  host: Partial<HostSpec> = {},
  failover?: ServiceOptions["failover"],
): Promise<SimulatedController> {
  const clock = new VirtualClock({ epoch });
  const cluster = new SimulatedCluster({
    hosts: hosts.map((name, index) => ({
      name,
      memoryMiB: 262_144,
      cpuThreads: 128,
      migration: { address: `10.20.0.${index + 1}`, vlan: 20 },
      ...host,
      ...(name === "h9" && { uri: "qemu+tcp://h9/system", isUnlisted: true }),
    })),
    ...oneSwitch(hosts, 10e9),
    vms,
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const controller = new Service({
    world,
    store,
    as: "service",
    observeIntervalMs: 10_000,
    maxMoves: 8,
    failover,
    log: silentLog,
  });
  const run = runnerOf(clock);
  // Tests begin with an empty event log, without the events of the first contact with the hosts.
  const firstEvents = vi.spyOn(store.events, "appendAll").mockResolvedValue(undefined);
  await run(controller.start());
  await clock.pass(100);
  firstEvents.mockRestore();
  return {
    cluster,
    controller,
    plane: withCallsRun(controller, run),
    pass: async (ms) => await run(clock.sleep(ms, new AbortController().signal)),
    virtualMs: () => clock.nowMs(),
    stop: async () => await run(controller.stop(AbortSignal.abort())),
  };
}

type Run = <T>(work: Promise<T>) => Promise<T>;

/** Concurrent calls take turns, because only one loop at a time can advance a virtual clock. */
function runnerOf(clock: VirtualClock): Run {
  let previous: Promise<unknown> = Promise.resolve();
  return async (work) => {
    const ended = work.catch(() => undefined);
    previous = previous.then(async () => await clock.run(ended));
    await previous;
    return await work;
  };
}

/** Passes the result of each asynchronous method, such as `plane.moves.request`, through `run`. */
function withCallsRun<T extends object>(object: T, run: Run): T {
  return new Proxy(object, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member === "object" && member !== null) return withCallsRun(member, run);
      if (typeof member !== "function") return member;
      return (...args: readonly unknown[]): unknown => {
        const result: unknown = Reflect.apply(member, target, args);
        return result instanceof Promise ? run(result) : result;
      };
    },
  });
}
