/**
 * Copies the files that belong to a VM but not to its disks: UEFI variables and TPM state. libvirt moves both only with
 * a running VM.
 */
import { TrunklineError } from "@trunkline/model";
import type { HostName, UefiVariables, VmId } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DefinitionMove, FirmwareFiles, FirmwareReading, World } from "@trunkline/ports";

export interface VmFiles {
  readonly uefiVariables?: UefiVariables;
  /** An archive with the state of the VM's TPM. */
  readonly tpmState?: { readonly path: string; readonly base64: string };
}

type FileWorld = Pick<World, "hypervisor" | "firmware">;

/** @throws host.failed if a file exists but cannot be read; host.unreachable. */
export async function readVmFiles(world: FileWorld, host: HostName, vm: VmId, signal: AbortSignal): Promise<VmFiles> {
  const stored = await world.hypervisor(host).storedDefinition(vm, signal);
  const path = stored?.tpmState;
  const tpm = path === undefined ? undefined : await firmwareOf(world, host, "read").readTpmState(path, signal);
  const base64 = contentOf(host, tpm);
  return {
    uefiVariables: await variablesAt(world, host, stored?.uefiVariables, signal),
    tpmState: path === undefined || base64 === undefined ? undefined : { path, base64 },
  };
}

/** @throws host.failed if the file exists but cannot be read; host.unreachable. */
export async function readUefiVariables(
  world: FileWorld,
  host: HostName,
  vm: VmId,
  signal: AbortSignal,
): Promise<UefiVariables | undefined> {
  return await variablesAt(
    world,
    host,
    (await world.hypervisor(host).storedDefinition(vm, signal))?.uefiVariables,
    signal,
  );
}

async function variablesAt(
  world: FileWorld,
  host: HostName,
  path: string | undefined,
  signal: AbortSignal,
): Promise<UefiVariables | undefined> {
  if (path === undefined) return undefined;
  const base64 = contentOf(host, await firmwareOf(world, host, "read").readUefiVariables(path, signal));
  return base64 === undefined ? undefined : { path, base64 };
}

/**
 * Prepares the migration of a paused VM. QEMU writes the variables that it has received to their file only when the
 * guest runs again (hw/block/pflash_cfi01.c), so a VM that is stopped before then would lose them.
 * @throws host.failed, host.unreachable.
 */
export async function copyUefiVariables(
  world: FileWorld,
  [source, target]: readonly [source: HostName, target: HostName],
  vm: VmId,
  signal: AbortSignal,
): Promise<void> {
  const uefiVariables = await readUefiVariables(world, source, vm, signal);
  if (uefiVariables === undefined) return;
  // The hosts may share the file, in a folder in which root cannot write.
  const there = await firmwareOf(world, target, "write").readUefiVariables(uefiVariables.path, signal);
  if (there.kind !== "read" || there.base64 !== uefiVariables.base64)
    await writeVmFiles(world, target, { uefiVariables }, signal);
}

/** Moves the definition of a VM that is off, with its files. @throws host.failed, host.unreachable. */
export async function moveDefinitionWithFiles(
  world: FileWorld & Pick<World, "moveDefinition">,
  [source, target]: readonly [source: HostName, target: HostName],
  vm: DefinitionMove,
  signal: AbortSignal,
): Promise<void> {
  const files = await readVmFiles(world, source, vm.id, signal);
  await writeVmFiles(world, target, files, signal);
  await world.moveDefinition(source, target, vm, signal);
  // libvirt has removed the TPM state of the source, which may be in a folder that both hosts share.
  await writeVmFiles(world, target, files, signal);
}

/** Keeps existing files with another content under a different name. @throws host.failed, host.unreachable. */
export async function writeVmFiles(
  world: FileWorld,
  host: HostName,
  { uefiVariables, tpmState }: VmFiles,
  signal: AbortSignal,
): Promise<void> {
  if (uefiVariables === undefined && tpmState === undefined) return;
  const firmware = firmwareOf(world, host, "write");
  const why =
    (uefiVariables === undefined ? null : await firmware.writeUefiVariables(uefiVariables, signal)) ??
    (tpmState === undefined ? null : await firmware.writeTpmState(tpmState.path, tpmState.base64, signal));
  if (why !== null) throw failed("write", host, why);
}

/** Before its first start, a VM has neither UEFI variables nor TPM state. */
function contentOf(host: HostName, reading: FirmwareReading | undefined): string | undefined {
  if (reading?.kind === "failed") throw failed("read", host, reading.why);
  return reading?.kind === "read" ? reading.base64 : undefined;
}

function firmwareOf(world: FileWorld, host: HostName, doing: "read" | "write"): FirmwareFiles {
  const firmware = world.firmware(host);
  if (firmware === undefined) throw failed(doing, host, noShell);
  return firmware;
}

const failed = (doing: "read" | "write", host: HostName, why: string): TrunklineError =>
  new TrunklineError("host.failed", `could not ${doing} the VM's firmware and TPM files on ${host}: ${why}`, {
    details: { host },
  });
