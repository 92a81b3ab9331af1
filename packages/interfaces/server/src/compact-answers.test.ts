/** Compression, conditional requests and HEAD, for clients that read a lot. */
import { request } from "node:http";
import type { IncomingMessage } from "node:http";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { acceptsGzip } from "./compact-answers.ts";
import { listen } from "./listen.ts";
import { bearer, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

let service: ServiceFixture;
let url: string;
beforeAll(async () => {
  service = await startService();
  url = await listen(service.app, { host: "127.0.0.1", port: 0 });
});
afterAll(async () => {
  await service[Symbol.asyncDispose]();
});

/** Sends requests over a real socket, because `inject` omits the bodies of some answers. */
async function ask(path: string, headers: Readonly<Record<string, string>> = {}, method = "GET") {
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const sent = { method, headers: { ...bearer(service.tokens.viewer), ...headers } };
    request(new URL(path, url), sent, resolve).once("error", reject).end();
  });
  const parts: Buffer[] = [];
  for await (const part of answer) parts.push(part as Buffer);
  return { status: answer.statusCode, headers: answer.headers, body: Buffer.concat(parts) };
}

const document = "/api/v1/openapi.json";

it("compresses large answers if the client accepts gzip", async () => {
  const [plain, compressed] = [await ask(document), await ask(document, { "accept-encoding": "br, gzip" })];
  expect(plain.headers).not.toHaveProperty("content-encoding");
  expect(compressed.headers).toMatchObject({ "content-encoding": "gzip", vary: "accept-encoding" });
  expect(gunzipSync(compressed.body).equals(plain.body)).toBe(true);
  expect(compressed.body.length).toBeLessThan(plain.body.length / 5);
});

it("omits the body of an answer that the client already has", async () => {
  const first = await ask("/api/v1/hosts");
  const tag = first.headers.etag ?? "";
  expect(await ask("/api/v1/hosts", { "if-none-match": `"other", ${tag}` })).toMatchObject({
    status: 304,
    headers: { etag: tag },
    body: Buffer.alloc(0),
  });
  await service.plane.hosts.changeQuarantine(hostName("h1"), "its fan is broken", "ann");
  expect((await ask("/api/v1/hosts", { "if-none-match": tag })).status).toBe(200);
});

describe("HEAD", () => {
  it.each(["/health", "/metrics", "/api/v1/hosts", "/api/v1/vms/vm-00001", document])(
    "of %s returns the headers of GET without the body",
    async (path) => {
      const [get, head] = [await ask(path), await ask(path, {}, "HEAD")];
      expect([head.status, head.body.length]).toEqual([200, 0]);
      for (const name of ["content-type", "content-length", "etag"]) expect(head.headers[name]).toBe(get.headers[name]);
    },
  );

  it("requires the same rights as GET", async () => {
    expect((await ask("/api/v1/hosts", { authorization: "Bearer nobody" }, "HEAD")).status).toBe(401);
    expect((await ask("/api/v1/hosts/nobody", {}, "HEAD")).status).toBe(404);
  });

  it("does not open an event stream", async () => {
    const { status, headers } = await ask("/api/v1/events", {}, "HEAD");
    expect([status, headers["content-type"]]).toEqual([200, "text/event-stream"]);
    expect((await ask("/api/v1/events", { "last-event-id": "x" }, "HEAD")).status).toBe(200);
  });
});

it.each([
  [undefined, false],
  ["gzip", true],
  ["*", true],
  ["GZIP;q=0.5, identity", true],
  ["gzip;q=0, *", false],
  ["br", false],
])("accept-encoding %s: %s", (accepted, isAccepted) => {
  expect(acceptsGzip(accepted)).toBe(isAccepted);
});
