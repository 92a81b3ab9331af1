/** Reads the NICs of all running and paused VMs for the fabric. Each call refreshes only some VMs of a large host. */
import type { PlacedVm } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { VmDescription, VmId, VmObservation } from "@trunkline/model";
import type { World } from "@trunkline/ports";

const limits = {
  /** Maximum number of known VMs of one host that a call reads again, oldest first. Each costs five calls to libvirt. */
  refreshedVms: { many: 20, few: 2, none: 0 },
  /** Time limit for the VMs of one host. A command waits longer for the whole answer. */
  hostMs: 45_000,
} as const;

export interface ActiveVms {
  readonly vms: readonly VmDescription[];
  readonly placed: readonly PlacedVm[];
  /** The host of each VM by its name. */
  readonly hosts: ReadonlyMap<string, string>;
  /** Hosts with VMs that could not be read, and the reason. */
  readonly silent: ReadonlyMap<string, string>;
}

type SeenVm = Pick<VmObservation, "id" | "name" | "host" | "macs" | "power" | "isLastSeen">;

interface Cached {
  readonly description: VmDescription;
  readonly place: string;
  readonly readAtMs: number;
}

const placeOf = ({ name, host, macs }: SeenVm): string => [name, host, ...macs].join(" ");

export class VmDescriptions {
  readonly #world: World;
  #cached = new Map<VmId, Cached>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Makes the next call read the VM again. */
  outdate(vm: VmId): void {
    this.#cached.delete(vm);
  }

  async read(
    snapshot: { readonly vms: readonly SeenVm[] },
    signal: AbortSignal,
    refresh: keyof typeof limits.refreshedVms = "many",
  ): Promise<ActiveVms> {
    const refreshed = limits.refreshedVms[refresh];
    const inState = (state: string) => snapshot.vms.filter(({ power, isLastSeen }) => power === state && !isLastSeen);
    // A migrating VM has a paused copy on its target, which the running copy replaces here.
    const active = [...new Map([...inState("paused"), ...inState("running")].map((vm) => [vm.id, vm])).values()];
    const cached = new Map<VmId, Cached>();
    for (const vm of active) {
      const known = this.#cached.get(vm.id);
      if (known?.place === placeOf(vm)) cached.set(vm.id, known);
    }
    this.#cached = cached;
    const silent = new Map<string, string>();
    await Promise.all(
      [...Map.groupBy(active, ({ host }) => host)].map(async ([host, vms]) => {
        const deadline = AbortSignal.any([signal, this.#world.clock.deadline(limits.hostMs)]);
        const ageOf = ({ id }: SeenVm): number => cached.get(id)?.readAtMs ?? 0;
        const known = vms.filter(({ id }) => cached.has(id)).toSorted((left, right) => ageOf(left) - ageOf(right));
        for (const vm of [...vms.filter(({ id }) => !cached.has(id)), ...known.slice(0, refreshed)])
          try {
            const description = await this.#world.hypervisor(host).describeVm(vm.id, deadline);
            if (description !== undefined)
              cached.set(vm.id, { description, place: placeOf(vm), readAtMs: this.#world.clock.nowMs() });
          } catch (error) {
            if (!cached.has(vm.id)) silent.set(host, `the NICs of ${vm.name} are unknown: ${messageOf(error)}`);
            if (deadline.aborted) break;
          }
      }),
    );
    const hosts = new Map(active.map(({ name, host }) => [name, host]));
    const placed = active.flatMap(({ id, host }) => {
      const vm = cached.get(id)?.description;
      return vm === undefined ? [] : [{ vm, host }];
    });
    return { vms: [...cached.values()].map(({ description }) => description), placed, hosts, silent };
  }
}
