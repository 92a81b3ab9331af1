/** Users of an OpenID provider log in to a real server: successful logins, and invalid answers that must be refused. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readConfig } from "@trunkline/config";
import { bearer, problemIn, startService } from "../../../../interfaces/server/src/service.fixture.ts";
import type { ServiceFixture } from "../../../../interfaces/server/src/service.fixture.ts";
import { systemClock } from "../system/system-clock.ts";
import { openIdLogin } from "./openid-login.ts";
import { clientId, clientSecret, startProvider, strangersKey } from "./provider.fixture.ts";
import type { Falsified, ProviderFixture } from "./provider.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-openid-"));
const returnTo = "https://trunkline.example.org:8440/login";
const ada = { sub: "4711", preferred_username: "ada", groups: ["staff", "vm-team"] };

let provider: ProviderFixture;
let service: ServiceFixture;
beforeAll(async () => {
  provider = await startProvider();
  writeFileSync(join(folder, "secret"), `${clientSecret}\n`);
  const settings = { issuer: provider.issuer, clientId, clientSecretFile: "secret", operators: ["vm-team"] };
  writeFileSync(join(folder, "trunkline.yaml"), JSON.stringify({ login: { oidc: settings } }));
  service = await startService(openIdLogin(readConfig(join(folder, "trunkline.yaml")), systemClock));
});
afterAll(async () => {
  await service[Symbol.asyncDispose]();
  await provider[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

async function begin(): Promise<{ readonly url: string; readonly pending: string }> {
  const answer = await service.app.inject({ url: "/api/v1/login/provider", query: { returnTo } });
  expect(answer.statusCode).toBe(200);
  return answer.json();
}

const finish = async (pending: string, answer: object) =>
  await service.app.inject({ method: "POST", url: "/api/v1/login/provider", payload: { pending, answer } });

async function logIn(claims: Readonly<Record<string, unknown>> = ada, falsified: Falsified = {}) {
  const { url, pending } = await begin();
  return await finish(pending, provider.approve(url, claims, falsified));
}

const cookieOf = (answer: Awaited<ReturnType<typeof logIn>>): string =>
  String(answer.headers["set-cookie"]).split(";")[0] ?? "";
const currentUser = async (cookie: string) => await service.app.inject({ url: "/api/v1/me", headers: { cookie } });

describe("a user of the OpenID provider", () => {
  it("logs in with the role of the user's group, and logs out", async () => {
    expect((await service.app.inject("/api/v1/login")).json()).toEqual({ provider: "single sign-on", hasUsers: false });
    const answer = await logIn();
    expect(answer.json()).toMatchObject({ actor: "ada", role: "operator", kind: "login", hasPassword: false });
    expect(answer.headers["set-cookie"]).toMatch(/; HttpOnly; SameSite=Strict/);
    const cookie = cookieOf(answer);
    expect((await currentUser(cookie)).json()).toMatchObject({ actor: "ada", hasPassword: false });
    expect(await service.store.audit.page(undefined, 1)).toMatchObject([
      { action: "accounts.login-by-provider", subject: "ada", status: 200 },
    ]);
    const headers = { cookie, "sec-fetch-site": "same-origin" };
    await service.app.inject({ method: "POST", url: "/api/v1/logout", headers });
    expect(problemIn(await currentUser(cookie)).code).toBe("auth.invalid");
    expect(await service.store.audit.page(undefined, 1)).toMatchObject([
      { action: "accounts.me", status: 401, reason: "the login is invalid or was revoked" },
    ]);
  });

  it("gets claims from UserInfo, but those of the ID token take precedence", async () => {
    const { sub, ...userInfo } = ada;
    expect((await logIn({ sub }, { userInfo })).json()).toMatchObject({ actor: "ada", role: "operator" });
    const conflicting = await logIn({ sub, groups: ["viewer"] }, { userInfo });
    expect(conflicting.json()).toMatchObject({ actor: "ada", role: "viewer" });
  });

  it("has no local password, and is logged out after a change of role or the removal of the account", async () => {
    const before = cookieOf(await logIn());
    const payload = { name: "ada", password: "openid$" };
    expect((await service.app.inject({ method: "POST", url: "/api/v1/login", payload })).statusCode).toBe(401);
    const headers = bearer(service.tokens.admin);
    const change = { method: "POST", url: "/api/v1/users/ada", headers, payload: { role: "admin" } } as const;
    expect(problemIn(await service.app.inject(change)).detail).toMatch(/OpenID provider/);
    expect((await logIn({ ...ada, groups: "viewer" })).json()).toMatchObject({ role: "viewer" });
    expect((await currentUser(before)).statusCode).toBe(401);
    const after = cookieOf(await logIn({ ...ada, groups: "viewer" }));
    await service.app.inject({ method: "DELETE", url: "/api/v1/users/ada", headers });
    expect((await currentUser(after)).statusCode).toBe(401);
  });
});

describe("refused and recorded in the audit log:", () => {
  const hourS = 3_600;
  const nowS = Math.floor(Date.now() / 1_000);
  it.each<readonly [string, Falsified, RegExp]>([
    ["a token with a stranger's signature", { key: strangersKey() }, /signature/i],
    ["a token without a signature", { algorithm: "none" }, /alg/i],
    ["an expired token", { claims: { iat: nowS - 2 * hourS, exp: nowS - hourS } }, /timestamp/],
    ["a token of another issuer", { claims: { iss: "https://id.example.net" } }, /"iss"/],
    ["a token for another client", { claims: { aud: "another-program" } }, /"aud"/],
    ["a token of another login", { claims: { nonce: "of-yesterday" } }, /"nonce"/],
  ])("%s", async (_, falsified, why) => {
    const answer = await logIn(ada, falsified);
    expect(answer.headers["set-cookie"]).toBeUndefined();
    expect(problemIn(answer)).toMatchObject({ status: 401, code: "auth.invalid", detail: expect.stringMatching(why) });
    expect(await service.store.audit.page(undefined, 1)).toMatchObject([
      { action: "accounts.login-by-provider", actor: "nobody", status: 401, reason: expect.stringMatching(why) },
    ]);
  });

  it("a used code, a code of another browser, and an invalid state", async () => {
    const [own, other] = [await begin(), await begin()];
    const answer = provider.approve(own.url, ada);
    expect((await finish(own.pending, answer)).statusCode).toBe(200);
    const stolen = provider.approve(own.url, ada);
    for (const [pending, parameters] of [
      [own.pending, answer],
      [other.pending, stolen],
      [other.pending, { ...stolen, state: new URL(other.url).searchParams.get("state") ?? "" }],
      [own.pending, { error: "access_denied", state: answer["state"] ?? "" }],
      ["bm90aGluZw", answer],
    ] as const) {
      expect(problemIn(await finish(pending, parameters)).code).toBe("auth.invalid");
      expect(await service.store.audit.page(undefined, 1)).toMatchObject([{ status: 401 }]);
    }
  });

  it.each([
    ["a user without a role", { ...ada, groups: ["staff"] }, /no role/],
    ["UserInfo of another user", { sub: "4711", groups: ["vm-team"] }, /UserInfo could not be read/],
    ["a user without a name", { sub: "1", groups: ["vm-team"] }, /preferred_username/],
    ["a user with the name of a token", { ...ada, preferred_username: "the-admin" }, /the-admin/],
    ["a different user with the same name", { ...ada, sub: "4712" }, /another account/],
  ])("%s", async (what, claims, why) => {
    await logIn();
    const answer = await logIn(claims, what.startsWith("UserInfo") ? { userInfo: { ...ada, sub: "4712" } } : {});
    expect(answer.headers["set-cookie"]).toBeUndefined();
    expect(problemIn(answer).detail).toMatch(why);
  });
});

it("reports that there is no OpenID provider, or that the provider does not answer", async () => {
  await using withoutProvider = await startService();
  const query = { returnTo };
  expect((await withoutProvider.app.inject("/api/v1/login")).json()).toEqual({ provider: null, hasUsers: false });
  expect(problemIn(await withoutProvider.app.inject({ url: "/api/v1/login/provider", query })).code).toBe(
    "login.no-provider",
  );
  const gone = await startProvider();
  await gone[Symbol.asyncDispose]();
  const settings = { issuer: gone.issuer, clientId };
  writeFileSync(join(folder, "gone.yaml"), JSON.stringify({ login: { oidc: settings } }));
  await using withStoppedProvider = await startService(openIdLogin(readConfig(join(folder, "gone.yaml")), systemClock));
  const problem = problemIn(await withStoppedProvider.app.inject({ url: "/api/v1/login/provider", query }));
  expect(problem).toMatchObject({ status: 503, code: "login.provider-failed" });
});
