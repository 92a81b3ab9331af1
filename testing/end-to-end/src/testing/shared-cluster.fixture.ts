/**
 * One simulated cluster for several controller processes. This process contains the hosts, and each controller calls them
 * over the IPC channel between Node processes. If a controller process ends, the hosts lose its connections.
 */
import type { ChildProcess } from "node:child_process";
import type { HostName, Inventory, PowerDuty, PowerMethod } from "@trunkline/model";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { HostPorts, World } from "@trunkline/ports";
import type { SimulatedCluster } from "@trunkline/simulator";

/** The target of a call: the world, a part of the world, or an object that an earlier call returned. */
export type Target =
  | readonly ["world"]
  | readonly ["hypervisor" | keyof HostPorts, HostName]
  | readonly ["power", HostName, number]
  | readonly ["object", number];

/** Stands for an argument or result that cannot be sent: a signal, a listener, or an object with methods. */
export interface Reference {
  readonly refersTo: "signal" | "listener" | "object";
  readonly number: number;
}

export type FromController =
  | {
      readonly kind: "call";
      readonly id: number;
      readonly target: Target;
      readonly method: string;
      readonly values: readonly unknown[];
    }
  | { readonly kind: "abort"; readonly signal: number };

export type ToController =
  | { readonly kind: "answer"; readonly id: number; readonly value: unknown }
  | { readonly kind: "failure"; readonly id: number; readonly code: string; readonly message: string }
  | { readonly kind: "heard"; readonly listener: number; readonly value: unknown };

/** Data that a controller needs before its first call. */
export interface Introduction {
  readonly inventory: Inventory;
  /** Method names of the ports that the controller copies. A proxy has no methods that could be copied. */
  readonly methods: Partial<Record<keyof HostPorts, readonly string[]>>;
  readonly power: readonly {
    readonly host: HostName;
    readonly ways: readonly { readonly method: PowerMethod; readonly can: readonly PowerDuty[] }[];
  }[];
}

type Method = (...values: readonly unknown[]) => unknown;

export const isReference = (value: unknown): value is Reference =>
  typeof value === "object" && value !== null && "refersTo" in value;

/** The name of a controller process on the hosts. */
export const processName = (child: ChildProcess): string => `controller ${child.pid ?? 0}`;

/** Answers the calls of a controller process until it ends. */
export function serveCluster(cluster: SimulatedCluster, child: ChildProcess): void {
  const process = cluster.connect(processName(child));
  const { world } = process;
  const signals = new Map<number, AbortController>();
  const objects: object[] = [];
  const tell = (message: ToController): void => {
    // A controller that was just killed still counts as connected, and the write then fails.
    if (child.connected) child.send(message, () => undefined);
  };
  const received = (value: unknown): unknown => {
    if (!isReference(value)) return value;
    const { number } = value;
    if (value.refersTo === "listener")
      return (result: unknown) => {
        tell({ kind: "heard", listener: number, value: result });
      };
    const controller = signals.get(number) ?? new AbortController();
    signals.set(number, controller);
    return controller.signal;
  };
  /** Replaces objects with methods by references, because methods cannot be sent. */
  const sent = (value: unknown): unknown => {
    const hasMethods =
      typeof value === "function" ||
      (typeof value === "object" && value !== null && "confirm" in value && typeof value.confirm === "function");
    return hasMethods ? { refersTo: "object", number: objects.push(value) - 1 } : value;
  };
  child.on("message", (message: FromController) => {
    if (message.kind === "abort") {
      signals.get(message.signal)?.abort();
      return;
    }
    const { id, target, method, values } = message;
    const work = async (): Promise<unknown> => {
      if (method === "introduce") return introductionOf(world);
      const object = objectOf(world, objects, target);
      const called = (method === "" ? object : (object as Readonly<Record<string, unknown>>)[method]) as Method;
      return await called.apply(object, values.map(received));
    };
    work().then(
      (value) => {
        tell({ kind: "answer", id, value: sent(value) });
      },
      (error: unknown) => {
        const code = error instanceof TrunklineError ? error.code : "";
        tell({ kind: "failure", id, code, message: messageOf(error) });
      },
    );
  });
  child.once("exit", () => {
    process.kill();
  });
}

function objectOf(world: World, objects: readonly object[], target: Target): object {
  switch (target[0]) {
    case "world":
      return world;
    case "power":
      return world.power(target[1])[target[2]] ?? {};
    case "object":
      return objects[target[1]] ?? {};
    default:
      return world[target[0]](target[1]) ?? {};
  }
}

const methodsOf = (world: World, port: keyof HostPorts): readonly string[] =>
  world.inventory.hosts.slice(0, 1).flatMap(({ name }) => Object.keys(world[port](name) ?? {}));

const introductionOf = (world: World): Introduction => ({
  inventory: world.inventory,
  methods: { files: methodsOf(world, "files"), system: methodsOf(world, "system") },
  power: world.inventory.hosts.map(({ name }) => ({
    host: name,
    ways: world.power(name).map(({ method, can }) => ({ method, can })),
  })),
});
