/**
 * Checks a server's certificate before any request is sent, so that no password reaches an untrusted
 * server. Self-signed certificates are accepted by their fingerprint. Expired certificates are rejected, because their
 * keys may have leaked. The pinned certificate of a management controller stays valid, so that fencing does not end on
 * the day of its expiry.
 */
import { Agent } from "node:http";
import { isIP } from "node:net";
import { Duplex } from "node:stream";
import { connect } from "node:tls";
import type { TLSSocket } from "node:tls";
import { TrunklineError, assert, messageOf } from "@trunkline/model";
import { spawnWith } from "./spawn-with.ts";
import { adapterLimits } from "../limits.ts";

export interface Trust {
  /** SHA-256 of the certificate in hexadecimal digits, with or without colons. */
  readonly fingerprint?: string;
  /** CA certificates in PEM format. Default: the CA certificates of Node. */
  readonly authorities?: string;
  /** Command prefix of a machine that can reach the controller and has netcat. */
  readonly via?: readonly string[];
}

/** `power`: a management controller. `manager`: Proxmox VE or vCenter. */
type Server = "power" | "manager";

export class TrustedAgent extends Agent {
  readonly #url: URL;
  readonly #trust: Trust;
  readonly #signal: AbortSignal;
  readonly #server: Server;

  /** @param signal also aborts connecting, which a request's own signal does not. */
  constructor(url: URL, trust: Trust, signal: AbortSignal, server: Server = "power") {
    super({ keepAlive: true, maxSockets: server === "power" ? 1 : Infinity });
    this.#server = server;
    this.#signal = signal;
    this.#url = url;
    this.#trust = trust;
  }

  override createConnection(_: unknown, callback?: (error: Error | null, socket: TLSSocket) => void): undefined {
    const host = this.#url.hostname.replace(/^\[(.*)\]$/, "$1");
    const port = Number(this.#url.port || 443);
    const { via } = this.#trust;
    const socket = connect({
      ...(via === undefined ? { host, port } : { socket: streamOf(via, ["nc", host, String(port)]) }),
      ...(isIP(host) === 0 ? { servername: host } : {}),
      ca: this.#trust.authorities,
      // The certificate is checked below, which allows fingerprints and clear errors.
      rejectUnauthorized: false,
    });
    const giveUp = (): void => {
      socket.destroy(new Error("the connection attempt was cancelled"));
    };
    this.#signal.addEventListener("abort", giveUp, { once: true });
    const settle = (error: Error | null): void => {
      this.#signal.removeEventListener("abort", giveUp);
      socket.setTimeout(0);
      socket.removeAllListeners("error");
      // Prevents an uncaught error if the socket fails while no request uses it.
      socket.on("error", () => undefined);
      if (error !== null) socket.destroy();
      callback?.(error, socket);
    };
    socket.setTimeout(adapterLimits.connectMs, () => socket.destroy(new Error("no answer")));
    socket.once("error", (cause) => {
      settle(
        new TrunklineError(`${this.#server}.unreachable`, `${this.#url.host} cannot be reached: ${messageOf(cause)}`, {
          cause,
        }),
      );
    });
    socket.once("secureConnect", () => {
      const flaw = flawOf(socket, this.#trust, this.#server);
      settle(flaw === undefined ? null : new TrunklineError(`${this.#server}.untrusted`, `${this.#url.host} ${flaw}`));
    });
  }
}

function streamOf(via: readonly string[], command: readonly string[]): Duplex {
  const child = spawnWith(via, command, { stdio: ["pipe", "pipe", "ignore"] });
  assert(child.stdin !== null && child.stdout !== null, "both ends of a connection are pipes");
  // Node also accepts a pair of its own streams, but its types list only web streams.
  const stream = Duplex.from({ writable: child.stdin, readable: child.stdout } as never);
  child.once("error", (error) => stream.destroy(error));
  // Each part can emit an error when the connection breaks. The stream's owner has already received it.
  for (const part of [stream, child.stdin, child.stdout]) part.on("error", () => undefined);
  stream.once("close", () => child.kill());
  return stream;
}

function flawOf(socket: TLSSocket, trust: Trust, server: Server): string | undefined {
  const { valid_from: from, valid_to: to, fingerprint256 } = socket.getPeerCertificate();
  const isPinned = trust.fingerprint !== undefined && digits(trust.fingerprint) === digits(fingerprint256);
  if (isPinned && server === "power") return undefined;
  const now = Date.now();
  if (!(now <= Date.parse(to))) return `has a certificate that expired on ${to}`;
  if (!(now >= Date.parse(from))) return `has a certificate that is not valid before ${from}`;
  if (trust.fingerprint !== undefined) {
    return isPinned
      ? undefined
      : `has a different certificate than ${server === "power" ? "the inventory expects" : "the pinned one"}; its fingerprint is ${fingerprint256}`;
  }
  if (socket.authorized) return undefined;
  return `has a certificate that is not signed by a known authority (${String(socket.authorizationError)}); its fingerprint is ${fingerprint256}`;
}

const digits = (fingerprint: string): string => fingerprint.replaceAll(":", "").toLowerCase();
