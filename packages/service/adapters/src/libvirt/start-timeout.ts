import { domByUuid, remoteErrorCode } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { HostName, VmId } from "@trunkline/model";
import { hostError, remoteCodeOf } from "./errors.ts";
import { libvirtLimits } from "./limits.ts";

const limits = {
  startMsPerGiB: 1_000,
} as const;

/** The kernel zeroes huge and preallocated pages before QEMU answers. libvirt waits 30 s and 1 s for each GiB (qemu_process.c, qemuConnectMonitor). */
export const startTimeoutMs = (memoryMiB: number): number =>
  libvirtLimits.phaseCallMs + Math.ceil(memoryMiB / 1024) * limits.startMsPerGiB;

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
  const memory = await connection.call("domainGetMaxMemory", { dom }, { signal }).catch(() => undefined);
  const timeoutMs = startTimeoutMs(Number(memory?.memoryKiB ?? 0) / 1024);
  try {
    await connection.call("domainCreateWithFlags", { dom, flags: 0 }, { signal, timeoutMs });
  } catch (error) {
    throw startError(host, "start the VM", error);
  }
}
