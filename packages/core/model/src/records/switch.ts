import { z } from "zod";
import type { SwitchAnswer } from "../switch-reading.ts";
import { lossRatios } from "./network.ts";
import { record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

const portLoad = z.object({ port: z.string(), receivedBps: z.number(), sentBps: z.number(), ...lossRatios });
export interface PortLoad extends RecordOf<typeof portLoad> {}

const answer = z.looseObject({ name: z.string(), chassis: z.array(z.string()) }).meta({
  id: "SwitchAnswer",
  description: "`trunkline help switches` describes the fields.",
}) as unknown as z.ZodType<SwitchAnswer, SwitchAnswer>;

export const switchSchema = record("PhysicalSwitch", {
  name: z.string(),
  address: z.string(),
  port: z.number(),
  login: z.string().describe("Protocol and user, such as `SNMP v3 as USER`. Contains no password."),
  state: z.enum(["answers", "silent", "not-read-yet"]),
  readAt: timestamp.nullable().describe("Time of the last answer."),
  why: z.string().nullable().describe("Reason why the switch does not answer."),
  fix: z.string().nullable(),
  answer: answer.nullable().describe("Last answer of the switch, even if the switch does not answer now."),
  loadsSince: timestamp.optional().describe("Time of the first of the two readings behind `loads`."),
  loads: z.array(portLoad).describe("Traffic between the last two readings. Empty before the second reading."),
});
export interface SwitchStatus extends RecordOf<typeof switchSchema> {}
