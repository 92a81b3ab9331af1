/** Reads a cluster of Proxmox VE, and keeps the last values of everything that cannot be read in a later cycle. */
import { isIP, isIPv6 } from "node:net";
import { TrunklineError, defined, hostName } from "@trunkline/model";
import type {
  ManagedHost,
  ManagedHostNetwork,
  ManagedMigration,
  ManagedVm,
  ManagerAccess,
  ManagerAddress,
  ManagerReading,
  ManagerRemark,
  VmId,
} from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { z } from "zod";
import { derivedId, inParallel, mebibytes, withUniqueNames } from "../cycle.ts";
import * as answers from "./answers.ts";
import type { Resource } from "./answers.ts";
import { ApiError, explanationOf, isNodeSilent, nodePath } from "./api.ts";
import type { Params, ProxmoxApi } from "./api.ts";
import { clusterState, powerOf } from "./cluster-state.ts";
import type { ClusterState } from "./cluster-state.ts";
import { haRulesOf } from "./ha-rules.ts";
import type { HaConfig } from "./ha-rules.ts";
import { nodeNetwork } from "./node-network.ts";
import type { NodeAnswers } from "./node-network.ts";
import { taskOf } from "./tasks.ts";
import type { Task, TaskLogs } from "./tasks.ts";
import { VmConfigs } from "./vm-configs.ts";
import type { Guest } from "./vm-configs.ts";
import { NodeEquipment } from "./node-equipment.ts";

interface Settings {
  readonly version: string;
  readonly options: z.output<typeof answers.options> | undefined;
  readonly peers: readonly ManagerAddress[];
  readonly zones: readonly answers.Zone[];
  readonly vnets: readonly answers.Vnet[];
  readonly ha: HaConfig;
  readonly replication: readonly answers.ReplicationJob[];
}

interface Cycle {
  readonly state: ClusterState;
  readonly resources: readonly Resource[];
  readonly settings: Settings;
  readonly silent: Map<string, string>;
  readonly signal: AbortSignal;
}

export class ProxmoxReader {
  readonly #api: ProxmoxApi;
  readonly #access: ManagerAccess;
  readonly #clock: Clock;
  readonly #logs: TaskLogs;
  readonly #configs: VmConfigs;
  readonly #equipment = new NodeEquipment();
  #settings: Settings;
  #hosts: ReadonlyMap<string, ManagedHost> = new Map();
  #vms: ReadonlyMap<string, ManagedVm> = new Map();

  constructor(api: ProxmoxApi, access: ManagerAccess, logs: TaskLogs, clock: Clock) {
    this.#api = api;
    this.#access = access;
    this.#clock = clock;
    this.#logs = logs;
    this.#configs = new VmConfigs(api, clock);
    const ha = { resources: [], rules: [], groups: [] };
    this.#settings = {
      version: "unknown",
      options: undefined,
      peers: access.peers ?? [],
      zones: [],
      vnets: [],
      ha,
      replication: [],
    };
  }

  async read(fresh: readonly string[], signal: AbortSignal): Promise<ManagerReading> {
    const readAt = this.#clock.timestamp();
    const remarks: ManagerRemark[] = [];
    const state = await clusterState(this.#api, signal);
    requireCluster(this.#access, state);
    const [resources, settings] = await Promise.all([
      this.#api.get("/cluster/resources", answers.resources, signal),
      this.#readSettings(remarks, signal),
    ]);
    this.#settings = settings;
    this.#api.usePeers(settings.peers);
    const cycle = { state, resources, settings, silent: new Map(state.silent), signal };
    const networks = await this.#readNetworks(cycle);
    const guests = resources
      .filter(isGuest)
      .filter(({ type, template }) => (type === "qemu" || type === "lxc") && template !== true);
    await this.#configs.update(guests, fresh, cycle.silent, signal);
    const answering = resources.filter(({ type, node = "" }) => type === "node" && !cycle.silent.has(node));
    await this.#equipment.update(
      answering,
      settings.replication,
      async (path, schema) =>
        await this.#optional(path, schema, { signal }).catch((error: unknown) => {
          if (!isNodeSilent(error)) throw error;
          return undefined;
        }),
    );
    const hosts = state.nodes.map(({ name }) => this.#hostOf(name, networks.get(name), cycle, readAt));
    const haStates = new Map(
      settings.ha.resources.map(({ sid, state: wanted = "started" }) => [sid.replace(/^\w+:/, ""), wanted]),
    );
    // The list of resources gets the HA state of a new HA guest some seconds later.
    const vms = guests.map((guest) =>
      this.#vmOf({ ...guest, hastate: guest.hastate ?? haStates.get(guest.vmid) }, cycle),
    );
    const ids = new Map(vms.map(({ key, id, isContainer }) => [`${isContainer === true ? "ct" : "vm"}:${key}`, id]));
    const migrations = await this.#readMigrations(ids, cycle, remarks);
    const available = new Set(
      hosts.filter((host) => host.silent === undefined && !host.isInMaintenance).map(({ name }) => name),
    );
    const { rules, unknown } = haRulesOf(settings.ha, { vms: ids, available });
    for (const message of unknown) remarks.push({ message });
    this.#hosts = new Map(hosts.map((host) => [host.name, host]));
    this.#vms = new Map(vms.map((vm) => [vm.key, vm]));
    return {
      product: "proxmox",
      version: settings.version,
      cluster: state.name,
      readAt,
      hasQuorum: state.hasQuorum,
      isBalancing: /^(?:1|true)$/.test(answers.propertiesOf(settings.options?.crs).get("ha-auto-rebalance") ?? ""),
      hosts,
      vms: withUniqueNames(vms),
      rules,
      ...migrations,
      peers: settings.peers,
      remarks: [...this.#api.remarks, ...remarks.sort((left, right) => (left.message < right.message ? -1 : 1))],
    };
  }

  /** Returns undefined if the node reports an error. @param what names the data in a remark. Default: no remark. */
  async #optional<Schema extends z.ZodType>(
    path: string,
    schema: Schema,
    context: {
      readonly signal: AbortSignal;
      readonly remarks?: ManagerRemark[];
      readonly what?: string;
      readonly params?: Params;
    },
  ): Promise<z.output<Schema> | undefined> {
    const { signal, remarks, what, params } = context;
    try {
      return await this.#api.get(path, schema, signal, params);
    } catch (error) {
      if (!(error instanceof TrunklineError) || error.code !== "manager.failed") throw error;
      // Status 501: this version has no such call.
      const isAbsent = error instanceof ApiError && error.status === 501;
      if (what !== undefined && !isAbsent)
        remarks?.push({ message: `${what} could not be read: ${explanationOf(error)}` });
      return undefined;
    }
  }

  async #readSettings(remarks: ManagerRemark[], signal: AbortSignal): Promise<Settings> {
    const known = this.#settings;
    const about = (what: string, params: Params = {}) => ({ signal, remarks, what, params });
    const [version, options, join, zones, vnets, resources, rules, replication] = await Promise.all([
      this.#optional("/version", answers.version, about("the version")),
      this.#optional("/cluster/options", answers.options, about("the cluster's options")),
      // A single node answers with an error.
      this.#optional("/cluster/config/join", answers.join, { signal }),
      this.#optional("/cluster/sdn/zones", answers.zones, about("the SDN zones", { pending: 1 })),
      this.#optional("/cluster/sdn/vnets", answers.vnets, about("the VNets", { pending: 1 })),
      this.#optional("/cluster/ha/resources", answers.haResources, about("the HA resources")),
      this.#optional("/cluster/ha/rules", answers.haRules, about("the HA rules")),
      this.#optional("/cluster/replication", answers.replicationJobs, about("the replication jobs")),
    ]);
    // Version 9 answers with an error once it has converted the groups into rules.
    const groups = resources?.some(({ group }) => group !== undefined)
      ? await this.#optional("/cluster/ha/groups", answers.haGroups, about("the HA groups"))
      : resources && [];
    return {
      version: version?.version ?? known.version,
      options: options ?? known.options,
      peers: join === undefined ? known.peers : peersOf(join, this.#access),
      zones: zones ?? known.zones,
      vnets: vnets ?? known.vnets,
      replication: replication ?? known.replication,
      ha: {
        resources: resources ?? known.ha.resources,
        rules: rules ?? known.ha.rules,
        groups: groups ?? known.ha.groups,
      },
    };
  }

  async #readNetworks({
    state,
    resources,
    settings,
    silent,
    signal,
  }: Cycle): Promise<ReadonlyMap<string, ManagedHostNetwork>> {
    const networks = new Map<string, ManagedHostNetwork>();
    const subnet = answers.propertiesOf(settings.options?.migration).get("network");
    await inParallel(
      state.nodes.filter(({ name }) => !silent.has(name)),
      async ({ name: node, ip }) => {
        const path = nodePath(node);
        try {
          const { data, hasChanges } = await this.#api.call(
            { method: "GET", path: `${path}/network` },
            answers.interfaces,
            signal,
          );
          const kernel = await this.#optional(`${path}/sdn/zones/localnetwork/bridges`, answers.kernelBridges, {
            signal,
          });
          const { zones, vnets } = settings;
          const parts: NodeAnswers = {
            node,
            interfaces: data,
            hasChanges,
            kernel: kernel ?? [],
            zones,
            vnets,
            failedZones: failedZonesOf(node, resources),
            migration: subnet ?? ip,
          };
          networks.set(node, nodeNetwork(parts));
        } catch (error) {
          if (!(error instanceof TrunklineError) || (!isNodeSilent(error) && error.code !== "manager.failed"))
            throw error;
          if (isNodeSilent(error)) silent.set(node, `${node} does not answer: ${explanationOf(error)}`);
          else
            networks.set(node, {
              uplinks: [],
              networks: [],
              isUnread: true,
              unknown: `the network of ${node} could not be read: ${explanationOf(error)}`,
            });
        }
      },
    );
    return networks;
  }

  #hostOf(
    name: string,
    network: ManagedHostNetwork | undefined,
    { state, resources, silent }: Cycle,
    readAt: string,
  ): ManagedHost {
    const [known, why] = [this.#hosts.get(name), silent.get(name)];
    if (known !== undefined && why !== undefined) return { ...known, silent: why };
    const own = resources.filter(({ node }) => node === name);
    const { cpu, maxcpu, mem, maxmem, hastate } = own.find(({ type }) => type === "node") ?? {};
    const containers = own.filter(({ type, status }) => type === "lxc" && status === "running");
    const { ip = "" } = state.nodes.find((node) => node.name === name) ?? {};
    return {
      name: hostName(name),
      ...defined({ silent: why, address: isIP(ip) === 0 ? undefined : ip }),
      observedAt: why === undefined ? readAt : null,
      isInMaintenance: hastate === "maintenance",
      cpuThreads: maxcpu ?? known?.cpuThreads ?? null,
      cpuUsedRatio: cpu === undefined ? null : Math.min(1, cpu),
      memoryMiB: maxmem === undefined ? (known?.memoryMiB ?? null) : mebibytes(maxmem),
      memoryUsedMiB: mem === undefined ? null : mebibytes(mem),
      containerMemoryMiB: mebibytes(containers.reduce((sum, container) => sum + (container.maxmem ?? 0), 0)),
      network: network ?? { uplinks: [], networks: [], isUnread: true, unknown: why ?? `${name} was not read` },
      ...this.#equipment.ofNode(name, own),
    };
  }

  #vmOf(guest: Guest, { state, silent }: Cycle): ManagedVm {
    const { vmid, node, name, status, cpu, maxcpu, mem, maxmem, lock, hastate } = guest;
    const known = this.#vms.get(vmid);
    if (known?.host === node && silent.has(node)) return known;
    const power = powerOf(status);
    const isRunning = power === "running" && !silent.has(node);
    return {
      // A VM's own UUID is optional, and is not in the list of resources.
      id: known?.id ?? derivedId(`proxmox/${state.name}/${vmid}`),
      key: vmid,
      // Name and size are missing while the node's statistics are.
      name: name ?? known?.name ?? `vm-${vmid}`,
      host: hostName(node),
      power,
      ...(power === "other" && (known?.power === "running" || known?.wasRunning === true) && { wasRunning: true }),
      vcpus: maxcpu ?? known?.vcpus ?? 0,
      memoryMiB: maxmem === undefined ? (known?.memoryMiB ?? 0) : mebibytes(maxmem),
      cpuUsedRatio: isRunning && cpu !== undefined ? Math.min(1, cpu) : null,
      memoryInUseMiB: isRunning && mem !== undefined && mem > 0 ? mebibytes(mem) : null,
      ...this.#configs.devicesOf(guest),
      ...defined({ lock, haState: hastate, replicas: this.#equipment.replicasOf(vmid) }),
      ...(guest.type === "lxc" && { isContainer: true }),
      isHaManaged: hastate !== undefined && hastate !== "ignored",
    };
  }

  async #readMigrations(ids: ReadonlyMap<string, VmId>, { silent, signal }: Cycle, remarks: ManagerRemark[]) {
    const listed = await this.#optional("/cluster/tasks", answers.tasks, {
      signal,
      remarks,
      what: "the running tasks",
    });
    const tasksThat = (hasEnded: boolean): readonly Task[] =>
      (listed ?? [])
        .flatMap(({ upid, endtime }) => ((endtime !== undefined) === hasEnded ? (taskOf(upid) ?? []) : []))
        .filter(({ type, node }) => type === "qmigrate" && !silent.has(node));
    const running = tasksThat(false);
    await inParallel(running, async (task) => {
      if (this.#logs.known(task).target === undefined) await this.#logs.read(task, signal);
    });
    const migrationOf = (task: Task): readonly ManagedMigration[] => {
      const [vm, { target }] = [ids.get(`vm:${task.vm}`), this.#logs.known(task)];
      if (vm === undefined) return [];
      const named = target === undefined ? {} : { target: hostName(target) };
      return [{ task: task.upid, vm, source: hostName(task.node), user: task.user, ...named }];
    };
    return { migrations: running.flatMap(migrationOf), endedMigrations: tasksThat(true).flatMap(migrationOf) };
  }
}

export function requireCluster({ cluster }: ManagerAccess, { name }: ClusterState): void {
  if (cluster === undefined || cluster === name) return;
  throw new TrunklineError("usage.invalid", `the node belongs to the cluster ${name}, not to ${cluster}`, {
    hint: "Omit --cluster, or use the address of a node of that cluster.",
  });
}

const isGuest = (resource: Resource): resource is Guest => resource.vmid !== undefined && resource.node !== undefined;

const failedZonesOf = (node: string, resources: readonly Resource[]): ReadonlySet<string> =>
  new Set(
    resources
      .filter((resource) => resource.node === node && resource.status !== "ok" && resource.status !== "available")
      .flatMap(({ sdn, network }) => sdn ?? network ?? []),
  );

/** All nodes listen on the same port. Port 443 means that a proxy is in front of them. */
function peersOf({ nodelist }: z.output<typeof answers.join>, { url }: ManagerAccess): readonly ManagerAddress[] {
  const port = new URL(url).port || "8006";
  const peers = nodelist.flatMap(({ pve_addr: address, pve_fp: fingerprint }) => {
    if (address === undefined || fingerprint === undefined) return [];
    const peer = `https://${isIPv6(address) ? `[${address}]` : address}:${port}`;
    return URL.canParse(peer) ? [{ url: peer, fingerprint }] : [];
  });
  return peers.sort((left, right) => (left.url < right.url ? -1 : 1));
}
