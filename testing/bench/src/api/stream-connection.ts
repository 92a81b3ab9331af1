/** A minimal event stream client, so that 500 clients use little CPU time. */
import { get } from "node:http";
import type { IncomingMessage } from "node:http";
import { readMessages } from "@trunkline/api";
import type { RawMessage } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";

export interface StreamSpec {
  readonly url: string;
  readonly token: string;
  readonly last: number;
  readonly take: (message: RawMessage) => boolean;
}

export async function followOnce({ url, token, last, take }: StreamSpec, signal: AbortSignal): Promise<void> {
  const headers = { authorization: `Bearer ${token}`, "last-event-id": String(last) };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${url}/api/v1/events`, { headers, agent: false, signal }, resolve).on("error", reject);
  });
  try {
    // On a busy machine, the server may close a new connection with status 408. The caller reconnects.
    if (answer.statusCode === 408) return;
    if (answer.statusCode !== 200)
      throw new TrunklineError(
        "service.unreachable",
        `the event stream returned status ${answer.statusCode ?? "unknown"}`,
      );
    for await (const message of readMessages(answer as AsyncIterable<Uint8Array>)) if (take(message)) return;
  } finally {
    answer.destroy();
  }
}
