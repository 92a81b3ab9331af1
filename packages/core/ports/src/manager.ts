/**
 * Reads a cluster that Proxmox VE or vCenter manages, and asks Proxmox VE for migrations.
 *
 * Duties of an implementation:
 * 1. Send a secret only after the certificate was checked, and put no secret into an error.
 * 2. Reject with `manager.rights` if the login cannot see everything. Never return the visible part.
 * 3. Reject with `manager.unreachable`, `manager.untrusted`, `manager.login` or `manager.failed` if there is no
 *    reading. A later call tries again, with a new session if necessary.
 * 4. Keep the last data of a host that does not answer, and mark the host as `silent`.
 * 5. Mark every network that is not understood as `unknown`.
 * 6. Never start, resume, stop, destroy or unlock a VM, and never repeat a request that starts a migration.
 */
import type {
  CheckResult,
  HostName,
  ManagerAccess,
  ManagerIdentity,
  ManagerLogin,
  ManagerReading,
  ManagerRights,
  VmPlace,
} from "@trunkline/model";
import type { NodeAccess, NodeLogin } from "./node-login.ts";

export interface ManagerConnector {
  /**
   * Recognises the product and returns its certificate. Sends no secret.
   * @throws usage.invalid, manager.unreachable, manager.unrecognised.
   */
  identify(url: string, signal: AbortSignal): Promise<ManagerIdentity>;
  /** Does not connect. @throws usage.invalid if the product has no such login. */
  open(access: ManagerAccess, login: ManagerLogin): Manager;
  /** Reads the cluster once, and returns the manager's answers without secrets, as the text of a file. */
  record(access: ManagerAccess, login: ManagerLogin, signal: AbortSignal): Promise<string>;
  /** Does not connect. Absent: the nodes have no ssh, because they are simulated. */
  openNode?(access: NodeAccess): NodeLogin;
}

export interface Manager {
  /** Logs in and tests the rights. @throws usage.invalid if `cluster` is missing or wrong; the errors of `read`. */
  test(signal: AbortSignal): Promise<ManagerRights>;
  /**
   * Later calls fetch only changes. Proxmox VE reports no changes of a VM's configuration, so its NICs may be some
   * minutes old, unless `fresh` has its key. Overlapping calls run one after the other.
   */
  read(signal: AbortSignal, fresh?: readonly string[]): Promise<ManagerReading>;
  /** Asks now. Returns `unknown` without quorum, or if the manager or the VM's host is silent. @param vm its `key`. */
  locate(vm: string, signal: AbortSignal): Promise<VmPlace>;
  /**
   * Returns the manager's own verdict as results of the rule `manager-check`, at least one. The result is `unknown` if
   * the manager cannot be asked.
   */
  precheck(move: ManagedMove, signal: AbortSignal): Promise<readonly CheckResult[]>;
  /** Missing if Trunkline cannot migrate with this product. */
  readonly migrations?: ManagerMigrations;
  /** Ends the session. Never rejects. */
  close(): Promise<void>;
}

export interface ManagedMove {
  /** `ManagedVm.key`. */
  readonly vm: string;
  readonly source: HostName;
  readonly target: HostName;
  /** Keys of the guests that the caller has checked as well. The move is refused if HA would take another one along. */
  readonly partners?: readonly string[];
  /** Local disks may be copied. Default: they block the move. */
  readonly copiesDisks?: boolean;
  /** The storage of the target that gets the local disks. Default: the storages with the same names. */
  readonly targetStorage?: string | undefined;
}

export interface ManagerMigrations {
  /**
   * Returns a text by which `find` tells the VM's earlier tasks from later ones, whatever the clocks say. Store it
   * before `start`.
   */
  mark(move: ManagedMove, signal: AbortSignal): Promise<string>;
  /** `refused` proves that nothing was started. A rejection proves nothing: call `find`, and never `start` again. */
  start(move: ManagedMove, rateBps: number | undefined, signal: AbortSignal): Promise<MigrationStart>;
  /** Returns the task that this login has started for the VM since `mark`, if there is one. */
  find(move: ManagedMove, mark: string, signal: AbortSignal): Promise<string | undefined>;
  /** Asks once. For a VM of the HA manager, it reports the task that really moves the VM. */
  follow(task: string, signal: AbortSignal): Promise<ManagerTask>;
  /** Asks the task to stop. The VM may move nevertheless. @returns why the task cannot be cancelled, if so. */
  cancel(task: string, signal: AbortSignal): Promise<string | undefined>;
}

export type MigrationStart =
  | { readonly kind: "started"; readonly task: string }
  | { readonly kind: "refused"; readonly why: string };

/** The state of a task never says where the VM is. Only `locate` does. */
export interface ManagerTask {
  /** `waiting`: the HA manager has the request, and has not begun. It may never begin, so limit the wait. */
  readonly state: "waiting" | "running" | "ended";
  /** The HA manager carries out the migration: it has no rate limit, and cannot be cancelled. */
  readonly isHaManaged: boolean;
  /** The manager's explanation, if the task did not end with success. */
  readonly error?: string;
  /** These values come from the task's log. Absent: not in the log yet, or written in an unknown form. */
  readonly transferredBytes?: number;
  readonly totalBytes?: number;
  readonly rateBps?: number;
  readonly downtimeMs?: number;
}
