/**
 * Event stream in the format of server-sent events (WHATWG HTML, section 9.2). Unnamed messages are cluster events with
 * their sequence number as ID. Named messages:
 *
 * - `ready` comes first and contains the sequence number at which the stream starts.
 * - `reset` means that events after the requested number were deleted, so the client must reload all data.
 * - `progress` reports the progress of a migration. It has no ID and can be omitted for slow clients.
 */
import { z } from "zod";
import { eventSeverities } from "@trunkline/model";
import type { LoggedEvent, MoveId } from "@trunkline/model";
import { limits } from "./limits.ts";
import { moveIdText, plainText } from "./names.ts";
import { progressSchema } from "./moves.ts";
import { pageOf, pageQuery, time, wholeNumber } from "./paging.ts";

/** Validates only the common fields, because clients ignore unknown event types. */
export const loggedEventSchema = z
  .object({
    sequence: z.number(),
    at: z.string(),
    event: z.looseObject({ kind: z.string() }),
  })
  .meta({ id: "LoggedEvent" }) as unknown as z.ZodType<LoggedEvent, LoggedEvent>;

export const streamPosition = z.object({ sequence: z.number() });

export const progressMessage = z.object({
  move: moveIdText,
  progress: progressSchema,
  predictedMs: z.number().optional(),
});

export type MoveProgress = z.output<typeof progressSchema>;

export interface ProgressMessage {
  readonly move: MoveId;
  readonly progress: Readonly<MoveProgress>;
  /** Duration of the whole migration, corrected from its running copy. */
  readonly predictedMs?: number | undefined;
}

export const eventListQuery = z.strictObject({
  severity: z.enum(eventSeverities).optional().describe("`problem`: only failures and warnings."),
  about: plainText(limits.nameChars).optional().describe("Name of a host or VM, UUID of a VM, or ID of a migration."),
  words: plainText(limits.nameChars).optional().describe("Words that must all occur in the event. Case is ignored."),
  since: time.optional().describe("Only events from this time on, such as 2026-03-01T12:00:00Z."),
  until: time.optional().describe("Only events before this time."),
  ...pageQuery,
});
export const eventListSchema = pageOf(loggedEventSchema);

export const eventsQuery = z.strictObject({
  after: wholeNumber(0, Number.MAX_SAFE_INTEGER)
    .optional()
    .describe("Sequence number of the last event received. The header `Last-Event-ID` takes precedence."),
});
