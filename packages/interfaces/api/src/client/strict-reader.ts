/** Validates each answer with the schema of its operation, which detects services of other versions. */
import { TrunklineError } from "@trunkline/model";
import { loggedEventSchema, progressMessage, streamPosition } from "../events.ts";
import { limits } from "../limits.ts";
import type { Operation } from "../operation.ts";
import { operations } from "../operations/table.ts";
import { errorOfProblem } from "../problem.ts";
import type { RawMessage } from "./event-reader.ts";
import type { StreamMessage, AnswerReader } from "./follow-events.ts";
import { parsed } from "./silence.ts";
import type { Transport } from "./transport.ts";

export const strictReader: AnswerReader = {
  read: async (transport, id, answer, text) => {
    const operation: Operation = operations[id];
    const body = operation.format === "text" && answer.status === 200 ? text : parsed(text);
    // The event stream itself is read elsewhere, so only errors are expected here.
    const schemas = operation.format === "events" ? {} : operation.answers;
    const schema = Object.entries(schemas).find(([status]) => Number(status) === answer.status)?.[1];
    const result = schema?.safeParse(body);
    if (result?.success === true) return result.data;
    throw refusal(transport, answer.status, body, text);
  },
  messages: async () => messageOf,
};

/** Returns the error from the service, or `service.unreachable` if the answer is not from Trunkline. */
function refusal(transport: Transport, status: number, body: unknown, text: string): TrunklineError {
  return (
    errorOfProblem(body) ??
    new TrunklineError(
      "service.unreachable",
      `the answer of ${transport.name} does not match this version of Trunkline`,
      {
        hint: "Check that the address belongs to trunkline serve, and that client and server have the same version.",
        details: { status, excerpt: text.slice(0, limits.excerptChars) },
      },
    )
  );
}

/** Ignores message types that later versions may add. */
function messageOf({ name, data }: RawMessage): StreamMessage | undefined {
  const value = parsed(data);
  switch (name) {
    case "message":
      return { kind: "event", event: loggedEventSchema.parse(value) };
    case "ready":
    case "reset":
      return { kind: name, sequence: streamPosition.parse(value).sequence };
    case "progress":
      return { kind: "progress", ...progressMessage.parse(value) };
    default:
      return undefined;
  }
}
