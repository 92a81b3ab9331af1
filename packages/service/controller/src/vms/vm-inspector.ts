/** Reads the details and addresses of VMs, and opens their consoles. */
import { TrunklineError } from "@trunkline/model";
import type {
  ConsoleKind,
  HostName,
  Snapshot,
  VmDetails,
  VmId,
  SizedDisk,
  VmDescription,
  VmDisk,
} from "@trunkline/model";
import { freeMemoryOf } from "../facts/host/free-memory.ts";
import type { VmConsoleLine, World } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { Failover } from "../failover/failover.ts";
import { GuestAddressCache } from "../hosts/guest-address-cache.ts";
import { guestByAddress } from "../facts/network/guest-by-address.ts";
import { readDiskSizes } from "../facts/disks/stalled-storage.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { activeCopy, refuseManagedVm } from "./find-copy.ts";

export interface VmInspectorOptions {
  readonly world: InformedWorld;
  readonly cluster: ClusterView;
  readonly snapshot: () => Snapshot;
  readonly failover: Pick<Failover, "autostarts">;
}

export class VmInspector {
  readonly #options: VmInspectorOptions;
  readonly #addresses: GuestAddressCache;

  constructor(options: VmInspectorOptions) {
    this.#options = options;
    this.#addresses = new GuestAddressCache(options.world);
  }

  watchAddresses(signal: AbortSignal): void {
    void this.#addresses.watch(this.#options.snapshot, signal);
  }

  addresses(): ReadonlyMap<VmId, readonly string[]> {
    return this.#addresses.known();
  }

  async lookUpAddress(address: string, signal: AbortSignal): Promise<void> {
    const { world, snapshot } = this.#options;
    const isKnown = (): boolean =>
      [...this.#addresses.known().values()].some((addresses) => addresses.includes(address));
    const seen = snapshot();
    if (!isKnown()) await this.#addresses.round(seen, signal);
    if (isKnown() || signal.aborted) return;
    const found = await guestByAddress(world, seen, address, signal);
    if (found === undefined) return;
    this.#addresses.learn(found.id, found.host, [...(this.#addresses.known().get(found.id) ?? []), address]);
  }

  async details(vm: VmId, signal: AbortSignal): Promise<VmDetails> {
    await this.#options.cluster.observe(signal);
    refuseManagedVm(this.#options.world, vm, "its disks and devices");
    const { name, host } = activeCopy(this.#options.snapshot(), vm, "stopped");
    const details = await gatherVmDetails(this.#options.world, host, vm, signal);
    if (details !== undefined) {
      this.#addresses.learn(vm, host, details.addresses);
      return (await this.#options.failover.autostarts.has(vm)) ? { ...details, isAutostarted: true } : details;
    }
    throw new TrunklineError("vm.unknown", `${name} is no longer on ${host}`);
  }

  async openConsole(vm: VmId, kind: ConsoleKind, signal: AbortSignal): Promise<VmConsoleLine> {
    refuseManagedVm(this.#options.world, vm, "its console");
    const { name, host } = activeCopy(this.#options.snapshot(), vm, "refused");
    const line = await this.#options.world.hypervisor(host).openConsole(vm, kind, signal);
    if (line !== undefined) return line;
    const what = kind === "vnc" ? "VNC screen" : "serial port";
    throw new TrunklineError("console.none", `${name} has no ${what}`);
  }
}

/** Reads the details of a VM. Failed queries leave their fields empty. */
async function gatherVmDetails(
  world: World,
  host: HostName,
  vm: VmId,
  signal: AbortSignal,
): Promise<VmDetails | undefined> {
  const hypervisor = world.hypervisor(host);
  const description = await hypervisor.describeVm(vm, signal);
  if (description === undefined) return undefined;
  const targets = description.disks.filter(({ backing }) => backing.kind !== "empty").map(({ target }) => target);
  const [sizes, addresses, stored, system, freeMemory] = await Promise.all([
    readDiskSizes(world, { host, vm: description, targets, isOptional: true }, signal).catch(() => undefined),
    hypervisor.guestAddresses(vm, signal).catch(() => []),
    hypervisor.storedDefinition(vm, signal).catch(() => undefined),
    hypervisor.guestSystem?.(vm, signal).catch(() => undefined),
    freeMemoryOf(hypervisor, description, signal),
  ]);
  signal.throwIfAborted();
  const sized = (disk: VmDisk): SizedDisk => {
    const size = sizes?.find(({ target }) => target === disk.target);
    return { ...disk, capacityBytes: size?.capacityBytes ?? null, allocatedBytes: size?.allocatedBytes ?? null };
  };
  return {
    id: vm,
    name: description.name,
    host: hypervisor.host,
    guestSystem: system ?? null,
    arch: description.arch,
    machine: description.machine,
    firmware: description.firmwarePath === undefined && stored?.uefiVariables === undefined ? "BIOS" : "UEFI",
    cpuModel: description.cpuModel ?? null,
    disks: description.disks.map(sized),
    nics: description.nics,
    addresses: [...new Set(addresses)],
    isAutostarted: stored?.isAutostarted ?? null,
    consoles: consolesOf(description),
    ...(freeMemory !== undefined && { freeMemory }),
    snapshotCount: description.snapshotCount,
  };
}

function consolesOf({ needs }: VmDescription): readonly ConsoleKind[] {
  const hasScreen = needs?.consoles.some(({ kind }) => kind === "vnc") ?? false;
  return [...(hasScreen ? (["vnc"] as const) : []), ...(needs?.hasSerialPort === true ? (["serial"] as const) : [])];
}
