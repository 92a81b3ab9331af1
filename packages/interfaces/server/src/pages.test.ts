/** Services for the browser: web pages, login with a token, and the event log. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { bearer, problemIn, startService } from "./service.fixture.ts";

interface Page {
  readonly items: readonly { readonly sequence: number }[];
  readonly nextCursor: string | null;
}

test("pages of the event log contain each stored event once, even if new ones arrive", async () => {
  await using service = await startService({ keptEvents: 7 });
  const append = async (): Promise<unknown> =>
    await service.store.events.append({ kind: "host", host: hostName("h1"), change: "added" });
  const read = async (query: string): Promise<Page> => {
    const url = `/api/v1/events/log?${query}`;
    return (await service.app.inject({ url, headers: bearer(service.tokens.viewer) })).json<Page>();
  };
  expect(await read("limit=3")).toEqual({ items: [], nextCursor: null });
  for (let count = 0; count < 10; count += 1) await append();
  const { oldest, newest } = await service.store.events.range();
  const seen: number[] = [];
  let page = await read("limit=3");
  for (;;) {
    seen.push(...page.items.map(({ sequence }) => sequence));
    if (page.nextCursor === null) break;
    page = await read(`limit=3&cursor=${page.nextCursor}`);
  }
  expect(seen).toEqual(Array.from({ length: newest - oldest + 1 }, (_, index) => newest - index));
});

test("a login with a token has the token's role, and ends with the token", async () => {
  await using service = await startService();
  const { app, tokens } = service;
  const body = (token: string) => ({ method: "POST", url: "/api/v1/login/token", payload: { token } }) as const;
  problemIn(await app.inject(body("trunkline_wrong")));
  const answer = await app.inject(body(tokens.operator));
  expect(answer.json()).toMatchObject({ actor: "the-operator", role: "operator", kind: "login" });
  const cookie = String(answer.headers["set-cookie"]).split(";")[0] ?? "";
  const me = async (): Promise<number> => (await app.inject({ url: "/api/v1/me", headers: { cookie } })).statusCode;
  expect(await me()).toBe(200);
  await app.inject({ method: "DELETE", url: "/api/v1/tokens/the-operator", headers: bearer(tokens.admin) });
  expect(await me()).toBe(401);
});

test("browsers get the web page for all paths outside the API, with a policy against inline scripts", async () => {
  const pages = mkdtempSync(join(tmpdir(), "trunkline-pages-"));
  mkdirSync(join(pages, "assets"));
  writeFileSync(join(pages, "index.html"), "<!doctype html><title>T</title>");
  writeFileSync(join(pages, "assets/a-1.js"), "1");
  await using service = await startService({ pages });
  const get = async (url: string, accept = "text/html") => await service.app.inject({ url, headers: { accept } });
  for (const url of ["/", "/hosts/h1"]) {
    const answer = await get(url);
    expect([answer.statusCode, answer.body]).toEqual([200, "<!doctype html><title>T</title>"]);
    expect(answer.headers["content-security-policy"]).toMatch(
      /default-src 'none'; script-src 'self'; style-src 'self';/,
    );
    expect(answer.headers["cache-control"] ?? "").not.toContain("immutable");
  }
  const head = await service.app.inject({ method: "HEAD", url: "/hosts/h1", headers: { accept: "text/html" } });
  expect([head.statusCode, head.headers["content-type"]]).toEqual([200, "text/html; charset=utf-8"]);
  expect((await get("/api/v1/openapi.json")).json()).toHaveProperty("paths");
  expect((await get("/assets/a-1.js")).headers["cache-control"]).toContain("immutable");
  expect((await get("/assets/a-1.js")).headers).toHaveProperty("content-security-policy");
  for (const url of ["/api/v1/nothing", "/assets/nothing.js"]) expect((await get(url)).statusCode).toBe(404);
  expect((await get("/hosts", "application/json")).statusCode).toBe(404);
  // Probes of load balancers and curl.
  expect((await get("/", "*/*")).statusCode).toBe(200);
  expect((await service.app.inject({ url: "/" })).statusCode).toBe(200);
  expect((await get("/hosts", "*/*")).statusCode).toBe(404);
  rmSync(pages, { recursive: true });
});
