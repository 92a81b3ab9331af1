/** Messages of the event stream (WHATWG HTML, section 9.2). JSON has no line breaks, so one data line is sufficient. */
import type { ProgressMessage } from "@trunkline/api";
import type { LoggedEvent } from "@trunkline/model";
import { httpLimits } from "../limits.ts";

export const eventFrame = (event: LoggedEvent): Buffer => frame(`id: ${event.sequence}`, event);

/** First message. Also sets the delay before a browser reconnects. */
export const readyFrame = (sequence: number): Buffer =>
  frame(`retry: ${httpLimits.eventRetryS * 1000}\nid: ${sequence}\nevent: ready`, { sequence });

export const resetFrame = (sequence: number): Buffer => frame(`id: ${sequence}\nevent: reset`, { sequence });

export const progressFrame = (message: ProgressMessage): Buffer => frame("event: progress", message);

export const heartbeatFrame = Buffer.from(":\n\n");

const frame = (head: string, data: object): Buffer => Buffer.from(`${head}\ndata: ${JSON.stringify(data)}\n\n`);
