/** Combines a definition with its UEFI variables and TPM state, and lists the parts of the VM that only its host has. */
import { messageOf } from "@trunkline/model";
import type { BackedUpState, BackedUpVm, HostName, VmObservation } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { FirmwareReading, StoredDefinition, World } from "@trunkline/ports";
import { folderOf, identifyFiles } from "../facts/disks/identify-files.ts";
import { copyOf, isOnShare } from "./judge-state.ts";

type BackupWorld = Pick<World, "firmware" | "files" | "clock">;

interface StateReading {
  readonly file: BackedUpState;
  readonly base64: string | undefined;
}

/** @param before returns the record that the new one replaces. */
export async function backupOf(
  world: BackupWorld,
  vm: VmObservation,
  stored: StoredDefinition & { readonly xml: string },
  before: () => Promise<BackedUpVm | undefined>,
  signal: AbortSignal,
): Promise<BackedUpVm> {
  const { id, name, host } = vm;
  const read = async (kind: BackedUpState["kind"], path: string | undefined): Promise<StateReading | undefined> => {
    if (path === undefined) return undefined;
    const reading = await readState(world, vm, { kind, path }, signal);
    return reading.file.whyNoCopy === undefined
      ? reading
      : (earlierCopy(reading.file, host, await before()) ?? reading);
  };
  const [uefi, tpm] = await Promise.all([read("uefi", stored.uefiVariables), read("tpm", stored.tpmState)]);
  return {
    vm: id,
    name,
    host,
    readAt: world.clock.timestamp(),
    xml: stored.xml,
    isAutostarted: stored.isAutostarted,
    uefiVariables: uefi?.base64 === undefined ? null : { path: uefi.file.path, base64: uefi.base64 },
    tpmState: tpm?.base64,
    stateFiles: [uefi?.file ?? [], tpm?.file ?? []].flat(),
    lacks: stored.hasSavedMemory === true ? [savedMemoryText(host)] : [],
  };
}

export const savedMemoryText = (host: HostName): string => `the VM's saved memory is only on ${host}`;

async function readState(
  world: BackupWorld,
  { host, power }: VmObservation,
  { kind, path }: BackedUpState,
  signal: AbortSignal,
): Promise<StateReading> {
  const firmware = world.firmware(host);
  const [[image, folder], sums] = await Promise.all([
    identifyFiles(world.files(host), [path, folderOf(path)], signal),
    firmware?.checksums([path], signal),
  ]);
  const file = { kind, path, image, folder, checksum: sums?.known === true ? sums.value.get(path) : undefined };
  const without = (whyNoCopy: string): StateReading => ({ file: { ...file, whyNoCopy }, base64: undefined });
  if (firmware === undefined) return without(noShell);
  if (kind === "tpm" && isOnShare(file)) return { file, base64: undefined };
  if (kind === "tpm" && file.checksum === null) return without(`${path} has no data`);
  const reading = await (
    kind === "uefi" ? firmware.readUefiVariables(path, signal) : firmware.readTpmState(path, signal)
  ).catch((error: unknown): FirmwareReading => ({ kind: "failed", why: messageOf(error) }));
  // libvirt creates the file at the first start.
  if (reading.kind === "absent" && power === "shutoff") return { file: { ...file, checksum: null }, base64: undefined };
  if (reading.kind !== "read") return without(reading.why);
  // No poll could show that the copy is still the newest state.
  if (file.checksum === undefined)
    return { ...without(sums?.known === false ? sums.why : `${path} has no checksum`), base64: reading.base64 };
  return { file, base64: reading.base64 };
}

/** A host that fails during a read must not take the last copy with it. The poll notices if that copy is outdated. */
function earlierCopy(failed: BackedUpState, host: HostName, before: BackedUpVm | undefined): StateReading | undefined {
  const file = before?.stateFiles?.find(({ kind, path }) => kind === failed.kind && path === failed.path);
  if (before?.host !== host || file === undefined || file.whyNoCopy !== undefined) return undefined;
  const base64 = copyOf(before, file);
  return base64 === undefined && !isOnShare(file) ? undefined : { file, base64 };
}
