/**
 * Gives a command a client of the running controller, or of a controller inside this process until the command ends.
 * The same code then moves a VM with and without a service.
 */
import type { Client } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import { chosenLab, namesHosts, namesState, resolveInventory, stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import type { AccessOptions } from "./embedded-service.ts";
import { requestTimeout } from "./request-timeout.ts";
import { runningService } from "./running-service.ts";
import type { RunningService } from "./running-service.ts";
import { joinUnnamedLab } from "./unnamed-lab.ts";
import { withWaitingNotes } from "./waiting-notes.ts";
import { note } from "../output/note.ts";

export interface Access {
  readonly client: Client;
  readonly isEmbedded: boolean;
}

export async function withClient<T>(
  options: GlobalOptions,
  spec: AccessOptions,
  work: (access: Access) => Promise<T>,
): Promise<T> {
  const explained = (client: Client): Client => (options.json === true ? client : withWaitingNotes(client, note));
  const running = await runningService(options);
  if (running !== undefined) {
    const lab = running.isNamed || namesHosts(options) || namesState(options) ? undefined : chosenLab(options);
    if (lab !== undefined) joinUnnamedLab(lab, stateFolder(options));
    if (!running.isNamed) await refuseOtherHosts(options, running);
    return await work({ client: explained(running.client), isEmbedded: false });
  }
  if (spec.needsService === true)
    throw new TrunklineError(
      "service.unreachable",
      "this command needs a running controller, and none uses this state folder",
      {
        hint: "Start one with: trunkline serve; or use another one with --server URL.",
      },
    );
  // Loaded only if no controller runs, so that other commands start faster.
  const { embedService } = await import("./embedded-service.ts");
  const embedded = await embedService(options, spec);
  try {
    return await work({ client: explained(embedded.client), isEmbedded: true });
  } finally {
    await embedded.close();
  }
}

/**
 * Rejects named hosts that the running controller does not manage. Otherwise a VM of the same name on another host
 * could be moved.
 */
async function refuseOtherHosts(options: GlobalOptions, { client, url }: RunningService): Promise<void> {
  if (!namesHosts(options)) return;
  const wanted = (await resolveInventory(options)).hosts;
  const { items } = await client.call("hosts.list", {}, { signal: requestTimeout() });
  const served = new Set(items.map((host) => host.uri));
  const notServed = wanted.filter((host) => !served.has(host.uri)).map((host) => host.name);
  if (notServed.length === 0) return;
  throw new TrunklineError(
    "store.locked",
    `the controller at ${url} uses this state folder, but does not manage ${notServed.join(", ")}`,
    {
      hint: "Choose another state folder with --state, or leave out --lab and --inventory.",
      details: { url, hosts: notServed },
    },
  );
}
