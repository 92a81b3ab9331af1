/** Runs commands that need more rights than the login user has. Uses sudo only if it needs no password. */
import { sharedLimits } from "@trunkline/ports";
import { isAbsent, neverRan } from "./commands.ts";
import type { HostShell, ShellOptions, ShellResult } from "./host-shell.ts";

export const asRoot = (command: readonly string[]): readonly string[] => ["sudo", "-n", ...command];

/** `asRoot` for the text of a script. */
export const sudo = asRoot([]).join(" ");

/** Defines the shell function `root`, which runs its arguments as root. */
export const rootFunction = `root() { if [ "$(id -u)" = 0 ]; then "$@"; else ${sudo} "$@"; fi; }`;

/** Runs a whole script as root. @param name appears in the shell's error messages and in the list of processes. */
export const scriptAsRoot = (name: string, script: string, ...words: readonly string[]): readonly string[] => [
  "sh",
  "-c",
  `script=$1; shift; [ "$(id -u)" = 0 ] || exec ${sudo} sh -c "$script" ${name} "$@"; exec sh -c "$script" ${name} "$@"`,
  name,
  script,
  ...words,
];

/** Matches the messages of a sudo or sudo-rs that refuses a command, and of a shell that does not find sudo. */
export const isRootRefused = (stderr: string): boolean =>
  /^sudo-rs:|(?:password|authentication) is required|not allowed|not in the sudoers|afraid|not found/im.test(stderr);

/** Matches the messages of programs that may not open a file. */
export const isDenied = (text: string): boolean => /permission denied/i.test(text);

/**
 * Runs a command as the login user. If permission is denied, retries as root and then as the user of QEMU, provided that
 * sudo needs no password.
 */
export async function runAllowed(
  shell: HostShell,
  command: readonly string[],
  signal: AbortSignal,
  timeoutMs: number = sharedLimits.shellMs,
  input?: string,
): Promise<ShellResult> {
  const words = ["env", "LC_ALL=C", ...command];
  const options = { timeoutMs, signal, input };
  const plain = await shell.run(words, options);
  if (plain.status === 0 || !isDenied(plain.stderr)) return plain;
  const root = await shell.run(asRoot(words), options);
  if (isAnswer(root)) return root;
  if (!isDenied(root.stderr) && !neverRan.includes(root.status)) return plain;
  const qemu = await shell.run(asQemuUser(words, root.status), options);
  if (isAnswer(qemu)) return qemu;
  return isDenied(root.stderr) ? { ...plain, stderr: `${plain.stderr.trimEnd()}, ${deniedToRoot}` } : plain;
}

const deniedToRoot = "also for root, as on NFS with root_squash. The user of QEMU needs access to the folder";

/** A missing sudo is reported with the same words as a missing file. */
const isAnswer = (result: ShellResult): boolean =>
  result.status === 0 || (isAbsent(result.stderr) && !neverRan.includes(result.status));

/**
 * An NFS server with `root_squash` treats root as a stranger, while QEMU's user may open the disks of its VMs.
 * @param rootStatus exit status of `asRoot`. Without a sudo, the login user may be root itself.
 */
export function asQemuUser(command: readonly string[], rootStatus: number): readonly string[] {
  const words = ["sh", "-c", qemuUserScript(), "qemu-user", ...command];
  return neverRan.includes(rootStatus) ? words : asRoot(words);
}

/**
 * qemu.conf may name the user and the group, or give their numbers after a plus sign. The default user is libvirt-qemu
 * on Debian and Ubuntu, and qemu elsewhere. The script has no single quotes or line breaks, so that every login shell
 * passes it on unchanged.
 * @param options further options of setpriv(1).
 */
export const qemuUserScript = (...options: readonly string[]): string =>
  [
    'setting() { sed -n "s/^[[:blank:]]*$1[[:blank:]]*=[[:blank:]]*\\"+*\\([^\\"]*\\)\\".*/\\1/p" /etc/libvirt/qemu.conf 2>/dev/null | tail -n 1; };',
    "user=$(setting user); group=$(setting group);",
    '[ -n "$user" ] || user=$(id -u libvirt-qemu 2>/dev/null) || user=qemu;',
    '[ -n "$group" ] || group=$(id -g "$user") || exit 126;',
    'exec setpriv --reuid "$user" --regid "$group" --init-groups',
    ...options,
    '-- "$@"',
  ].join(" ");

/** Matches the messages of ping, tcpdump and other programs that may not open a raw socket. */
export const lacksPermission = (stderr: string): boolean => /not permitted|permission/i.test(stderr);

/**
 * Runs a network tool that may need privileges, such as ping or tcpdump. If the login user is denied, tries `sudo -n`. If
 * sudo refuses, returns the first result, whose message names the cause. A tool that has needed sudo gets it at once.
 */
export async function runNetworkTool(
  shell: HostShell,
  command: readonly string[],
  options: ShellOptions,
): Promise<ShellResult> {
  const words = ["env", "LC_ALL=C", ...command];
  const denied = deniedTools.get(shell) ?? new Set<string | undefined>();
  deniedTools.set(shell, denied);
  const tool = command[0] === "sh" ? command[2] : command[0];
  const runPlain = async (): Promise<ShellResult> => await shell.run(words, options);
  const plain = denied.has(tool) ? undefined : await runPlain();
  if (plain !== undefined && !lacksPermission(plain.stderr)) return plain;
  const root = await shell.run(asRoot(words), options);
  const isRefused =
    neverRan.includes(root.status) || (root.status === 1 && root.stdout === "" && /\bsudo|^Sorry/m.test(root.stderr));
  if (isRefused || lacksPermission(root.stderr)) denied.delete(tool);
  else denied.add(tool);
  return isRefused ? (plain ?? (await runPlain())) : root;
}

/** Runs a command that reads settings that may be only for root, such as qemu.conf. */
export const readProtected = async (
  shell: HostShell,
  command: readonly string[],
  signal: AbortSignal,
): Promise<ShellResult> => await runNetworkTool(shell, command, { timeoutMs: sharedLimits.shellMs, signal });

/** The programs and scripts that have worked only with sudo. Regular tests would otherwise run each of them twice. */
const deniedTools = new WeakMap<HostShell, Set<string | undefined>>();
