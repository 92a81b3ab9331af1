import type {
  Certificate,
  CheckResult,
  HostLogin,
  HostName,
  HostPowerControls,
  IpmiAccess,
  PhysicalSwitchAccess,
  PowerMethod,
  RedfishAccess,
  SwitchRemark,
  WakeOnLanAccess,
} from "@trunkline/model";
import type { PowerCredentials } from "@trunkline/ports";

/** `address` is what `trunkline host add` accepts. All methods throw host.invalid and host.unreachable. */
export interface SshPlane {
  test(address: string, signal: AbortSignal): Promise<HostLogin>;
  trustHost(address: string, fingerprint: string, signal: AbortSignal): Promise<HostLogin>;
  createKey(address: string, signal: AbortSignal): Promise<HostLogin>;
}

export interface SwitchTest {
  readonly name: string;
  readonly ports: number;
  readonly vlans: number | null;
  readonly neighbours: number;
  readonly hidden: readonly SwitchRemark[];
}

export interface SwitchPlane {
  /** Stores the switch only if it answers. @throws switch.exists, switch.silent, switch.refused. */
  add(name: string, access: PhysicalSwitchAccess, signal: AbortSignal): Promise<SwitchTest>;
  /** @throws switch.unknown, switch.silent, switch.refused. */
  test(name: string, signal: AbortSignal): Promise<SwitchTest>;
  /** @throws switch.unknown. */
  remove(name: string): void;
}

export type NewPowerControl =
  | (Pick<IpmiAccess, "method" | "address" | "port"> & PowerCredentials)
  | (Pick<RedfishAccess, "method" | "url" | "fingerprint"> & PowerCredentials)
  | WakeOnLanAccess;

export interface PowerControlPlane {
  list(): readonly HostPowerControls[];
  certificate(url: string, signal: AbortSignal): Promise<Certificate>;
  /** Stores the control only if its test passes. @throws host.declared, host.not-awake, host.unreachable, power.failed. */
  add(host: HostName, control: NewPowerControl, signal: AbortSignal, isNew?: boolean): Promise<readonly CheckResult[]>;
  /** @throws host.unknown, host.unreachable. */
  test(host: HostName, signal: AbortSignal): Promise<readonly CheckResult[]>;
  /** @throws host.declared, host.not-awake, power.no-way. */
  remove(host: HostName, method: PowerMethod): Promise<void>;
}
