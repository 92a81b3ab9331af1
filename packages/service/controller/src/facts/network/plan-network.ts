/**
 * Shares the network state among all moves of a plan. One fabric contains all VMs of the plan, so that calculated paths are reused. Separate fabrics would
 * cost seconds in a large cluster.
 */
import type { Fabric } from "@trunkline/fabric";
import type { Known, MigrationNetworkFacts } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { HostFacts, HostName, Snapshot, VmDescription, VmId, VmObservation } from "@trunkline/model";
import type { InformedWorld, SettingsReadings } from "../../knowledge/knowledge.ts";
import { readEvpnTables } from "../../network/evpn-tables.ts";
import type { EvpnReading } from "../../network/evpn-tables.ts";
import { fabricNow, placementsOf } from "../../network/fabric-now.ts";
import type { Placements } from "../../network/fabric-now.ts";
import { readFabric } from "../../network/read-fabric.ts";
import type { FabricReading } from "../../network/read-fabric.ts";
import { readLinuxHosts } from "../../network/read-hosts.ts";
import type { HostReadings } from "../../network/read-hosts.ts";
import { tryRead } from "../../concurrency/try-read.ts";
import type { HostImages } from "../disks/host-images.ts";
import type { VmParts } from "../vm-parts.ts";
import { fewPerHost } from "../../concurrency/few-per-host.ts";

export interface PlanView {
  readonly reading: FabricReading;
  readonly document: Known<Fabric | undefined>;
  readonly fabric: Fabric;
  readonly described: ReadonlyMap<VmId, VmDescription>;
  /** The parts of VMs that the checks of this plan have read. */
  readonly parts?: Map<string, Promise<VmParts | undefined>>;
  /** The images of hosts that the checks of this plan have read. */
  readonly images?: Map<HostName, Promise<HostImages>>;
  readonly hosts?: Map<HostName, Promise<Known<HostFacts>>>;
  /** By source and target. */
  readonly paths?: Map<string, Promise<MigrationNetworkFacts>>;
  readonly settings?: SettingsReadings;
  readonly evpn: () => Promise<EvpnReading>;
}

interface DescribedVm {
  readonly vm: VmDescription;
  readonly host: HostName;
}

/** Returns the stored definition of a VM whose host does not answer. */
export type StoredVm = (vm: VmId) => Promise<VmDescription | undefined>;

export class PlanNetwork {
  readonly #world: InformedWorld;
  readonly #placements: Placements;
  readonly #down: ReadonlySet<string>;
  readonly #stored: StoredVm | undefined;
  readonly #asked = new Map<VmId, DescribedVm | undefined>();
  readonly #parts = new Map<string, Promise<VmParts | undefined>>();
  #reading: Promise<FabricReading> | undefined;
  #document: Promise<PlanView["document"]> | undefined;
  #hosts: Promise<HostReadings> | undefined;
  #view: PlanView | undefined;

  constructor(world: InformedWorld, snapshot: Snapshot, stored?: StoredVm) {
    this.#world = world;
    this.#stored = stored;
    this.#placements = placementsOf(snapshot);
    const down = snapshot.hosts.filter(({ reach }) => reach.kind === "unreachable");
    this.#down = new Set(down.map(({ name }) => name));
  }

  async reading(signal: AbortSignal): Promise<FabricReading> {
    return await (this.#reading ??= readFabric(this.#world, signal, { down: this.#down, freshAt: "all" }));
  }

  async at(vms: readonly VmObservation[], signal: AbortSignal): Promise<PlanView> {
    const unseen = new Map(vms.filter(({ id }) => !this.#asked.has(id)).map((vm) => [vm.id, vm]));
    if (this.#view !== undefined && unseen.size === 0) return this.#view;
    const [reading, linuxHosts, document] = await Promise.all([
      this.reading(signal),
      (this.#hosts ??= this.#readHosts(signal)),
      (this.#document ??= tryRead(this.#world.fabricDocument())),
      fewPerHost(
        [...unseen.values()],
        ({ host }) => host,
        async (vm) => void this.#asked.set(vm.id, await this.#describe(vm, signal)),
      ),
    ]);
    const described = [...this.#asked.values()].filter((one) => one !== undefined);
    const hosts = new Map<string, string>(described.map(({ vm, host }) => [vm.name, host]));
    const fabric = fabricNow({
      document: document.known ? document.value : undefined,
      inventory: this.#world.inventory,
      reading,
      placements: { ...this.#placements, get: (name) => hosts.get(name) ?? this.#placements.get(name) },
      vms: described.map(({ vm }) => vm),
      hosts: linuxHosts,
    });
    const macs = described.flatMap(({ vm }) => vm.nics.map(({ mac }) => mac));
    let evpnReading: Promise<EvpnReading> | undefined;
    const evpn = async (): Promise<EvpnReading> =>
      await (evpnReading ??= readEvpnTables(this.#world.evpnSwitches?.() ?? [], macs, signal));
    this.#view = {
      reading,
      document,
      fabric,
      described: new Map(described.map(({ vm }) => [vm.id, vm])),
      parts: this.#parts,
      images: this.#view?.images ?? new Map(),
      hosts: this.#view?.hosts ?? new Map(),
      paths: this.#view?.paths ?? new Map(),
      settings: this.#view?.settings ?? new Map(),
      evpn,
    };
    return this.#view;
  }

  async #readHosts(signal: AbortSignal): Promise<HostReadings> {
    const up = this.#world.inventory.hosts.map(({ name }) => name).filter((name) => !this.#down.has(name));
    return await readLinuxHosts(this.#world, up, await this.reading(signal), signal);
  }

  async #describe({ id, host, isLastSeen }: VmObservation, signal: AbortSignal): Promise<DescribedVm | undefined> {
    try {
      const vm = await (isLastSeen ? this.#stored?.(id) : this.#world.hypervisor(host).describeVm(id, signal));
      return vm === undefined ? undefined : { vm, host };
    } catch (error) {
      if (error instanceof TrunklineError) return undefined;
      throw error;
    }
  }
}
