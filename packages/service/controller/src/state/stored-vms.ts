/** Keeps the descriptions of the stored definitions in memory, so that plans judge each VM as it would start. */
import type { HostName, VmDescription, VmId, VmObservation } from "@trunkline/model";
import type { Definitions } from "@trunkline/ports";

export interface StoredVm {
  readonly readAt: string;
  readonly host: HostName;
  readonly description: VmDescription | undefined;
}

export class StoredVms {
  readonly #definitions: Pick<Definitions, "list" | "find">;
  #all: ReadonlyMap<VmId, StoredVm> = new Map();

  constructor(definitions: Pick<Definitions, "list" | "find">) {
    this.#definitions = definitions;
  }

  /** The same map until a definition changes. */
  get all(): ReadonlyMap<VmId, StoredVm> {
    return this.#all;
  }

  /** Reads only the definitions that have changed. */
  async read(): Promise<void> {
    const [before, entries] = [this.#all, await this.#definitions.list()];
    if (before.size === entries.length && entries.every(({ vm, readAt }) => before.get(vm)?.readAt === readAt)) return;
    const all = new Map<VmId, StoredVm>();
    for (const { vm, readAt } of entries) {
      const known = before.get(vm);
      const stored = known?.readAt === readAt ? known : await this.#definitions.find(vm);
      if (stored !== undefined) all.set(vm, { readAt, host: stored.host, description: stored.description });
    }
    this.#all = all;
  }

  /** Adds the memory of the stored definition if it differs. */
  withRestartSize(vm: VmObservation): VmObservation {
    const description = this.#all.get(vm.id)?.description;
    if (description === undefined) return vm;
    const { memoryMiB, needs } = description;
    const pageKiB = needs?.hugePageKiB;
    const hasSamePages =
      needs === undefined || pageKiB === (vm.hasHugePages === true ? (vm.hugePageKiB ?? 0) : undefined);
    if (hasSamePages && Math.abs(memoryMiB - vm.memoryMiB) < 1) return vm;
    const pages = hasSamePages
      ? { hasHugePages: vm.hasHugePages, hugePageKiB: vm.hugePageKiB }
      : { hasHugePages: pageKiB !== undefined, hugePageKiB: pageKiB === 0 ? undefined : pageKiB };
    return { ...vm, restartSize: { memoryMiB, ...pages } };
  }
}
