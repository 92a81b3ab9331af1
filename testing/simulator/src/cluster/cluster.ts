/**
 * A simulated cluster of libvirt hosts with VMs, links and switches. Tests can cause faults, and the ledger detects
 * violations. Controllers access the cluster through `connect`.
 */
import { assert, defined, hostName } from "@trunkline/model";
import type { Inventory, VmId } from "@trunkline/model";
import type { Clock, World } from "@trunkline/ports";
import { SeededRandom } from "../clock/seeded-random.ts";
import { timersOn } from "../clock/timers.ts";
import { LayerTwo } from "../network/layer-two.ts";
import type { Backup, Link } from "../network/layer-two.ts";
import { Wire } from "../network/wire.ts";
import type { FaultHooks } from "../process/faults.ts";
import { removeVolume } from "../process/disk-operations.ts";
import { ProcessLife } from "../process/process.ts";
import type { ProbeView } from "../process/probe.ts";
import { simulatedWorld } from "../process/world.ts";
import type { ClusterView } from "../process/world.ts";
import { migrationOf } from "../transfer/migration.ts";
import type { SharedState } from "../host/shared-state.ts";
import { imageRefOf } from "../host/ceph.ts";
import { switchTo } from "../host/disk-copy.ts";
import { describedData, noDescriptions } from "../host/descriptions.ts";
import type { Descriptions } from "../host/descriptions.ts";
import { Host } from "../host/host.ts";
import type { Copy } from "../host/host.ts";
import { HostPackages } from "../host/packages.ts";
import { PowerSupply } from "../host/power-supply.ts";
import { DiskLedger } from "../host/disk-ledger.ts";
import { Ledger } from "../host/ledger.ts";
import type { Violation } from "../host/ledger.ts";
import { bytesOf } from "../host/spec.ts";
import type { VmSpec } from "../host/spec.ts";
import { Storage } from "../host/storage.ts";
import { Outsider } from "./outsider.ts";
import type { ClusterSpec } from "./spec.ts";
import { firstDisk, vmOf } from "../host/vm.ts";
import type { Vm } from "../host/vm.ts";

function inventoryOf(spec: ClusterSpec, hosts: readonly Host[]): Inventory {
  const unlisted = new Set(hosts.filter((host) => host.spec.isUnlisted === true).map(({ name }) => name));
  const links = (spec.links ?? []).filter(({ a, b }) => !unlisted.has(a.device) && !unlisted.has(b.device));
  return {
    hosts: hosts
      .filter(({ name }) => !unlisted.has(name))
      .map(({ name, uri, spec: { bridges, names, migration, moveBudget, hasNoShell } }) => ({
        name: hostName(name),
        uri,
        peerUri: uri,
        ...(hasNoShell === true ? {} : { shell: ["sim", name] }),
        ...(names === undefined ? {} : { names }),
        virtualSwitch: accessOf(name, bridges?.[0]?.name ?? defaultBridge),
        migration,
        moveBudget,
      })),
    switches: (spec.switches ?? []).map(({ name }) => ({ name, ...accessOf(name, defaultBridge) })),
    links: links.map(({ a, b, capacityBps, moveBudget }) => ({
      a,
      b,
      capacityBps,
      moveBudget,
    })),
    probes: (spec.probes ?? []).map(({ name, at, vlan }) => ({ name, shell: ["sim", name], attachedTo: at, vlan })),
    services: spec.vms.flatMap(({ name, service }) => (service === undefined ? [] : [{ vm: name, ...service }])),
  };
}

const accessOf = (device: string, bridge: string) => ({
  bridge,
  ovsdb: `unix:/sim/${device}/db.sock`,
  control: `unix:/sim/${device}/ctl`,
});

const defaultBridge = "br0";

export interface ClusterOptions extends ClusterSpec {
  readonly seed: number;
  readonly clock: Clock;
}

export interface SimulatedProcess {
  readonly name: string;
  readonly world: World;
  readonly isAlive: boolean;
  kill(): void;
  /** Wraps a promise of this process, for example of its store. After `kill`, the returned promise never settles. */
  whileAlive<T>(work: Promise<T>): Promise<T>;
}

export class SimulatedCluster {
  readonly hooks: FaultHooks = {};
  readonly outsider: Outsider;
  readonly inventory: ClusterView["inventory"];
  readonly #clock: Clock;
  #clockErrorMs = 0;
  readonly #shared: SharedState;
  readonly #spec: ClusterSpec;
  readonly #hosts = new Map<string, Host>();
  readonly #supplies = new Map<string, PowerSupply>();
  readonly #packages = new Map<string, HostPackages>();
  readonly #ids = new Map<string, VmId>();
  readonly #uris = new Map<string, Host>();
  readonly #described = new Map<VmId, Descriptions>();

  constructor({ seed, clock, ...spec }: ClusterOptions) {
    const timers = timersOn(clock);
    const wire = new Wire(timers);
    const network = new LayerTwo(wire);
    const random = new SeededRandom(seed);
    const ledger = new Ledger(() => timers.nowMs());
    this.#clock = clock;
    this.#spec = spec;
    this.#shared = {
      locksFiles: spec.locksFiles === true,
      timers,
      random,
      wire,
      network,
      ledger,
      disks: new DiskLedger(() => timers.nowMs(), ledger),
      storage: new Storage(spec.poolBytes),
      peers: new Set(),
      vms: new Map(),
    };
    for (const host of spec.hosts) {
      const built = new Host(this.#shared, host);
      this.#hosts.set(host.name, built);
      this.#supplies.set(host.name, new PowerSupply(built, host.bootMs));
      this.#packages.set(host.name, new HostPackages(built, host.updates));
      for (const uri of [built.uri, ...(host.aliases ?? [])]) this.#uris.set(uri, built);
      const bridges = host.bridges ?? [{ name: defaultBridge, uplinks: [{ name: "up0", vlans: everyVlan }] }];
      network.addDevice(
        host.name,
        bridges.map(({ uplinks, ...bridge }) => ({ ...bridge, ports: uplinks })),
      );
    }
    for (const device of spec.switches ?? [])
      network.addDevice(device.name, [{ name: defaultBridge, ports: device.ports }]);
    for (const { a, b, rateBps } of spec.links ?? []) network.addLink(a, b, rateBps);
    network.clientsAt = spec.probes?.[0]?.at.device ?? spec.switches?.[0]?.name;
    for (const vm of spec.vms) {
      const built = vmOf(vm, random);
      assert(!this.#ids.has(vm.name), `the name ${vm.name} is given to one VM`);
      this.#ids.set(vm.name, built.id);
      this.#shared.vms.set(built.id, built);
      this.#shared.ledger.open(built.id, built.name);
      const host = this.host(vm.host);
      this.#makeDisks(vm, built);
      if (built.persistent) host.define(built);
      if (vm.isStopped !== true) host.bootWithHost(built);
      const described = describedData(vm.snapshots ?? 0, vm.checkpoints ?? 0);
      this.#described.set(built.id, described);
      host.descriptions.set(built.id, described);
      const image = this.#shared.storage.find(host.spec, built.disks.get(firstDisk)?.path ?? "");
      if (image !== undefined && described.snapshots.length > 0)
        image.snapshots = described.snapshots.map(({ name }) => name);
    }
    this.outsider = new Outsider(this);
    this.inventory = inventoryOf(spec, [...this.#hosts.values()]);
  }

  /** Steps the time of day on the machines of all controllers, also of later ones. Their monotonic time stays. */
  stepClock(ms: number): void {
    this.#clockErrorMs += ms;
  }

  connect(name: string): SimulatedProcess {
    const life = new ProcessLife(name, this.hooks, this.#clock, () => this.#clockErrorMs);
    const world = simulatedWorld(life, this.#shared.random.fork(), {
      inventory: this.inventory,
      network: this.#shared.network,
      fabric: this.#spec.fabric,
      hostAt: (uri) => this.#uris.get(uri),
      hosts: () => [...this.#hosts.values()],
      probeView: (point) => this.#probeView(point),
      supplyOf: (host) => this.supply(host),
      packagesOf: (host) => this.packages(host),
    });
    return {
      name,
      world,
      get isAlive() {
        return life.isAlive;
      },
      kill: () => {
        life.die();
      },
      whileAlive: async (work) => await life.whileAlive(work),
    };
  }

  host(name: string): Host {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`the cluster has no host ${name}`);
    return host;
  }

  supply(host: string): PowerSupply {
    const supply = this.#supplies.get(host);
    if (supply === undefined) throw new Error(`the cluster has no host ${host}`);
    return supply;
  }

  /** @param name the VM's ID, or its name. Of several VMs with one name, the oldest is meant. */
  vm(name: string): Vm {
    const { vms } = this.#shared;
    const id = this.#ids.get(name) ?? (name as VmId);
    const vm = vms.get(id) ?? this.vms.find((candidate) => candidate.name === name);
    if (vm === undefined) throw new Error(`the cluster has no VM ${name}`);
    return vm;
  }

  packages(host: string): HostPackages {
    const packages = this.#packages.get(host);
    if (packages === undefined) throw new Error(`the cluster has no host ${host}`);
    return packages;
  }

  get hosts(): readonly Host[] {
    return [...this.#hosts.values()];
  }

  get vms(): readonly Vm[] {
    return [...this.#shared.vms.values()];
  }

  killDaemon(host: string): void {
    this.host(host).killDaemon();
  }

  startDaemon(host: string): void {
    this.host(host).startDaemon();
  }

  /** Cuts the host off from the storage of its lease, or connects it again. */
  cutLeases(name: string, isCut: boolean): void {
    const supply = this.supply(name);
    const { lease } = supply.host;
    if (!isCut) lease?.findStorage();
    else
      lease?.loseStorage(() => {
        supply.host.turnOff("off", `the watchdog of ${name} has reset the host`);
        supply.turnOn();
      });
  }

  hangDaemon(host: string): void {
    this.host(host).hangDaemon();
  }

  turnOff(host: string): void {
    this.host(host).turnOff("off", `${host} lost its power`);
  }

  turnOn(host: string): void {
    this.host(host).turnOn();
  }

  /** Cuts the host off from all controllers, or connects it again. Its VMs continue. */
  cutManagement(host: string, isCut: boolean): void {
    this.host(host).cutManagement(isCut);
  }

  /** libvirt 9.0 loses a running VM if its daemon is killed while it ends the copy of a disk. */
  loseEmulator(host: string, vm: string): void {
    const copy = this.#copy(host, vm);
    if (copy !== undefined) this.host(host).loseProcess(copy);
  }

  killEmulator(host: string, vm: string): void {
    const copy = this.host(host).processOf(this.vm(vm).id);
    if (copy !== undefined) this.host(host).end(copy, "QEMU died", { reason: "crashed", excuse: "its QEMU died" });
  }

  /** The guest hangs until it is reset. */
  hangGuest(host: string, vm: string): void {
    const copy = this.#copy(host, vm);
    if (copy !== undefined) copy.isHung = true;
  }

  setLink(a: string, b: string, isUp: boolean): void {
    const { network, peers } = this.#shared;
    const joins = ({ a: near, b: far }: Link): boolean =>
      (near.device === a && far.device === b) || (near.device === b && far.device === a);
    for (const link of network.links.filter(joins)) {
      network.setLink(link, isUp);
      for (const { copies } of this.#hosts.values())
        for (const copy of copies.values()) if (copy.job === "migration-out") migrationOf(copy)?.linkChanged(link);
    }
    for (const peer of peers) peer.mayBeSilent();
  }

  /** A silent switch answers no queries, but still forwards frames. */
  setSwitchSilent(device: string, isSilent: boolean): void {
    const found = this.#shared.network.devices.get(device);
    if (found !== undefined) found.isSilent = isSilent;
  }

  /** Changes the running transfer of the VM, as an operator can with QEMU's monitor. */
  postCopy(vm: string, what: "start" | "break" | "recover"): void {
    const { id } = this.vm(vm);
    const copies = this.hosts.map((host) => host.copies.get(id));
    const migration = migrationOf(copies.find((copy) => copy?.job === "migration-out"));
    if (what === "start") migration?.startPostCopy();
    else if (what === "break") migration?.breakPostCopy();
    else migration?.recoverPostCopy();
  }

  startVm(vm: string, host: string): void {
    this.host(host).boot(this.vm(vm));
  }

  /** Like `virsh start`. @returns why the host refuses; undefined if the VM runs. */
  tryStart(vm: string, name: string): string | undefined {
    const [host, found] = [this.host(name), this.vm(vm)];
    const refusal = host.answers
      ? host.startRefusal({ vm: found, disks: host.storedDisksOf(found) })
      : "libvirt does not answer";
    if (refusal === undefined) host.boot(found);
    return refusal;
  }

  stopVm(vm: string): void {
    for (const host of this.#hosts.values()) {
      const copy = this.#copy(host.name, vm);
      if (copy !== undefined)
        host.end(copy, "stopped by an operator", { reason: "destroyed", excuse: "an operator stopped it" });
    }
  }

  pauseVm(vm: string): void {
    for (const host of this.#hosts.values()) {
      const copy = this.#copy(host.name, vm);
      if (copy?.power === "running") host.pause(copy, "user");
    }
  }

  resumeVm(vm: string, host: string): void {
    const copy = this.#copy(host, vm);
    if (copy?.power === "paused") this.host(host).run(copy, "unpaused");
  }

  startBackup(host: string, rateBps: number): Backup {
    return this.#shared.network.startBackup(host, rateBps);
  }

  setCpuDemand(vm: string, threads: number): void {
    const found = this.vm(vm);
    for (const host of this.#hosts.values()) if (host.copies.has(found.id)) host.settleLoad();
    found.cpuDemand = Math.min(found.vcpus, Math.max(0, threads));
  }

  /**
   * Like `virsh blockcopy --pivot`: the VM and the definition on its host use a new file. The old file and definitions
   * on other hosts stay.
   */
  copyDisk(vm: string, path: string, target = firstDisk): void {
    const host = this.#switchImage(vm, target, path, "copy");
    host.emit({ kind: "disks-changed", vm: this.vm(vm).id, why: `its disk ${target} was copied or committed` });
  }

  /** Like `virsh snapshot-create-as --disk-only --no-metadata`, for which libvirt sends no event. */
  snapshotDisk(vm: string, path: string): void {
    this.#switchImage(vm, firstDisk, path, "overlay");
  }

  #switchImage(vm: string, target: string, path: string, kind: "copy" | "overlay"): Host {
    const { id } = this.vm(vm);
    const [host] = this.hosts.filter(({ copies }) => copies.has(id));
    const copy = host?.copies.get(id);
    const live = copy?.disks.get(target);
    if (host === undefined || copy === undefined || live?.image === undefined)
      throw new Error(`${vm} runs nowhere, or has no disk ${target}`);
    const { format, capacityBytes, heldBytes } = live.image;
    live.copy?.stop();
    const backing = kind === "overlay" ? live.ref.path : undefined;
    const image = this.#shared.storage.write(host.spec, path, "", { format, capacityBytes, heldBytes, backing });
    switchTo(copy, target, imageRefOf(path, format), image);
    host.recordSwitches(copy);
    return host;
  }

  /** Like `rm`: removes an image even if a VM uses it. */
  removeImage(host: string, path: string): void {
    removeVolume(this.host(host), path);
  }

  /** Images that no VM has open, and that no stored definition contains. */
  unusedImages(): readonly { readonly host: string | undefined; readonly path: string }[] {
    const { storage, disks } = this.#shared;
    return storage.all().filter(({ image }) => !disks.isUsed(image));
  }

  runningOn(vm: string): readonly string[] {
    const runs = (copy: Copy | undefined): boolean => copy?.memory.runningSinceMs !== undefined;
    return this.hosts.filter((host) => runs(host.processOf(this.vm(vm).id))).map((host) => host.name);
  }

  copiesOf(vm: string): readonly string[] {
    return this.hosts.flatMap((host) => {
      const copy = this.#copy(host.name, vm);
      return copy === undefined ? [] : [`${host.name} ${copy.power}/${copy.reason}`];
    });
  }

  /** Snapshots and checkpoints that the VM's host does not know, although the disks have their data. */
  lostDescriptions(vm: string): readonly string[] {
    const { id } = this.vm(vm);
    const running = this.hosts.filter(({ copies }) => copies.has(id));
    const places = running.length > 0 ? running : this.hosts.filter(({ definitions }) => definitions.has(id));
    const reported = ({ snapshots, checkpoints }: Descriptions): readonly string[] => [
      ...snapshots.map(
        ({ name, parent, isCurrent }) => `${name} of ${parent ?? "none"}${isCurrent ? ", current" : ""}`,
      ),
      ...checkpoints.map(({ name }) => name),
    ];
    return places.flatMap(({ name, descriptions }) => {
      const known = reported(descriptions.get(id) ?? noDescriptions);
      const lost = reported(this.#described.get(id) ?? noDescriptions).filter((one) => !known.includes(one));
      return lost.map((one) => `${one} on ${name}`);
    });
  }

  /** Also true while a target that answers again has not yet ended the incoming copy of a failed migration. */
  hasTransfer(): boolean {
    return this.hosts.some(({ copies }) => [...copies.values()].some(({ transfer }) => transfer !== undefined));
  }

  historyOf(vm: string): readonly string[] {
    return this.#shared.ledger.historyOf(this.vm(vm).id);
  }

  violations(): readonly Violation[] {
    return this.#shared.ledger.violations();
  }

  peaks(): Readonly<Record<string, { readonly in: number; readonly out: number }>> {
    return Object.fromEntries(this.hosts.map((host) => [host.name, { ...host.peak }]));
  }

  #makeDisks(spec: VmSpec, vm: Vm): void {
    const { host, strangersOn = [], oldDefinitionsOn = [] } = spec;
    const { storage, disks } = this.#shared;
    const elsewhere = (names: readonly string[]): readonly string[] => names.filter((name) => name !== host);
    for (const [target, { path, format }] of vm.disks) {
      if (storage.find(this.host(host).spec, path) !== undefined) continue;
      const { capacityMiB, heldMiB } = spec.disks?.find((disk) => disk.target === target) ?? {};
      const backing = vm.bases.get(target);
      if (backing !== undefined && storage.find(this.host(host).spec, backing) === undefined)
        storage.write(this.host(host).spec, backing, backing);
      const size = defined({
        format,
        backing,
        capacityBytes: capacityMiB && bytesOf(capacityMiB),
        heldBytes: heldMiB && bytesOf(heldMiB),
      });
      disks.setNewest(storage.write(this.host(host).spec, path, vm.diskNames.get(target) ?? "", size));
    }
    for (const path of Object.values(vm.stateFiles ?? {})) storage.writeState(this.host(host).spec, path, btoa(path));
    const firstPath = vm.disks.get(firstDisk)?.path ?? "";
    for (const name of elsewhere(strangersOn)) storage.write(this.host(name).spec, firstPath, `a stranger on ${name}`);
    for (const name of elsewhere(oldDefinitionsOn)) {
      const other = this.host(name);
      const path = `/srv/san/${vm.name}-old.qcow2`;
      storage.write(other.spec, path, `${vm.name} as it was`);
      other.define(vm, new Map([[firstDisk, { kind: "file", path, format: "qcow2" }]]));
    }
  }

  #copy(host: string, vm: string): Copy | undefined {
    return this.host(host).copies.get(this.vm(vm).id);
  }

  #probeView(point: string): ProbeView {
    const probe = this.#spec.probes?.find((candidate) => candidate.name === point);
    const { network, ledger } = this.#shared;
    return {
      ledger,
      vmAt: (address, echoPort) => {
        const found = this.#spec.vms.find(
          ({ service }) => service?.address === address && service.echoPort === echoPort,
        );
        return found && this.vm(found.name);
      },
      isReached: (vm) => {
        const [host] = this.runningOn(vm.name);
        if (host === undefined || probe === undefined) return false;
        if (!network.reaches(probe.at.device, host, probe.vlan)) return false;
        // The probe's switch must forward to the port that leads to the VM's current host.
        const entry = vm.nics
          .map((nic) => network.devices.get(probe.at.device)?.macs.get(`${nic.mac} ${probe.vlan}`))
          .find((found) => found !== undefined);
        return entry === undefined || this.#leadsTo(probe.at.device, entry.port, host);
      },
    };
  }

  #leadsTo(device: string, port: string, host: string): boolean {
    if (device === host) return true;
    const [first] = this.#shared.network.path(device, host, undefined)?.links ?? [];
    return [first?.a, first?.b].some((end) => end?.device === device && end.port === port);
  }
}

const everyVlan = { kind: "trunk", trunks: "all" } as const;
