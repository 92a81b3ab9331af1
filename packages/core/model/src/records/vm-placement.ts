import { z } from "zod";
import { moveOriginSchema } from "./move.ts";
import { hostNameText, moveIdText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

const placement = record("VmPlacement", {
  host: hostNameText,
  at: timestamp,
  cause: z
    .enum(["start", "migration", "failover", "outside"])
    .describe(
      "`failover`: restarted after the failure of `from`. `outside`: started by another program, or by the host.",
    ),
  from: hostNameText.nullable().describe("Previous host. null: the VM was not running, or its host is unknown."),
  by: z.string().nullable().describe("User or automation. null: unknown."),
  origin: moveOriginSchema.optional().describe("For migrations: what requested them."),
  why: z.string().nullable().describe("Reason for the choice of the host. null: a user chose it, or it is unknown."),
  move: moveIdText.optional().describe("ID of the migration."),
});
export interface VmPlacement extends RecordOf<typeof placement> {}

export const vmPlacementsSchema = record("VmPlacements", {
  vm: vmIdText,
  runningSince: timestamp.nullable().describe("Last start or restart of the guest. null: unknown."),
  places: z.array(placement).describe("Newest first. Empty: Trunkline has not seen the VM start or migrate."),
});
export interface VmPlacements extends RecordOf<typeof vmPlacementsSchema> {}
