/** Tests and stores the logins to hosts, switches and management controllers that an administrator adds. */
import type {
  Certificate,
  CheckResult,
  HostName,
  PhysicalSwitchAccess,
  PowerAccess,
  SshLoginTest,
  SwitchAnswer,
} from "@trunkline/model";

export interface DeviceSetup {
  readonly ssh: SshSetup;
  readonly switches: SwitchSetup;
  readonly power: PowerSetup;
}

/** Works with the ssh configuration of the account that runs the controller. `uri` is a libvirt URI. */
export interface SshSetup {
  /**
   * Tries a login and changes nothing. @returns null if the URI does not use ssh.
   * @throws host.unreachable, also if the host's key has changed.
   */
  test(uri: string, signal: AbortSignal): Promise<SshLoginTest | null>;
  /** Trusts the key of an unknown host if it has this fingerprint. Never replaces a key. @throws host.unreachable. */
  trustHost(uri: string, fingerprint: string, signal: AbortSignal): Promise<void>;
  /** Creates a key pair without a passphrase, unless the account has one for this host. @throws host.failed. */
  createKey(uri: string, signal: AbortSignal): Promise<void>;
}

export interface SwitchSetup {
  /** @throws switch.silent, switch.refused. */
  read(access: PhysicalSwitchAccess, signal: AbortSignal): Promise<SwitchAnswer>;
  has(name: string): boolean;
  /** @throws switch.unknown. */
  open(name: string): PhysicalSwitchAccess;
  set(name: string, access: PhysicalSwitchAccess): void;
  /** @returns false if there is no such switch. */
  remove(name: string): boolean;
}

export interface PowerCredentials {
  readonly user: string;
  readonly password: string;
}

export interface PowerTrial {
  readonly host: HostName;
  readonly hostUuid: string | undefined;
  readonly access: PowerAccess;
  /** Replaces the account of `access`. */
  readonly credentials: PowerCredentials | undefined;
}

export interface PowerSetup {
  /** Sends nothing to the server. @throws power.unreachable. */
  certificate(url: string, signal: AbortSignal): Promise<Certificate>;
  /** Tests a control that is not stored yet, like `PowerControl.check`. */
  check(trial: PowerTrial, signal: AbortSignal): Promise<readonly CheckResult[]>;
  setAccount(name: string, credentials: PowerCredentials): void;
  removeAccount(name: string): void;
}
