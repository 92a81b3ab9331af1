/**
 * Client for commands that send one request and exit. It accepts answers from a service of the same version without
 * validation, because the service validates them before sending. Schemas are loaded only for errors and for services of
 * other versions, which saves start-up time.
 */
import { clientOf } from "./client-of.ts";
import type { Client, ClientOptions } from "./client-of.ts";
import type { RawMessage } from "./event-reader.ts";
import type { MessageReader, StreamMessage, AnswerReader } from "./follow-events.ts";
import { routes } from "./routes.ts";
import { parsed } from "./silence.ts";
import type { TransportAnswer } from "./transport.ts";

export const versionHeader = "trunkline-version";

/** Header with the name of the user who runs a command on the controller's own machine. */
export const userHeader = "trunkline-user";

export function createBriefClient(version: string, options: ClientOptions): Client {
  const isTaken = (answer: TransportAnswer): boolean =>
    answer.status >= 200 && answer.status < 300 && answer.header(versionHeader) === version;
  const strict = async (): Promise<AnswerReader> => (await import("./strict-reader.ts")).strictReader;
  return clientOf(
    routes,
    {
      read: async (transport, id, answer, text) => {
        const body = isTaken(answer) && routes[id].format === undefined ? parsed(text) : undefined;
        return body === undefined ? await (await strict()).read(transport, id, answer, text) : body;
      },
      messages: async (answer) => (isTaken(answer) ? messageOf : await (await strict()).messages(answer)),
    },
    options,
  );
}

const messageOf: MessageReader = ({ name, data }: RawMessage) => {
  if (name === "message") return { kind: "event", event: JSON.parse(data) };
  if (name === "ready" || name === "reset" || name === "progress")
    return { kind: name, ...(JSON.parse(data) as object) } as StreamMessage;
  return undefined;
};
