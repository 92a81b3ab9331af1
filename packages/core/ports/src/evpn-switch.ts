/**
 * A switch or border router of an EVPN fabric, with its own view of the fabric.
 *
 * Duties of an implementation:
 * 1. `lookUp` and `routesTo` only read. MAC addresses are returned in the requested form: lower case with colons.
 * 2. Data that the switch does not report is omitted. `lookUp` returns undefined if the switch is not part of an EVPN
 *    fabric.
 * 3. A switch that does not answer rejects with `switch.silent` within a limited time. The hint names the next step.
 * 4. `ask` makes the switch send a request to the VM, so that the switch learns the address from the reply. A missing
 *    reply is not an error.
 */
import type { EvpnRoute, EvpnTable } from "@trunkline/fabric";

export interface EvpnSwitch {
  readonly name: string;
  lookUp(macs: readonly string[], signal: AbortSignal): Promise<EvpnTable | undefined>;
  routesTo(addresses: readonly string[], signal: AbortSignal): Promise<readonly EvpnRoute[]>;
  ask(address: string, signal: AbortSignal): Promise<void>;
}
