/**
 * Connects with TLS. After the handshake the daemon checks the client's certificate (tls_allowed_dn_list) and sends the
 * byte 0x01 if it accepts the client. The client must wait for this byte. Rejected clients are disconnected (libvirt,
 * src/rpc/virnettlscontext.c and virnetserverclient.c).
 */
import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { connect, createSecureContext } from "node:tls";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import { LibvirtError, reasonOf } from "../errors.ts";
import { openSocket, untilEvent } from "./socket.ts";
import type { LibvirtUri } from "./uri.ts";

export interface TlsOptions {
  /** Keeps the last valid certificates while the files are being replaced. */
  readonly usable?: UsableCertificates;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly crl?: string;
  /** Expected name in the daemon's certificate, by default the host of the URI. */
  readonly serverName?: string;
}

const TLS_PORT = 16514;
const ACCEPTED = 1;

export async function dialTls(uri: LibvirtUri, options: TlsOptions, signal: AbortSignal): Promise<Duplex> {
  const peer = `${uri.host}:${uri.port ?? TLS_PORT}`;
  const credentials = await readCredentials(uri, options);
  const plain = await openSocket({ host: uri.host, port: uri.port ?? TLS_PORT }, peer, signal);
  const name = options.serverName ?? uri.host;
  const settings: ConnectionOptions = {
    ...credentials,
    socket: plain,
    host: name,
    minVersion: "TLSv1.2",
    rejectUnauthorized: uri.isVerified,
    // Server name indication does not allow IP addresses (RFC 6066, section 3).
    ...(isIP(name) === 0 ? { servername: name } : {}),
  };
  const socket = openTls(settings, peer);
  await untilEvent(socket, "secureConnect", signal, (error) => failed(peer, "the handshake failed", error));
  await awaitAcceptance(socket, peer, signal);
  return socket;
}

function openTls(settings: ConnectionOptions, peer: string): TLSSocket {
  try {
    return connect(settings);
  } catch (error) {
    settings.socket?.destroy();
    throw failed(peer, "the certificates cannot be used", error);
  }
}

async function awaitAcceptance(socket: TLSSocket, peer: string, signal: AbortSignal): Promise<void> {
  let response: Buffer | null = null;
  while (response === null) {
    await untilEvent(socket, "readable", signal, (error) => failed(peer, "the daemon rejected our certificate", error));
    response = socket.read(1) as Buffer | null;
    if (response === null && socket.readableEnded)
      throw failed(peer, "the daemon rejected our certificate", new Error("closed"));
  }
  if (response[0] === ACCEPTED) return;
  socket.destroy();
  throw failed(peer, "the daemon rejected our certificate", new Error(`its response was ${response[0]}`));
}

interface Credentials {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly crl?: string;
}

/** Uses libvirt's folders (docs/tlscerts.html): `pkipath`, then the user's folder, then the system's. */
async function readCredentials(uri: LibvirtUri, given: TlsOptions): Promise<Credentials> {
  const files = credentialFiles(uri.pkiPath);
  const ca = given.ca ?? (await firstOf(files.ca));
  const pair = await firstPair(files.cert, files.key);
  const [cert, key] = [given.cert ?? pair.cert, given.key ?? pair.key];
  const crl = given.crl ?? (await firstOf(files.crl));
  if (ca === undefined && uri.isVerified) {
    throw new LibvirtError(
      "libvirt.tls",
      `There is no certificate authority to verify ${uri.host}. Create ${files.ca.join(" or ")}.`,
    );
  }
  const found = {
    ca,
    cert,
    key,
    crl,
  };
  return given.usable?.foundOrLast(found) ?? found;
}

/**
 * Keeps the last valid certificates. The files are read for each connection, and may be incomplete or invalid while
 * they are being replaced.
 */
export class UsableCertificates {
  readonly #warn: (text: string) => void;
  #last: Credentials | undefined;
  #reportedProblem: string | undefined;

  constructor(warn: (text: string) => void) {
    this.#warn = warn;
  }

  foundOrLast(found: Credentials): Credentials {
    const problem = problemOf(found);
    if (problem !== undefined && this.#last !== undefined) {
      if (problem !== this.#reportedProblem)
        this.#warn(`the new client certificate cannot be used, so the previous one stays in use: ${problem}`);
      this.#reportedProblem = problem;
      return this.#last;
    }
    this.#reportedProblem = undefined;
    if (problem === undefined) this.#last = found;
    return found;
  }
}

function problemOf(credentials: Credentials): string | undefined {
  if ((credentials.cert === undefined) !== (credentials.key === undefined))
    return "the certificate or its key is missing";
  try {
    createSecureContext(credentials);
    return undefined;
  } catch (error) {
    return reasonOf(error);
  }
}

function credentialFiles(pkiPath: string | undefined): Readonly<Record<keyof Credentials, readonly string[]>> {
  const folder = pkiPath ?? (process.getuid?.() === 0 ? undefined : join(homedir(), ".pki/libvirt"));
  const own = (name: string): readonly string[] => (folder === undefined ? [] : [join(folder, name)]);
  const systems = (path: string): readonly string[] => (pkiPath === undefined ? [path] : []);
  return {
    ca: [...own("cacert.pem"), ...systems("/etc/pki/CA/cacert.pem")],
    crl: [...own("cacrl.pem"), ...systems("/etc/pki/CA/cacrl.pem")],
    cert: [...own("clientcert.pem"), ...systems("/etc/pki/libvirt/clientcert.pem")],
    key: [...own("clientkey.pem"), ...systems("/etc/pki/libvirt/private/clientkey.pem")],
  };
}

/**
 * Returns the first folder with both certificate and key, as libvirt does (src/rpc/virnettlscontext.c,
 * virNetTLSContextLocateCredentials). If no folder has both, returns the files of the last folder, so that the error
 * names the missing one.
 */
export async function firstPair(
  certs: readonly string[],
  keys: readonly string[],
): Promise<{ readonly cert: string | undefined; readonly key: string | undefined }> {
  let pair: { readonly cert: string | undefined; readonly key: string | undefined } = {
    cert: undefined,
    key: undefined,
  };
  for (const [at, cert] of certs.entries()) {
    pair = { cert: await firstOf([cert]), key: await firstOf(keys.slice(at, at + 1)) };
    if (pair.cert !== undefined && pair.key !== undefined) return pair;
  }
  return pair;
}

async function firstOf(paths: readonly string[]): Promise<string | undefined> {
  for (const path of paths) {
    try {
      return await readFile(path, "utf8");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") continue;
      throw new LibvirtError("libvirt.tls", `${path} cannot be read: ${reasonOf(error)}.`, { cause: error });
    }
  }
  return undefined;
}

function failed(peer: string, what: string, error: unknown): LibvirtError {
  return new LibvirtError("libvirt.tls", `No TLS connection to ${peer}: ${what}: ${reasonOf(error)}.`, {
    cause: error,
  });
}
