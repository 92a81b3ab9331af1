/**
 * A physical switch that is polled in the background, independently of other switches.
 *
 * Duties: `status` returns cached data and waits only for the first reading, for a limited time, so a slow or dead
 * switch delays no caller. It rejects only if its signal is aborted. `portsOf` queries the switch with as few requests
 * as possible.
 */
import type { SwitchStatus } from "@trunkline/model";

export interface PhysicalSwitch {
  readonly name: string;
  status(signal: AbortSignal): Promise<SwitchStatus>;
  /**
   * Returns a reading of the ports that began after the request. If the switch is too slow for that, returns its last
   * reading with the state `silent`.
   */
  refresh?(signal: AbortSignal): Promise<SwitchStatus>;
  /**
   * Returns the port behind which the switch has learned the address. For a LAG, also its members. Empty if the address
   * is unknown.
   * @throws switch.silent, switch.refused.
   */
  portsOf(mac: string, vlan: number, signal: AbortSignal): Promise<readonly string[]>;
  /**
   * Returns the MAC address from the switch's ARP table. Missing method: not supported. @throws switch.silent,
   * switch.refused.
   */
  macOf?(address: string, signal: AbortSignal): Promise<string | undefined>;
}
