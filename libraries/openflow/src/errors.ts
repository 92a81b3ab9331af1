/**
 * The error type of this package. Codes are stable. All failed calls throw an OpenFlowError, whatever the switch sent.
 */
export type OpenFlowErrorCode =
  | "openflow.transport"
  | "openflow.timeout"
  | "openflow.aborted"
  | "openflow.closed"
  | "openflow.protocol"
  | "openflow.remote"
  | "openflow.address"
  | "openflow.refused";

export type OpenFlowErrorDetails = Readonly<Record<string, string | number>>;

export interface OpenFlowErrorOptions {
  readonly hint?: string;
  readonly details?: OpenFlowErrorDetails;
  readonly cause?: unknown;
}

const defaultHints: Readonly<Record<OpenFlowErrorCode, string>> = {
  "openflow.transport":
    "Check that ovs-vswitchd runs, that the bridge exists, and that this process may open the socket.",
  "openflow.timeout": "The switch may be overloaded or stopped. The request may still have been executed.",
  "openflow.aborted": "The caller aborted the call. The request may still have been executed.",
  "openflow.closed": "Open a new connection, delete the flows with your cookie, and add them again.",
  "openflow.protocol": "Check that the address belongs to the OpenFlow socket of a bridge, not to another service.",
  "openflow.remote": "Read the flows with ovs-ofctl dump-flows. The log of ovs-vswitchd may contain details.",
  "openflow.address": "Write unix:/run/openvswitch/BRIDGE.mgmt or tcp:host:port; an IPv6 address goes in brackets.",
  "openflow.refused": "Nothing was sent. Correct the request.",
};

export class OpenFlowError extends Error {
  readonly code: OpenFlowErrorCode;
  readonly hint: string;
  readonly details: OpenFlowErrorDetails;

  constructor(code: OpenFlowErrorCode, message: string, options: OpenFlowErrorOptions = {}) {
    super(message, options.cause === undefined ? {} : { cause: options.cause });
    this.name = "OpenFlowError";
    this.code = code;
    this.hint = options.hint ?? defaultHints[code];
    this.details = options.details ?? {};
  }
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
