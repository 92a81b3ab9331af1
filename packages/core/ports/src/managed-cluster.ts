/** The managers that were added to a controller, and what the controller knows about their clusters. */
import { TrunklineError, managerProductNames } from "@trunkline/model";
import type { HostName, ManagedActions, ManagerAccess, ManagerLogin, ManagerReading } from "@trunkline/model";
import type { Manager, ManagerConnector } from "./manager.ts";
import type { NodeLogins } from "./node-login.ts";

export interface AddedManager {
  readonly name: string;
  readonly access: ManagerAccess;
  readonly cluster: string;
  /** Name of the user or token. */
  readonly user: string;
  readonly allows: ManagedActions;
  /** Absent: Trunkline does not log in to the nodes. */
  readonly sshUser?: string | undefined;
  readonly addedAt: string;
  /** Hosts of the last reading. A controller that starts while the manager is silent knows only these names. */
  readonly hosts: readonly HostName[];
}

/** Stores added managers. Each change is atomic and survives the death of the process. */
export interface ManagerRegistry {
  /** @throws store.foreign if the stored data is damaged. */
  list(): readonly AddedManager[];
  /** @throws manager.unknown; manager.login if the secret cannot be decrypted. */
  login(name: string): ManagerLogin;
  put(manager: AddedManager, login: ManagerLogin): void;
  remove(name: string): void;
}

export interface Managers {
  readonly connector: ManagerConnector;
  readonly registry: ManagerRegistry;
}

export interface ManagerSilence {
  readonly since: string;
  readonly why: string;
  readonly hint?: string | undefined;
}

export interface ManagedCluster {
  readonly added: AddedManager;
  /** The last reading, even if the manager is silent now. */
  readonly reading: ManagerReading | undefined;
  readonly silence: ManagerSilence | undefined;
  /** Absent if the manager has no `sshUser`. */
  readonly logins?: NodeLogins | undefined;
  /** @throws the errors of `ManagerRegistry.login`. */
  manager(): Manager;
  /**
   * Resolves after a reading that began after the call, or after its failure. Never rejects.
   * @param vm the key of a VM whose NICs, and those of its HA partners, must be current.
   */
  refresh(vm?: string): Promise<void>;
}

export interface ManagedView {
  /** The clusters of all added managers. Their hosts are not in the inventory, and have no `Hypervisor`. */
  managedClusters?(): readonly ManagedCluster[];
}

export const clusterOfHost = (world: ManagedView, host: string): ManagedCluster | undefined =>
  world.managedClusters?.().find(({ added }) => added.hosts.some((name) => name === host));

export const managedReadings = (world: ManagedView): readonly ManagerReading[] =>
  world.managedClusters?.().flatMap(({ reading }) => reading ?? []) ?? [];

/** Returns the address of a host's libvirt or manager. @throws host.unknown. */
export const uriOfHost = (
  world: ManagedView & { hypervisor(host: HostName): { readonly uri: string } },
  host: HostName,
): string => clusterOfHost(world, host)?.added.access.url ?? world.hypervisor(host).uri;

/** @param subject a host or VM of the cluster. */
export function managedError({ added }: ManagedCluster, subject: string, what?: string): TrunklineError {
  const product = managerProductNames[added.access.product];
  const refused = what ?? "failover, fencing, updates, disks, power, consoles and logins to hosts";
  return new TrunklineError("host.managed", `${product} manages ${subject}, so Trunkline leaves ${refused} to it`, {
    hint: `Use ${product} at ${added.access.url}`,
    details: { manager: added.name, subject },
  });
}

/** @throws host.managed if a manager owns the host. */
export function refuseManaged(world: ManagedView, host: string, what?: string): void {
  const cluster = clusterOfHost(world, host);
  if (cluster !== undefined) throw managedError(cluster, host, what);
}

/** @throws manager.read-only if the host has a manager with which Trunkline may not migrate. */
export function refuseReadOnly(world: ManagedView, host: string): void {
  const added = clusterOfHost(world, host)?.added;
  if (added === undefined || added.allows.includes("migrate")) return;
  throw new TrunklineError("manager.read-only", `Trunkline only reads ${added.name}, the manager of ${host}`, {
    details: { manager: added.name, host },
    ...(added.access.product === "vsphere" && { hint: "Check the migration with --dry-run, and start it in vCenter." }),
  });
}
