/** Converts libvirt's errors: an error reply becomes `host.failed`, all others become `host.unreachable`. */
import { LibvirtError, remoteErrorCode } from "@trunkline/libvirt";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { HostName } from "@trunkline/model";

export function hostError(host: HostName, doing: string, cause: unknown): TrunklineError {
  if (cause instanceof TrunklineError) return cause;
  if (cause instanceof LibvirtError && cause.remote !== undefined)
    return new TrunklineError("host.failed", `${host} refused to ${doing}: ${cause.remote.message}`, {
      cause,
      hint: "The message is from libvirt. The log of libvirt on the host may contain details.",
      details: { host, libvirtCode: cause.remote.code, libvirtDomain: cause.remote.domain },
    });
  const hint = cause instanceof LibvirtError ? { hint: cause.hint } : {};
  return new TrunklineError("host.unreachable", `${host} is unreachable (could not ${doing}): ${messageOf(cause)}`, {
    cause,
    ...hint,
    details: { host },
  });
}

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
