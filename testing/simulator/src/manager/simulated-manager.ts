/**
 * A cluster of Proxmox VE behind the `Manager` port. It has only faults that Proxmox's own services have shown. Like
 * Proxmox VE, it migrates a VM to any node, whatever the network allows.
 */
import { TrunklineError, hostName, vmId } from "@trunkline/model";
import type {
  HostName,
  ManagedHost,
  ManagedRule,
  ManagedVm,
  ManagerLogin,
  ManagerReading,
  VmPlace,
} from "@trunkline/model";
import type {
  AddedManager,
  ManagedMove,
  Manager,
  ManagerRegistry,
  ManagerTask,
  Managers,
  MigrationStart,
} from "@trunkline/ports";
import type { VirtualClock } from "../clock/virtual-clock.ts";
import type { SimulatedProcess } from "../cluster/cluster.ts";
import type { CallName } from "../process/faults.ts";

/**
 * `refused`: the request gets an error. `fails`: the target's QEMU ends. `killed`: the task dies and leaves its lock.
 * `ha-idle`: the HA manager accepts the request and never begins. `ha-returns`: it moves the VM straight back.
 */
export type ManagerFault = "refused" | "fails" | "killed" | "ha-idle" | "ha-returns";

export interface ManagerSpec {
  readonly hosts: readonly string[];
  /** Each VM has one NIC with this tag on the VLAN-aware bridge `vmbr0`, whose uplink is `eno1`. */
  readonly vms: readonly {
    readonly name: string;
    readonly host: string;
    readonly tag: number;
    readonly isHaManaged?: boolean;
    /** Size of a disk on the storage `local`. */
    readonly localBytes?: number;
    readonly replicatedTo?: string;
  }[];
  /** Names of HA guests in a positive resource affinity. */
  readonly together?: readonly string[];
  /** The VLANs that the uplink of a node carries. Default: all. */
  readonly trunks?: Readonly<Record<string, readonly number[]>>;
  /** Size of the storage `local` of a node. Default: 1 TiB. */
  readonly storageBytes?: Readonly<Record<string, number>>;
}

export interface SimulatedTask {
  readonly id: string;
  readonly vm: string;
  readonly source: HostName;
  readonly target: HostName;
  readonly user: string;
  /** The last mark of the VM before the task. */
  readonly mark: string | undefined;
  /** The task whose VM this one follows. */
  readonly leader: SimulatedTask | undefined;
  readonly rateBps: number | undefined;
  state: ManagerTask["state"];
  copyEndsMs: number;
  error?: string;
  hasMoved: boolean;
}

const times = {
  callMs: 30,
  silentMs: 10_000,
  copyMs: 8_000,
  /** A cancellation in this last part of the copy comes too late. */
  switchOverMs: 1_500,
  haBeginMs: 15_000,
  lockMs: 5_000,
} as const;

export const simulatedManagerUrl = "https://pve.example.org:8006";
const ownUser = "trunkline@pve!controller";
const memoryMiB = 1_024;

type Vm = { -readonly [Field in keyof ManagedVm]: ManagedVm[Field] };

export class SimulatedManager {
  readonly tasks: SimulatedTask[] = [];
  /** The fault of the next migration of each VM, by name. */
  readonly faults = new Map<string, ManagerFault>();
  readonly inMaintenance = new Set<string>();
  /** Nodes with an edit that adds all VLANs to the uplink, and was not applied. */
  readonly pendingEdits = new Set<string>();
  rules: readonly ManagedRule[] = [];
  isSilent = false;
  hasQuorum = true;
  /** Returns true if the request or its answer is lost. */
  onCall: (process: string, name: CallName, when: "before" | "after") => boolean = () => false;
  readonly #clock: VirtualClock;
  readonly #spec: ManagerSpec;
  readonly #hosts: readonly HostName[];
  readonly #vms: readonly Vm[];
  readonly #marks = new Map<string, string>();
  readonly #added = memoryRegistry();
  #markCount = 0;

  constructor(spec: ManagerSpec, clock: VirtualClock) {
    const { hosts, vms, together } = spec;
    this.#spec = spec;
    this.#clock = clock;
    this.#hosts = hosts.map(hostName);
    this.#vms = vms.map(({ name, host, tag, isHaManaged = false, localBytes: bytes, replicatedTo }, at): Vm => {
      const mac = `bc:24:11:00:${[at >> 8, at & 255].map((byte) => byte.toString(16).padStart(2, "0")).join(":")}`;
      return {
        id: vmId(String(at + 1).padStart(32, "a")),
        key: String(100 + at),
        name,
        host: hostName(host),
        power: "running",
        vcpus: 2,
        memoryMiB,
        cpuUsedRatio: 0.1,
        memoryInUseMiB: memoryMiB / 2,
        nics: [{ name: "net0", mac, network: "vmbr0", tag, isConnected: true, addresses: [] }],
        isHaManaged,
        ...(bytes !== undefined && {
          disks: [{ name: "scsi0", storage: "local", bytes, isReplicable: true, isLinkedClone: false }],
        }),
        ...(replicatedTo !== undefined && { replicas: [{ host: hostName(replicatedTo), isCurrent: true }] }),
      };
    });
    if (together !== undefined)
      this.rules = [
        {
          name: "pair",
          kind: "together",
          level: "must",
          vms: together.map((name) => this.vm(name).id),
          hosts: [],
          isEnabled: true,
        },
      ];
  }

  /** @param vm name or key. */
  vm(vm: string): Vm {
    const found = this.#vms.find(({ name, key }) => name === vm || key === vm);
    if (found === undefined) throw new Error(`the manager has no VM ${vm}`);
    return found;
  }

  /** Starts a migration as a user of the manager would. */
  migrate(name: string, target: string, user = "root@pam", rateBps?: number): MigrationStart {
    const start = this.#request(name, target, { user, rateBps });
    const [leader, { together = [] }] = [this.tasks.at(-1), this.#spec];
    if (start.kind === "started" && leader?.copyEndsMs !== 0 && together.includes(this.vm(name).name))
      for (const other of together)
        if (this.vm(other).key !== leader?.vm) this.#request(other, target, { user: "root@pam", leader });
    return start;
  }

  /** Space that the disks and replicas on a node leave. */
  freeBytes(node: string): number {
    const own = this.#vms.filter(
      ({ host, replicas = [] }) => host === node || replicas.some((one) => one.host === node),
    );
    return own.reduce((free, { disks }) => free - (disks?.[0]?.bytes ?? 0), this.#spec.storageBytes?.[node] ?? 2 ** 40);
  }

  #request(
    name: string,
    target: string,
    { user, rateBps, leader }: Pick<SimulatedTask, "user"> & Partial<SimulatedTask>,
  ): MigrationStart {
    const vm = this.vm(name);
    const fault = this.faults.get(vm.name);
    this.faults.delete(vm.name);
    const isRequested = this.tasks.some(
      (task) => task.vm === vm.key && task.state === "waiting" && task.copyEndsMs > 0,
    );
    if (vm.lock !== undefined || isRequested) return { kind: "refused", why: "VM is locked (migrate)" };
    if (!this.hasQuorum) return { kind: "refused", why: "cluster not ready - no quorum?" };
    if (fault === "refused" || vm.host === target) return { kind: "refused", why: "the migration is not possible" };
    const task: SimulatedTask = {
      id: `UPID:${vm.host}:${this.tasks.length + 1}`,
      vm: vm.key,
      source: vm.host,
      target: hostName(target),
      user,
      mark: this.#marks.get(vm.key),
      leader,
      rateBps: vm.isHaManaged ? undefined : rateBps,
      state: "waiting",
      copyEndsMs: vm.isHaManaged && fault === "ha-idle" ? 0 : Infinity,
      hasMoved: false,
    };
    this.tasks.push(task);
    if (!vm.isHaManaged) this.#copy(vm, task, fault);
    else if (fault !== "ha-idle")
      this.#clock.after(times.haBeginMs + (leader === undefined ? 0 : times.copyMs), () => this.#copy(vm, task, fault));
    return { kind: "started", task: task.id };
  }

  /** Returns the port for one controller process. All processes share the added managers. */
  connect(process: SimulatedProcess): Managers {
    const call = async <T>(name: CallName, signal: AbortSignal, answer: () => T): Promise<T> => {
      const { clock } = process.world;
      const lose = async (): Promise<never> => {
        await clock.sleep(times.silentMs, signal).catch(() => undefined);
        throw new TrunklineError("manager.unreachable", `${simulatedManagerUrl} does not answer`);
      };
      await clock.sleep(times.callMs, signal);
      if (this.onCall(process.name, name, "before") || this.isSilent || !process.isAlive) return await lose();
      const value = answer();
      if (this.onCall(process.name, name, "after")) return await lose();
      await clock.sleep(times.callMs, signal);
      return value;
    };
    const manager: Manager = {
      test: async (signal) => await call("manager-read", signal, () => ({ version, cluster })),
      read: async (signal) => await call("manager-read", signal, () => this.#reading()),
      locate: async (vm, signal) =>
        await call("manager-locate", signal, () => this.#place(vm)).catch((): VmPlace => ({
          kind: "unknown",
          why: `${simulatedManagerUrl} does not answer`,
        })),
      precheck: async ({ target }) => [
        { rule: "manager-check", severity: "pass", subject: target, message: `Proxmox VE allows ${target}` },
      ],
      migrations: {
        mark: async ({ vm }, signal) => await call("manager-mark", signal, () => this.#mark(vm)),
        start: async (move, rateBps, signal) => await call("manager-start", signal, () => this.#start(move, rateBps)),
        find: async ({ vm }, mark, signal) =>
          await call("manager-find", signal, () => this.#own(vm).find((task) => task.mark === mark)?.id),
        follow: async (task, signal) => await call("manager-follow", signal, () => this.#status(this.#task(task))),
        cancel: async (task, signal) => await call("manager-cancel", signal, () => this.#cancel(this.#task(task))),
      },
      close: async () => undefined,
    };
    return {
      registry: this.#added,
      connector: {
        identify: async (url, signal) =>
          await call(
            "manager-read",
            signal,
            () => ({ product: "proxmox", url, fingerprint: "", isSigned: true }) as const,
          ),
        open: () => manager,
        record: async () => {
          throw new TrunklineError("usage.invalid", "a simulated manager has no answers to record");
        },
      },
    };
  }

  /** Returns the tasks that Trunkline has started, for one VM or for all. */
  #own(vm?: string): readonly SimulatedTask[] {
    return this.tasks.filter((task) => task.user === ownUser && (vm === undefined || task.vm === vm));
  }

  get ownTasks(): readonly SimulatedTask[] {
    return this.#own();
  }

  #task(id: string): SimulatedTask {
    const task = this.tasks.find((one) => one.id === id);
    if (task === undefined) throw new TrunklineError("manager.failed", `there is no task ${id}`);
    return task;
  }

  #mark(vm: string): string {
    this.#markCount += 1;
    const mark = `mark ${this.#markCount}`;
    this.#marks.set(vm, mark);
    return mark;
  }

  #start({ vm, source, target, copiesDisks }: ManagedMove, rateBps: number | undefined): MigrationStart {
    if (this.vm(vm).host !== source) return { kind: "refused", why: `VM ${vm} does not exist on ${source}` };
    if (this.vm(vm).disks !== undefined && !this.vm(vm).isHaManaged && copiesDisks !== true)
      this.faults.set(this.vm(vm).name, "fails");
    return this.migrate(vm, target, ownUser, rateBps);
  }

  #copy(vm: Vm, task: SimulatedTask, fault: ManagerFault | undefined): void {
    const isBroken = fault === "fails" || fault === "killed";
    const ms = isBroken ? times.copyMs / 2 : times.copyMs;
    vm.lock = "migrate";
    task.state = "running";
    task.copyEndsMs = this.#clock.nowMs() + times.copyMs;
    this.#clock.after(ms, () => {
      if (task.state !== "running") return;
      if (isBroken) task.error = fault === "fails" ? "migration problems" : "unexpected status";
      this.#end(vm, task, !isBroken, fault === "killed" ? Infinity : 0);
      if (fault === "ha-returns" && vm.isHaManaged) this.migrate(vm.key, task.source);
    });
  }

  #end(vm: Vm, task: SimulatedTask, moves: boolean, lockMs: number): void {
    task.state = "ended";
    task.hasMoved = moves;
    // A replication job changes its direction.
    if (moves)
      vm.replicas &&= vm.replicas.map((one) => (one.host === task.target ? { ...one, host: task.source } : one));
    if (moves) vm.host = task.target;
    if (lockMs === 0) delete vm.lock;
    else if (Number.isFinite(lockMs)) this.#clock.after(lockMs, () => delete vm.lock);
  }

  #cancel(task: SimulatedTask): string | undefined {
    const vm = this.vm(task.vm);
    if (vm.isHaManaged) return "the task belongs to the HA manager";
    if (task.state !== "running") return undefined;
    const isLate = task.copyEndsMs - this.#clock.nowMs() < times.switchOverMs;
    task.error = isLate ? "unexpected status" : "migration problems";
    this.#end(vm, task, isLate, isLate ? times.lockMs : 0);
    return undefined;
  }

  #status({ vm, state, error, copyEndsMs, hasMoved }: SimulatedTask): ManagerTask {
    const totalBytes = memoryMiB * 2 ** 20;
    const done = state === "running" ? 1 - (copyEndsMs - this.#clock.nowMs()) / times.copyMs : Number(hasMoved);
    const figures = state === "waiting" ? {} : { totalBytes, transferredBytes: Math.round(totalBytes * done) };
    return { state, isHaManaged: this.vm(vm).isHaManaged, error, ...figures, ...(hasMoved && { downtimeMs: 31 }) };
  }

  #place(key: string): VmPlace {
    if (!this.hasQuorum) return { kind: "unknown", why: "the cluster has no quorum" };
    const { host, power, lock } = this.vm(key);
    return { kind: "present", host, power, lock };
  }

  #reading(): ManagerReading {
    const readAt = this.#clock.timestamp();
    const hostOf = (name: HostName): ManagedHost => ({
      name,
      ...(this.hasQuorum ? {} : { silent: "the cluster has no quorum" }),
      observedAt: readAt,
      isInMaintenance: this.inMaintenance.has(name),
      cpuThreads: 8,
      cpuUsedRatio:
        this.#vms.reduce((sum, vm) => sum + (vm.host === name ? (vm.cpuUsedRatio ?? 0) * vm.vcpus : 0), 0) / 8,
      memoryMiB: 16 * memoryMiB,
      memoryUsedMiB: this.#vms.reduce((sum, vm) => sum + (vm.host === name ? (vm.memoryInUseMiB ?? 0) : 0), 0),
      containerMemoryMiB: 0,
      storages: [{ name: "local", isShared: false, isAvailable: true, freeBytes: this.freeBytes(name) }],
      network: this.pendingEdits.has(name)
        ? { ...networkWith("all"), pendingChanges: "included" }
        : networkWith(this.#spec.trunks?.[name] ?? "all"),
    });
    const tasksIn = (wanted: SimulatedTask["state"]) =>
      this.tasks
        .filter(({ state }) => state === wanted)
        .map(({ id, vm, source, target, user }) => ({ task: id, vm: this.vm(vm).id, source, target, user }));
    return {
      product: "proxmox",
      version,
      cluster,
      readAt,
      hasQuorum: this.hasQuorum,
      isBalancing: false,
      hosts: this.#hosts.map(hostOf),
      vms: this.#vms.map((vm) => ({ ...vm })),
      rules: this.rules,
      migrations: tasksIn("running"),
      endedMigrations: tasksIn("ended"),
      peers: [],
      remarks: [],
    };
  }
}

const [version, cluster] = ["9.2.11", "pve"];

const networkWith = (trunks: readonly number[] | "all"): ManagedHost["network"] => ({
  uplinks: [{ name: "eno1", switch: "vmbr0", trunks, basis: "file" }],
  networks: [
    { name: "vmbr0", kind: "linux-bridge", switch: "vmbr0", vlan: 4095, defaultVlan: 0, active: ["eno1"], standby: [] },
  ],
});

function memoryRegistry(): ManagerRegistry {
  const entries = new Map<string, { readonly manager: AddedManager; readonly login: ManagerLogin }>();
  return {
    list: () => [...entries.values()].map(({ manager }) => manager),
    login: (name) => {
      const entry = entries.get(name);
      if (entry === undefined) throw new TrunklineError("manager.unknown", `there is no manager "${name}"`);
      return entry.login;
    },
    put: (manager, login) => void entries.set(manager.name, { manager, login }),
    remove: (name) => void entries.delete(name),
  };
}
