import { known, unknown } from "@trunkline/migration";
import type { Known, PeerLogin } from "@trunkline/migration";
import type { Version } from "@trunkline/model";
import { defaultMigrationPorts, sharedLimits } from "@trunkline/ports";
import type { OperatingSystem, PortRange, QemuConfig } from "@trunkline/ports";
import { lackOf } from "../../host-programs/host-program.ts";
import {
  askShell,
  bootIdCommand,
  bootIdIn,
  hasTimedOut,
  isAbsent,
  knownOr,
  lastLine,
  neverRan,
  runsCommands,
  unknownOnError,
} from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { readProtected, runAllowed, scriptAsRoot } from "../../shell/privileges.ts";
import { cockpitPortOf } from "./cockpit.ts";
import { readResources } from "./resources.ts";
import { readSystemProfile } from "./system-profile.ts";
import { vmStartersOf } from "./vm-starters.ts";

export const shellSystem = (shell: HostShell): OperatingSystem => ({
  responds: async (signal) => await runsCommands(shell, sharedLimits.hostAnswerMs, signal),
  uptimeS: async (signal) => await askShell(shell, ["cat", "/proc/uptime"], signal, ({ stdout }) => secondsIn(stdout)),
  bootId: async (signal) => await askShell(shell, bootIdCommand, signal, ({ stdout }) => bootIdIn(stdout)),
  resources: async (request, signal) => await readResources(shell, request, signal),
  utcOffset: async (signal) =>
    await askShell(shell, ["env", "-u", "TZ", "date", "+%z"], signal, ({ stdout }) => /^[+-]\d{4}$/m.exec(stdout)?.[0]),
  qemuConfig: async (signal) => await qemuConfigOf(shell, signal),
  disabledSelinuxBooleans: async (signal) => await disabledBooleansOf(shell, signal),
  vmStarters: async (signal) => await vmStartersOf(shell, signal),
  migrationPorts: async (signal) => await migrationPortsOf(shell, signal),
  userfaultfd: async (signal) => await userfaultfdOf(shell, signal),
  gnuTls: async (pid, signal) => await gnuTlsOf(shell, pid, signal),
  armProcessor: async (signal) =>
    await askShell(shell, ["cat", "/proc/cpuinfo"], signal, ({ stdout }) => armProcessorIn(stdout)),
  openLibvirt: async (uri, signal) =>
    await askShell(shell, scriptAsRoot("peer-uri", peerScript, uri), signal, peerLoginIn),
  relayLack: async (signal) => await lackOf("relay", shell, signal),
  cockpitPort: async (signal) => await cockpitPortOf(shell, signal),
  profile: async (signal) => await readSystemProfile(shell, signal),
});

/** A login that hangs is an answer too, so the script ends before the limit of the shell. Its first line proves root. */
const peerScript = 'command -v virsh || exit 127; LC_ALL=C timeout 8 virsh -c "$1" capabilities </dev/null';

function peerLoginIn({ status, stdout, stderr }: ShellResult): PeerLogin | undefined {
  const hostUuid = /<host>\s*<uuid>([^<]+)/.exec(stdout)?.[1];
  if (hostUuid !== undefined) return { kind: "opened", hostUuid };
  if (status === 0 || !/virsh$/m.test(stdout) || neverRan.includes(status)) return undefined;
  return {
    kind: "refused",
    why: hasTimedOut(status) ? "no answer within 8 s" : lastLine(stderr).replace(/^error: /, ""),
  };
}

/** Parses the first number of /proc/uptime, see proc(5). */
function secondsIn(stdout: string): number | undefined {
  const [text = ""] = stdout.split(" ");
  return /^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined;
}

function armProcessorIn(cpuinfo: string): string | undefined {
  const lines = new Set(cpuinfo.match(/^(?:Features|CPU (?:implementer|variant|part|revision))\s*:.*$/gm));
  return /^CPU part/m.test(cpuinfo) ? [...lines].toSorted().join("\n") : undefined;
}

/** The library names its release in a log message. An update makes the path of a loaded library end in "(deleted)". */
const gnuTlsScript = [
  'library=$(if [ -n "$1" ]; then cat "/proc/$1/maps"; else PATH=$PATH:/usr/sbin:/sbin; ldconfig -p; fi |',
  'grep -m 1 -o "/.*/libgnutls[.]so.*") && grep -a -m 1 -o "Enabled GnuTLS [0-9.]*" "$library"',
].join(" ");

const gnuTlsOf = async (shell: HostShell, pid: number | undefined, signal: AbortSignal): Promise<Known<Version>> =>
  await unknownOnError(async () => {
    const answer = await runAllowed(shell, ["sh", "-c", gnuTlsScript, "gnutls", String(pid ?? "")], signal);
    const [, major, minor = 0, patch = 0] = /GnuTLS (\d+)\.(\d+)\.(\d+)/.exec(answer.stdout)?.map(Number) ?? [];
    return knownOr(major === undefined ? undefined : { major, minor, patch }, answer);
  });

/** Root may always use userfaultfd(2). */
async function userfaultfdOf(shell: HostShell, signal: AbortSignal): ReturnType<OperatingSystem["userfaultfd"]> {
  const [setting, device, config] = await Promise.all([
    askShell(
      shell,
      ["cat", "/proc/sys/vm/unprivileged_userfaultfd"],
      signal,
      ({ stdout }) => stdout.trim() || undefined,
    ),
    askShell(shell, ["test", "-e", "/dev/userfaultfd"], signal, ({ status }) =>
      status > 1 ? undefined : status === 0,
    ),
    qemuConfigOf(shell, signal),
  ]);
  if (!setting.known) return setting;
  if (setting.value === "1" || (config.known && config.value.runsAsRoot)) return known("allowed");
  if (!device.known) return device;
  return known(device.value ? "by-device" : "denied");
}

const qemuConfigCommand: readonly string[] = ["cat", "/etc/libvirt/qemu.conf"];

/** The file of a boolean has its current value, and then the pending one. Every user may read it. */
const selinuxScript = [
  '[ -e "$1/enforce" ] || exit 0; mode=$(cat "$1/enforce") || exit; [ "$mode" = 1 ] || exit 0;',
  'cd "$1/booleans" || exit; grep -l "^0" virt_use_*; [ $? -le 1 ]',
].join(" ");

const disabledBooleansOf = async (shell: HostShell, signal: AbortSignal): Promise<Known<readonly string[]>> =>
  await unknownOnError<readonly string[]>(async () => {
    const answer = await runAllowed(shell, ["sh", "-c", selinuxScript, "selinux", "/sys/fs/selinux"], signal);
    const names = answer.status === 0 ? (answer.stdout.match(/^virt_use_\w+$/gm) ?? []) : undefined;
    if (names === undefined || names.length === 0) return knownOr(names, answer);
    const { stdout } = await readProtected(shell, qemuConfigCommand, signal);
    return known(textSetting(stdout, "security_driver") === "none" ? [] : names);
  });

const migrationPortsOf = async (shell: HostShell, signal: AbortSignal): Promise<Known<PortRange>> =>
  await unknownOnError<PortRange>(async () => {
    const { status, stdout, stderr } = await readProtected(shell, qemuConfigCommand, signal);
    if (status !== 0 && !isAbsent(stderr)) return known({ ...defaultMigrationPorts, isAssumed: true });
    const [address, host] = ["migration_address", "migration_host"].map((name) =>
      textSetting(stdout, name)?.replace(/^\[(.*)\]$/, "$1"),
    );
    return known({
      listenAddress: address === "0.0.0.0" || address === "::" ? undefined : address,
      host,
      first: Number(/^ *migration_port_min *= *(\d+)/m.exec(stdout)?.[1] ?? defaultMigrationPorts.first),
      last: Number(/^ *migration_port_max *= *(\d+)/m.exec(stdout)?.[1] ?? defaultMigrationPorts.last),
    });
  });

const qemuConfigOf = async (shell: HostShell, signal: AbortSignal): Promise<Known<QemuConfig>> =>
  await unknownOnError(async () => {
    const { status, stdout, stderr } = await readProtected(shell, qemuConfigCommand, signal);
    return status === 0 ? known(readQemuConfig(stdout)) : unknown(lastLine(stderr));
  });

export function readQemuConfig(text: string): QemuConfig {
  const settings = text.replaceAll(/^\s*#.*$/gm, "");
  const [, folders = ""] = /^\s*shared_filesystems\s*=\s*\[([^\]]*)\]/m.exec(settings) ?? [];
  const user = textSetting(settings, "user");
  return {
    sharedFolders: [...folders.matchAll(/"([^"]+)"/g)].flatMap(([, folder]) => folder ?? []),
    runsAsRoot: user === "root" || user === "+0" || user === "0",
    lockManager: textSetting(settings, "lock_manager")?.replace(/^nop$/, "") || undefined,
    forcesTls: /^\s*migrate_tls_force\s*=\s*1/m.test(settings),
    tlsPriority: textSetting(settings, "migrate_tls_priority") ?? textSetting(settings, "default_tls_priority"),
  };
}

const textSetting = (text: string, name: string): string | undefined =>
  new RegExp(`^\\s*${name}\\s*=\\s*["']([^"']+)`, "m").exec(text)?.[1];
