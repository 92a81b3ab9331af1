/**
 * Reads a switch of any vendor.
 *
 * Duties of an implementation:
 * 1. Read the switch on each call, and never write.
 * 2. Send one request at a time. Limit the total time and the number of rows, whatever the switch answers.
 * 3. Data that the switch does not report is unknown, not empty: a source is null, a list of ports is null, a field is
 *    missing.
 * 4. Reject with `switch.silent` if the switch does not answer, and with `switch.refused` if it refuses the login. The
 *    message contains the cause, the hint contains the next step, and neither contains a secret.
 * 5. If one table fails, omit it with a remark and return the others.
 */
import type { SwitchAnswer } from "@trunkline/model";

export interface SwitchReader {
  readonly address: string;
  read(signal: AbortSignal): Promise<SwitchAnswer>;
}
