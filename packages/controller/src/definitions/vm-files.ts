/**
 * Copies the files that belong to a VM but not to its disks: UEFI variables and TPM state. libvirt moves them only with
 * a running VM.
 */
import { TrunklineError } from "@trunkline/model";
import type { HostName, UefiVariables, VmId } from "@trunkline/model";
import { noShell, sharedLimits } from "@trunkline/ports";
import type { HostShell, World } from "@trunkline/ports";
import { runAllowed } from "../facts/disk-look.ts";
import { readUefiVariables, writeUefiVariables } from "./uefi-variables.ts";

export interface VmFiles {
  readonly uefiVariables?: UefiVariables;
  /** The VM's folder with the state of its TPM, as a compressed tar archive in base64. */
  readonly tpmState?: string;
}

type FileWorld = Pick<World, "hypervisor" | "shell">;

/** @throws host.failed if a file exists but cannot be read; host.unreachable. */
export async function readVmFiles(world: FileWorld, host: HostName, vm: VmId, signal: AbortSignal): Promise<VmFiles> {
  const stored = await world.hypervisor(host).storedDefinition(vm, signal);
  const path = stored?.uefiVariables;
  if (path === undefined && stored?.hasTpmState !== true) return {};
  const shell = shellOf(world, host, "read");
  const [uefiVariables, tpmState] = await Promise.all([
    path === undefined ? undefined : readPresent(shell, host, path, signal),
    stored?.hasTpmState === true ? readTpmState(shell, host, tpmFolder(vm), signal) : undefined,
  ]);
  return { uefiVariables, tpmState };
}

/** Keeps existing files with another content under a different name. @throws host.failed, host.unreachable. */
export async function writeVmFiles(
  world: FileWorld,
  host: HostName,
  vm: VmId,
  { uefiVariables, tpmState }: VmFiles,
  signal: AbortSignal,
): Promise<void> {
  if (uefiVariables === undefined && tpmState === undefined) return;
  const shell = shellOf(world, host, "write");
  const why = uefiVariables === undefined ? null : await writeUefiVariables(shell, uefiVariables, signal);
  if (why !== null) throw failed("write", host, why);
  if (tpmState === undefined) return;
  const command = ["sh", "-c", unpack, "sh", tpmFolder(vm)];
  const { status, stderr } = await runAllowed(shell, command, signal, sharedLimits.questionMs, tpmState);
  if (status !== 0) throw failed("write", host, stderr.trim() || `exit status ${status}`);
}

/** Before its first start, a VM has neither UEFI variables nor TPM state. */
async function readPresent(
  shell: HostShell,
  host: HostName,
  path: string,
  signal: AbortSignal,
): Promise<UefiVariables | undefined> {
  const read = await readUefiVariables(shell, path, signal);
  if (typeof read !== "string") return read;
  if (read.endsWith("No such file or directory")) return undefined;
  throw failed("read", host, read);
}

async function readTpmState(
  shell: HostShell,
  host: HostName,
  folder: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { status, stdout, stderr } = await runAllowed(
    shell,
    ["sh", "-c", pack, "sh", folder],
    signal,
    sharedLimits.questionMs,
  );
  if (status !== 0) throw failed("read", host, stderr.trim() || `exit status ${status}`);
  return stdout.trim() === "" ? undefined : stdout.trim();
}

/** libvirt's default folder for system VMs (qemu_conf.c, swtpmStorageDir). */
const tpmFolder = (vm: VmId): string => `/var/lib/libvirt/swtpm/${vm}`;

/** The first tar shows whether everything can be read, because a pipe hides its status. */
const pack = `[ -e "$1" ] || { ls -d "$1/.." >/dev/null; exit; }
tar -C "$1" -cf /dev/null . && tar -C "$1" -czf - . | base64 -w 0`;

const unpack = `umask 077
rm -rf "$1.new"
mkdir -p "$1.new" && base64 -d | tar -C "$1.new" -xpzf - || exit
if diff -r "$1.new" "$1" >/dev/null 2>&1; then
  rm -rf "$1.new"
  exit
fi
if [ -e "$1" ]; then
  n=1
  while [ -e "$1.~$n~" ]; do n=$((n + 1)); done
  mv "$1" "$1.~$n~" || exit
fi
mv "$1.new" "$1"`;

function shellOf(world: FileWorld, host: HostName, doing: "read" | "write"): HostShell {
  const shell = world.shell(host);
  if (shell === undefined) throw failed(doing, host, noShell);
  return shell;
}

const failed = (doing: "read" | "write", host: HostName, why: string): TrunklineError =>
  new TrunklineError("host.failed", `could not ${doing} the VM's firmware and TPM files on ${host}: ${why}`, {
    details: { host },
  });
