import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrunklineError } from "@trunkline/model";
import { expect, it } from "vitest";
import { WebSocket } from "ws";
import { systemClock } from "@trunkline/adapters";
import { listen } from "../listen.ts";
import { bearer, problemIn, startService } from "../service.fixture.ts";
import type { LeaderAddress } from "./pass-on.ts";
import { CallerSigner, callerHeader, verifiedCaller } from "./caller-signature.ts";
import type { Caller } from "../auth/credentials.ts";

const ann: Caller = { id: "t1", kind: "token", actor: "ann", role: "operator", expiresAt: null, scopes: ["moves"] };
const identified = { caller: ann, address: "192.0.2.1", refusal: undefined };
const movesRequest = { method: "GET", url: "/api/v1/moves?limit=1" };

it("accepts requests signed by a known controller, only for this request and for a limited time", async () => {
  const callerSigner = new CallerSigner("c1", systemClock);
  const keyOf = async (controller: string) => (controller === "c1" ? callerSigner.publicKey : undefined);
  const header = callerSigner.sign(movesRequest, identified);
  expect(await verifiedCaller(header, movesRequest, keyOf, systemClock)).toEqual(identified);
  const refusal = new TrunklineError("auth.forbidden", "not this one", { details: { needed: "admin" } });
  const refused = callerSigner.sign(movesRequest, { ...identified, refusal });
  expect(await verifiedCaller(refused, movesRequest, keyOf, systemClock)).toEqual({ ...identified, refusal });
  const stranger = new CallerSigner("c1", systemClock).sign(movesRequest, {
    ...identified,
    caller: { ...ann, role: "admin" },
  });
  const later = { ...systemClock, timestamp: () => new Date(Date.now() + 120_000).toISOString() };
  for (const work of [
    verifiedCaller(header, { ...movesRequest, method: "POST" }, keyOf, systemClock),
    verifiedCaller(header, movesRequest, async () => undefined, systemClock),
    verifiedCaller(stranger, movesRequest, keyOf, systemClock),
    verifiedCaller(header, movesRequest, keyOf, later),
    verifiedCaller("no.thing", movesRequest, keyOf, systemClock),
  ])
    await expect(work).rejects.toMatchObject({ code: "auth.invalid" });
});

it("forwards changes to the leader with the name of the caller but without secrets, and answers reads itself", async () => {
  const callerSigner = new CallerSigner("c1", systemClock);
  await using leading = await startService({ peers: async () => callerSigner.publicKey });
  const receivedHeaders: unknown[] = [];
  leading.app.server.on("request", ({ headers }: { readonly headers: object }) => receivedHeaders.push(headers));
  const gone = new AbortController();
  let leader: LeaderAddress | undefined = {
    url: await leading.app.listen({ host: "127.0.0.1", port: 0 }),
    certificate: null,
    gone: gone.signal,
  };
  await using follower = await startService({ following: { leader: () => leader, callerSigner } });
  const url = await follower.app.listen({ host: "127.0.0.1", port: 0 });
  const pause = async (token: string): Promise<Response> =>
    await fetch(`${url}/api/v1/automation/pause`, {
      method: "POST",
      headers: { ...bearer(token), "content-type": "application/json" },
      body: JSON.stringify({ reason: "a test" }),
    });

  expect((await pause(follower.tokens.operator)).status).toBe(200);
  expect(await leading.store.audit.page(undefined, 9)).toMatchObject([{ actor: "the-operator", status: 200 }]);
  expect(await follower.store.audit.page(undefined, 9)).toEqual([]);
  expect(JSON.stringify(receivedHeaders)).toContain(callerHeader);
  expect(JSON.stringify(receivedHeaders)).not.toContain(follower.tokens.operator);
  // Refused by the follower, recorded by the leader.
  expect((await pause(follower.tokens.viewer)).status).toBe(403);
  expect((await pause("wrong")).status).toBe(401);
  expect(leading.plane.automation.current()).toMatchObject({ paused: true, by: "the-operator" });
  expect(follower.plane.automation.current()).toEqual({ paused: false });
  expect(await leading.store.audit.page(undefined, 2)).toMatchObject([
    { actor: "nobody", status: 401, reason: "the token is invalid or was revoked" },
    { actor: "the-viewer", status: 403, reason: expect.stringContaining("operator") as string },
  ]);

  leader = undefined;
  const headers = bearer(follower.tokens.operator);
  const refused = await follower.app.inject({
    method: "POST",
    url: "/api/v1/automation/pause",
    headers,
    payload: { reason: "a test" },
  });
  expect(problemIn(refused)).toMatchObject({ code: "service.unavailable" });
  expect((await follower.app.inject({ url: "/api/v1/moves", headers })).statusCode).toBe(200);
  expect((await follower.app.inject({ url: "/api/v1/moves" })).statusCode).toBe(401);
});

it("reports an unavailable service if the leader does not answer", async () => {
  const callerSigner = new CallerSigner("c1", systemClock);
  const gone = new AbortController();
  // A port without a listener.
  await using former = await startService();
  const url = await former.app.listen({ host: "127.0.0.1", port: 0 });
  await former.app.close();
  const leader = { url, certificate: null, gone: gone.signal };
  await using follower = await startService({ following: { leader: () => leader, callerSigner } });
  const headers = bearer(follower.tokens.operator);
  const request = { method: "POST", url: "/api/v1/automation/pause", payload: { reason: "a test" }, headers } as const;
  expect(problemIn(await follower.app.inject(request))).toMatchObject({ code: "service.unavailable" });
  expect((await follower.app.inject({ url: "/api/v1/moves", headers })).statusCode).toBe(200);
});

it("forwards a console to the leader", async () => {
  const callerSigner = new CallerSigner("c1", systemClock);
  await using leading = await startService({ peers: async () => callerSigner.publicKey });
  const url = await listen(leading.app, { host: "127.0.0.1", port: 0 });
  const leader = { url, certificate: null, gone: new AbortController().signal };
  await using follower = await startService({ following: { leader: () => leader, callerSigner } });
  const followerUrl = (await listen(follower.app, { host: "127.0.0.1", port: 0 })).replace("http", "ws");
  const path = `/api/v1/vms/${leading.cluster.vm("vm-00001").id}/console?kind=serial`;
  const socket = new WebSocket(`${followerUrl}${path}`, { headers: bearer(follower.tokens.operator) });
  const opened = (await once(socket, "message")) as [Buffer];
  expect(opened[0].toString()).toBe('{"state":"open"}');
  let screen = "";
  socket.on("message", (data: Buffer) => (screen += data.toString()));
  socket.send(Buffer.from("root"));
  await expect.poll(() => screen).toMatch(/root$/);
  const closed = once(socket, "close");
  socket.close();
  await closed;
  expect(await leading.store.audit.page(undefined, 9)).toContainEqual(
    expect.objectContaining({ actor: "the-operator", action: "vms.console" }),
  );
});

it("connects with TLS only to the certificate that the leader has announced", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-tls-"));
  try {
    const [keyFile, certFile] = [join(folder, "key.pem"), join(folder, "cert.pem")];
    const asking = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"];
    const subject = ["-subj", "/CN=some-name", "-keyout", keyFile, "-out", certFile];
    execFileSync("openssl", [...asking, ...subject], { stdio: "ignore" });
    const tls = { key: readFileSync(keyFile, "utf8"), cert: readFileSync(certFile, "utf8") };
    const callerSigner = new CallerSigner("c1", systemClock);
    await using leading = await startService({ tls, peers: async () => callerSigner.publicKey });
    const url = await listen(leading.app, { host: "127.0.0.1", port: 0 });
    const receivedRequests: unknown[] = [];
    leading.app.server.on("request", (request) => receivedRequests.push(request));
    let certificate = new X509Certificate(tls.cert).fingerprint256;
    const leader = (): LeaderAddress => ({ url, certificate, gone: new AbortController().signal });
    await using follower = await startService({ following: { leader, callerSigner } });
    const followerUrl = await follower.app.listen({ host: "127.0.0.1", port: 0 });
    const listMoves = async (): Promise<number> =>
      (await fetch(`${followerUrl}/api/v1/moves`, { headers: bearer(follower.tokens.viewer) })).status;
    expect(await listMoves()).toBe(200);
    certificate = certificate.replace(/^../, "00");
    expect(await listMoves()).toBe(200);
    expect(receivedRequests).toHaveLength(1);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
