import { z } from "zod";
import { hostNameText, moveIdText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

const kind = z.enum([
  "vm-cut-off",
  /** A VM of a manager would be cut off if anybody migrated it to the host. */
  "vm-at-risk",
  /** After a migration, the VM's traffic crosses between sites and comes back. */
  "trombone",
  "vm-locked",
  "manager-silent",
  "vm-crashed",
  "vm-not-restarted",
  /** Another host has a second, possibly outdated, definition of the VM. */
  "vm-defined-twice",
  "host-silent",
  "host-cut-off",
  "host-not-waking",
  "power-control",
  "host-lease",
  "failover-reserve",
  /** Failover is set to automatic, but would wait for a user. */
  "failover-unprotected",
  "host-quarantined",
  "host-cpu",
  "host-memory",
  "evacuation-stuck",
  "update-failed",
  "update-paused",
  "storage-full",
  "storage-filling",
  /** A VM is paused because the storage of a disk reported an error. */
  "disk-failed",
  /** The storage of a running VM does not answer, so its guest waits for the disk. */
  "storage-silent",
  /** A restarted VM has not taken the lock of its RBD image from its failed host. */
  "disk-locked",
  "move-failed",
  "network-fault",
  "rule-broken",
  /** The controller cannot store its records, so it starts no moves. */
  "store-failed",
  /** A check could not read its data, so the result is unknown. */
  "not-known",
]);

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
  vm: vmIdText.optional(),
  move: moveIdText.optional(),
  hasFix: z
    .boolean()
    .optional()
    .describe("True if Trunkline can fix the network fault: `trunkline fabric fix` shows and applies the changes."),
  acknowledged: acknowledgement.optional().describe("Acknowledged alarms are listed, but no longer sent."),
});
export interface Alarm extends RecordOf<typeof alarmSchema> {}

export interface AlarmRecord {
  readonly alarm: Alarm;
  readonly raisedAt: string;
  readonly endedAt: string | null;
  /** Names of the notification channels that received the alarm. */
  readonly sentTo: readonly string[];
}
