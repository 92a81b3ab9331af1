import { readFile } from "node:fs/promises";
import path from "node:path";
import { OvsdbError, reasonOf } from "../errors.ts";
import { RUN_FOLDER } from "../limits.ts";

/**
 * Finds the control socket of the local ovs-vswitchd, whose name contains the process ID.
 * @param runFolder OVS_RUNDIR of the daemon
 * @throws `ovsdb.not-found` if the folder has no valid PID file.
 */
export async function findControlAddress(runFolder: string = RUN_FOLDER, signal?: AbortSignal): Promise<string> {
  const file = path.join(runFolder, "ovs-vswitchd.pid");
  let text: string;
  try {
    text = await readFile(file, { encoding: "utf8", signal });
  } catch (error) {
    if (signal?.aborted === true)
      throw new OvsdbError("ovsdb.aborted", `Reading ${file} was aborted by the caller.`, { cause: error });
    throw absent(file, reasonOf(error), error);
  }
  const pid = /^(?<pid>\d{1,10})\s*$/u.exec(text)?.groups?.["pid"];
  if (pid === undefined) throw absent(file, "the file contains no process ID");
  return `unix:${path.join(runFolder, `ovs-vswitchd.${pid}.ctl`)}`;
}

function absent(file: string, why: string, cause?: unknown): OvsdbError {
  return new OvsdbError("ovsdb.not-found", `No running ovs-vswitchd was found with the PID file ${file}: ${why}.`, {
    hint: "Start ovs-vswitchd with --pidfile, or specify its control socket.",
    details: { file },
    cause,
  });
}
