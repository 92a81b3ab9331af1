import { z } from "zod";
import { alarmTable } from "./alarm-table.ts";
import { hostNameText, moveIdText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

const kind = z.enum(alarmTable.map((row) => row.kind));

const acknowledgement = z.object({ by: z.string(), at: timestamp, comment: z.string() });
export interface Acknowledgement extends RecordOf<typeof acknowledgement> {}

export const alarmSchema = record("Alarm", {
  id: z.string().describe("ID of the alarm. It stays the same while the condition lasts."),
  kind,
  severity: z.enum(["critical", "warning"]).describe("`critical`: a VM is out of service, or may be."),
  title: z.string(),
  why: z.string(),
  since: timestamp.nullable().describe("Start of the condition. null: unknown."),
  host: hostNameText.optional(),
  failedHost: hostNameText.optional().describe("Set from the start of a failover: the host that has failed."),
  vm: vmIdText.optional(),
  vms: z.array(z.string()).optional().describe("Names of the VMs that the alarm concerns. Absent: none."),
  devices: z.array(z.string()).optional().describe("Hosts and switches of a network fault. Absent: none."),
  move: moveIdText.optional(),
  hasFix: z
    .boolean()
    .optional()
    .describe("True if Trunkline can fix the network fault: `trunkline network fix` shows and applies the changes."),
  occurrence: z
    .string()
    .optional()
    .describe("Identifies the event, such as a crash, of an alarm that can happen again. A new value is sent again."),
  acknowledged: acknowledgement.optional().describe("Acknowledged alarms are listed, but no longer sent."),
});
export interface Alarm extends RecordOf<typeof alarmSchema> {}

export interface AlarmRecord {
  readonly alarm: Alarm;
  readonly raisedAt: string;
  readonly endedAt: string | null;
  /** Names of the notification channels that received the alarm. */
  readonly sentTo: readonly string[];
  /** Set if the alarm has got worse or has happened again: the channels that know only its earlier state. */
  readonly resendTo?: readonly string[];
}
