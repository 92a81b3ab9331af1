/** Adds, tests and removes managers. A manager is stored only after its whole cluster was read. */
import { withManagedCluster } from "@trunkline/fabric";
import { TrunklineError, countText, managerProductNames } from "@trunkline/model";
import type {
  Alarm,
  HostName,
  ManagerAccess,
  ManagerIdentity,
  ManagerLogin,
  ManagerReading,
  ManagerRights,
  ManagerStatus,
  ManagerTest,
} from "@trunkline/model";
import type { AddedManager, ManagedCluster, Managers } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { askFabric } from "../network/fabric-view.ts";
import type { ManagerPlane, NewManager } from "../plane/manager-plane.ts";
import type { MoveEvents } from "../state/move-events.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import type { ManagedAlarms } from "./managed-alarms.ts";
import type { ManagedClusters } from "./managed-clusters.ts";

export interface ManagerRequestsOptions {
  readonly world: InformedWorld;
  readonly managed: ManagedClusters;
  readonly alarms: ManagedAlarms;
  readonly cluster: ClusterView;
  readonly unfinished: UnfinishedMoves;
  readonly moveEvents: MoveEvents;
  /** Ends the maintenance of a host, which would otherwise continue if the host is added again. */
  readonly release: (host: HostName, actor: string) => Promise<void>;
}

export class ManagerRequests implements ManagerPlane {
  readonly #options: ManagerRequestsOptions;

  constructor(options: ManagerRequestsOptions) {
    this.#options = options;
  }

  async list(signal: AbortSignal): Promise<readonly ManagerStatus[]> {
    if (this.#clusters.length > 0) await this.#options.cluster.observe(signal);
    return this.#clusters.map(statusOf);
  }

  async identify(url: string, signal: AbortSignal): Promise<ManagerIdentity> {
    return await this.#managers.connector.identify(url, signal);
  }

  async add(wanted: NewManager, by: string, signal: AbortSignal): Promise<ManagerTest> {
    const { world, managed, moveEvents } = this.#options;
    const { login, allows } = wanted;
    const access = accessOf(await this.identify(wanted.url, signal), wanted);
    if (wanted.sshUser !== undefined) requireNodes(access);
    const { rights, reading } = await this.#try(access, login, signal);
    if (allows.includes("migrate") && rights.cannotMigrate !== undefined) {
      const { message, fix } = rights.cannotMigrate;
      throw new TrunklineError("manager.rights", message, { hint: fix ?? "Add the manager without --allow migrate." });
    }
    const hosts = reading.hosts.map(({ name }) => name);
    const earlier = this.#clusters.find(({ added }) => isSameCluster(added, access, rights.cluster, hosts))?.added;
    const added: AddedManager = {
      name: wanted.name ?? earlier?.name ?? nameOf(rights.cluster, access),
      // A second cluster in the same vCenter must not make this entry ambiguous.
      access: access.product === "vsphere" ? { ...access, cluster: access.cluster ?? rights.cluster } : access,
      cluster: rights.cluster,
      user: login.kind === "token" ? login.token.slice(0, Math.max(0, login.token.lastIndexOf("="))) : login.user,
      allows,
      sshUser: wanted.sshUser ?? earlier?.sshUser,
      addedAt: world.clock.timestamp(),
      hosts,
    };
    this.#refuseTaken(added, earlier);
    this.#managers.registry.put(added, login);
    managed.load();
    for (const host of hosts)
      if (earlier?.hosts.includes(host) !== true) await moveEvents.publish({ kind: "host", host, change: "added", by });
    return await this.#result(this.#find(added.name), rights, signal);
  }

  async test(name: string, signal: AbortSignal): Promise<ManagerTest> {
    const cluster = this.#find(name);
    const result = await this.#result(cluster, await cluster.manager().test(signal), signal);
    if (cluster.silence === undefined) return result;
    const { why, hint } = cluster.silence;
    throw new TrunklineError("manager.failed", `the login works, but ${name} cannot be read: ${why}`, { hint });
  }

  async setSshUser(name: string, sshUser: string | undefined, signal: AbortSignal): Promise<ManagerStatus> {
    const { world, managed } = this.#options;
    const before = this.#find(name);
    const { registry } = this.#managers;
    requireNodes(before.added.access);
    if (before.added.sshUser !== sshUser) {
      this.#refuseBusy(name);
      registry.put({ ...before.added, sshUser, addedAt: world.clock.timestamp() }, registry.login(name));
      managed.load();
    }
    return await this.#readAndLogIn(this.#find(name), signal);
  }

  async remove(name: string, by: string): Promise<void> {
    const { managed, moveEvents, release } = this.#options;
    const { hosts } = this.#find(name).added;
    this.#refuseBusy(name);
    this.#managers.registry.remove(name);
    managed.load();
    for (const host of hosts) {
      await release(host, by);
      await moveEvents.publish({ kind: "host", host, change: "removed", by });
    }
  }

  async record(name: string, signal: AbortSignal): Promise<string> {
    const { connector, registry } = this.#managers;
    return await connector.record(this.#find(name).added.access, registry.login(name), signal);
  }

  async alarms(signal: AbortSignal): Promise<readonly Alarm[]> {
    if (this.#clusters.length > 0) await this.#options.cluster.observe(signal);
    return await this.#options.alarms.list(signal);
  }

  get #clusters(): readonly ManagedCluster[] {
    return this.#options.world.managedClusters?.() ?? [];
  }

  get #managers(): Managers {
    const { managers } = this.#options.world;
    if (managers !== undefined) return managers;
    throw new TrunklineError("usage.invalid", "a simulated cluster cannot have a manager", {
      hint: "Start the controller without --simulated.",
    });
  }

  #find(name: string): ManagedCluster {
    const found = this.#clusters.find(({ added }) => added.name === name);
    if (found !== undefined) return found;
    throw new TrunklineError("manager.unknown", `there is no manager "${name}"`, {
      details: { known: this.#clusters.map(({ added }) => added.name) },
    });
  }

  async #try(
    access: ManagerAccess,
    login: ManagerLogin,
    signal: AbortSignal,
  ): Promise<{ readonly rights: ManagerRights; readonly reading: ManagerReading }> {
    const manager = this.#managers.connector.open(access, login);
    try {
      return { rights: await manager.test(signal), reading: await manager.read(signal) };
    } finally {
      await manager.close();
    }
  }

  #refuseBusy(name: string): void {
    const moves = this.#options.unfinished.all().filter(({ manager }) => manager?.name === name);
    if (moves.length > 0)
      throw new TrunklineError("manager.busy", `${countText(moves.length, "migration")} in ${name} must end first`, {
        details: { moves: moves.map(({ id }) => id) },
      });
  }

  async #readAndLogIn(cluster: ManagedCluster, signal: AbortSignal): Promise<ManagerStatus> {
    await cluster.refresh();
    await cluster.logins?.verify(cluster.added.hosts, "now", signal);
    return statusOf(cluster);
  }

  #refuseTaken({ name, hosts }: AddedManager, earlier: AddedManager | undefined): void {
    if (earlier !== undefined && earlier.name !== name)
      throw new TrunklineError("manager.exists", `this cluster was already added as ${earlier.name}`, {
        hint: "Leave out --name to replace its login, or remove it first.",
      });
    const others = this.#clusters.map(({ added }) => added).filter((added) => added !== earlier);
    if (others.some((other) => other.name === name))
      throw new TrunklineError("manager.exists", `another manager has the name ${name}`, {
        hint: "Choose another name with --name.",
      });
    const own = this.#options.world.inventory.hosts.map((host) => host.name);
    const taken = [...own, ...others.flatMap((other) => other.hosts)].filter((host) => hosts.includes(host));
    if (taken.length > 0)
      throw new TrunklineError("manager.exists", `this controller already has hosts named ${taken.join(", ")}`, {
        hint: "Remove these hosts, or use a separate controller with its own --state folder.",
        details: { hosts: taken },
      });
  }

  async #result(cluster: ManagedCluster, rights: ManagerRights, signal: AbortSignal): Promise<ManagerTest> {
    const { world, cluster: view } = this.#options;
    const manager = await this.#readAndLogIn(cluster, signal);
    const { reading } = cluster;
    const { fabric } = await askFabric(world, view.snapshot(), signal);
    const openUplinks = reading === undefined ? [] : withManagedCluster(fabric, reading).openUplinks;
    return { manager, cannotMigrate: rights.cannotMigrate ?? null, openUplinks };
  }
}

function requireNodes({ product }: ManagerAccess): void {
  if (product === "proxmox") return;
  throw new TrunklineError(
    "usage.invalid",
    `Trunkline cannot send test frames from hosts of ${managerProductNames[product]}`,
    {
      hint: "An ssh user is only for Proxmox VE. Enable the health check of the distributed switch instead.",
    },
  );
}

const hexOf = (fingerprint: string): string =>
  fingerprint
    .replace(/^sha-?256[:=/ ]*/i, "")
    .replaceAll(/[\s:]/g, "")
    .toLowerCase();

/** @throws manager.untrusted unless the certificate is signed or confirmed. */
function accessOf({ product, url, fingerprint, isSigned }: ManagerIdentity, wanted: NewManager): ManagerAccess {
  const access = { product, url, ...(wanted.cluster !== undefined && { cluster: wanted.cluster }) };
  if (wanted.fingerprint === undefined && isSigned) return access;
  if (wanted.fingerprint !== undefined && hexOf(wanted.fingerprint) === hexOf(fingerprint))
    return { ...access, fingerprint };
  const problem = wanted.fingerprint === undefined ? "no known authority has signed it" : `not ${wanted.fingerprint}`;
  throw new TrunklineError(
    "manager.untrusted",
    `the certificate of ${url} has the SHA-256 fingerprint ${fingerprint}, and ${problem}`,
    {
      hint: `Compare it with the fingerprint that ${managerProductNames[product]} shows. If both are equal, add: --fingerprint ${fingerprint}`,
      details: { url, fingerprint },
    },
  );
}

const isSameCluster = (
  added: AddedManager,
  access: ManagerAccess,
  cluster: string,
  hosts: readonly HostName[],
): boolean =>
  added.access.product === access.product &&
  added.cluster === cluster &&
  (added.access.url === access.url || hosts.some((host) => added.hosts.includes(host)));

function nameOf(cluster: string, { product }: ManagerAccess): string {
  const name = cluster.replaceAll(/[^\w.-]+/g, "-").replaceAll(/^[^a-z\d]+|-+$/gi, "");
  return name === "" ? product : name.slice(0, nameCharacters);
}

const nameCharacters = 63;

function statusOf({ added, reading, silence, logins }: ManagedCluster): ManagerStatus {
  const { name, access, cluster, user, allows, hosts, sshUser } = added;
  return {
    name,
    product: access.product,
    url: access.url,
    cluster,
    fingerprint: access.fingerprint ?? null,
    login: user,
    allows,
    state: silence !== undefined ? "silent" : reading === undefined ? "not-read-yet" : "answers",
    readAt: reading?.readAt ?? null,
    why: silence?.why ?? null,
    fix: silence?.hint ?? null,
    version: reading?.version ?? null,
    hosts,
    vms: reading?.vms.filter(({ isContainer }) => isContainer !== true).length ?? null,
    isBalancing: reading?.isBalancing ?? null,
    remarks: reading?.remarks ?? [],
    ...(sshUser !== undefined && {
      ssh: { user: sshUser, nodes: hosts.flatMap((host) => logins?.statusOf(host) ?? []) },
    }),
  };
}
