/** Tests TLS with a peer that accepts or rejects clients like libvirtd. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import type { TLSSocket } from "node:tls";
import { afterAll, afterEach, expect, test } from "vitest";
import { connect } from "../connect.ts";
import type { ConnectOptions } from "../connect.ts";
import { LibvirtError } from "../errors.ts";
import { goldenFrame } from "../testing/golden-frames.ts";
import { makePki } from "../testing/pki.ts";
import type { Identity } from "../testing/pki.ts";
import { UsableCertificates, firstPair } from "./tls.ts";

const pki = makePki();
afterAll(() => pki.remove());

const undo: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

interface PeerOptions {
  readonly identity?: Identity;
  readonly mustKnowClient?: boolean;
}

/** @returns the port of a peer on the loopback interface */
async function listen(onSocket: (socket: TLSSocket) => void, options: PeerOptions = {}): Promise<number> {
  const { cert, key } = options.identity ?? pki.server;
  const sockets = new Set<TLSSocket>();
  const settings = { cert, key, ca: pki.ca, requestCert: true, rejectUnauthorized: options.mustKnowClient ?? false };
  const server = createServer(settings, (socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    onSocket(socket);
  });
  server.on("tlsClientError", () => {});
  await new Promise<void>((resolve) => {
    server.listen(0, "127.0.0.1", resolve);
  });
  undo.push(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => {
      server.close(resolve);
    });
  });
  return (server.address() as AddressInfo).port;
}

/** Answers the first three calls of a session with recorded replies. */
function serveSession(socket: TLSSocket): void {
  const answers = ["authList", "connectSupportsFeature", "connectOpen"].map((name) => goldenFrame("reply", name));
  socket.on("data", () => {
    const answer = answers.shift();
    if (answer !== undefined) socket.write(answer);
  });
}

test("keeps the last valid certificate if the new one is invalid, with one warning", async () => {
  const accept = (socket: TLSSocket): void => {
    serveSession(socket);
    socket.write(Buffer.of(1));
  };
  const port = await listen(accept, { mustKnowClient: true });
  const warnings: string[] = [];
  const usable = new UsableCertificates((text) => warnings.push(text));
  const open = async (pair: Identity): Promise<void> => {
    const session = await connect(uriOf(port), { tls: { ca: pki.ca, ...pair, usable }, connectTimeoutMs: 5_000 });
    await session.close();
  };
  const broken = { cert: pki.other.cert, key: pki.client.key };
  await expect(open(broken)).rejects.toMatchObject({ code: "libvirt.tls" });
  await open(pki.client);
  await open(broken);
  await open(broken);
  expect(warnings).toEqual([expect.stringMatching(/the previous one stays in use: .*mismatch/)]);
  await open(pki.other);
});

test("uses certificate and key of the same folder", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-pairs-"));
  undo.push(async () => rmSync(folder, { recursive: true, force: true }));
  const path = (name: string): string => join(folder, name);
  const found = async (): Promise<unknown> =>
    await firstPair([path("own-cert"), path("system-cert")], [path("own-key"), path("system-key")]);
  for (const name of ["own-cert", "system-cert", "system-key"]) writeFileSync(path(name), name);
  expect(await found()).toEqual({ cert: "system-cert", key: "system-key" });
  writeFileSync(path("own-key"), "own-key");
  expect(await found()).toEqual({ cert: "own-cert", key: "own-key" });
});

const clientOptions: ConnectOptions = { tls: { ca: pki.ca, ...pki.client }, connectTimeoutMs: 5_000 };
const uriOf = (port: number, parameters = ""): string => `qemu+tls://127.0.0.1:${port}/system${parameters}`;

async function errorOf(work: Promise<unknown>): Promise<LibvirtError> {
  const outcome: unknown = await work.then(
    () => undefined,
    (error: unknown) => error,
  );
  if (outcome instanceof LibvirtError) return outcome;
  throw new Error(`not a LibvirtError: ${String(outcome)}`);
}

test("opens a session after the acceptance byte, and sends nothing before", async () => {
  let isEarly = false;
  const port = await listen((socket) => {
    let isAccepted = false;
    socket.on("data", () => {
      isEarly ||= !isAccepted;
    });
    setTimeout(() => {
      isAccepted = true;
      serveSession(socket);
      socket.write(Buffer.of(1));
    }, 30);
  });
  const connection = await connect(uriOf(port), clientOptions);
  expect(connection.isOpen).toBe(true);
  expect(isEarly).toBe(false);
  await connection.close();
});

test("finds certificates with pkipath", async () => {
  const names: unknown[] = [];
  const port = await listen(
    (socket) => {
      names.push(socket.getPeerCertificate().subject.CN);
      serveSession(socket);
      socket.write(Buffer.of(1));
    },
    { mustKnowClient: true },
  );
  const connection = await connect(uriOf(port, `?pkipath=${pki.folder}`), { connectTimeoutMs: 5_000 });
  await connection.close();
  expect(names).toEqual(["mover"]);
});

test("data after the acceptance byte belongs to the session", async () => {
  const port = await listen((socket) => {
    const event = goldenFrame("event", "318");
    serveSession(socket);
    socket.write(Buffer.concat([Buffer.of(1), event]));
  });
  const connection = await connect(uriOf(port), clientOptions);
  expect(connection.isOpen).toBe(true);
  await connection.close();
});

test("a disconnect after the handshake means that the client was rejected", async () => {
  const port = await listen((socket) => socket.end());
  const error = await errorOf(connect(uriOf(port), clientOptions));
  expect(error).toMatchObject({ code: "libvirt.tls" });
  expect(error.message).toContain("rejected our certificate");
  expect(error.hint).toContain("tls_allowed_dn_list");
});

test("any other byte means a rejection", async () => {
  const port = await listen((socket) => void socket.write(Buffer.of(0)));
  expect((await errorOf(connect(uriOf(port), clientOptions))).code).toBe("libvirt.tls");
});

test("a missing acceptance byte is a timeout", async () => {
  const port = await listen((socket) => void socket.resume());
  expect((await errorOf(connect(uriOf(port), { ...clientOptions, connectTimeoutMs: 200 }))).code).toBe(
    "libvirt.timeout",
  );
});

test("a client certificate of another authority is rejected in the handshake", async () => {
  const port = await listen((socket) => void socket.write(Buffer.of(1)), { mustKnowClient: true });
  const stranger = { ...clientOptions, tls: { ca: pki.ca, ...pki.stranger } };
  expect((await errorOf(connect(uriOf(port), stranger))).code).toBe("libvirt.tls");
});

test("rejects a daemon certificate of another authority, unless verification is off", async () => {
  const port = await listen(
    (socket) => {
      serveSession(socket);
      socket.write(Buffer.of(1));
    },
    { identity: pki.stranger },
  );
  expect((await errorOf(connect(uriOf(port), clientOptions))).code).toBe("libvirt.tls");
  const trusting = await connect(uriOf(port, "?no_verify=1"), clientOptions);
  expect(trusting.isOpen).toBe(true);
  await trusting.close();
});

test("rejects a daemon certificate with another name, unless serverName allows it", async () => {
  const port = await listen((socket) => {
    serveSession(socket);
    socket.write(Buffer.of(1));
  });
  const uri = `qemu+tls://localhost:${port}/system`;
  expect((await errorOf(connect(uri, clientOptions))).code).toBe("libvirt.tls");
  const renamed = await connect(uri, { ...clientOptions, tls: { ...clientOptions.tls, serverName: "127.0.0.1" } });
  expect(renamed.isOpen).toBe(true);
  await renamed.close();
});

test("reports missing, invalid and unreadable certificates before connecting", async () => {
  expect((await errorOf(connect(uriOf(1, "?pkipath=/nonexistent")))).message).toContain("/nonexistent/cacert.pem");
  const port = await listen((socket) => void socket.write(Buffer.of(1)));
  const broken = { ...clientOptions, tls: { ca: pki.ca, cert: "not a certificate", key: "not a key" } };
  expect((await errorOf(connect(uriOf(port), broken))).code).toBe("libvirt.tls");
});
