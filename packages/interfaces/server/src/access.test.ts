/**
 * Tests the rights of each role for every operation, the expiry of credentials, and requests that other sites send
 * through a browser.
 */
import { operationIds, operations, userHeader } from "@trunkline/api";
import type { Operation } from "@trunkline/api";
import { mayAct, roles } from "@trunkline/model";
import { beforeAll, beforeEach, describe, expect, it } from "vitest";
import { systemRandom } from "@trunkline/adapters";
import { addToken, mintCredential } from "./auth/credentials.ts";
import { bearer, problemIn, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

let service: ServiceFixture;

/** A hook that starts the service. @returns its cleanup. */
async function start(): Promise<() => Promise<void>> {
  service = await startService();
  return async () => await service[Symbol.asyncDispose]();
}

const urlOf = (operation: Operation): string => operation.path.replaceAll(/:\w+/g, "h9");

describe("the rights of each role", () => {
  beforeAll(start);

  it.each(operationIds.filter((id) => operations[id].role !== "none" && id !== "events.follow"))("%s", async (id) => {
    const operation: Operation = operations[id];
    const send = async (headers: Record<string, string>) => {
      const body = operation.method === "GET" || operation.body === undefined ? {} : { payload: {} };
      return await service.app.inject({ method: operation.method, url: urlOf(operation), headers, ...body });
    };
    expect(problemIn(await send({}))).toMatchObject({ status: 401, code: "auth.missing" });
    expect(problemIn(await send(bearer("wrong")))).toMatchObject({ status: 401, code: "auth.invalid" });
    const { role: needed } = operation;
    const allowed = roles.filter((role) => needed === "none" || mayAct(role, needed));
    for (const role of allowed) expect((await send(bearer(service.tokens[role]))).statusCode).not.toBe(403);
    for (const role of roles.filter((one) => !allowed.includes(one)))
      expect(problemIn(await send(bearer(service.tokens[role])))).toMatchObject({
        status: 403,
        code: "auth.forbidden",
      });
  });
});

describe("a refused action", () => {
  beforeEach(start);

  it("changes nothing, but is in the audit log beside an allowed one", async () => {
    const pause = { method: "POST", url: "/api/v1/automation/pause", payload: { reason: "because" } } as const;
    await service.app.inject(pause);
    await service.app.inject({ ...pause, headers: bearer(service.tokens.viewer) });
    expect(service.plane.automation.current()).toEqual({ paused: false });
    await service.app.inject({ ...pause, headers: bearer(service.tokens.operator) });
    expect(service.plane.automation.current()).toMatchObject({ paused: true, by: "the-operator" });
    const log = await service.store.audit.page(undefined, 10);
    expect(log.map(({ actor, role, action, status }) => [actor, role, action, status])).toEqual([
      ["the-operator", "operator", "automation.pause", 200],
      ["the-viewer", "viewer", "automation.pause", 403],
      ["nobody", "none", "automation.pause", 401],
    ]);
  });
});

describe("tokens", () => {
  beforeEach(start);

  it("of commands on this machine contain the name of the local user, but other tokens cannot set a name", async () => {
    const spec = { kind: "token", actor: "local", role: "admin", livesMs: null } as const;
    const { record, secret } = mintCredential(spec, service.clock, systemRandom);
    await using other = await startService({ memoryCredentials: [record] });
    const nameFor = async (token: string, user: string): Promise<string> => {
      const headers = { ...bearer(token), [userHeader]: user };
      return (await other.app.inject({ url: "/api/v1/me", headers })).json<{ actor: string }>().actor;
    };
    expect(await nameFor(secret, "anna")).toBe("anna");
    expect(await nameFor(secret, "an na")).toBe("local");
    expect(await nameFor(other.tokens.admin, "anna")).toBe("the-admin");
  });

  it("expire", async () => {
    const spec = { actor: "short", role: "viewer", livesMs: 1_000 } as const;
    const { secret } = await addToken(service.store.accounts, spec, service.clock, systemRandom);
    const send = async () => await service.app.inject({ url: "/api/v1/me", headers: bearer(secret) });
    expect((await send()).statusCode).toBe(200);
    service.clock.pass(2_000);
    expect(problemIn(await send())).toMatchObject({
      status: 401,
      code: "auth.invalid",
      detail: expect.stringContaining("expired"),
    });
  });

  it("are created by an admin, shown once, stored as a hash, and revoked", async () => {
    const headers = bearer(service.tokens.admin);
    const payload = { name: "ci", role: "operator", expiresInDays: 1 };
    const made = await service.app.inject({ method: "POST", url: "/api/v1/tokens", headers, payload });
    expect(made.statusCode).toBe(201);
    const { secret } = made.json<{ secret: string }>();
    const again = await service.app.inject({ method: "POST", url: "/api/v1/tokens", headers, payload });
    expect(problemIn(again).code).toBe("account.exists");
    const listed = await service.app.inject({ url: "/api/v1/tokens", headers });
    expect(listed.body).toContain('"ci"');
    expect(listed.body).not.toContain(secret);
    expect(JSON.stringify(await service.store.accounts.credentials())).not.toContain(secret);
    expect((await service.app.inject({ url: "/api/v1/me", headers: bearer(secret) })).json()).toMatchObject({
      actor: "ci",
    });
    const removed = await service.app.inject({ method: "DELETE", url: "/api/v1/tokens/ci", headers });
    expect(removed.statusCode).toBe(204);
    expect((await service.app.inject({ url: "/api/v1/me", headers: bearer(secret) })).statusCode).toBe(401);
    expect(service.logged()).not.toContain(secret);
  });

  it("of the last admin cannot be removed", async () => {
    const headers = bearer(service.tokens.admin);
    const answer = await service.app.inject({ method: "DELETE", url: "/api/v1/tokens/the-admin", headers });
    expect(problemIn(answer)).toMatchObject({ status: 400, detail: expect.stringContaining("last admin") });
  });

  it("in memory work without the store", async () => {
    const spec = { kind: "token", actor: "console", role: "admin", livesMs: null } as const;
    const { secret, record } = mintCredential(spec, service.clock, systemRandom);
    await using other = await startService({ memoryCredentials: [record] });
    expect((await other.app.inject({ url: "/api/v1/users", headers: bearer(secret) })).statusCode).toBe(200);
    expect(await other.store.accounts.credentials()).toHaveLength(3);
  });
});

const user = { name: "ada", password: "correct horse battery" };
/** A hash of the lowest cost, because a usual one takes a quarter of a second of processor time. */
const cheapHash = "scrypt$2$1$1$MDEyMzQ1Njc4OWFiY2RlZg$8wVtJmPPbqTpFXclTq22naBAA_svvNX7O1YfW_eKrio";
const addUser = async ({ store }: ServiceFixture): Promise<void> =>
  await store.accounts.putUser({
    name: user.name,
    role: "operator",
    passwordHash: cheapHash,
    createdAt: "2026-01-01T00:00:00.000Z",
  });

describe("logins with a password", () => {
  const login = async (password = user.password, headers: Record<string, string> = {}, name = user.name) =>
    await service.app.inject({ method: "POST", url: "/api/v1/login", payload: { name, password }, headers });
  const cookieOf = (answer: Awaited<ReturnType<typeof login>>): string =>
    String(answer.headers["set-cookie"]).split(";")[0] ?? "";
  const resume = async (headers: Record<string, string>) =>
    await service.app.inject({ method: "POST", url: "/api/v1/automation/resume", headers });

  beforeEach(start);
  beforeEach(async () => {
    await addUser(service);
  });

  it("allow users to change their own password with the current one, which ends their other logins", async () => {
    const [current, other] = [cookieOf(await login()), cookieOf(await login())];
    const change = async (password: string) =>
      await service.app.inject({
        method: "POST",
        url: "/api/v1/me/password",
        headers: { cookie: current, "sec-fetch-site": "same-origin" },
        payload: { password, newPassword: "another horse, another battery" },
      });
    expect(problemIn(await change("a wrong one"))).toMatchObject({
      status: 400,
      detail: expect.stringContaining("current password"),
    });
    expect((await change(user.password)).statusCode).toBe(204);
    const me = async (cookie: string) => await service.app.inject({ url: "/api/v1/me", headers: { cookie } });
    expect((await me(current)).json()).toMatchObject({ actor: "ada", hasPassword: true });
    expect((await me(other)).statusCode).toBe(401);
    expect((await login()).statusCode).toBe(401);
    expect((await login("another horse, another battery")).statusCode).toBe(200);
  });

  it("end if an admin changes the role of the user", async () => {
    const cookie = cookieOf(await login());
    const headers = bearer(service.tokens.admin);
    const answer = await service.app.inject({
      method: "POST",
      url: "/api/v1/users/ada",
      headers,
      payload: { role: "viewer" },
    });
    expect(answer.json()).toMatchObject({ name: "ada", role: "viewer" });
    expect((await service.app.inject({ url: "/api/v1/me", headers: { cookie } })).statusCode).toBe(401);
    expect((await login()).json()).toMatchObject({ role: "viewer" });
  });

  it("set a cookie that scripts cannot read and other sites cannot use", async () => {
    const answer = await login();
    expect(answer.statusCode).toBe(200);
    expect(answer.headers["set-cookie"]).toMatch(
      /^trunkline_login=\S+; Max-Age=43200; Path=\/; HttpOnly; SameSite=Strict$/,
    );
    const cookie = cookieOf(answer);
    const me = await service.app.inject({ url: "/api/v1/me", headers: { cookie } });
    expect(me.json()).toMatchObject({ actor: "ada", role: "operator", kind: "login" });
    expect(service.logged()).not.toContain(cookie.split("=")[1]);
    expect(service.logged()).not.toContain(user.password);
    expect(JSON.stringify(await service.store.accounts.users())).not.toContain(user.password);
  });

  it("of the last admin keep their role: the last admin can neither be removed nor demoted", async () => {
    const headers = bearer(service.tokens.admin);
    const change = async (method: "POST" | "DELETE", name: string, payload: object = {}) =>
      await service.app.inject({ method, url: `/api/v1/users/${name}`, headers, payload });
    expect((await change("POST", "ada", { role: "admin" })).statusCode).toBe(200);
    // ada is a second admin. After the removal of the-admin's token, ada is the last one.
    await service.app.inject({ method: "DELETE", url: "/api/v1/tokens/the-admin", headers });
    const own = { cookie: cookieOf(await login()), "sec-fetch-site": "same-origin" };
    const url = "/api/v1/users/ada";
    const removed = await service.app.inject({ method: "DELETE", url, headers: own });
    const demoted = await service.app.inject({ method: "POST", url, headers: own, payload: { role: "viewer" } });
    for (const answer of [removed, demoted])
      expect(problemIn(answer)).toMatchObject({ status: 400, detail: expect.stringContaining("last admin") });
    expect(await service.store.accounts.users()).toMatchObject([{ name: "ada", role: "admin" }]);
  });

  it("give the same answer for a wrong password and an unknown user", async () => {
    const wrong = problemIn(await login("wrong"));
    const unknown = problemIn(await login("wrong", {}, "eve"));
    expect({ ...wrong, instance: "" }).toEqual({ ...unknown, instance: "" });
    expect(wrong).toMatchObject({ status: 401, code: "auth.invalid" });
  });

  it.each([
    ["same-origin", { "sec-fetch-site": "same-origin" }, 200],
    ["same-site", { "sec-fetch-site": "same-site" }, 403],
    ["cross-site", { "sec-fetch-site": "cross-site" }, 403],
    ["its own Origin", { origin: "http://c.example", host: "c.example" }, 200],
    ["a foreign Origin", { origin: "http://evil.example", host: "c.example" }, 403],
    ["the Origin of a sandbox", { origin: "null", host: "c.example" }, 403],
    ["another scheme", { origin: "https://c.example", host: "c.example" }, 403],
    ["no origin headers", {}, 403],
  ] as const)("with a cookie and %s allow or refuse an action", async (_, headers, status) => {
    const answer = await resume({ cookie: cookieOf(await login()), ...headers });
    expect(answer.statusCode).toBe(status);
    const code = answer.statusCode < 400 ? undefined : problemIn(answer).code;
    expect(code).toBe(status === 403 ? "auth.cross-site" : undefined);
  });

  it("from another site are refused", async () => {
    expect(problemIn(await login(user.password, { "sec-fetch-site": "cross-site" })).code).toBe("auth.cross-site");
  });

  it("have a cookie that is not a bearer token, and bearer tokens are no cookies", async () => {
    const secret = cookieOf(await login()).split("=")[1] ?? "";
    expect((await service.app.inject({ url: "/api/v1/me", headers: bearer(secret) })).statusCode).toBe(401);
    const cookie = `trunkline_login=${service.tokens.admin}`;
    expect((await service.app.inject({ url: "/api/v1/me", headers: { cookie } })).statusCode).toBe(401);
  });

  it("end after a logout, and with the removal of the user", async () => {
    const own = { "sec-fetch-site": "same-origin" };
    const me = async (cookie: string) =>
      (await service.app.inject({ url: "/api/v1/me", headers: { cookie } })).statusCode;
    const [first, second, third] = [cookieOf(await login()), cookieOf(await login()), cookieOf(await login())];
    await service.app.inject({ method: "POST", url: "/api/v1/logout", headers: { cookie: first, ...own } });
    expect([await me(first), await me(second)]).toEqual([401, 200]);
    const headers = bearer(service.tokens.admin);
    await service.app.inject({ method: "DELETE", url: "/api/v1/users/ada", headers });
    expect([await me(second), await me(third)]).toEqual([401, 401]);
  });

  it("accept no idempotency key, because their answers are not stored", async () => {
    const answer = await login(user.password, { "idempotency-key": "k" });
    expect(problemIn(answer)).toMatchObject({ status: 400, code: "request.invalid" });
  });
});

describe("behind a reverse proxy", () => {
  const payload = { name: user.name, password: user.password };
  const headers = { "x-forwarded-for": "192.0.2.7", "x-forwarded-proto": "https" };
  it.each([
    [["127.0.0.0/8"], "192.0.2.7", /; Secure;/],
    [["10.0.0.1"], "127.0.0.1", /^(?!.*Secure)/],
    [[], "127.0.0.1", /^(?!.*Secure)/],
  ])("trusted proxies %j: the address of the client is %s", async (trustedProxies, address, cookie) => {
    await using proxied = await startService({ trustedProxies, limits: { loginsPerMinute: 1 } });
    await addUser(proxied);
    const login = async (more: Record<string, string>) =>
      await proxied.app.inject({ method: "POST", url: "/api/v1/login", headers: { ...headers, ...more }, payload });
    expect((await login({})).headers["set-cookie"]).toMatch(cookie);
    expect(await proxied.store.audit.page(undefined, 1)).toMatchObject([{ action: "accounts.login", address }]);
    // Login attempts are counted per client address only if the proxy is trusted.
    const other = await login({ "x-forwarded-for": "192.0.2.8" });
    expect(other.statusCode).toBe(address === "127.0.0.1" ? 429 : 200);
  });
});

describe("rate limits", () => {
  it("count requests separately for each token", async () => {
    await using limited = await startService({ limits: { requestsPerMinute: 3 } });
    const send = async (token: string) => await limited.app.inject({ url: "/api/v1/me", headers: bearer(token) });
    for (let turn = 0; turn < 3; turn += 1) expect((await send(limited.tokens.viewer)).statusCode).toBe(200);
    const refused = await send(limited.tokens.viewer);
    expect(problemIn(refused)).toMatchObject({ status: 429, code: "request.too-many" });
    expect(Number(refused.headers["retry-after"])).toBeGreaterThan(0);
    expect((await send(limited.tokens.operator)).statusCode).toBe(200);
  });

  it("count requests with invalid tokens by address", async () => {
    await using limited = await startService({ limits: { requestsPerMinute: 3 } });
    const codes: string[] = [];
    for (let turn = 0; turn < 5; turn += 1)
      codes.push(problemIn(await limited.app.inject({ url: "/api/v1/me", headers: bearer(`guess-${turn}`) })).code);
    expect(codes).toEqual(["auth.invalid", "auth.invalid", "auth.invalid", "request.too-many", "request.too-many"]);
  });

  it("are lower for logins than for other requests", async () => {
    await using limited = await startService({ limits: { loginsPerMinute: 2 } });
    const payload = { name: "ada", password: "wrong" };
    const statuses: number[] = [];
    for (let turn = 0; turn < 3; turn += 1)
      statuses.push((await limited.app.inject({ method: "POST", url: "/api/v1/login", payload })).statusCode);
    expect(statuses).toEqual([401, 401, 429]);
  });
});
