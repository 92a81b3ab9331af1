/**
 * Removes a lab: its processes, its namespaces and its folder. Also removes labs that `up` left incomplete. Does
 * nothing if the lab does not exist.
 */
import { cpSync, existsSync, globSync, readdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { removeCgroups } from "./containers/cgroups.ts";
import { LabError } from "./lab-error.ts";
import { KILL_TIMEOUT_MS } from "./limits.ts";
import { identify, isListed, signalProcess } from "./process/identity.ts";
import type { ProcessIdentity } from "./process/identity.ts";
import { waitFor } from "./process/wait.ts";
import { labFolder } from "./state/lab-folder.ts";
import { withLock } from "./state/lock.ts";
import { StateFile } from "./state/state-file.ts";
import { foreignSenders } from "./world/data-centre.ts";
import { namespacePids, removeNamespace } from "./world/namespaces.ts";
import { unmountShared } from "./world/system.ts";

export type LabDownOptions = {
  readonly name: string;
  readonly root?: string | undefined;
  readonly log?: (line: string) => void;
  readonly signal?: AbortSignal;
};

/** @returns false if there is no lab with this name. */
export async function labDown(options: LabDownOptions): Promise<boolean> {
  const folder = labFolder(options.root, options.name);
  if (!existsSync(folder)) return false;
  await withLock(folder, async () => {
    const state = StateFile.open(folder);
    if (state !== undefined) await removeWorld(state, options);
    else refuseForeignFolder(folder);
    const foreign = foreignSenders(folder);
    if (foreign.length > 0)
      process.emitWarning(`source addresses of no card or guest were sent: ${foreign.join("; ")}`, "ForeignSender");
    await unmountShared({ folder });
    keepLogs(folder, process.env["TRUNKLINE_LAB_LOGS"]);
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });
  return true;
}

/** A test's lab is removed before anybody knows whether the test has failed. */
function keepLogs(folder: string, kept: string | undefined): void {
  if (kept === undefined) return;
  for (const log of globSync(["*.log", "*/*.log", "*/log/**/*.log"], { cwd: folder }))
    cpSync(join(folder, log), join(kept, basename(folder), log));
}

async function removeWorld(file: StateFile, options: LabDownOptions): Promise<void> {
  const { namespaces, processes } = file.state;
  options.log?.(`ending the processes of ${options.name}`);
  const ended = new Map<number, ProcessIdentity>(processes.map((known) => [known.pid, known]));
  const quiet = await waitFor(
    async () => {
      // Repeat until no process is left: a daemon may fork between the listing and the signal.
      const inside = (await Promise.all(namespaces.map(namespacePids))).flat();
      for (const identity of inside.map(identify).filter((found) => found !== undefined)) {
        ended.set(identity.pid, identity);
      }
      const left = [...ended.values()].filter(isListed);
      for (const identity of left) signalProcess(identity, "SIGKILL");
      return left.length === 0 && inside.length === 0 ? true : undefined;
    },
    { timeoutMs: KILL_TIMEOUT_MS, signal: options.signal },
  );
  if (quiet !== true) {
    const left = [...ended.values()].filter(isListed).map((identity) => identity.pid);
    throw new LabError("lab.left-over", `Processes of the lab ${options.name} do not end: ${left.join(", ")}`, {
      hint: "`cat /proc/PID/stack` shows what they are waiting for. Then run `trunkline lab down` again.",
      details: { pids: left },
    });
  }
  for (const namespace of namespaces) await removeNamespace(namespace);
  await removeCgroups(options.name);
}

/** An `up` that was killed early leaves a folder without a state file. A folder with other content is not a lab. */
function refuseForeignFolder(folder: string): void {
  if (readdirSync(folder).every((name) => name === "state.json.new")) return;
  throw new LabError("lab.state", `${folder} was not removed, because it is not empty and has no state file of a lab`, {
    hint: "Check its content, and delete the folder yourself if it belongs to a lab.",
  });
}
