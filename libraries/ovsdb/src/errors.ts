/** The error type of this package. Codes are stable. All failed calls throw an OvsdbError, whatever the server sent. */
import type { JsonObject } from "./json/value.ts";

export type OvsdbErrorCode =
  | "ovsdb.transport"
  | "ovsdb.timeout"
  | "ovsdb.aborted"
  | "ovsdb.closed"
  | "ovsdb.protocol"
  | "ovsdb.remote"
  | "ovsdb.address"
  | "ovsdb.overload"
  | "ovsdb.not-found"
  | "ovsdb.conflict"
  | "ovsdb.refused";

export interface OvsdbErrorOptions {
  readonly hint?: string;
  readonly details?: JsonObject;
  readonly cause?: unknown;
}

const defaultHints: Readonly<Record<OvsdbErrorCode, string>> = {
  "ovsdb.transport": "Check that the daemon runs, that it listens on this address, and that no firewall is in between.",
  "ovsdb.timeout": "The daemon may be overloaded or stopped. The request may still have been executed.",
  "ovsdb.aborted": "The caller aborted the call. The request may still have been executed.",
  "ovsdb.closed": "Open a new connection and read the state again before writing.",
  "ovsdb.protocol": "Check that the address belongs to Open vSwitch, not to another service.",
  "ovsdb.remote": "Read the daemon's message. Its log may contain details.",
  "ovsdb.address": "Write unix:/path, tcp:host:port or ssl:host:port; an IPv6 address goes in brackets.",
  "ovsdb.overload": "Wait for earlier calls to finish, or open a second connection.",
  "ovsdb.not-found": "List what exists with ovs-vsctl show, and check the spelling.",
  "ovsdb.conflict": "Another client keeps changing the same row. Read it again and repeat the change.",
  "ovsdb.refused": "Read the port with ovs-vsctl list port, and set its VLANs as a whole.",
};

export class OvsdbError extends Error {
  readonly code: OvsdbErrorCode;
  readonly hint: string;
  readonly details: JsonObject;

  constructor(code: OvsdbErrorCode, message: string, options: OvsdbErrorOptions = {}) {
    super(message, options.cause === undefined ? {} : { cause: options.cause });
    this.name = "OvsdbError";
    this.code = code;
    this.hint = options.hint ?? defaultHints[code];
    this.details = options.details ?? {};
  }
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
