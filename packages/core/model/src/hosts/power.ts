/** `unknown`: there was no answer, which proves neither on nor off. */
export type HostPower = "on" | "off" | "unknown";

/**
 * What controls the power: the management controller, a Wake-on-LAN packet, the host's own libvirt, or a command of
 * the operator.
 */
export type PowerMethod = PowerAccess["method"];

/**
 * `tell`: reports whether the host is on. `shut-down`: shuts down or suspends the operating system. `cut`: turns the
 * power off at once. `wake`: starts the host.
 */
export type PowerDuty = "tell" | "shut-down" | "cut" | "wake";

export type PowerAccess = IpmiAccess | RedfishAccess | WakeOnLanAccess | SuspendAccess | PowerCommandAccess;

/**
 * The login: an account whose password Trunkline stores encrypted, or a user with a password file that is managed
 * elsewhere.
 */
export interface PowerLogin {
  readonly account?: string;
  readonly user?: string;
  readonly passwordFile?: string;
  /** The management controller's UUID for the machine, if it differs from the UUID that libvirt reports. */
  readonly machineUuid?: string;
  /** Command prefix for a machine that can reach the management controller, such as `[ssh, root@jump]`. */
  readonly via?: readonly string[];
}

export interface IpmiAccess extends PowerLogin {
  readonly method: "ipmi";
  readonly address: string;
  /** Default: 623. */
  readonly port?: number;
  /** IPMI 2.0, table 22-20. Default: the best suite that both sides support. */
  readonly cipherSuite?: number;
}

export interface RedfishAccess extends PowerLogin {
  readonly method: "redfish";
  /** `https://ADDRESS[:PORT]`. */
  readonly url: string;
  /**
   * SHA-256 of the certificate. Without it, an authority that this machine or `authorityFile` trusts must have signed
   * the certificate.
   */
  readonly fingerprint?: string;
  readonly authorityFile?: string;
  /** Default: `session`. */
  readonly login?: "session" | "basic";
  /** The `Id` of the host's system. Required if the management controller has several systems. */
  readonly system?: string;
}

export interface WakeOnLanAccess {
  readonly method: "wake-on-lan";
  readonly mac: string;
  readonly broadcast: string;
  /** Default: 9. */
  readonly port?: number;
}

export interface SuspendAccess {
  readonly method: "suspend";
  /** Default: `memory`. */
  readonly to?: "memory" | "disk";
  /** The host's own clock wakes it after this time at the latest. Default: half a day. */
  readonly atMostMinutes?: number;
}

export interface PowerCommandAccess {
  readonly method: "command";
  /** Runs on the controller's machine with one more argument: `status`, `on`, `shut-down` or `cut`. */
  readonly run: readonly string[];
}
