/** Converts libvirt's errors: an error reply becomes `host.failed`, all others become `host.unreachable`. */
import { LibvirtError, remoteErrorCode } from "@trunkline/libvirt";
import { whyUnknown } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { HostName } from "@trunkline/model";

/** A call has taken too long, although the daemon answers others. Its result is as unknown as after any timeout. */
export class HostBusyError extends LibvirtError {
  constructor(message: string) {
    const hint = "A VM that starts or exits slowly, or storage that hangs, delays libvirt. Try again later.";
    super("libvirt.timeout", message, { hint });
  }
}

/** @throws ReadingDefect if the cause is a defect of our own code. */
export function hostError(host: HostName, doing: string, cause: unknown): TrunklineError {
  if (cause instanceof TrunklineError) return cause;
  if (cause instanceof LibvirtError && cause.remote !== undefined)
    return new TrunklineError("host.failed", `${host} refused to ${doing}: ${cause.remote.message}`, {
      cause,
      hint: "The message is from libvirt. The log of libvirt on the host may contain details.",
      details: { host, libvirtCode: cause.remote.code, libvirtDomain: cause.remote.domain },
    });
  const hint = cause instanceof LibvirtError ? { hint: cause.hint } : {};
  const state = cause instanceof HostBusyError ? "busy" : "unreachable";
  return new TrunklineError("host.unreachable", `${host} is ${state} (could not ${doing}): ${whyUnknown(cause)}`, {
    cause,
    ...hint,
    details: { host },
  });
}

/** VIR_FROM_RPC and VIR_FROM_REMOTE (virterror.h). */
const connectionDomains: ReadonlySet<number | undefined> = new Set([7, 13]);

/** virtproxyd reports the death of its daemon as an error reply, although the daemon may have carried the call out. */
export const withoutProxyAnswer = (error: unknown): unknown =>
  error instanceof LibvirtError && connectionDomains.has(error.remote?.domain) ? new Error(error.message) : error;

export const remoteCodeOf = (error: unknown): number | undefined =>
  error instanceof LibvirtError ? error.remote?.code : undefined;

export async function ifPresent<T>(ask: () => Promise<T>): Promise<T | undefined> {
  try {
    return await ask();
  } catch (error) {
    if (error instanceof TrunklineError && remoteCodeOf(error.cause) === remoteErrorCode.noDomain) return undefined;
    throw error;
  }
}
