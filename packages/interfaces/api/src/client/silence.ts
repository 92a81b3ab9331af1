import { TrunklineError, messageOf } from "@trunkline/model";
import type { Transport } from "./transport.ts";

export function unreachable(transport: Transport, cause: unknown): TrunklineError {
  // Node's fetch reports only "fetch failed". The system's error is in the cause.
  const inner = cause instanceof Error && cause.cause !== undefined ? cause.cause : cause;
  const why = messageOf(inner) === "" ? messageOf(cause) : messageOf(inner);
  return new TrunklineError("service.unreachable", `${transport.name} does not answer: ${why}`, { cause });
}

/** @returns undefined if the text is not JSON, null if it is empty, as for status 204. */
export function parsed(text: string): unknown {
  if (text === "") return null;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
