/**
 * One method to control the power of a host. The inventory lists the methods of a host in the order in which they are
 * tried. The caller tries the next method after a failure, and records which method was used.
 *
 * Duties of an implementation:
 * 1. Query the controller on each call. Do not cache the host's state.
 * 2. No answer does not mean off. If a controller does not answer, refuses the credentials, has an untrusted
 *    certificate or contradicts itself, the state is `unknown` with the reason. `read` rejects only if its signal is
 *    aborted.
 * 3. An order resolves when the controller has accepted it, before the host has changed its state. Poll `read` and the
 *    host's libvirt for the result. An order for the current state resolves without a change. An unsupported order (see
 *    `can`) rejects with `power.failed`.
 * 4. After `power.refused`, `power.untrusted` or `power.failed`, nothing has changed. After `power.unreachable`, the
 *    order may have arrived. The same order can be repeated with any method.
 * 5. Credentials are sent only after the certificate was verified, and never appear in a message, detail or cause.
 * 6. Every call honours its signal and has its own timeout.
 *
 * Only a test proves that a host can be woken: `check`, then `shut-down` on the empty host, observed off, `wake`,
 * observed on, and libvirt answers. No single call below replaces this test.
 */
import type { CheckResult, HostName, HostPower, PowerDuty, PowerMethod } from "@trunkline/model";

export interface PowerControl {
  readonly host: HostName;
  readonly method: PowerMethod;
  /**
   * Operations that this method supports. If no method of a host can `tell`, the host counts as asleep only if it
   * accepted the order and its libvirt has not answered since.
   */
  readonly can: readonly PowerDuty[];
  /** @param also `watts` asks for the power consumption, which may take several more requests. */
  read(signal: AbortSignal, also?: "watts"): Promise<PowerReading>;
  /**
   * Tests this power control while the host is on, without switching anything. A result that blocks explains how to fix
   * the problem.
   * @param hostUuid UUID that the host's libvirt reports, if known: a management controller must belong to that
   * machine.
   */
  check(signal: AbortSignal, hostUuid?: string): Promise<readonly CheckResult[]>;
  /** @param how `cut` does not ask the operating system. Use it only for a host that is known to run no VM. */
  powerOff(how: "shut-down" | "cut", signal: AbortSignal): Promise<void>;
  powerOn(signal: AbortSignal): Promise<void>;
  /** Ends the session that the control keeps between calls. The `World` calls this. Never rejects. */
  close?(): Promise<void>;
}

export interface PowerReading {
  readonly state: HostPower;
  readonly why?: string;
  readonly watts?: number;
  /**
   * SMBIOS UUID of the controller's machine in lower case, if reported. It must match libvirt's `hostUuid`. Otherwise
   * an order would affect another host.
   */
  readonly machineUuid?: string;
  /**
   * The management controller answers, but does not report its machine, so a wrong address cannot be detected. Missing
   * for controls without an identity, such as an operator's command.
   */
  readonly isUnidentified?: true;
}
