/** Addresses in Open vSwitch notation (ovsdb(7), "Connection Methods"): unix:/path, tcp:host:port, ssl:host:port. */
import { OvsdbError } from "../errors.ts";

export type OvsdbAddress =
  | { readonly kind: "unix"; readonly path: string }
  | { readonly kind: "tcp" | "ssl"; readonly host: string; readonly port: number };

const defaultPort = 6640;
const maxPort = 65_535;
/** An IPv6 address needs brackets, because it would otherwise be ambiguous. */
const hostAndPort = /^(?:\[(?<bracketed>[0-9A-Fa-f:.%\w]+)\]|(?<plain>[^:[\]\s]+))(?::(?<port>\d{1,5}))?$/u;

export function parseAddress(address: string): OvsdbAddress {
  const colon = address.indexOf(":");
  const method = address.slice(0, Math.max(colon, 0));
  const rest = address.slice(colon + 1);
  if (method === "unix") {
    if (rest === "" || rest.includes("\0")) throw unusable(address, "the socket path is missing");
    return { kind: "unix", path: rest };
  }
  if (method !== "tcp" && method !== "ssl") throw unusable(address, "it does not start with unix:, tcp: or ssl:");
  const groups = hostAndPort.exec(rest)?.groups;
  const host = groups?.["bracketed"] ?? groups?.["plain"];
  const port = Number(groups?.["port"] ?? defaultPort);
  if (host === undefined) throw unusable(address, "the host name is invalid");
  if (port < 1 || port > maxPort) throw unusable(address, `port ${port} is out of range`);
  return { kind: method, host, port };
}

function unusable(address: string, why: string): OvsdbError {
  return new OvsdbError("ovsdb.address", `The address ${JSON.stringify(address)} is invalid: ${why}.`, {
    details: { address },
  });
}
