import { domByUuid, remoteErrorCode } from "@trunkline/libvirt";
import type { Connection, Dom } from "@trunkline/libvirt";
import { messageOf, powerTimeoutMs, TrunklineError } from "@trunkline/model";
import type { HostName, VmId } from "@trunkline/model";
import { systemClock } from "../system/system-clock.ts";
import { powerOf } from "./domain-state.ts";
import { hostError, remoteCodeOf } from "./errors.ts";

const limits = {
  /** Interval at which the state of a VM is read while its QEMU exits. */
  exitPollMs: 1_000,
} as const;

/**
 * Reports a start without an answer as unknown, because the VM may run at any moment and must not be started elsewhere. libvirt also refuses a
 * second call while the first one still holds the VM's job (qemuDomainObjBeginJob, VIR_ERR_OPERATION_TIMEOUT).
 */
export function startError(host: HostName, doing: string, cause: unknown): TrunklineError {
  const code = remoteCodeOf(cause);
  if (code !== undefined && code !== remoteErrorCode.operationTimeout) return hostError(host, doing, cause);
  const next = `before you try again, check on ${host} whether the VM runs: virsh list --all`;
  return new TrunklineError(
    "host.unreachable",
    `${host} did not confirm the request to ${doing}, and may still be working on it; ${next} (${messageOf(cause)})`,
    { details: { host }, cause },
  );
}

export async function startVm(connection: Connection, host: HostName, vm: VmId, signal: AbortSignal): Promise<void> {
  const dom = domByUuid(vm);
  const timeoutMs = await timeoutOf(connection, dom, signal);
  try {
    await connection.call("domainCreateWithFlags", { dom, flags: 0 }, { signal, timeoutMs });
  } catch (error) {
    throw startError(host, "start the VM", error);
  }
}

/** libvirt gives up on a killed QEMU after 40 s (virProcessKillPainfullyDelay), although the process still ends. */
export async function destroyVm(connection: Connection, vm: VmId, signal: AbortSignal): Promise<void> {
  const dom = domByUuid(vm);
  const timeoutMs = await timeoutOf(connection, dom, signal);
  const endMs = systemClock.nowMs() + timeoutMs;
  try {
    await connection.call("domainDestroy", { dom }, { signal, timeoutMs });
  } catch (error) {
    if (!messageOf(error).includes("Failed to terminate process")) throw error;
    while (!(await isOff(connection, dom, signal))) {
      if (systemClock.nowMs() >= endMs) throw error;
      await systemClock.sleep(limits.exitPollMs, signal);
    }
  }
}

async function isOff(connection: Connection, dom: Dom, signal: AbortSignal): Promise<boolean> {
  try {
    return powerOf((await connection.call("domainGetState", { dom, flags: 0 }, { signal })).state) === "shutoff";
  } catch (error) {
    if (remoteCodeOf(error) === remoteErrorCode.noDomain) return true;
    throw error;
  }
}

/** The call that follows reports a VM that libvirt refuses to describe. */
async function timeoutOf(connection: Connection, dom: Dom, signal: AbortSignal): Promise<number> {
  try {
    return powerTimeoutMs(Number((await connection.call("domainGetMaxMemory", { dom }, { signal })).memoryKiB) / 1024);
  } catch (error) {
    if (remoteCodeOf(error) === undefined) throw error;
    return powerTimeoutMs(0);
  }
}
