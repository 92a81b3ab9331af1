import { TrunklineError } from "@trunkline/model";
import type { HostName, LeaseFileChange } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { LeaseInstaller } from "@trunkline/ports";
import { bootIdCommand, bootIdIn, errorOutputOf } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { incomplete } from "../../shell/sections.ts";
import { leaseFilesFor } from "./lease-files.ts";
import { leaseSurveyIn } from "./lease-survey.ts";
import {
  installCommand,
  joinCommand,
  surveyCommand,
  tryWatchdogCommand,
  undoCommand,
  writeCommand,
} from "./setup-scripts.ts";

const limits = {
  /** Timeout of the installation. Each package may wait two minutes for the lock of the package manager. */
  installMs: 600_000,
  /** Timeout for joining the lockspace. wdmd may wait a minute for its watchdog. */
  joinMs: 180_000,
  undoMs: 120_000,
} as const;

/** @param root folder that stands for the root folder of the host. */
export function shellLeaseInstaller(shell: HostShell, host: HostName, root = ""): LeaseInstaller {
  const refused = (why: string): TrunklineError =>
    new TrunklineError("lease.refused", `${host}: ${why}`, { details: { host } });
  const run = async (command: readonly string[], timeoutMs: number, signal: AbortSignal): Promise<string> => {
    const answer = await shell.run(command, { timeoutMs, signal });
    if (answer.status !== 0) throw refused(errorOutputOf(answer));
    return answer.stdout;
  };
  const readBootId = async (timeoutMs: number, signal: AbortSignal): Promise<string> => {
    const bootId = bootIdIn(await run(bootIdCommand, timeoutMs, signal));
    if (bootId === undefined) throw refused("the answer contains no boot ID");
    return bootId;
  };
  return {
    survey: async (path, signal) => {
      const survey = leaseSurveyIn(await run(surveyCommand(root, path), limits.joinMs, signal));
      if (survey === undefined) throw refused(incomplete);
      return survey;
    },
    filesFor: leaseFilesFor,
    install: async (packages, signal) => {
      await run(installCommand(root, packages), limits.installMs, signal);
    },
    write: async (files, signal) => {
      await run(writeCommand(root, files), limits.joinMs, signal);
    },
    join: async ({ path, ioTimeoutS }, createsLeases, signal) => {
      await run(joinCommand(root, path, String(ioTimeoutS), createsLeases), limits.joinMs, signal);
    },
    undo: async (dryRun, signal) => changesIn(await run(undoCommand(root, dryRun), limits.undoMs, signal)),
    tryWatchdog: async (signal) => {
      const bootId = await readBootId(limits.joinMs, signal);
      await run(tryWatchdogCommand(root), limits.joinMs, signal);
      return bootId;
    },
    bootId: async (signal) => await readBootId(sharedLimits.shellMs, signal),
  };
}

/** Parses lines with a path, and the contents before and after in base64. */
const changesIn = (answer: string): readonly LeaseFileChange[] =>
  answer.split("\n").flatMap((line) => {
    const [file = "", before = "", after] = line.split(" ");
    const text = (encoded: string): string => Buffer.from(encoded, "base64").toString();
    return file.startsWith("/")
      ? [{ file, before: text(before), after: after === undefined ? null : text(after) }]
      : [];
  });
