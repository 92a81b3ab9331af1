/** `trunkline serve --detach` and `--stop`: a service without a service manager, for evaluation. */
import { spawn } from "node:child_process";
import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { makeFolder } from "@trunkline/config";
import { journalHolder, startTimeOf } from "@trunkline/store";
import { TrunklineError, commandLine } from "@trunkline/model";
import { firstTokenFile } from "../access/lost-store.ts";
import { announced } from "../access/announced.ts";
import { limits } from "../limits.ts";
import { note, printJson } from "../output/print.ts";
import { servedJournal } from "./serve.ts";
import type { ServeOptions } from "./serve.ts";
import { factLines } from "../output/units.ts";

/** Idempotent: reports a service that already runs. */
export async function detach(options: ServeOptions): Promise<void> {
  const { folder, path } = servedJournal(options);
  const before = urlNow(folder, path);
  if (before !== undefined) {
    printStarted(options, { url: before, folder, isNew: false });
    return;
  }
  makeFolder(folder);
  const logPath = join(folder, "serve.log");
  const log = openSync(logPath, "w", 0o600);
  const args = process.argv.slice(1).filter((word) => word !== "--detach" && word !== "--json");
  const child = spawn(process.execPath, [...process.execArgv, ...args], {
    detached: true,
    stdio: ["ignore", log, log],
  });
  closeSync(log);
  const ended = new Promise<never>((_, reject) => {
    child.once("error", reject);
    child.once("exit", () => {
      reject(
        new TrunklineError(
          "service.unreachable",
          `the controller stopped immediately after its start:\n  ${lastLines(logPath)}`,
        ),
      );
    });
  });
  try {
    const url = await Promise.race([urlOf(folder, path, logPath), ended]);
    printStarted(options, { url, folder, isNew: true });
  } finally {
    child.removeAllListeners();
    child.unref();
  }
}

export async function stop(options: ServeOptions): Promise<void> {
  if (options.server !== undefined)
    throw new TrunklineError("usage.invalid", "--stop cannot be combined with --server", {
      hint: "Run the command on the controller's machine, without --server. Choose the controller with --state or --config.",
    });
  const { folder, path } = servedJournal(options);
  const holder = announced(folder) ?? journalHolder(path);
  const pid = holder?.url === undefined ? undefined : holder.pid;
  if (pid === undefined) {
    if (options.json === true) printJson({ stopped: false });
    else note("no controller uses this state folder");
    return;
  }
  const started = startTimeOf(pid);
  process.kill(pid, "SIGTERM");
  for (let waited = 0; waited < limits.stopMs; waited += limits.stopAskMs) {
    if (startTimeOf(pid) !== started) {
      if (options.json === true) printJson({ stopped: true, pid });
      else note(`process ${pid} has stopped`);
      return;
    }
    await delay(limits.stopAskMs);
  }
  throw new TrunklineError("service.unavailable", `process ${pid} is still stopping, because migrations are running`, {
    hint: "List them with: trunkline migration list --waiting. Repeat the command to cancel migrations that have not switched over.",
  });
}

/** If several controllers share a database, only the file identifies the service of this machine. */
const urlNow = (folder: string, path: string): string | undefined => announced(folder)?.url ?? journalHolder(path)?.url;

async function urlOf(folder: string, path: string, logPath: string): Promise<string> {
  for (let waited = 0; waited < limits.startMs; waited += limits.stopAskMs) {
    const url = urlNow(folder, path);
    if (url !== undefined) return url;
    await delay(limits.stopAskMs);
  }
  throw new TrunklineError("service.unreachable", `the controller did not start in time:\n  ${lastLines(logPath)}`);
}

function printStarted(
  options: ServeOptions,
  { url, folder, isNew }: { url: string; folder: string; isNew: boolean },
): void {
  const log = join(folder, "serve.log");
  if (options.json === true) {
    printJson({ url, stateFolder: folder, log, started: isNew });
    return;
  }
  const tokenFile = firstTokenFile(folder);
  const simulated = options.simulated === true ? " with a simulated cluster" : "";
  const facts = factLines(
    [
      ["Log in with", existsSync(tokenFile) ? `the token in ${tokenFile}` : undefined],
      ["Log file", log],
      ["List the VMs", commandLine`trunkline vm list --state ${folder}`],
      ["Stop it", commandLine`trunkline serve --stop --state ${folder}`],
    ],
    "List the VMs".length,
  );
  note([`${isNew ? "The controller was started" : "A controller is already running"} at ${url}${simulated}`, ...facts]);
}

const shownLines = 5;

function lastLines(path: string): string {
  return readFileSync(path, "utf8").trim().split("\n").slice(-shownLines).map(sentenceIn).join("\n  ");
}

function sentenceIn(line: string): string {
  try {
    const { msg, hint } = JSON.parse(line) as { readonly msg?: string; readonly hint?: string };
    return [msg ?? line, ...(hint === undefined ? [] : [hint])].join("\n    ");
  } catch {
    return line;
  }
}
