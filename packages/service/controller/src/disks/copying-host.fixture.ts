/** Adds disk copies to simulated hosts, for one VM with the disk vda. Each call may fail as a test wants. */
import { basename, dirname } from "node:path";
import { known, unknown } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type {
  Clock,
  DiskCopyOrder,
  DiskImageRef,
  DiskPlaces,
  HostFiles,
  HostProcesses,
  Hypervisor,
  StoragePoolReading,
  World,
} from "@trunkline/ports";

const gib = 2 ** 30;
const pool = (name: string, files: ReadonlySet<string>, availableBytes: number): StoragePoolReading => ({
  name,
  type: "dir",
  path: `/srv/${name}`,
  isActive: true,
  capacityBytes: 100 * gib,
  availableBytes,
  volumes: [...files]
    .filter((path) => dirname(path) === `/srv/${name}`)
    .map((path) => ({ path, name: basename(path), format: "qcow2", capacityBytes: 4 * gib, allocatedBytes: gib })),
});

export class DiskScript {
  readonly calls: string[] = [];
  readonly files = new Set<string>();
  /** Files that libvirt does not list, as on NFS with root_squash. */
  readonly unlistedFiles = new Set<string>();
  /** The shell may look into the folders of the pools. */
  seesFolders = true;
  /** Another program has the images open. */
  isLocked = false;
  live: string;
  stored: string;
  isPaused = false;
  copyMs = 10_000;
  allocatedBytes = gib;
  availableBytes = 60 * gib;
  /** Duration of the guest's flushes from now on. */
  flushMs = 5;
  #flushes = { count: 1_000, totalMs: 5_000 };
  /** Errors by call. */
  readonly failing = new Map<string, string>();
  /** Share of the disk that the old image maps, with or without data. Undefined: the answer is late. */
  mappedShare: number | undefined = 0.25;
  /** libvirt reports that the VM is off, but its QEMU process runs. */
  isLost = false;
  listsProcesses = true;
  onCall: (name: string) => void = () => undefined;
  readonly #clock: Clock;
  #copy: { readonly order: DiskCopyOrder; readonly begunMs: number } | undefined;

  constructor(clock: Clock, path: string) {
    this.#clock = clock;
    this.live = path;
    this.stored = path;
    this.files.add(path);
  }

  get isCopying(): boolean {
    return this.#copy !== undefined;
  }

  endCopy(): void {
    this.#copy = undefined;
  }

  worldOf(world: World): World {
    const hypervisors = new Map<Hypervisor, Hypervisor>();
    return new Proxy(world, {
      get: (target, name) => {
        if (name === "files") return (host: HostName) => this.#filesOf(target.files(host));
        if (name === "processes") return (host: HostName) => this.#processesOf(target.processes(host));
        if (name !== "hypervisor") return Reflect.get(target, name) as unknown;
        return (host: Parameters<World["hypervisor"]>[0]) => {
          const inner = target.hypervisor(host);
          const outer = hypervisors.get(inner) ?? this.#hostOf(inner);
          hypervisors.set(inner, outer);
          return outer;
        };
      },
    });
  }

  #filesOf(inner: HostFiles | undefined): HostFiles | undefined {
    const asQemuUser: HostFiles["asQemuUser"] = {
      create: async ({ path }) => void this.unlistedFiles.add(path),
      remove: async (path) => void this.unlistedFiles.delete(path),
      exists: async (path) =>
        this.seesFolders ? known(this.files.has(path) || this.unlistedFiles.has(path)) : unknown("Permission denied"),
    };
    return (
      inner && {
        ...inner,
        asQemuUser,
        isLocked: async () => known(this.isLocked),
        mappedData: async () =>
          this.mappedShare === undefined
            ? unknown("no answer within 60000 ms")
            : known({ bytes: this.mappedShare * 4 * gib, ownBytes: 0, holeBytes: 0 }),
      }
    );
  }

  #processesOf(inner: HostProcesses | undefined): HostProcesses | undefined {
    const qemuPid: HostProcesses["qemuPid"] = async () =>
      this.listsProcesses ? known(this.isLost ? 4711 : undefined) : unknown("ps failed");
    return inner && { ...inner, qemuPid };
  }

  #hostOf(inner: Hypervisor): Hypervisor {
    const own: Partial<Hypervisor> = {
      storagePools: async () => ["san", "fast"].map((name) => pool(name, this.files, this.availableBytes)),
      diskSizes: async () => [
        { target: "vda", capacityBytes: 4 * gib, allocatedBytes: this.allocatedBytes, belowBytes: 0 },
      ],
      roomFor: async (path) => ({
        pool: path.split("/")[2] ?? "",
        capacityBytes: 100 * gib,
        availableBytes: this.availableBytes,
        hasFile: this.files.has(path),
        file: { capacityBytes: 4 * gib, allocatedBytes: 0 },
      }),
      createVolume: async ({ path }) => {
        this.#call("create-volume");
        this.files.add(path);
      },
      removeVolume: async (path) => {
        this.#call("remove-volume");
        this.files.delete(path);
      },
      startDiskCopy: async (order) => {
        this.#call("start-copy");
        this.#copy = { order, begunMs: this.#clock.nowMs() };
      },
      limitDiskCopy: async (_vm, _target, rateBps) => {
        this.#call(`limit ${rateBps}`);
      },
      diskFlushes: async () => {
        const { count, totalMs } = this.#flushes;
        this.#flushes = { count: count + 10, totalMs: totalMs + 10 * this.flushMs };
        return this.#flushes;
      },
      cancelDiskCopy: async () => {
        this.#call("cancel-copy");
        this.#copy = undefined;
      },
      switchDisk: async () => {
        this.#call("switch");
        if (this.#copy === undefined) throw new TrunklineError("host.failed", "no active block job");
        this.live = this.stored = this.#copy.order.to.path;
        this.#copy = undefined;
      },
      storeLiveDisk: async () => {
        this.#call("store-live");
        this.stored = this.live;
      },
      suspend: async () => {
        this.#call("suspend");
        this.isPaused = true;
      },
      resume: async () => {
        this.#call("resume");
        this.isPaused = false;
      },
      diskPlaces: async (_vm, target) => (target === "vda" ? this.#places() : undefined),
    };
    return new Proxy(inner, {
      get: (target, name) => {
        const found: unknown = name in own ? Reflect.get(own, name) : Reflect.get(target, name);
        return typeof found === "function" ? (found.bind(name in own ? own : target) as unknown) : found;
      },
    });
  }

  #places(): DiskPlaces {
    const image = (path: string): DiskImageRef => ({ kind: "file", path, format: "qcow2" });
    const { live, stored, copyMs } = this;
    if (this.isLost) return { power: "shutoff", live: undefined, stored: image(stored) };
    const common = { power: this.isPaused ? "paused" : "running", live: image(live), stored: image(stored) } as const;
    if (this.#copy === undefined) return common;
    const { order, begunMs } = this.#copy;
    const share = Math.min(1, (this.#clock.nowMs() - begunMs) / copyMs);
    const progress = { copiedBytes: share * 4 * gib, totalBytes: 4 * gib, isReady: share === 1 };
    return { ...common, copy: { to: order.to, ...progress } };
  }

  #call(name: string): void {
    this.calls.push(name);
    this.onCall(name);
    const message = this.failing.get(name);
    if (message !== undefined) throw new TrunklineError("host.failed", message);
  }
}
