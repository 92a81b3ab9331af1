import { commandLine, packageManagers, TrunklineError } from "@trunkline/model";
import type { HostName, InstallProgress, InventoryHost, PackageManager, WaitingUpdate } from "@trunkline/model";
import { complaintOf, lastLine, noShell, sharedLimits } from "@trunkline/ports";
import type { HostShell, HostSoftware, HostSystem, ShellResult } from "@trunkline/ports";
import {
  beginCommand,
  downloadCommand,
  progressCommand,
  rebootCommand,
  rebootReasonsCommand,
  systemCommand,
  updateCommand,
} from "./update-scripts.ts";
import type { Manager } from "./update-scripts.ts";

/** Slow mirrors need more than a minute to refresh all package lists. */
const checkMs = 240_000;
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
    if (manager === "none") throw failed(host, doing, "the inventory excludes it from updates (software: none)");
    if (shell === undefined) throw failed(host, doing, noShell);
    const answer = await shell.run(commandOf(manager), { timeoutMs, signal });
    if (answer.status !== 0) throw failed(host, doing, complaintOf(answer));
    return answer;
  };
  return {
    waiting: async (signal) => {
      const doing = "read the updates";
      const read = updatesIn(await run(doing, (own) => updateCommand(own, folder), signal, checkMs));
      if (typeof read === "string") throw failed(host, doing, read);
      if (typeof manager === "string") return read;
      // A command cannot tell whether it has something to install.
      return { ...read, updates: [{ name: commandLine(manager.run), from: null, to: "unknown" }] };
    },
    download: async (signal) => {
      await run("download the updates", downloadCommand, signal, downloadMs);
    },
    system: async (signal) => {
      const doing = "read the state";
      const sentMs = Date.now();
      const parts = partsOf(await run(doing, systemCommand, signal));
      if (!parts.has("end")) throw failed(host, doing, incomplete);
      return systemIn(parts, (sentMs + Date.now()) / 2);
    },
    begin: async (id, bootId, signal) => {
      await run("start the installation", (own) => beginCommand(own, { run: id, folder }, bootId), signal);
    },
    progress: async (id, signal) => {
      const { stdout } = await run("read the installation", () => progressCommand({ run: id, folder }), signal);
      return progressIn(stdout);
    },
    rebootReasons: async (signal) => {
      const doing = "read the reasons to reboot";
      const parts = partsOf(await run(doing, (own) => rebootReasonsCommand(own, folder), signal));
      if (!parts.has("end")) throw failed(host, doing, incomplete);
      return reasonsIn(parts);
    },
    bootId: async (signal) => {
      const command = ["cat", "/proc/sys/kernel/random/boot_id"];
      const { stdout } = await run("read the boot ID", () => command, signal);
      return stdout.trim();
    },
    reboot: async (bootId, signal) => {
      await run("reboot", () => rebootCommand(bootId), signal);
    },
  };
}

const failed = (host: HostName, doing: string, why: string): TrunklineError =>
  new TrunklineError("host.failed", `could not ${doing} of ${host}: ${why}`, { details: { host } });

const incomplete = "the answer of the host is incomplete";

function progressIn(answer: string): InstallProgress {
  const [state = "", ...log] = answer.trim().split("\n");
  if (state === "unknown") return { kind: state };
  if (state === "0") return { kind: "succeeded" };
  const end = log.filter((line) => line.trim() !== "").join("\n");
  if (state === "running") return end === "" ? { kind: state } : { kind: state, log: end };
  if (state === "lost") return { kind: "failed", why: "the installation was interrupted" };
  return { kind: "failed", why: `the package manager ended with status ${state}: ${end || "no message"}` };
}

type Parts = ReadonlyMap<string, readonly string[]>;

const partsOf = ({ stdout }: ShellResult): Parts =>
  new Map(
    stdout.split(/^== /m).map((part) => {
      const [name = "", ...lines] = part.split("\n");
      return [name, lines.filter((line) => line.trim() !== "")] as const;
    }),
  );

export function updatesIn(answer: ShellResult): Awaited<ReturnType<HostSoftware["waiting"]>> | string {
  const parts = partsOf(answer);
  const lines = (name: string): readonly string[] => parts.get(name) ?? [];
  const manager = managerIn(parts);
  const listed = lines("updates");
  if (manager === undefined || !parts.has("end") || listed.at(-1) !== "ok")
    return lastLine(answer.stderr) || incomplete;
  return {
    manager,
    updates: manager === "command" ? [] : listed.flatMap((line) => readers[manager](line) ?? []),
    removes: manager === "apt" ? listed.flatMap((line) => /^Remv (\S+)/.exec(line)?.[1] ?? []) : [],
    reboot: reasonsIn(parts),
    onOldQemu: lines("vms").flatMap((line) => {
      const [program = "", version = "", ...name] = line.split("|");
      return program.endsWith(" (deleted)") ? [{ name: name.join("|"), version: version || null }] : [];
    }),
    problems:
      lines("broken").length === 0
        ? []
        : ["packages are half installed. Repair them while the host is in maintenance: dpkg --configure -a"],
  };
}

/** @param ownMs time of the controller when the host read its clock. */
function systemIn(parts: Parts, ownMs: number): HostSystem {
  const clockMs = Number.parseFloat(parts.get("clock")?.[0] ?? "") * 1_000;
  return {
    clockOffsetMs: Number.isFinite(clockMs) ? Math.round(clockMs - ownMs) : undefined,
    mounts: parts.get("mounts") ?? [],
    microcode: parts.get("microcode")?.[0],
    cpuFeatures: parts.get("features")?.[0]?.split(" ") ?? [],
    hasKvm: parts.get("kvm")?.[0] === "yes",
    addresses: (parts.get("addresses") ?? []).flatMap((line) => / inet6? (\S+)/.exec(line)?.[1] ?? []),
    speedsMbps: Object.fromEntries(
      (parts.get("speeds") ?? []).flatMap((line) => {
        const [name = "", speed] = line.split(" ");
        // A card without a link reports -1 or nothing.
        return Number(speed) > 0 ? [[name, Number(speed)]] : [];
      }),
    ),
    failedUnits: (parts.get("failed") ?? []).flatMap((line) => line.split(" ")[0] ?? []),
  };
}

const managerIn = (parts: Parts): PackageManager | "command" | undefined =>
  [...packageManagers, "command" as const].find((one) => one === parts.get("manager")?.[0]);

function reasonsIn(parts: Parts): readonly string[] {
  const [running = "", newest = ""] = parts.get("kernels") ?? [];
  const installed = newest.replace(/^.*\/vmlinuz-/, "");
  const isNewer = managerIn(parts) !== "apk" && installed !== "" && installed !== running;
  const programs = (parts.get("replaced") ?? []).filter((name) => !name.startsWith("qemu-"));
  return [
    ...(isNewer ? [`kernel ${running} runs, ${installed} is installed`] : []),
    ...(parts.get("reboot") ?? []),
    ...(programs.length === 0 ? [] : [`replaced libraries are in use by ${programs.join(", ")}`]),
  ];
}

const readers: Readonly<Record<PackageManager, (line: string) => WaitingUpdate | undefined>> = {
  apt: (line) => updateOf(/^Inst (?<name>\S+)(?: \[(?<from>[^\]]+)\])? \((?<to>\S+)/.exec(line)),
  dnf: (line) => updateOf(/^(?<name>\S+)\.\w+\s+(?<to>\d\S*)\s+\S+\s*$/.exec(line)),
  zypper: (line) => {
    const [, , name, from, to] = line.split("|").map((cell) => cell.trim());
    return line.startsWith("v ") && name !== undefined && to !== undefined
      ? { name, from: from || null, to }
      : undefined;
  },
  apk: (line) => updateOf(/^(?<name>\S+?)-(?<from>\d\S*)\s+<\s+(?<to>\S+)/.exec(line)),
};

function updateOf(found: RegExpExecArray | null): WaitingUpdate | undefined {
  const { name, from = null, to } = found?.groups ?? {};
  return name === undefined || to === undefined ? undefined : { name, from, to };
}
