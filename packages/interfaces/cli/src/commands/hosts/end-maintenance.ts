import { randomUUID } from "node:crypto";
import { TrunklineError, commandLine, hostName } from "@trunkline/model";
import type { Batch } from "@trunkline/model";
import type { AnswerOf, Client } from "@trunkline/api";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import { interruptSignal } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { followBatch } from "../../follow/follow-batch.ts";
import { exitedText, returnedText } from "../../output/evacuation-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";

export interface ExitOptions extends GlobalOptions {
  readonly return?: boolean;
  readonly wait?: boolean;
}

export async function endMaintenance(name: string, options: ExitOptions): Promise<void> {
  if (options.return === true) await endAndReturn(name, options);
  else {
    await withClient(options, { acts: true }, async ({ client }) => {
      await exit(client, name, false);
      if (options.json === true) printJson({ host: name, maintenance: "no" });
      else printText(exitedText(await statusOf(client, name)));
    });
  }
}

async function endAndReturn(name: string, options: ExitOptions): Promise<void> {
  const interrupt = interruptSignal(() => {
    note("cancelling the return of the VMs; interrupt again to exit immediately");
  });
  try {
    const { batch, movedDisks } = await withClient(options, { acts: true }, async ({ client, isEmbedded }) => {
      const waits = options.wait !== false;
      if (!waits && isEmbedded)
        throw new TrunklineError("service.unreachable", "--no-wait needs a running controller", {
          hint: "Leave out --no-wait, or start a controller with: trunkline serve",
        });
      const begin = async (): Promise<Batch | null> => await exit(client, name, true);
      const followed = await followBatch(client, begin, {
        waits,
        json: options.json === true,
        verbose: options.verbose,
        cancel: interrupt.signal,
      });
      const shown = await statusOf(client, name);
      return { batch: followed, movedDisks: shown.movedDisks ?? [] };
    });
    if (options.json === true) printJson({ host: name, maintenance: "no", batch, movedDisks });
    else {
      printText(returnedText(name, batch, options.verbose));
      for (const { name: vm, disk, from, to } of movedDisks)
        printText(
          `disk ${disk} of ${vm} stays in the storage pool ${to}. To move it back: ${commandLine`trunkline disk move ${vm} ${disk} --to ${from}`}`,
        );
    }
    if (batch !== null && batch.state !== "completed" && batch.state !== "running") process.exitCode = exitCode.failed;
  } finally {
    interrupt.release();
  }
}

const statusOf = async (client: Client, name: string): Promise<AnswerOf<"maintenance.show">> =>
  await client.call("maintenance.show", { params: { name: hostName(name) } }, { signal: requestTimeout("usual") });

/** @throws batch.refused if maintenance ended, but no VM can return. */
async function exit(client: Client, name: string, isReturning: boolean): Promise<Batch | null> {
  const input = {
    params: { name: hostName(name) },
    body: { action: "exit" as const, return: isReturning || undefined },
  };
  const signal = requestTimeout(isReturning ? "long" : "usual");
  const answer = await client.call("maintenance.change", input, { signal, idempotencyKey: randomUUID() });
  if (answer.action !== "exit") throw new TypeError("the controller returned an unexpected answer");
  if (answer.notReturned !== null)
    throw new TrunklineError("batch.refused", `${name} accepts VMs again, but none returns: ${answer.notReturned}`);
  return answer.batch;
}
