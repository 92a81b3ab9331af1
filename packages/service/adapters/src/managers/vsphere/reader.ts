/** Reads one cluster of a vCenter. The first cycle of a session fetches everything, later cycles fetch changes. */
import { TrunklineError, defined, hostName, vmId } from "@trunkline/model";
import type {
  HostName,
  ManagedHost,
  ManagedMigration,
  ManagedVm,
  ManagerReading,
  ManagerRemark,
  VmId,
} from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { derivedId, inParallel, mebibytes, withUniqueNames } from "../cycle.ts";
import { managerLimits } from "../limits.ts";
import { chooseCluster, requireRights } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";
import { hostNetwork, hostNetworkPaths } from "./host-network.ts";
import { portGroupsOf } from "./port-groups.ts";
import type { PortGroup } from "./port-groups.ts";
import { SwitchStates, switchUuidOf } from "./switch-states.ts";
import { Mirror, createView, itemsOf, itself, listedBy, nameOf, retrieve } from "./properties.ts";
import type { VimObject } from "./properties.ts";
import { SoapFault } from "./session.ts";
import type { Session } from "./session.ts";
import { devicesPath, nicsOf, powerOf, rulesOf, trimVmValue } from "./vms.ts";
import { find, isTrue, numberOf, referenceOf, textAt } from "./xml.ts";
import type { Element, Reference } from "./xml.ts";

const followedPaths = {
  ClusterComputeResource: ["configurationEx", "host"],
  HostSystem: [
    "name",
    "runtime.connectionState",
    "runtime.inMaintenanceMode",
    "summary.hardware.cpuMhz",
    "summary.hardware.numCpuCores",
    "summary.hardware.numCpuThreads",
    "summary.hardware.memorySize",
    "configManager.networkSystem",
    ...hostNetworkPaths,
  ],
  VirtualMachine: [
    "name",
    "runtime.host",
    "runtime.powerState",
    "config.instanceUuid",
    "config.template",
    "config.hardware.numCPU",
    "config.hardware.memoryMB",
    devicesPath,
    "guest.net",
  ],
  DistributedVirtualPortgroup: ["name", "config"],
  DistributedVirtualSwitch: ["name", "uuid"],
  Task: ["info.descriptionId", "info.entity", "info.state", "info.reason"],
} as const;

/** vCenter reports no changes of these values. */
const cpuPath = "summary.quickStats.overallCpuUsage";
const hostMemoryPath = "summary.quickStats.overallMemoryUsage";
const vmMemoryPath = "summary.quickStats.hostMemoryUsage";

const migrationTasks: ReadonlySet<string> = new Set([
  "VirtualMachine.migrate",
  "VirtualMachine.relocate",
  "Drm.ExecuteVMotionLRO",
]);

interface Inventory {
  readonly cluster: Cluster;
  /** The view of the cluster's hosts and VMs. */
  readonly members: Reference;
  readonly mirror: Mirror;
}

export class VsphereReader {
  readonly #wanted: string | undefined;
  readonly #clock: Clock;
  readonly #switches = new SwitchStates();
  #inventory: Inventory | undefined;
  #loads: { readonly atMs: number; readonly objects: ReadonlyMap<string, VimObject> } | undefined;
  readonly #hints = new Map<
    string,
    { readonly atMs: number; readonly cards: readonly Element[]; readonly problem?: string }
  >();
  #hosts: ReadonlyMap<string, ManagedHost> = new Map();
  #vms: ReadonlyMap<string, ManagedVm> = new Map();

  constructor(cluster: string | undefined, clock: Clock) {
    this.#wanted = cluster;
    this.#clock = clock;
  }

  /** Returns the key of a host in the last reading. */
  keyOf(host: HostName): string | undefined {
    return [...this.#hosts].find(([, { name }]) => name === host)?.[0];
  }

  /** After an error, the next call needs a new session, because changes may have been lost. */
  async read(session: Session, signal: AbortSignal): Promise<ManagerReading> {
    const readAt = this.#clock.timestamp();
    if (this.#inventory?.mirror.session !== session) this.#inventory = await this.#follow(session, signal);
    const { cluster, members, mirror } = this.#inventory;
    await requireRights(session, cluster, signal);
    await mirror.update(signal);
    const byType = Map.groupBy(mirror.objects.values(), ({ type }) => type);
    const own = mirror.objects.get(cluster.reference.id);
    if (own === undefined)
      throw new TrunklineError("manager.failed", `the cluster ${cluster.name} no longer exists in vCenter`);
    const hostObjects = byType.get("HostSystem") ?? [];
    const hidden = itemsOf(own, "host").find(({ text }) => !mirror.objects.has(text));
    if (hidden !== undefined)
      throw new TrunklineError("manager.rights", `the login cannot see the host ${hidden.text} of ${cluster.name}`);
    await this.#readLoads(session, members, signal);
    const remarks = await this.#readHints(session, hostObjects, signal);
    const used = new Set(
      hostObjects.flatMap((host) =>
        itemsOf(host, "config.network.proxySwitch").map((proxy) => textAt(proxy, "dvsUuid")),
      ),
    );
    const switches = [...mirror.objects.values()].filter((object) => used.has(switchUuidOf(object)));
    const unread = await this.#switches.update(session, switches, this.#clock.nowMs(), signal);
    const groups = portGroupsOf(mirror.objects, this.#switches.states);
    this.#hosts = new Map(hostObjects.map((host) => [host.id, this.#hostOf(host, groups, readAt)]));
    const vms = this.#vmsOf(byType.get("VirtualMachine") ?? [], mirror, groups);
    this.#vms = new Map(vms.map((vm) => [vm.key, vm]));
    const config = own.values.get("configurationEx");
    return {
      product: "vsphere",
      version: session.version,
      cluster: cluster.name,
      readAt,
      hasQuorum: true,
      isBalancing:
        isTrue(find(config, "drsConfig.enabled")) &&
        (textAt(config, "drsConfig.defaultVmBehavior") ?? "fullyAutomated") === "fullyAutomated",
      hosts: [...this.#hosts.values()].sort((left, right) => (left.name < right.name ? -1 : 1)),
      vms: withUniqueNames(vms),
      rules: rulesOf(
        config,
        new Map(vms.map(({ key, id }) => [key, id])),
        new Map([...this.#hosts].map(([key, { name }]) => [key, name])),
      ),
      migrations: (byType.get("Task") ?? []).flatMap((task) => this.#migrationOf(task, "running") ?? []),
      endedMigrations: (byType.get("Task") ?? []).flatMap((task) => this.#migrationOf(task, "success") ?? []),
      peers: [],
      remarks: [...remarks, ...unread],
    };
  }

  async #follow(session: Session, signal: AbortSignal): Promise<Inventory> {
    const cluster = await chooseCluster(session, this.#wanted, signal);
    const members = await createView(session, cluster.reference, ["HostSystem", "VirtualMachine"], signal);
    const types = ["DistributedVirtualPortgroup", "DistributedVirtualSwitch"];
    const switches = await createView(session, session.service("rootFolder"), types, signal);
    const objects = [
      itself(cluster.reference),
      listedBy(members, "view"),
      listedBy(switches, "view"),
      listedBy(session.service("taskManager"), "recentTask"),
    ];
    return {
      cluster,
      members,
      mirror: await Mirror.create(session, { paths: followedPaths, objects }, trimVmValue, signal),
    };
  }

  async #readLoads(session: Session, members: Reference, signal: AbortSignal): Promise<void> {
    const atMs = this.#clock.nowMs();
    if (this.#loads !== undefined && atMs < this.#loads.atMs + managerLimits.loadAgeMs) return;
    const paths = { HostSystem: [cpuPath, hostMemoryPath], VirtualMachine: [cpuPath, vmMemoryPath] };
    const objects = await retrieve(session, { paths, objects: [listedBy(members, "view")] }, signal);
    this.#loads = { atMs, objects: new Map(objects.map((object) => [object.id, object])) };
  }

  /** vCenter passes this call on to the host, so one host's failure must not end the reading. */
  async #readHints(
    session: Session,
    hosts: readonly VimObject[],
    signal: AbortSignal,
  ): Promise<readonly ManagerRemark[]> {
    const atMs = this.#clock.nowMs();
    const isDue = ({ id }: VimObject): boolean =>
      atMs >= (this.#hints.get(id)?.atMs ?? -Infinity) + managerLimits.neighbourAgeMs;
    await inParallel(
      hosts.filter((host) => whySilent(host) === undefined && isDue(host)),
      async (host) => {
        const system = referenceOf(host.values.get("configManager.networkSystem"));
        try {
          const cards = system === undefined ? [] : await session.call("QueryNetworkHint", system, {}, signal);
          this.#hints.set(host.id, { atMs, cards });
        } catch (error) {
          if (!(error instanceof TrunklineError) || (error instanceof SoapFault && error.kind === "NotAuthenticated"))
            throw error;
          // The last neighbours stay, but a VLAN that was heard earlier is no evidence.
          const cards = (this.#hints.get(host.id)?.cards ?? []).map((card) => ({
            ...card,
            children: card.children.filter(({ name }) => name !== "subnet" && name !== "network"),
          }));
          this.#hints.set(host.id, { atMs, cards, problem: error.message });
        }
      },
    );
    return hosts.flatMap((host) => {
      const problem = this.#hints.get(host.id)?.problem;
      return problem === undefined
        ? []
        : [{ message: `the CDP and LLDP neighbours of ${nameOf(host)} could not be read: ${problem}` }];
    });
  }

  #load(id: string, path: string): number | undefined {
    return numberOf(this.#loads?.objects.get(id)?.values.get(path));
  }

  #hostOf(host: VimObject, groups: ReadonlyMap<string, PortGroup>, readAt: string): ManagedHost {
    const [known, silent] = [this.#hosts.get(host.id), whySilent(host)];
    if (known !== undefined && silent !== undefined) return { ...known, silent };
    const hardware = (name: string): number | undefined => numberOf(host.values.get(`summary.hardware.${name}`));
    const bytes = hardware("memorySize");
    return {
      name: hostName(nameOf(host)),
      ...defined({ silent }),
      observedAt: silent === undefined ? readAt : null,
      isInMaintenance: isTrue(host.values.get("runtime.inMaintenanceMode")),
      cpuThreads: hardware("numCpuThreads") ?? null,
      cpuUsedRatio: ratioOf(this.#load(host.id, cpuPath), (hardware("cpuMhz") ?? 0) * (hardware("numCpuCores") ?? 0)),
      memoryMiB: bytes === undefined ? null : mebibytes(bytes),
      memoryUsedMiB: this.#load(host.id, hostMemoryPath) ?? null,
      containerMemoryMiB: 0,
      network: hostNetwork(host, groups, this.#hints.get(host.id)?.cards ?? [], this.#switches.states),
    };
  }

  #vmsOf(objects: readonly VimObject[], mirror: Mirror, groups: ReadonlyMap<string, PortGroup>): readonly ManagedVm[] {
    const uuidOf = (vm: VimObject): string => vm.values.get("config.instanceUuid")?.text ?? "";
    const byUuid = Map.groupBy(objects, uuidOf);
    // A copied VM can have the UUID of its original.
    const idOf = (vm: VimObject): VmId =>
      /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i.test(uuidOf(vm)) && byUuid.get(uuidOf(vm))?.length === 1
        ? vmId(uuidOf(vm))
        : derivedId(`vsphere/${textAt(mirror.session.content, "about.instanceUuid")}/${vm.id}`);
    return objects.flatMap((vm): readonly ManagedVm[] => {
      const hostKey = vm.values.get("runtime.host")?.text ?? "";
      const [host, known] = [this.#hosts.get(hostKey), this.#vms.get(vm.id)];
      if (host === undefined || isTrue(vm.values.get("config.template"))) return [];
      if (host.silent !== undefined && known?.host === host.name) return [known];
      const [power, vcpus = 0] = [powerOf(vm), numberOf(vm.values.get("config.hardware.numCPU"))];
      const coreMhz = numberOf(mirror.objects.get(hostKey)?.values.get("summary.hardware.cpuMhz")) ?? 0;
      const isRunning = power === "running" && host.silent === undefined;
      return [
        {
          id: known?.id ?? idOf(vm),
          key: vm.id,
          name: nameOf(vm),
          host: host.name,
          power,
          vcpus,
          memoryMiB: numberOf(vm.values.get("config.hardware.memoryMB")) ?? 0,
          cpuUsedRatio: isRunning ? ratioOf(this.#load(vm.id, cpuPath), coreMhz * vcpus) : null,
          memoryInUseMiB: isRunning ? (this.#load(vm.id, vmMemoryPath) ?? null) : null,
          nics: nicsOf(vm, groups),
          ...(!vm.values.has(devicesPath) && { nicsUnknown: "vCenter does not report its devices" }),
          isHaManaged: false,
        },
      ];
    });
  }

  /** A task does not name its target, and a move of disks has the same kind of task. */
  #migrationOf({ id: task, values }: VimObject, state: string): ManagedMigration | undefined {
    const vm = this.#vms.get(values.get("info.entity")?.text ?? "");
    const isMigration = migrationTasks.has(values.get("info.descriptionId")?.text ?? "");
    if (vm === undefined || !isMigration || values.get("info.state")?.text !== state) return undefined;
    return { task, vm: vm.id, source: vm.host, ...defined({ user: textAt(values.get("info.reason"), "userName") }) };
  }
}

export function whySilent(host: VimObject): string | undefined {
  const state = host.values.get("runtime.connectionState")?.text;
  if (state === "connected") return undefined;
  return state === "disconnected"
    ? `${nameOf(host)} is disconnected from vCenter`
    : `${nameOf(host)} does not answer vCenter`;
}

const ratioOf = (used: number | undefined, whole: number): number | null =>
  used === undefined || whole <= 0 ? null : Math.min(1, used / whole);
