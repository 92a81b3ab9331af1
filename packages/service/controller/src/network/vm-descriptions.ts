/** Reads the NICs of all running and paused VMs for the fabric. Each call refreshes only some VMs of a large host. */
import type { PlacedVm } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { VmDescription, VmId, VmObservation } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { forEachHost } from "../concurrency/for-each-host.ts";
import { SharedWork } from "../concurrency/shared-work.ts";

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
  readonly #cached = new Map<VmId, Cached>();
  /** The latest question about each VM. An event removes it, so that its answer is not kept. */
  readonly #asked = new Map<VmId, symbol>();
  readonly #work = new SharedWork<Cached | undefined>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Makes the next call read the VM again. */
  outdate(vm: VmId): void {
    this.#cached.delete(vm);
    this.#asked.delete(vm);
  }

  async read(
    snapshot: { readonly vms: readonly SeenVm[] },
    signal: AbortSignal,
    refresh: keyof typeof limits.refreshedVms = "many",
  ): Promise<ActiveVms> {
    const { clock } = this.#world;
    const inState = (state: string) => snapshot.vms.filter(({ power, isLastSeen }) => power === state && !isLastSeen);
    // A migrating VM has a paused copy on its target, which the running copy replaces here.
    const active = [...new Map([...inState("paused"), ...inState("running")].map((vm) => [vm.id, vm])).values()];
    const found = new Map<VmId, Cached>();
    for (const vm of active) {
      const known = this.#known(vm);
      if (known !== undefined) found.set(vm.id, known);
    }
    for (const id of this.#cached.keys()) if (!found.has(id)) this.#cached.delete(id);
    const silent = new Map<string, string>();
    const byHost = Map.groupBy(active, ({ host }) => host);
    await forEachHost(byHost, async ([host, vms]) => {
      const ageOf = ({ id }: SeenVm): number => found.get(id)?.readAtMs ?? 0;
      const known = vms.filter(({ id }) => found.has(id)).toSorted((left, right) => ageOf(left) - ageOf(right));
      const due = [...vms.filter(({ id }) => !found.has(id)), ...known.slice(0, limits.refreshedVms[refresh])];
      if (due.length === 0) return;
      const deadline = AbortSignal.any([signal, clock.deadline(limits.hostMs)]);
      for (const vm of due)
        try {
          const read = await this.#newerThan(found.get(vm.id), vm, deadline);
          if (read !== undefined) found.set(vm.id, read);
        } catch (error) {
          if (!found.has(vm.id)) silent.set(host, `the NICs of ${vm.name} are unknown: ${messageOf(error)}`);
          if (deadline.aborted) break;
        }
    });
    const hosts = new Map(active.map(({ name, host }) => [name, host]));
    const placed = active.flatMap(({ id, host }) => {
      const vm = found.get(id)?.description;
      return vm === undefined ? [] : [{ vm, host }];
    });
    return { vms: [...found.values()].map(({ description }) => description), placed, hosts, silent };
  }

  #known(vm: SeenVm): Cached | undefined {
    const known = this.#cached.get(vm.id);
    return known?.place === placeOf(vm) ? known : undefined;
  }

  /** Concurrent calls lack the same VMs after a start, and ask for each only once. */
  async #newerThan(before: Cached | undefined, vm: SeenVm, signal: AbortSignal): Promise<Cached | undefined> {
    const read = async (wanted: AbortSignal): Promise<Cached | undefined> => {
      const known = this.#known(vm);
      return before === undefined && known !== undefined ? known : await this.#describe(vm, wanted);
    };
    return await this.#work.ask(`${vm.id} ${placeOf(vm)}`, read, signal);
  }

  async #describe(vm: SeenVm, signal: AbortSignal): Promise<Cached | undefined> {
    const question = Symbol(vm.name);
    this.#asked.set(vm.id, question);
    try {
      const description = await this.#world.hypervisor(vm.host).describeVm(vm.id, signal, "background");
      if (description === undefined) return undefined;
      const read = { description, place: placeOf(vm), readAtMs: this.#world.clock.nowMs() };
      if (this.#asked.get(vm.id) === question) this.#cached.set(vm.id, read);
      return read;
    } finally {
      if (this.#asked.get(vm.id) === question) this.#asked.delete(vm.id);
    }
  }
}
