import { checkpointFlags, domByUuid, domainState, parseCheckpoint, remoteErrorCode } from "@trunkline/libvirt";
import type { Connection, ProcedureResult } from "@trunkline/libvirt";
import type { VmCheckpoint, VmId } from "@trunkline/model";
import { remoteCodeOf } from "../errors.ts";
import { parentsFirst } from "./parents-first.ts";

/** Empty if libvirt does not support checkpoints (before 5.6). */
export async function checkpointsOf(
  connection: Connection,
  vm: VmId,
  signal: AbortSignal,
): Promise<readonly VmCheckpoint[]> {
  const { checkpoints } = await listCheckpoints(connection, vm, 1, signal);
  const texts = await Promise.all(
    checkpoints.map(
      async (checkpoint) => await connection.call("domainCheckpointGetXmlDesc", { checkpoint, flags: 0 }, { signal }),
    ),
  );
  const read = texts.map(({ xml }) => ({ ...parseCheckpoint(xml), xml }));
  return parentsFirst(read).map(({ name, xml }) => ({ name, xml }));
}

export const countCheckpoints = async (connection: Connection, vm: VmId, signal: AbortSignal): Promise<number> =>
  (await listCheckpoints(connection, vm, 0, signal)).ret;

export async function restoreCheckpoint(
  connection: Connection,
  vm: VmId,
  { xml }: VmCheckpoint,
  signal: AbortSignal,
): Promise<void> {
  const dom = domByUuid(vm);
  const { state } = await connection.call("domainGetState", { dom, flags: 0 }, { signal });
  // libvirt finds the bitmaps only in disks that QEMU has opened.
  const validate = state === domainState.shutoff ? 0 : checkpointFlags.redefineValidate;
  const flags = checkpointFlags.redefine | validate;
  await connection.call("domainCheckpointCreateXml", { dom, xml, flags }, { signal });
}

async function listCheckpoints(
  connection: Connection,
  vm: VmId,
  needResults: 0 | 1,
  signal: AbortSignal,
): Promise<ProcedureResult<"domainListAllCheckpoints">> {
  try {
    const args = { dom: domByUuid(vm), needResults, flags: 0 };
    return await connection.call("domainListAllCheckpoints", args, { signal });
  } catch (error) {
    if (remoteCodeOf(error) === remoteErrorCode.noSupport) return { checkpoints: [], ret: 0 };
    throw error;
  }
}
