/**
 * Store of one simulated controller process. A killed process writes nothing, and each watched record is a possible
 * kill point.
 */
import { storeWith } from "@trunkline/ports";
import type { HostName, HostRecord } from "@trunkline/model";
import type { DiskRecords, Intents, Journal, Store, TaskRecords } from "@trunkline/ports";
import type { SimulatedProcess } from "../cluster/cluster.ts";

/** Called with the arguments of a write before the write returns. */
export type Watched = { readonly [K in keyof Parts]?: (...written: Parameters<Parts[K]>) => void };
type Parts = Intents &
  DiskRecords &
  Pick<Journal, "addMove" | "append" | "addReport" | "putCarried"> &
  Pick<TaskRecords, "put" | "markCancelled">;

/**
 * Finds writes that change one part of a host's record. Use one function for all processes of a run.
 * @returns the function, which returns the part's new value, or undefined if the part is unchanged.
 */
export function changesIn<Part extends "standby" | "failure">(part: Part): (record: HostRecord) => HostRecord[Part] {
  const last = new Map<HostName, string>();
  return (record) => {
    const text = JSON.stringify(record[part] ?? null);
    if (text === last.get(record.host)) return undefined;
    last.set(record.host, text);
    return record[part];
  };
}

export function storeOfProcess(store: Store, process: SimulatedProcess, watched: Watched): Store {
  return storeWith(store, {
    journal: whileAlive(store.journal, process, watched),
    intents: whileAlive(store.intents, process, watched),
    definitions: whileAlive(store.definitions, process),
    disks: whileAlive(store.disks, process, watched),
    tasks: whileAlive(store.tasks, process, watched),
    loads: whileAlive(store.loads, process),
    audit: whileAlive(store.audit, process),
    close: async () => undefined,
  });
}

function whileAlive<T extends object>(
  part: T,
  process: SimulatedProcess,
  watched: Readonly<Partial<Record<string, (...written: never) => void>>> = {},
): T {
  return new Proxy(part, {
    get(target, name) {
      const own: unknown = Reflect.get(target, name);
      if (typeof own !== "function") return own;
      return async (...args: readonly unknown[]): Promise<unknown> => {
        if (!process.isAlive) return await process.whileAlive(Promise.resolve());
        const result: unknown = await process.whileAlive(Promise.resolve(Reflect.apply(own, target, args)));
        watched[String(name)]?.(...(args as never));
        return await process.whileAlive(Promise.resolve(result));
      };
    },
  });
}
