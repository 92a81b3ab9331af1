import { commandLine, TrunklineError } from "@trunkline/model";
import type { HostName, InventoryHost } from "@trunkline/model";
import { noShell, sharedLimits } from "@trunkline/ports";
import type { HostSoftware } from "@trunkline/ports";
import { bootIdCommand, bootIdIn, errorOutputOf } from "../shell/commands.ts";
import type { HostShell, ShellResult } from "../shell/host-shell.ts";
import { incomplete, sectionsOf } from "../shell/sections.ts";
import type { Sections } from "../shell/sections.ts";
import { errorsIn, progressIn } from "./package-messages.ts";
import { obstaclesIn, reasonsIn, systemIn, updatesIn } from "./update-answers.ts";
import {
  beginCommand,
  downloadCommand,
  logFileOf,
  obstaclesCommand,
  progressCommand,
  rebootCommand,
  rebootReasonsCommand,
  systemCommand,
  updateCommand,
} from "./update-scripts.ts";
import type { Manager } from "./update-scripts.ts";

/** Timeout of the check for updates. Slow mirrors need more than a minute to refresh all package lists. */
const checkMs = 240_000;
/** dnf needs several seconds to load its database, and a host is slow right after its boot. */
const questionMs = 45_000;
const downloadMs = 1_800_000;

/** @param folder parent of the folders of installations. It must be empty after a boot. */
export function shellSoftware(
  { name: host, software }: Pick<InventoryHost, "name" | "software">,
  shell: HostShell | undefined,
  folder = "/run/trunkline",
): HostSoftware {
  const manager = software ?? "auto";
  const run = async (
    doing: string,
    commandOf: (manager: Manager) => readonly string[],
    signal: AbortSignal,
    timeoutMs: number = sharedLimits.shellMs,
  ): Promise<ShellResult> => {
    const hint = `Change the entry of ${host} in the inventory. See: trunkline help inventory`;
    if (manager === "none") throw failed(host, doing, "the inventory excludes it from updates (software: none)", hint);
    if (shell === undefined) throw failed(host, doing, noShell, hint);
    const answer = await shell.run(commandOf(manager), { timeoutMs, signal });
    if (answer.status !== 0) throw commandFailed(host, doing, answer);
    return answer;
  };
  const ask = async (
    doing: string,
    commandOf: (manager: Manager) => readonly string[],
    signal: AbortSignal,
  ): Promise<Sections> => {
    const answer = await run(doing, commandOf, signal, questionMs);
    const sections = sectionsOf(answer.stdout);
    if (!sections.has("end")) throw commandFailed(host, doing, answer);
    return sections;
  };
  return {
    waiting: async (signal) => {
      const doing = "read the updates of";
      const answer = await run(doing, (own) => updateCommand(own, folder), signal, checkMs);
      const read = updatesIn(answer);
      if (typeof read === "string") throw failed(host, doing, read, hintFor(host, read));
      if (typeof manager === "string") return read;
      // A command cannot tell whether it has something to install.
      return { ...read, updates: [{ name: commandLine(manager.run), from: null, to: "unknown" }] };
    },
    download: async (signal) => {
      await run("download the updates of", downloadCommand, signal, downloadMs);
    },
    system: async (signal) => {
      const sentMs = Date.now();
      const sections = await ask("read the state of", systemCommand, signal);
      return systemIn(sections, sentMs, Date.now());
    },
    begin: async (id, bootId, signal, consent = {}) => {
      await run("start the installation on", (own) => beginCommand(own, { run: id, folder }, bootId, consent), signal);
    },
    progress: async (id, signal) => {
      const { stdout } = await run("read the installation on", () => progressCommand({ run: id, folder }), signal);
      return progressIn(stdout, logFileOf({ run: id, folder }));
    },
    rebootReasons: async (signal) =>
      reasonsIn(await ask("read the reasons to reboot", (own) => rebootReasonsCommand(own, folder), signal)),
    obstacles: async (signal) => obstaclesIn(await ask("check the packages of", obstaclesCommand, signal)),
    bootId: async (signal) => {
      const doing = "read the boot ID of";
      const answer = await run(doing, () => bootIdCommand, signal);
      const bootId = bootIdIn(answer.stdout);
      if (bootId === undefined) throw commandFailed(host, doing, answer);
      return bootId;
    },
    reboot: async (bootId, signal) => {
      await run("reboot", () => rebootCommand(bootId), signal);
    },
  };
}

function failed(host: HostName, doing: string, why: string, hint: string): TrunklineError {
  return new TrunklineError("host.failed", `could not ${doing} ${host}: ${why}`, { details: { host }, hint });
}

/** The error of a command that failed or gave an incomplete answer. */
function commandFailed(host: HostName, doing: string, { status, stderr }: ShellResult): TrunklineError {
  const why = errorsIn(stderr) || (status === 0 ? incomplete : errorOutputOf({ status, stderr }));
  if (status === sshFailed)
    return new TrunklineError("host.unreachable", `could not ${doing} ${host}: ${why}`, { details: { host } });
  return failed(host, doing, why, hintFor(host, why));
}

/** ssh(1), "Exit status". */
const sshFailed = 255;

function hintFor(host: HostName, why: string): string {
  if (/\bsudo\b/.test(why))
    return `Log in to ${host} as root, or allow the user to run sudo without a password. Test this on the host with: sudo -n sh -c true`;
  if (/\block(?:ed)?\b/.test(why)) return `Wait until the other package manager on ${host} has ended, then try again.`;
  return `The message is from ${host}. Check its package repositories, and run its package manager there to see all output.`;
}
