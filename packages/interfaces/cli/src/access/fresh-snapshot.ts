import type { Snapshot } from "@trunkline/model";
import { requestTimeout } from "./request-timeout.ts";
import type { Access } from "./open-client.ts";

export async function freshSnapshot({ client, isEmbedded }: Access): Promise<Snapshot> {
  return await client.call("snapshot.show", { query: { fresh: isEmbedded } }, { signal: requestTimeout() });
}
