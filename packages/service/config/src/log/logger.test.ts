import { fastify } from "fastify";
import { describe, expect, it } from "vitest";
import { TrunklineError } from "@trunkline/model";
import { createLogger, serviceLogOf } from "./logger.ts";
import type { Logger, LoggerOptions } from "./logger.ts";
import { logLimits } from "./limits.ts";

const clock: LoggerOptions["clock"] = {
  nowMs: () => 0,
  timestamp: () => "2026-01-02T03:04:05.678Z",
  sleep: async () => {},
  deadline: () => new AbortController().signal,
};

/** A secret that the log must never contain. */
const key = "s3cr3t-Value.9";

function logOf(write: (log: Logger) => void, options: Partial<LoggerOptions> = {}): string {
  let text = "";
  const stream = {
    write: (line: string) => {
      text += line;
    },
  };
  write(createLogger({ clock, level: "trace", stream, ...options }));
  return text;
}

const inner = Object.assign(new Error(`login with password=${key} failed`), { headers: { "Set-Cookie": [key] } });
const outer = new TrunklineError("host.unreachable", `qemu+tcp://root:${key}@h1/system is silent`, {
  details: { token: key, host: "h1" },
  cause: inner,
});
const circular: Record<string, unknown> = { password: key };
circular["self"] = circular;

describe("the log", () => {
  it("contains one JSON object per line with level, time and message", () => {
    const lines = logOf((log) => {
      log.info({ vm: "vm1", bytes: 12n }, "moved");
      log.warn("slow");
    }).split("\n");
    expect(JSON.parse(lines[0] ?? "")).toEqual({
      level: "info",
      time: "2026-01-02T03:04:05.678Z",
      pid: process.pid,
      vm: "vm1",
      bytes: "12",
      msg: "moved",
    });
    expect(JSON.parse(lines[1] ?? "")).toMatchObject({ level: "warn", msg: "slow" });
    expect(lines).toHaveLength(3);
  });

  it("omits messages below its level", () => {
    expect(logOf((log) => log.info("unheard"), { level: "warn" })).toBe("");
  });

  it("contains the code, stack and causes of an error", () => {
    const line = JSON.parse(logOf((log) => log.error(outer))) as Record<string, unknown>;
    expect(line).toMatchObject({
      msg: "qemu+tcp://root:[redacted]@h1/system is silent",
      err: {
        type: "TrunklineError",
        code: "host.unreachable",
        details: { host: "h1", token: "[redacted]" },
        cause: { type: "Error", message: "login with password=[redacted] failed" },
      },
    });
    expect(JSON.stringify(line)).toContain("logger.test.ts");
  });

  it("can be used by services", () => {
    const lines = logOf((log) => {
      serviceLogOf(log).info("started");
      serviceLogOf(log).warn("late", { token: key, vm: "vm1" });
    }).split("\n");
    expect(JSON.parse(lines[0] ?? "")).toMatchObject({ level: "info", msg: "started" });
    expect(JSON.parse(lines[1] ?? "")).toMatchObject({ level: "warn", msg: "late", vm: "vm1", token: "[redacted]" });
  });

  it("keeps text that only looks like a secret", () => {
    const text = logOf((log) => log.info({ host: "tokenring", keyFile: "/etc/k.pem" }, "trunkline token add NAME"));
    expect(text).toContain("tokenring");
    expect(text).toContain("/etc/k.pem");
    expect(text).toContain("trunkline token add NAME");
  });
});

describe("the log hides secrets", () => {
  it.each<readonly [string, (log: Logger) => void]>([
    ["in a header", (log) => log.info({ headers: { Authorization: `Bearer ${key}`, COOKIE: key } })],
    ["in nested objects", (log) => log.info({ a: [{ b: { c: { newPassword: { old: key } } } }] })],
    ["in a list of raw headers", (log) => log.info({ rawHeaders: ["Host", "h", "Authorization", key, "Cookie", key] })],
    [
      "in Headers and search parameters",
      (log) => log.info({ h: new Headers({ cookie: key }), q: new URLSearchParams({ token: key }) }),
    ],
    ["in a map", (log) => log.info({ m: new Map([["secret", key]]) })],
    ["next to a number", (log) => log.info({ token: 12, client_secret: key, passwordHash: key, secretHash: key })],
    ["in an error", (log) => log.error(outer)],
    ["in an error as a field", (log) => log.error({ err: outer }, "failed")],
    ["in an error with another name", (log) => log.error({ why: outer, list: [inner] }, "failed")],
    ["in many errors", (log) => log.error({ err: new AggregateError([inner, outer], key.length.toString()) })],
    ["in a message", (log) => log.info(`Authorization: Bearer ${key}`)],
    ["in JSON in a message", (log) => log.info(`{"password":"${key}","x":1}`)],
    ["in a cookie in a message", (log) => log.info(`Cookie: a=1; trunkline=${key}`)],
    ["in a URL", (log) => log.info({ url: `/api/v1/vms?token=${key}`, peer: new URL(`https://ann:${key}@h1/`) })],
    ["in an interpolated object", (log) => log.info("got %j and %o", { token: key }, { cookie: key })],
    ["in an interpolated text", (log) => log.info("got %s", `token=${key}`)],
    ["in a child's bindings", (log) => log.child({ session: { cookie: key }, token: key }).info("x")],
    [
      "in late bindings of a nested child",
      (log) => {
        const child = log.child({ a: 1 }).child({ b: { secret: key } });
        child.setBindings({ password: key });
        child.info("x");
      },
    ],
    [
      "in late bindings",
      (log) => {
        log.setBindings({ password: key });
        log.info("x");
      },
    ],
    ["in a circular object", (log) => log.info({ circular })],
    [
      "in the path of a request",
      (log) => log.info({ req: { method: "GET", url: `/x?token=${key}`, headers: { cookie: key } } }),
    ],
    ["at the end of a long text", (log) => log.info(`${"x".repeat(logLimits.logTextLength)} token=${key}`)],
  ])("%s", (_where, write) => {
    for (const pretty of [false, true]) {
      const text = logOf(write, { pretty });
      expect(text).not.toBe("");
      expect(text).not.toContain(key);
    }
  });

  it("in all requests of a real server", async () => {
    let text = "";
    const stream = {
      write: (line: string) => {
        text += line;
      },
    };
    const server = fastify({ loggerInstance: createLogger({ clock, level: "trace", stream }) });
    server.post("/login", (request) => {
      request.log.info({ body: request.body, headers: request.headers, raw: request.raw.rawHeaders }, "asked");
      throw new Error(`token: ${key}`);
    });
    const answer = await server.inject({
      method: "POST",
      url: `/login?token=${key}`,
      headers: { authorization: `Bearer ${key}`, cookie: `trunkline=${key}` },
      payload: { user: "ann", password: key },
    });
    await server.close();
    expect(answer.statusCode).toBe(500);
    expect(text).toContain('"user":"ann"');
    expect(text).toContain('"url":"/login"');
    expect(text).not.toContain(key);
  });
});

describe("large and invalid values in the log", () => {
  it("are truncated", () => {
    let deep: unknown = "end";
    for (let level = 0; level < 1_000; level += 1) deep = { deep };
    const wide = Array.from({ length: 100_000 }, (_, index) => index);
    const text = logOf((log) => log.info({ deep, wide, text: "y".repeat(1_000_000) }));
    expect(text.length).toBeLessThan(2 * logLimits.logTextLength);
  });

  it("do not hide the message if a getter throws", () => {
    const thrower = Object.defineProperty({}, "x", {
      enumerable: true,
      get: () => {
        throw new Error("no");
      },
    });
    expect(() => logOf((log) => log.info({ thrower }, "said"))).not.toThrow();
    expect(logOf((log) => log.info({ thrower }, "said"))).toContain("said");
  });
});

describe("a line of the pretty log", () => {
  it("contains the message and its fields", () => {
    expect(logOf((log) => log.warn({ vm: "vm1", attempt: 2 }, "is slow"), { pretty: true })).toBe(
      "03:04:05.678 WARN  is slow vm=vm1 attempt=2\n",
    );
  });

  it.each([true, false])("escapes C1 and changes of direction, also in errors (pretty: %s)", (pretty) => {
    const text = logOf((log) => log.warn({ err: new Error("c\u001b[2J\u009b") }, "a\u009b\u202eä"), { pretty });
    expect(text).toContain("a\\u009b\\u202eä");
    expect(text.replaceAll("\n", "")).not.toMatch(/\p{Cc}/u);
  });

  it("escapes control characters in messages", () => {
    expect(logOf((log) => log.info("a\u001b[2Jb\nc"), { pretty: true })).toContain("a\\u001b[2Jb\\nc");
  });
});
