/** Addresses in Open vSwitch notation (ovs-ofctl(8), "Active OpenFlow Connection"): unix:/path, tcp:host:port. */
import { OpenFlowError } from "../errors.ts";

export type OpenFlowAddress =
  | { readonly kind: "unix"; readonly path: string }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number };

const defaultPort = 6653;
const maxPort = 65_535;
/** An IPv6 address needs brackets, because it would otherwise be ambiguous. */
const hostAndPort = /^(?:\[(?<bracketed>[0-9A-Fa-f:.%\w]+)\]|(?<plain>[^:[\]\s]+))(?::(?<port>\d{1,5}))?$/u;

export function parseAddress(address: string): OpenFlowAddress {
  const colon = address.indexOf(":");
  const method = address.slice(0, Math.max(colon, 0));
  const rest = address.slice(colon + 1);
  if (method === "unix") {
    if (rest === "" || rest.includes("\0")) throw unusable(address, "the socket path is missing");
    return { kind: "unix", path: rest };
  }
  if (method !== "tcp") throw unusable(address, "it does not start with unix: or tcp:");
  const groups = hostAndPort.exec(rest)?.groups;
  const host = groups?.["bracketed"] ?? groups?.["plain"];
  const port = Number(groups?.["port"] ?? defaultPort);
  if (host === undefined) throw unusable(address, "the host name is invalid");
  if (port < 1 || port > maxPort) throw unusable(address, `port ${port} is out of range`);
  return { kind: "tcp", host, port };
}

function unusable(address: string, why: string): OpenFlowError {
  return new OpenFlowError("openflow.address", `The address ${JSON.stringify(address)} is invalid: ${why}.`, {
    details: { address },
  });
}
