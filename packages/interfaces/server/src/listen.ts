/** Plain HTTP is allowed only on loopback, because tokens and passwords must not be sent unencrypted. */
import { lookup } from "node:dns/promises";
import { Server as TlsServer } from "node:https";
import { BlockList, isIP } from "node:net";
import type { FastifyInstance } from "fastify";
import { TrunklineError, messageOf } from "@trunkline/model";

export interface ListenSpec {
  readonly host: string;
  /** Port 0 selects a free port. */
  readonly port: number;
}

/** @throws listen.refused */
export async function listen(app: FastifyInstance, { host, port }: ListenSpec): Promise<string> {
  const isSecure = app.server instanceof TlsServer;
  if (!isSecure && !(await isLoopback(host)))
    throw new TrunklineError(
      "listen.refused",
      `without TLS, the service listens only on loopback addresses, not on ${host}`,
      {
        hint: "Configure a certificate and its key (listen.tls), or listen on 127.0.0.1.",
      },
    );
  try {
    const url = await app.listen({ host, port });
    // Fastify does not detect that the server factory created a server with TLS.
    return isSecure ? url.replace(/^http:/, "https:") : url;
  } catch (cause) {
    throw refused(host, port, cause);
  }
}

/** A name is loopback only if all its addresses are loopback addresses. */
async function isLoopback(host: string): Promise<boolean> {
  const loopback = new BlockList();
  loopback.addSubnet("127.0.0.0", 8, "ipv4");
  loopback.addAddress("::1", "ipv6");
  const addresses = isIP(host) === 0 ? await addressesOf(host) : [host];
  return (
    addresses.length > 0 && addresses.every((address) => loopback.check(address, isIP(address) === 6 ? "ipv6" : "ipv4"))
  );
}

async function addressesOf(name: string): Promise<readonly string[]> {
  try {
    return (await lookup(name, { all: true })).map(({ address }) => address);
  } catch (cause) {
    throw new TrunklineError("listen.refused", `${name} is not an address of this machine: ${messageOf(cause)}`, {
      cause,
    });
  }
}

function refused(host: string, port: number, cause: unknown): TrunklineError {
  const code = cause instanceof Error && "code" in cause ? cause.code : undefined;
  const message = (() => {
    switch (code) {
      case "EADDRINUSE":
        return `port ${port} of ${host} is used by another process`;
      case "EACCES":
        return `this process is not allowed to listen on port ${port} of ${host}`;
      case "EADDRNOTAVAIL":
        return `${host} is not an address of this machine`;
      default:
        return `the service cannot listen on port ${port} of ${host}: ${messageOf(cause)}`;
    }
  })();
  return new TrunklineError("listen.refused", message, { cause });
}
