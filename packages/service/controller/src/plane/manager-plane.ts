import type {
  Alarm,
  ManagedActions,
  ManagerIdentity,
  ManagerLogin,
  ManagerStatus,
  ManagerTest,
} from "@trunkline/model";

export interface NewManager {
  readonly url: string;
  readonly login: ManagerLogin;
  /** Default: the name of the cluster. */
  readonly name?: string | undefined;
  /** Required unless a known authority has signed the certificate. */
  readonly fingerprint?: string | undefined;
  readonly cluster?: string | undefined;
  readonly allows: ManagedActions;
  /** Default: that of the same cluster, if it was added before. */
  readonly sshUser?: string | undefined;
}

export interface ManagerPlane {
  list(signal: AbortSignal): Promise<readonly ManagerStatus[]>;
  /** Sends no secret. @throws usage.invalid, manager.unreachable, manager.unrecognised. */
  identify(url: string, signal: AbortSignal): Promise<ManagerIdentity>;
  /**
   * Tests the login, reads the cluster and stores the manager. Replaces the login of a manager that was added before.
   * @throws the errors of `identify` and `test`, manager.exists, store.failed.
   */
  add(manager: NewManager, actor: string, signal: AbortSignal): Promise<ManagerTest>;
  /** @throws manager.unknown, manager.unreachable, manager.untrusted, manager.login, manager.rights, manager.failed. */
  test(name: string, signal: AbortSignal): Promise<ManagerTest>;
  /**
   * Sets or removes the user for ssh logins to the nodes, and tries each login. A login that fails is no error.
   * @throws manager.unknown, manager.busy, usage.invalid, store.failed.
   */
  setSshUser(name: string, user: string | undefined, signal: AbortSignal): Promise<ManagerStatus>;
  /** Changes nothing in the manager's cluster. @throws manager.unknown, manager.busy, store.failed. */
  remove(name: string, actor: string): Promise<void>;
  /** Returns the manager's answers without secrets. @throws the errors of `test`. */
  record(name: string, signal: AbortSignal): Promise<string>;
  /** Returns the current alarms about the managers and the network of their VMs. */
  alarms(signal: AbortSignal): Promise<readonly Alarm[]>;
}
