/**
 * Invalid requests of every kind must be answered with a problem that names the mistake. They must change nothing and
 * must not stop the service.
 */
import { connect } from "node:net";
import type { AddressInfo } from "node:net";
import { problemSchema } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest";
import { listen } from "./listen.ts";
import { bearer, problemIn, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

let service: ServiceFixture;
beforeAll(async () => {
  service = await startService();
});
afterAll(async () => {
  await service[Symbol.asyncDispose]();
});
afterEach(async () => {
  vi.restoreAllMocks();
  const health = await service.app.inject("/health");
  if (health.statusCode !== 200) throw new Error("the service did not survive the request");
});

const json = { "content-type": "application/json" };
const move = { vm: "vm-00001", target: "h3" };

describe("invalid requests that would change something", () => {
  const cases: readonly (readonly [
    what: string,
    request: { readonly path?: string; readonly body: string; readonly headers?: Readonly<Record<string, string>> },
    status: number,
    code: string,
    message: RegExp,
  ])[] = [
    ["malformed JSON", { body: '{"vm": ' }, 400, "request.invalid", /could not be read/],
    ["an empty body", { body: "" }, 400, "request.invalid", /[Bb]ody/],
    [
      "another content type",
      { body: "vm=a", headers: { "content-type": "text/plain" } },
      415,
      "request.invalid",
      /content type/,
    ],
    [
      "a form",
      { body: "vm=a", headers: { "content-type": "application/x-www-form-urlencoded" } },
      415,
      "request.invalid",
      /content type/,
    ],
    ["wrong types", { body: '{"vm": 1, "target": []}' }, 400, "request.invalid", /body\.vm.*body\.target/],
    ["a missing field", { body: '{"target": "h3"}' }, 400, "request.invalid", /: body\.vm: is missing$/],
    ["an unknown field", { body: JSON.stringify({ ...move, now: true }) }, 400, "request.invalid", /"now"/],
    [
      "a number that is too large",
      { body: JSON.stringify({ ...move, priority: 1e300 }) },
      400,
      "request.invalid",
      /body\.priority/,
    ],
    ["half a surrogate pair", { body: '{"vm": "\\ud800", "target": "h3"}' }, 400, "request.invalid", /body\.vm/],
    [
      "the key __proto__",
      { body: '{"__proto__": {"vm": "a"}, "vm": "a", "target": "h3"}' },
      400,
      "request.invalid",
      /could not be read/,
    ],
    [
      "a huge body",
      { body: JSON.stringify({ ...move, vm: "x".repeat(100_000) }) },
      413,
      "request.too-large",
      /too large/,
    ],
    ["an unknown VM", { body: JSON.stringify({ ...move, vm: "nobody" }) }, 404, "vm.unknown", /nobody/],
    ["an unknown host", { body: JSON.stringify({ ...move, target: "h9" }) }, 404, "host.unknown", /h9/],
    [
      "an invalid idempotency key",
      { body: JSON.stringify(move), headers: { "idempotency-key": "a b" } },
      400,
      "request.invalid",
      /idempotency key/,
    ],
    [
      "an unreachable host",
      { path: "/api/v1/hosts", body: '{"uri": "qemu+tcp://nowhere/system"}' },
      409,
      "host.unreachable",
      /nowhere/,
    ],
    [
      "a host that is not libvirt",
      { path: "/api/v1/hosts", body: '{"uri": "http://h"}' },
      400,
      "request.invalid",
      /libvirt URI/,
    ],
    [
      "a host with a shell, added by an operator",
      { path: "/api/v1/hosts", body: '{"uri": "qemu:///system", "shell": ["sh"]}' },
      403,
      "auth.forbidden",
      /shell/,
    ],
    [
      "a host with an ssh command, added by an operator",
      { path: "/api/v1/hosts", body: '{"uri": "qemu+ssh://h/system?no_tty=1;command=/bin/sh"}' },
      403,
      "auth.forbidden",
      /command/,
    ],
    ["an unknown migration", { path: "/api/v1/moves/none/cancel", body: "{}" }, 404, "move.unknown", /none/],
  ];
  it.each(cases)("%s", async (_, { path = "/api/v1/moves", body, headers }, status, code, message) => {
    const answer = await service.app.inject({
      method: "POST",
      url: path,
      headers: { ...bearer(service.tokens.operator), ...json, ...headers },
      payload: body,
    });
    const problem = problemIn(answer);
    expect([problem.status, problem.code]).toEqual([status, code]);
    expect(problem.detail).toMatch(message);
    expect((await service.plane.moves.page({ limit: 10 })).length).toBe(0);
  });
});

describe("invalid requests that only read", () => {
  it.each([
    ["/api/v1/vms?limit=0", 400, "request.invalid"],
    ["/api/v1/vms?limit=99999999999999999999", 400, "request.invalid"],
    ["/api/v1/vms?limit=1&limit=2", 400, "request.invalid"],
    ["/api/v1/vms?sort=uuid", 400, "request.invalid"],
    ["/api/v1/vms?nmae=a", 400, "request.invalid"],
    ["/api/v1/vms?cursor=not-ours", 400, "request.invalid"],
    ["/api/v1/moves?cursor=WyJhdWRpdCIsMV0", 400, "request.invalid"],
    ["/api/v1/vms/nobody", 404, "vm.unknown"],
    ["/api/v1/vms/6f1d9d1e-1111-4222-8333-ffffffffffff", 404, "vm.unknown"],
    ["/api/v1/hosts/h9", 404, "host.unknown"],
    ["/api/v1/hosts/%00", 400, "request.invalid"],
    ["/api/v1/hosts/%E0%A4%A", 400, "request.invalid"],
    ["/api/v1/nothing", 404, "request.unknown-path"],
    ["/", 404, "request.unknown-path"],
    ["/api/v1/events?after=-1", 400, "request.invalid"],
  ])("%s", async (url, status, code) => {
    const answer = await service.app.inject({ url, headers: bearer(service.tokens.viewer) });
    const problem = problemIn(answer);
    expect([problem.status, problem.code]).toEqual([status, code]);
  });

  it.each([
    [300, 400],
    [5_000, 400],
  ])("a host name with %d characters", async (letters, status) => {
    const url = `/api/v1/hosts/${"x".repeat(letters)}`;
    const answer = await service.app.inject({ url, headers: bearer(service.tokens.viewer) });
    expect(problemIn(answer).status).toBe(status);
  });

  it("a Last-Event-ID that is not a number", async () => {
    const headers = { ...bearer(service.tokens.viewer), "last-event-id": "seven" };
    expect(problemIn(await service.app.inject({ url: "/api/v1/events", headers })).code).toBe("request.invalid");
  });

  it("an unsupported method", async () => {
    const answer = await service.app.inject({ method: "DELETE", url: "/api/v1/moves/m1" });
    expect(problemIn(answer)).toMatchObject({ status: 405, code: "request.unknown-path" });
    expect(answer.headers["allow"]).toBe("GET, HEAD");
  });
});

describe("failures of the service", () => {
  const migrate = async () =>
    await service.app.inject({
      method: "POST",
      url: "/api/v1/moves",
      headers: bearer(service.tokens.operator),
      payload: move,
    });

  it("a failed write to the store is reported as such, and the next request works", async () => {
    vi.spyOn(service.controller.moves, "request").mockRejectedValueOnce(
      new TrunklineError("store.failed", "the journal could not be written: disk full"),
    );
    expect(problemIn(await migrate())).toMatchObject({ status: 503, code: "store.failed" });
    expect((await migrate()).statusCode).toBe(202);
  });

  it("an internal error hides its details from the client, but not from the log", async () => {
    vi.spyOn(service.controller.moves, "request").mockRejectedValueOnce(new Error("secret sauce"));
    const problem = problemIn(await migrate());
    expect(problem).toMatchObject({ status: 500, code: "internal.defect" });
    expect(JSON.stringify(problem)).not.toContain("sauce");
    expect(service.logged()).toContain("secret sauce");
    expect(service.logged()).toContain(problem.instance);
  });

  it("a timeout is reported as unavailable service", async () => {
    vi.spyOn(service.controller.moves, "request").mockRejectedValueOnce(new DOMException("time is up", "TimeoutError"));
    expect(problemIn(await migrate())).toMatchObject({ status: 503, code: "service.unavailable" });
  });
});

describe("invalid data on a socket", () => {
  const exchange = async (bytes: string): Promise<{ readonly status: number; readonly body: unknown }> => {
    if (!service.app.server.listening) await listen(service.app, { host: "127.0.0.1", port: 0 });
    const { port } = service.app.server.address() as AddressInfo;
    const text = await new Promise<string>((resolve, reject) => {
      const socket = connect({ port, host: "127.0.0.1" }, () => socket.write(bytes));
      let received = "";
      socket.setEncoding("utf8").on("data", (chunk: string) => (received += chunk));
      socket.on("close", () => {
        resolve(received);
      });
      socket.on("error", reject);
    });
    const [head = "", body = ""] = text.split("\r\n\r\n");
    return { status: Number(head.split(" ")[1]), body: JSON.parse(body) };
  };

  it("data that is not HTTP", async () => {
    const { status, body } = await exchange("open sesame\r\n\r\n");
    expect(status).toBe(400);
    expect(problemSchema.parse(body).code).toBe("request.invalid");
  });

  it("endless headers", async () => {
    const { status, body } = await exchange(`GET /health HTTP/1.1\r\nhost: a\r\nx: ${"y".repeat(40_000)}\r\n\r\n`);
    expect(status).toBe(431);
    expect(problemSchema.parse(body).code).toBe("request.too-large");
  });
});
