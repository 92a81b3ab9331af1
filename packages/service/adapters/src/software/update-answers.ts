/** Reads the answers to the commands of update-scripts.ts. */
import { packageManagers } from "@trunkline/model";
import type { HostObstacles, PackageManager, WaitingUpdate } from "@trunkline/model";
import type { HostSoftware, HostSystem } from "@trunkline/ports";
import type { ShellResult } from "../shell/host-shell.ts";
import { incomplete, sectionsOf } from "../shell/sections.ts";
import type { Sections } from "../shell/sections.ts";
import { newestKernel } from "./newest-kernel.ts";
import { errorsIn } from "./package-messages.ts";

/** Packages that a message names. */
const namedPackages = 10;

/** @returns the waiting updates, or why they could not be read. */
export function updatesIn(answer: ShellResult): Awaited<ReturnType<HostSoftware["waiting"]>> | string {
  const sections = sectionsOf(answer.stdout);
  const lines = (name: string): readonly string[] => sections.get(name) ?? [];
  const manager = managerIn(sections);
  const listed = lines("updates");
  if (manager === undefined || !sections.has("end") || listed.at(-1) !== "ok")
    return errorsIn(answer.stderr) || incomplete;
  const read = (list: readonly string[]): readonly WaitingUpdate[] =>
    manager === "command" ? [] : list.flatMap((line) => readers[manager](line) ?? []);
  // dnf lists a package again below "Obsoleting Packages".
  const updates = [...new Map(read(listed).map((one) => [`${one.name} ${one.to}`, one])).values()];
  const updated = new Set(updates.map(({ name }) => name));
  const notUpdated = (names: readonly string[]): readonly string[] =>
    [...new Set(names)].filter((name) => !updated.has(name));
  const keptBack = notUpdated([
    ...namesBelow(/^The following (?:packages have been kept back|upgrades have been deferred)/, listed),
    ...read(lines("newer")).map(({ name }) => name),
  ]);
  const licenses = lines("plan").flatMap(
    (line) => /^Automatically agreeing with (\S+) \S+ license/.exec(line)?.[1] ?? [],
  );
  const { problems, inhibitors } = obstaclesIn(sections);
  return {
    manager,
    updates,
    removes: [
      ...listed.flatMap((line) => /^Remv (\S+)/.exec(line)?.[1] ?? []),
      // dnf indents obsoleted packages. A package may obsolete its own old version.
      ...notUpdated(
        manager === "dnf" ? listed.flatMap((line) => /^ +(\S+)\.\w+\s+\d\S*\s+\S+\s*$/.exec(line)?.[1] ?? []) : [],
      ),
      ...namesBelow(/^The following (?:\d+ )?packages? (?:is|are) going to be REMOVED/, lines("plan")),
    ],
    ...(keptBack.length > 0 && { keptBack }),
    ...(licenses.length > 0 && { licenses }),
    ...(inhibitors.length > 0 && { inhibitors }),
    reboot: reasonsIn(sections),
    onOldQemu: lines("vms").flatMap((line) => {
      const [program = "", version = "", ...name] = line.split("|");
      return program.endsWith(" (deleted)") ? [{ name: name.join("|"), version: version || null }] : [];
    }),
    problems,
  };
}

/** Returns the words of the indented lines below each heading. */
function namesBelow(heading: RegExp, lines: readonly string[]): readonly string[] {
  let isBelow = false;
  return lines.flatMap((line) => {
    if (line.startsWith(" ")) return isBelow ? line.trim().split(/\s+/) : [];
    isBelow = heading.test(line);
    return [];
  });
}

export function obstaclesIn(sections: Sections): HostObstacles {
  const broken = sections.get("broken") ?? [];
  const isApt = managerIn(sections) === "apt";
  const names = [...new Set(broken.flatMap((line) => (isApt ? /^ (\S+)/ : /^(\S+)/).exec(line)?.[1] ?? []))];
  const shown = names.length > namedPackages ? [...names.slice(0, namedPackages), "…"] : names;
  const which = shown.length === 0 ? "" : ` (${shown.join(", ")})`;
  const repair = isApt ? "dpkg --configure -a" : "dnf remove --duplicates";
  return {
    problems:
      broken.length === 0
        ? []
        : [`packages are half installed${which}. Repair them while the host is in maintenance: ${repair}`],
    inhibitors: (sections.get("inhibitors") ?? []).flatMap((line) => {
      const { who, user, pid, why } = blockingInhibitor.exec(line)?.groups ?? {};
      return who === undefined ? [] : [`${who} (process ${pid} of ${user}: ${why})`];
    }),
  };
}

/** A row of `systemd-inhibit --list`: WHO UID USER PID COMM WHAT WHY MODE. */
const blockingInhibitor =
  /^(?<who>\S.*?) +\d+ +(?<user>\S+) +(?<pid>\d+) +\S.*? (?:[a-z-]+:)*shutdown(?::[a-z-]+)* +(?<why>.*?) +block(?:-weak)? *$/;

/** @param sentMs and `receivedMs`: times of the controller before and after the command. */
export function systemIn(sections: Sections, sentMs: number, receivedMs: number): HostSystem {
  return {
    ...clockIn(sections, sentMs, receivedMs),
    mounts: sections.get("mounts") ?? [],
    microcode: sections.get("microcode")?.[0],
    cpuFeatures: sections.get("features")?.[0]?.split(" ") ?? [],
    hasKvm: sections.get("kvm")?.[0] === "yes",
    addresses: (sections.get("addresses") ?? []).flatMap((line) => / inet6? (\S+)/.exec(line)?.[1] ?? []),
    speedsMbps: Object.fromEntries(
      (sections.get("speeds") ?? []).flatMap((line) => {
        const [name = "", speed] = line.split(" ");
        // A card without a link reports -1 or nothing.
        return Number(speed) > 0 ? [[name, Number(speed)]] : [];
      }),
    ),
    failedUnits: (sections.get("failed") ?? []).flatMap((line) => line.split(" ")[0] ?? []),
  };
}

/** The host read its clock first after `sentMs`, and last before `receivedMs`. These give the limits of its offset. */
function clockIn(
  sections: Sections,
  sentMs: number,
  receivedMs: number,
): Pick<HostSystem, "clockOffsetMs" | "clockErrorMs"> {
  const [first = "", last = ""] = [sections.get("clock")?.[0], sections.get("last clock")?.[0]];
  // BusyBox prints whole seconds.
  const stepMs = /\.\d/.test(first) ? 0 : 1_000;
  const mostMs = Number.parseFloat(first) * 1_000 + stepMs - sentMs;
  const leastMs = Number.parseFloat(last) * 1_000 - receivedMs;
  if (!Number.isFinite(mostMs + leastMs)) return {};
  return { clockOffsetMs: Math.round((mostMs + leastMs) / 2), clockErrorMs: Math.ceil(Math.abs(mostMs - leastMs) / 2) };
}

const managerIn = (sections: Sections): PackageManager | "command" | undefined =>
  [...packageManagers, "command" as const].find((one) => one === sections.get("manager")?.[0]);

export function reasonsIn(sections: Sections): readonly string[] {
  const [running = "", ...files] = sections.get("kernels") ?? [];
  const installed = newestKernel(running, files) ?? running;
  const programs = (sections.get("replaced") ?? []).filter((name) => !name.startsWith("qemu-"));
  return [
    ...(installed === running ? [] : [`kernel ${running} runs, ${installed} is installed`]),
    ...(sections.get("reboot") ?? []),
    ...(programs.length === 0 ? [] : [`replaced libraries are in use by ${programs.join(", ")}`]),
  ];
}

const readers: Readonly<Record<PackageManager, (line: string) => WaitingUpdate | undefined>> = {
  apt: (line) => updateOf(/^Inst (?<name>\S+)(?: \[(?<from>[^\]]+)\])? \((?<to>\S+)/.exec(line)),
  dnf: (line) => updateOf(/^(?<name>\S+)\.\w+\s+(?<to>\d\S*)\s+\S+\s*$/.exec(line)),
  zypper: (line) => {
    const [, , name, from, to] = line.split("|").map((cell) => cell.trim());
    return /^v[ l]/.test(line) && name !== undefined && to !== undefined ? { name, from: from || null, to } : undefined;
  },
  apk: (line) => updateOf(/^(?<name>\S+?)-(?<from>\d\S*)\s+<\s+(?<to>\S+)/.exec(line)),
};

function updateOf(found: RegExpExecArray | null): WaitingUpdate | undefined {
  const { name, from = null, to } = found?.groups ?? {};
  return name === undefined || to === undefined ? undefined : { name, from, to };
}
