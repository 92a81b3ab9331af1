/**
 * The errors of this package. Codes are stable for programs. The message names the failure and its object, and the hint
 * names the next step. Calls fail only with these errors.
 */
import { remoteErrorCode } from "./protocol/error-codes.ts";

export type LibvirtErrorCode =
  /** libvirt returned an error (`remote`). The connection stays open. */
  | "libvirt.remote"
  /** The peer violated the protocol. The connection is closed. */
  | "libvirt.protocol"
  | "libvirt.transport"
  | "libvirt.timeout"
  | "libvirt.aborted"
  | "libvirt.closed"
  | "libvirt.auth"
  | "libvirt.tls"
  | "libvirt.uri"
  /** The protocol cannot represent a value. Nothing was sent. */
  | "libvirt.argument"
  /** Too many pending calls. Nothing was sent. */
  | "libvirt.overload";

export interface RemoteError {
  readonly code: number;
  readonly domain: number;
  readonly level: number;
  readonly message: string;
}

export interface LibvirtErrorOptions {
  readonly hint?: string;
  readonly remote?: RemoteError;
  readonly cause?: unknown;
}

const defaultHints: Readonly<Record<LibvirtErrorCode, string>> = {
  "libvirt.remote": "Read libvirt's message. The daemon's log on the host may contain details.",
  "libvirt.protocol": "Check that the address belongs to libvirt and not to another service.",
  "libvirt.transport":
    "Check that the daemon is running and listening on this address, and that no firewall blocks it.",
  "libvirt.timeout":
    "The daemon may be overloaded or stopped. If you requested a change, check the state, because it may still have been made.",
  "libvirt.aborted": "The call was cancelled. Check the state, because the call may still have been executed.",
  "libvirt.closed": "Open a new connection, register events again, and read the current state.",
  "libvirt.auth": "Connect as a user with access without a password, or use ssh or TLS.",
  "libvirt.tls": "Check both certificates (authority, expiry, names) and the daemon's tls_allowed_dn_list.",
  "libvirt.uri": "Use qemu:///system, or qemu+unix, +tcp, +tls or +ssh://[user@]host[:port]/system.",
  "libvirt.argument": "Correct the value. Nothing was sent.",
  "libvirt.overload": "Wait until earlier calls have finished, or open a second connection.",
};

const remoteHints: ReadonlyMap<number, string> = new Map([
  [remoteErrorCode.noSupport, "This libvirt or its driver is too old for the call."],
  [
    remoteErrorCode.argumentUnsupported,
    "This libvirt or its emulator does not support a parameter or flag of the call.",
  ],
  [remoteErrorCode.operationUnsupported, "This libvirt or its emulator does not support the call."],
  [remoteErrorCode.noDomain, "List the host's domains. The domain may have been migrated, stopped or undefined."],
  [remoteErrorCode.operationInvalid, "Check the state of the object. The call is not allowed in this state."],
  [remoteErrorCode.operationTimeout, "Another job is using the domain. Wait for the job or abort it."],
  [
    remoteErrorCode.migrateUnsafe,
    "If both hosts share the disks, add their folder to shared_filesystems in /etc/libvirt/qemu.conf on both hosts. Never copy a disk onto itself.",
  ],
  [remoteErrorCode.accessDenied, "Use a user with the required permission. Read-only connections cannot make changes."],
  [
    remoteErrorCode.authUnavailable,
    "polkit cannot ask for confirmation here. Use root, or a user whom the polkit rules allow.",
  ],
]);

export class LibvirtError extends Error {
  readonly code: LibvirtErrorCode;
  readonly hint: string;
  readonly remote?: RemoteError;

  constructor(code: LibvirtErrorCode, message: string, options: LibvirtErrorOptions = {}) {
    super(message, options.cause === undefined ? {} : { cause: options.cause });
    this.name = "LibvirtError";
    this.code = code;
    const { remote } = options;
    this.hint = options.hint ?? (remote && remoteHints.get(remote.code)) ?? defaultHints[code];
    if (remote !== undefined) this.remote = remote;
  }
}

/** Checks for a specific libvirt error. Use this instead of the message text. */
export function isRemoteError(error: unknown, code: number): boolean {
  return error instanceof LibvirtError && error.remote?.code === code;
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
