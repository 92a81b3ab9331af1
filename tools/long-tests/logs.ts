/** Keeps the output of a failed step, and the logs of its labs. */
import { AsyncLocalStorage } from "node:async_hooks";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Counts } from "../repo-checks/count-tests.ts";

/** The folder of the step that runs. Steps of two lanes run at the same time. */
const current = new AsyncLocalStorage<string>();

/** @param work must pass the variables that it gets to its commands. */
export async function withLogs(
  title: string,
  work: (environment: NodeJS.ProcessEnv) => Promise<Counts>,
  root = resolve("tmp/failed-tests"),
): Promise<Counts> {
  mkdirSync(root, { recursive: true });
  const folder = mkdtempSync(join(root, `${title}-`));
  let hasPassed = false;
  try {
    const counts = await current.run(folder, work, { TRUNKLINE_LAB_LOGS: folder });
    hasPassed = counts.failed === 0;
    return counts;
  } finally {
    if (hasPassed) rmSync(folder, { recursive: true });
    else process.stdout.write(`The logs of ${title} are in ${folder}\n`);
  }
}

/** Returns a listener that prints the output of a command, and adds it to the log of the current step. */
export function outputTo(stream: Pick<NodeJS.WritableStream, "write">): (data: Buffer) => void {
  const folder = current.getStore();
  return (data) => {
    stream.write(data);
    if (folder !== undefined) appendFileSync(join(folder, "output.log"), data);
  };
}
