/** Combines a definition with its UEFI variables, and lists the parts of the VM that only its host has. */
import { messageOf } from "@trunkline/model";
import type { BackedUpVm, HostName, UefiVariables, VmObservation } from "@trunkline/model";
import type { StoredDefinition, World } from "@trunkline/ports";

type BackupWorld = Pick<World, "firmware" | "clock">;

export async function backupOf(
  world: BackupWorld,
  { id, name, host, power }: VmObservation,
  stored: StoredDefinition & { readonly xml: string },
  signal: AbortSignal,
): Promise<BackedUpVm> {
  const { xml, isAutostarted, uefiVariables: path } = stored;
  const variables = path === undefined ? null : await readVariables(world, host, path, power === "shutoff", signal);
  return {
    vm: id,
    name,
    host,
    readAt: world.clock.timestamp(),
    xml,
    isAutostarted,
    uefiVariables: typeof variables === "string" ? null : variables,
    lacks: [
      ...(typeof variables === "string" ? [variables] : []),
      ...(stored.hasTpmState === true ? [`the VM's TPM state is only on ${host}`] : []),
      ...(stored.hasSavedMemory === true ? [savedMemoryText(host)] : []),
    ],
  };
}

export const savedMemoryText = (host: HostName): string => `the VM's saved memory is only on ${host}`;

async function readVariables(
  world: BackupWorld,
  host: HostName,
  path: string,
  isOff: boolean,
  signal: AbortSignal,
): Promise<UefiVariables | string | null> {
  const firmware = world.firmware(host);
  if (firmware === undefined)
    return `the VM's UEFI variables are only on ${host}: the inventory contains no shell for this host`;
  try {
    const read = await firmware.readUefiVariables(path, signal);
    // libvirt creates the file at the first start.
    if (read.kind === "absent" && isOff) return null;
    return read.kind === "read"
      ? { path, base64: read.base64 }
      : `the VM's UEFI variables are only on ${host}: ${read.why}`;
  } catch (error) {
    return `the VM's UEFI variables are only on ${host}: ${messageOf(error)}`;
  }
}
