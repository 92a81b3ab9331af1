/**
 * The state and the API of a stand-in for Proxmox VE. It has only behaviour that the recordings of Proxmox's own
 * services show; recordings.test.ts compares the two. Tests may change the public fields at any time.
 */
import type { ProxmoxExchange } from "./recording.ts";

type Fields = Readonly<Record<string, unknown>>;

export interface StandInNode {
  readonly name: string;
  readonly ip?: string;
  /** The entries of /nodes/NODE/network. Default: `vlanAwareBridge()`. */
  interfaces?: readonly Fields[];
  kernelBridges?: readonly Fields[];
  hasPendingChanges?: boolean;
  isInMaintenance?: boolean;
  /** `cut-off`: the cluster knows it. `hung`: the node still counts as online. */
  silence?: "cut-off" | "hung" | undefined;
  memoryMiB?: number;
}

export interface StandInVm {
  readonly vmid: number;
  name: string;
  node: string;
  /** Such as `virtio=BC:24:11:00:01:00,bridge=vmbr0,tag=10`. */
  nets: readonly string[];
  memoryMiB?: number;
  status?: string;
  isHaManaged?: boolean;
  readonly isContainer?: boolean;
  lock?: string | undefined;
  /** Further fields of its configuration, and of the answer to its preconditions. */
  config?: Fields;
  preconditions?: Fields;
}

export interface StandInMove {
  readonly vm: StandInVm;
  readonly source: string;
  readonly target: string;
  readonly bwlimit: number | undefined;
  /** Aborted when the task is cancelled. */
  readonly signal: AbortSignal;
  readonly log: (line: string) => void;
}

/**
 * `failed`: the VM stays, with an error. `cancelled`: it stays, and the task is killed. `killed`: it also keeps its
 * lock. `moved-and-killed`: the task is killed at the switch-over, so the VM is on the target and locked.
 */
export type StandInOutcome = "moved" | "failed" | "cancelled" | "killed" | "moved-and-killed";

export interface StandInSpec {
  readonly cluster?: string;
  readonly nodes: readonly StandInNode[];
  readonly vms: readonly StandInVm[];
  /** Carries a migration out, for example with libvirt. A rejection counts as `failed`. Default: `moved` at once. */
  readonly carryOut?: (move: StandInMove) => Promise<StandInOutcome>;
  /** Delays the HA manager between a request and its migration. */
  readonly beforeHa?: () => Promise<void>;
}

export type StandInAnswer = Pick<ProxmoxExchange, "status" | "reason" | "body">;

interface StandInTask {
  readonly fields: {
    readonly upid: string;
    readonly node: string;
    readonly type: string;
    readonly id: string;
  } & Fields;
  readonly user: string;
  readonly lines: string[];
  readonly cancel: AbortController;
  exitstatus?: string;
}

export const vlanAwareBridge = (vids = "2-4094", port = "eno1"): readonly Fields[] => [
  { iface: port, type: "eth", active: 1 },
  { iface: "vmbr0", type: "bridge", active: 1, bridge_ports: port, bridge_vlan_aware: 1, bridge_vids: vids },
];

const audit = ["Sys.Audit", "VM.Audit", "SDN.Audit"];
const ok = (data: unknown, more: Fields = {}): StandInAnswer => ({
  status: 200,
  reason: "OK",
  body: { data, ...more },
});
const refusal = (status: number, reason: string, more: Fields = {}): StandInAnswer => ({
  status,
  reason,
  body: { data: null, message: `${reason}\n`, ...more },
});
const forbidden = (path: string, privilege: string) => refusal(403, `Permission check failed (${path}, ${privilege})`);
const invalid = (name: string, why: string) =>
  refusal(400, "Parameter verification failed.", { errors: { [name]: why } });

export class StandInCluster {
  readonly name: string;
  readonly nodes: readonly StandInNode[];
  readonly vms: StandInVm[];
  carryOut: NonNullable<StandInSpec["carryOut"]>;
  beforeHa: NonNullable<StandInSpec["beforeHa"]>;
  /** Privileges on `/`, by user or token. */
  readonly privileges = new Map<string, readonly string[]>([
    ["trunkline@pve!read", audit],
    ["trunkline@pve!move", [...audit, "VM.Migrate"]],
    ["trunkline@pve!measure", ["Sys.Audit", "VM.Audit", "Sys.Modify"]],
    ["trunkline@pve!none", []],
    ["trunkline@pve", [...audit, "VM.Migrate"]],
  ]);
  /** The data of further calls, by path, such as `/cluster/ha/rules`. They replace the defaults. */
  readonly settings = new Map<string, unknown>([
    ["/version", { version: "9.2.11", release: "9.2" }],
    ["/cluster/options", {}],
    ["/cluster/sdn/zones", []],
    ["/cluster/sdn/vnets", []],
    ["/cluster/ha/rules", []],
  ]);
  readonly #tasks: StandInTask[] = [];
  readonly #running = new Set<Promise<void>>();

  constructor(spec: StandInSpec) {
    this.name = spec.cluster ?? "lab";
    this.nodes = spec.nodes.map((node) => ({ ...node }));
    this.vms = spec.vms.map((vm) => ({ ...vm }));
    this.carryOut = spec.carryOut ?? (async () => await Promise.resolve("moved"));
    this.beforeHa = spec.beforeHa ?? (async () => await Promise.resolve());
  }

  node(name: string): StandInNode {
    const node = this.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`the stand-in has no node ${name}`);
    return node;
  }

  vm(vmid: number): StandInVm {
    const vm = this.vms.find((one) => one.vmid === vmid);
    if (vm === undefined) throw new Error(`the stand-in has no VM ${vmid}`);
    return vm;
  }

  /** The number of migrations that were ever started. */
  get migrationCount(): number {
    return this.#tasks.filter(({ fields }) => fields.type === "qmigrate").length;
  }

  /** Migrates a VM as root, like an administrator in Proxmox's own pages. Resolves when the task has ended. */
  async migrate(vmid: number, target: string): Promise<void> {
    await this.#move(this.#newTask(this.vm(vmid), "qmigrate", "root@pam"), this.vm(vmid), target, undefined);
  }

  /** Resolves when all tasks that the API has started have ended. */
  async idle(): Promise<void> {
    await Promise.all(this.#running);
  }

  cancelAll(): void {
    for (const task of this.#tasks) task.cancel.abort();
  }

  /** @param asked the node that received the request. */
  answer(
    asked: string,
    user: string,
    { method, path, params }: Pick<ProxmoxExchange, "method" | "path" | "params">,
  ): StandInAnswer {
    const has = (privilege: string): boolean => this.privileges.get(user)?.includes(privilege) === true;
    const [, name, rest = ""] = /^\/nodes\/([^/]+)(.*)$/.exec(decodeURIComponent(path)) ?? [];
    if (name === undefined) return this.#ofCluster(asked, user, path, params);
    const node = this.nodes.find((one) => one.name === name);
    if (node === undefined) return refusal(500, `hostname lookup '${name}' failed`);
    if (node.silence === "hung" || !this.#reaches(asked, name))
      return { status: 595, reason: "No route to host", body: null };
    if (rest === "/network") {
      const visible = (node.interfaces ?? vlanAwareBridge()).filter(
        ({ type }) => has("SDN.Audit") || !/bridge$/i.test(String(type)),
      );
      return ok(visible, node.hasPendingChanges === true ? { changes: "--- /etc/network/interfaces\n" } : {});
    }
    if (rest === "/sdn/zones/localnetwork/bridges") return ok(node.kernelBridges ?? []);
    if (this.settings.has(path)) return ok(this.settings.get(path));
    if (rest.startsWith("/tasks")) return this.#ofTasks(name, user, method, rest, params);
    const [, vmid, action] = /^\/(?:qemu|lxc)\/(\d+)\/(.+)$/.exec(rest) ?? [];
    if (vmid === undefined) return refusal(501, `Method '${method} ${path}' not implemented`);
    const needed = action === "migrate" ? "VM.Migrate" : "VM.Audit";
    if (!has(needed)) return forbidden(`/vms/${vmid}`, needed);
    const vm = this.vms.find((one) => one.vmid === Number(vmid) && one.node === name);
    if (vm === undefined)
      return refusal(500, `Configuration file 'nodes/${name}/qemu-server/${vmid}.conf' does not exist`);
    const { nets, memoryMiB = 192, status = "running", lock } = vm;
    if (action === "config") {
      const nics = Object.fromEntries(nets.map((line, at) => [`net${at}`, line]));
      return ok({ name: vm.name, memory: String(memoryMiB), ...nics, ...vm.config });
    }
    if (action === "status/current")
      return ok({ status: status === "stopped" ? status : "running", qmpstatus: status, lock });
    return action === "migrate" ? this.#ofMigration(asked, user, vm, method, params) : refusal(501, "not implemented");
  }

  #reaches(asked: string, node: string): boolean {
    return asked === node || [asked, node].every((name) => this.node(name).silence !== "cut-off");
  }

  #hasQuorum(asked: string): boolean {
    return 2 * this.nodes.filter(({ name }) => this.#reaches(asked, name)).length > this.nodes.length;
  }

  #ofCluster(asked: string, user: string, path: string, params: ProxmoxExchange["params"]): StandInAnswer {
    const privileges = this.privileges.get(user) ?? [];
    if (path === "/access/permissions") {
      const granted = Object.fromEntries(privileges.map((privilege) => [privilege, 1]));
      const paths = privileges.length === 0 ? [] : ["/", "/nodes", "/vms", "/sdn", "/sdn/zones"];
      return ok(Object.fromEntries(paths.map((one) => [one, granted])));
    }
    if (path === "/cluster/resources") return ok(this.#resources(privileges.includes("VM.Audit"), params["type"]));
    if (path !== "/version" && !privileges.includes("Sys.Audit")) return forbidden("/", "Sys.Audit");
    if (this.settings.has(path)) return ok(this.settings.get(path));
    if (path === "/cluster/status") {
      const nodes = this.nodes.map(({ name, ip }) => ({
        type: "node",
        name,
        ip,
        online: Number(this.#reaches(asked, name)),
      }));
      return ok([{ type: "cluster", name: this.name, quorate: Number(this.#hasQuorum(asked)) }, ...nodes]);
    }
    if (path === "/cluster/ha/resources")
      return ok(
        this.vms.flatMap(({ vmid, isHaManaged }) =>
          isHaManaged === true ? [{ sid: `vm:${vmid}`, state: "started" }] : [],
        ),
      );
    if (path === "/cluster/ha/groups")
      return refusal(500, "cannot index groups: ha groups have been migrated to rules");
    return path === "/cluster/tasks"
      ? ok(this.#tasks.map(listed))
      : refusal(501, `Method 'GET ${path}' not implemented`);
  }

  /** A node that is cut off keeps its last values here. */
  #resources(seesVms: boolean, type: string | number | undefined): readonly Fields[] {
    const nodes = this.nodes.map(({ name, isInMaintenance, memoryMiB = 16_384 }) => ({
      type: "node",
      node: name,
      status: "online",
      hastate: isInMaintenance === true ? "maintenance" : "online",
      cpu: 0.1,
      maxcpu: 8,
      mem: 2 ** 30,
      maxmem: memoryMiB * 2 ** 20,
    }));
    const vms = this.vms.map(
      ({ vmid, name, node, status = "running", memoryMiB = 192, lock, isHaManaged, isContainer }) => ({
        type: isContainer === true ? "lxc" : "qemu",
        id: `${isContainer === true ? "lxc" : "qemu"}/${vmid}`,
        vmid,
        name,
        node,
        status,
        lock,
        hastate: isHaManaged === true ? "started" : undefined,
        template: 0,
        cpu: 0.05,
        maxcpu: 1,
        mem: memoryMiB * 2 ** 19,
        maxmem: memoryMiB * 2 ** 20,
        uptime: 60,
      }),
    );
    return [...(seesVms && type !== "node" ? vms : []), ...(type === "vm" ? [] : nodes)];
  }

  #ofTasks(node: string, user: string, method: string, rest: string, params: ProxmoxExchange["params"]): StandInAnswer {
    const own = this.#tasks.filter(({ fields }) => fields.node === node);
    if (rest === "/tasks") {
      const wanted = own.filter(
        ({ fields }) => fields.id === String(params["vmid"]) && fields.type === params["typefilter"],
      );
      return ok(
        wanted
          .toReversed()
          .slice(0, Number(params["limit"] ?? 50))
          .map(listed),
      );
    }
    const [, , upid, action] = rest.split("/");
    const task = own.find(({ fields }) => fields.upid === upid);
    if (task === undefined) return invalid("upid", "no such task");
    if (method === "DELETE") {
      if (task.user !== user) return forbidden(`/nodes/${node}`, "Sys.Modify");
      task.cancel.abort();
      return ok(null);
    }
    const { fields, exitstatus, lines } = task;
    if (action === "status")
      return ok({ ...fields, status: exitstatus === undefined ? "running" : "stopped", exitstatus });
    const start = Number(params["start"] ?? 0);
    const all = (lines.length === 0 ? ["no content"] : lines).map((t, at) => ({ n: at + 1, t }));
    return ok(all.slice(start, start + Number(params["limit"] ?? 50)), { total: all.length });
  }

  /** The preconditions allow every node, also one that is offline, in maintenance or without the VM's bridge. */
  #ofMigration(
    asked: string,
    user: string,
    vm: StandInVm,
    method: string,
    params: ProxmoxExchange["params"],
  ): StandInAnswer {
    const unknown = Object.keys(params).find(
      (key) => !["target", "online", "bwlimit", "with-conntrack-state", "with-local-disks"].includes(key),
    );
    if (unknown !== undefined)
      return invalid(unknown, "property is not defined in schema and the schema does not allow additional properties");
    if (!/^[01]$/.test(String(params["online"] ?? 0))) return invalid("online", "type check ('boolean') failed");
    if (!this.#hasQuorum(asked)) return refusal(500, "cluster not ready - no quorum?");
    if (vm.lock !== undefined) return refusal(500, `VM is locked (${vm.lock})`);
    const others = this.nodes.map(({ name }) => name).filter((name) => name !== vm.node);
    if (method === "GET")
      return ok({
        running: Number(vm.status !== "stopped"),
        allowed_nodes: others,
        not_allowed_nodes: Object.fromEntries(others.map((name) => [name, {}])),
        local_disks: [],
        local_resources: [],
        "has-dbus-vmstate": 1,
        ...vm.preconditions,
      });
    const target = String(params["target"]);
    if (!others.includes(target)) return invalid("target", "target is local node.");
    if (vm.status !== "stopped" && Number(params["online"]) !== 1)
      return refusal(500, "can't migrate running VM without --online");
    const task = this.#newTask(vm, vm.isHaManaged === true ? "hamigrate" : "qmigrate", user);
    const bwlimit = params["bwlimit"] === undefined ? undefined : Number(params["bwlimit"]);
    this.#running.add(
      vm.isHaManaged === true ? this.#moveByHa(task, vm, target) : this.#move(task, vm, target, bwlimit),
    );
    return ok(task.fields.upid);
  }

  #newTask({ node, vmid }: StandInVm, type: string, user: string): StandInTask {
    const [pid, starttime] = [this.#tasks.length + 1, Math.floor(Date.now() / 1000)];
    const hex = (value: number): string => value.toString(16).toUpperCase().padStart(8, "0");
    const upid = `UPID:${node}:${hex(pid)}:${hex(pid)}:${hex(starttime)}:${type}:${vmid}:${user}:`;
    const task = {
      fields: { upid, node, type, id: String(vmid), starttime },
      user,
      lines: [],
      cancel: new AbortController(),
    };
    this.#tasks.push(task);
    return task;
  }

  async #moveByHa(request: StandInTask, vm: StandInVm, target: string): Promise<void> {
    request.lines.push(`Requesting HA migration for VM ${vm.vmid} to node ${target}`, "TASK OK");
    request.exitstatus = "OK";
    await this.beforeHa();
    await this.#move(this.#newTask(vm, "qmigrate", "root@pam"), vm, target, undefined);
  }

  async #move(task: StandInTask, vm: StandInVm, target: string, bwlimit: number | undefined): Promise<void> {
    const log = (line: string): void => {
      task.lines.push(`${new Date().toISOString().slice(0, 19).replace("T", " ")} ${line}`);
    };
    const size = `${(vm.memoryMiB ?? 192).toFixed(1)} MiB`;
    vm.lock = "migrate";
    log(`starting migration of VM ${vm.vmid} to node '${target}' (192.0.2.1)`);
    log(`migration active, transferred 1.0 MiB of ${size} VM-state, 20.0 MiB/s`);
    const move = { vm, source: vm.node, target, bwlimit, signal: task.cancel.signal, log };
    const outcome = await this.carryOut(move).catch((error: unknown) => {
      log(`[${target}] ${String(error)}`);
      return "failed" as const;
    });
    if (outcome === "moved" || outcome === "moved-and-killed") {
      log("average migration speed: 32.1 MiB/s - downtime 31 ms");
      log(`migration completed, transferred ${size} VM-state`);
      vm.node = target;
    }
    if (outcome === "failed") log("ERROR: online migrate failure - aborting");
    if (outcome !== "killed" && outcome !== "moved-and-killed") vm.lock = undefined;
    task.exitstatus = outcome === "moved" ? "OK" : outcome === "failed" ? "migration problems" : "unexpected status";
  }
}

const listed = ({ fields, exitstatus }: StandInTask): Fields =>
  exitstatus === undefined ? fields : { ...fields, status: exitstatus, endtime: fields["starttime"] };
