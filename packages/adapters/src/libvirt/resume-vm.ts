import { domByUuid, domainState, remoteErrorCode } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import type { VmId } from "@trunkline/model";
import { remoteCodeOf } from "./errors.ts";

/** Continues a paused guest, or wakes a sleeping one, for which libvirt has a separate call. */
export async function resumeVm(connection: Connection, vm: VmId, signal: AbortSignal): Promise<void> {
  const dom = domByUuid(vm);
  try {
    await connection.call("domainResume", { dom }, { signal });
  } catch (error) {
    if (remoteCodeOf(error) !== remoteErrorCode.operationInvalid) throw error;
    const { state } = await connection.call("domainGetState", { dom, flags: 0 }, { signal });
    if (state !== domainState.pmsuspended) throw error;
    await connection.call("domainPmWakeup", { dom, flags: 0 }, { signal });
  }
}
