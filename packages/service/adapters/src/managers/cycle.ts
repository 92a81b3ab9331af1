/** Parts of a reading that both products share. */
import { createHash } from "node:crypto";
import { setMaxListeners } from "node:events";
import { vmId } from "@trunkline/model";
import type { ManagedVm, VmId } from "@trunkline/model";
import { unlessAborted } from "@trunkline/ports";
import { managerLimits } from "./limits.ts";

/** Runs readings one after the other, because each one continues the previous one. */
export class ReadQueue {
  #last: Promise<unknown> = Promise.resolve();

  /** @param read gets a signal that also ends its remaining requests when it fails. */
  async run<T>(signal: AbortSignal, read: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const work = this.#last.then(async () => {
      signal.throwIfAborted();
      const own = new AbortController();
      setMaxListeners(0, own.signal);
      const onAbort = (): void => own.abort(signal.reason);
      signal.addEventListener("abort", onAbort, { once: true });
      try {
        return await read(own.signal);
      } finally {
        signal.removeEventListener("abort", onAbort);
        own.abort();
      }
    });
    this.#last = work.catch(() => undefined);
    return await unlessAborted(work, signal);
  }
}

export async function inParallel<Item>(items: readonly Item[], work: (item: Item) => Promise<void>): Promise<void> {
  const queue = items.values();
  const worker = async (): Promise<void> => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: Math.min(items.length, managerLimits.parallelRequests) }, worker));
}

/** Sorts the VMs by name. Both products allow equal names, but commands and the fabric identify a VM by its name. */
export function withUniqueNames(vms: readonly ManagedVm[]): readonly ManagedVm[] {
  const byName = Map.groupBy(vms, ({ name }) => name);
  const named = vms.map((vm) => {
    if (byName.get(vm.name)?.length === 1) return vm;
    let name = `${vm.name}-${vm.key}`;
    while (byName.has(name)) name = `${name}-${vm.key}`;
    return { ...vm, name };
  });
  return named.sort((left, right) => (left.name < right.name ? -1 : 1));
}

/** Returns a UUID of version 8 (RFC 9562) that depends only on the name. */
export function derivedId(name: string): VmId {
  const hex = createHash("sha256").update(name).digest("hex");
  return vmId(`${hex.slice(0, 12)}8${hex.slice(13, 16)}8${hex.slice(17, 32)}`);
}

export const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20);
