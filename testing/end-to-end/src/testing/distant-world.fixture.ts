/** Counterpart of `shared-cluster.fixture.ts`: the ports of a controller whose simulated hosts are in the parent process. */
import { systemClock, systemRandom } from "@trunkline/adapters";
import { TrunklineError } from "@trunkline/model";
import type { ErrorCode, HostName } from "@trunkline/model";
import type { HostPorts, Hypervisor, PowerControl, Transfer, World } from "@trunkline/ports";
import { isReference } from "./shared-cluster.fixture.ts";
import type { FromController, Introduction, Target, ToController } from "./shared-cluster.fixture.ts";

interface Waiting {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** All members that return no promise, and therefore cannot run in the other process. */
type Immediate<Port> = {
  [
    Name in keyof Port as NonNullable<Port[Name]> extends (...values: never[]) => Promise<unknown> ? never : Name
  ]-?: Port[Name];
};

class Line {
  readonly #waiting = new Map<number, Waiting>();
  readonly #listeners = new Map<number, (value: unknown) => void>();
  #last = 0;

  constructor() {
    process.on("message", (message: ToController) => {
      if (message.kind === "heard") {
        this.#listeners.get(message.listener)?.(message.value);
        return;
      }
      const waiting = this.#waiting.get(message.id);
      this.#waiting.delete(message.id);
      if (message.kind === "answer") waiting?.resolve(this.#received(message.value));
      else if (message.code === "") waiting?.reject(new Error(message.message));
      else waiting?.reject(new TrunklineError(message.code as ErrorCode, message.message));
    });
  }

  async call(target: Target, method: string, values: readonly unknown[]): Promise<unknown> {
    const id = (this.#last += 1);
    const signal = values.find((value) => value instanceof AbortSignal);
    signal?.throwIfAborted();
    const answer = new Promise<unknown>((resolve, reject) => this.#waiting.set(id, { resolve, reject }));
    const onAbort = (): void => {
      this.#send({ kind: "abort", signal: id });
    };
    signal?.addEventListener("abort", onAbort);
    this.#send({ kind: "call", id, target, method, values: values.map((value) => this.#sent(value, id)) });
    try {
      return await answer;
    } finally {
      signal?.removeEventListener("abort", onAbort);
    }
  }

  #sent(value: unknown, id: number): unknown {
    if (value instanceof AbortSignal) return { refersTo: "signal", number: id };
    if (typeof value !== "function") return value;
    this.#listeners.set(id, value as (value: unknown) => void);
    return { refersTo: "listener", number: id };
  }

  #received(value: unknown): unknown {
    if (!isReference(value)) return value;
    const target = ["object", value.number] as const;
    // The reference is either a function that ends a watch, or a transfer.
    const end = (): void => {
      void this.call(target, "", []).catch(() => undefined);
    };
    const known: Immediate<Transfer> = {
      encryption: () => ({ by: "none" }),
      transportProblem: () => undefined,
      guardProblem: () => undefined,
      relayedBytes: () => undefined,
    };
    return distant<Transfer>(this, target, Object.assign(end, known));
  }

  #send(message: FromController): void {
    process.send?.(message);
  }
}

/** Returns an object whose methods run in the other process, except for the known ones. */
function distant<Port extends object>(line: Line, target: Target, known: Partial<Port>): Port {
  return new Proxy(known, {
    get: (own, name) => {
      if (Reflect.has(own, name) || typeof name === "symbol" || name === "then")
        return Reflect.get(own, name) as unknown;
      return async (...values: readonly unknown[]) => await line.call(target, name, values);
    },
  }) as Port;
}

export async function distantWorld(): Promise<World> {
  const line = new Line();
  const { inventory, methods, power } = (await line.call(["world"], "introduce", [])) as Introduction;
  const uriOf = (host: HostName): string => inventory.hosts.find(({ name }) => name === host)?.uri ?? "";
  const hostPort =
    <Port extends object>(name: keyof HostPorts) =>
    (host: HostName): Port => {
      const port = distant<Record<string, unknown>>(line, [name, host], {});
      const listed = methods[name]?.map((method) => [method, port[method]] as const);
      return (listed === undefined ? port : Object.fromEntries(listed)) as Port;
    };
  return distant<World>(line, ["world"], {
    inventory,
    declared: new Set(inventory.hosts.map(({ name }) => name)),
    clock: systemClock,
    random: systemRandom,
    managers: undefined,
    managedClusters: () => [],
    reach: async () => undefined,
    hypervisor: (host) =>
      distant<Hypervisor>(line, ["hypervisor", host], { host, uri: uriOf(host), isBusy: () => false }),
    power: (host) =>
      (power.find((one) => one.host === host)?.ways ?? []).map((way, at) =>
        distant<PowerControl>(line, ["power", host, at], { host, ...way }),
      ),
    openHandover: () => "simulated switches do not support forwarding packets",
    virtualSwitches: () => [],
    physicalSwitches: () => [],
    evpnSwitches: () => [],
    probes: () => [],
    vantagePoints: () => [],
    files: hostPort("files"),
    storage: hostPort("storage"),
    firmware: hostPort("firmware"),
    network: hostPort("network"),
    packets: hostPort("packets"),
    processes: hostPort("processes"),
    system: hostPort("system"),
    diagnostics: hostPort("diagnostics"),
    leases: hostPort("leases"),
    leaseInstaller: hostPort("leaseInstaller"),
  });
}
