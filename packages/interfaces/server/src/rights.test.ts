/**
 * Sends a request to every route of the OpenAPI document with every role and every scope. `__golden__/rights.txt` lists
 * the allowed combinations for review. `npx vitest run --project unit -u packages/interfaces/server/src/rights.test.ts` writes it
 * again.
 */
import { join } from "node:path";
import { operations } from "@trunkline/api";
import type { OperationId } from "@trunkline/api";
import type { FastifyRequest } from "fastify";
import { expect, it } from "vitest";
import { roles, scopes } from "@trunkline/model";
import type { Role, Scope } from "@trunkline/model";
import { systemRandom } from "@trunkline/adapters";
import { addToken } from "./auth/credentials.ts";
import { refusalFor } from "./auth/rights.ts";
import { bearer, problemIn, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

interface Route {
  readonly id: OperationId;
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  readonly path: string;
  readonly takesBody: boolean;
}

async function routesOf({ app }: ServiceFixture): Promise<readonly Route[]> {
  const { paths } = (await app.inject("/api/v1/openapi.json")).json<{
    paths: Record<
      string,
      Record<string, { operationId: OperationId; requestBody?: object; security?: readonly object[] }>
    >;
  }>();
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, { operationId: id, requestBody, security }]) =>
      security?.length === 0
        ? []
        : [{ id, method: method.toUpperCase() as Route["method"], path, takesBody: requestBody !== undefined }],
    ),
  );
}

/** Returns true if the server would refuse this caller. */
function isRefused(id: OperationId, role: Role, scope: Scope): boolean {
  const caller = { id: "t", kind: "token", actor: "t", role, expiresAt: null, scopes: [scope] } as const;
  const identity = { caller, address: "", isPassedOn: false };
  return refusalFor({ headers: {} } as FastifyRequest, identity, [id, operations[id]]) !== undefined;
}

it(
  "allows only the roles and scopes in the table, and records refused requests in the audit log",
  { timeout: 300_000 },
  async () => {
    await using service = await startService();
    const tokenOf = async (role: Role, scope?: Scope): Promise<string> => {
      const spec = { actor: `${role}-${scope ?? "all"}`, role, livesMs: null, ...(scope && { scopes: [scope] }) };
      return (await addToken(service.store.accounts, spec, service.clock, systemRandom)).secret;
    };
    const refused: string[] = [];
    const isAllowed = async (
      { id, method, path, takesBody }: Route,
      token: string,
      actor: string,
    ): Promise<boolean> => {
      const answer = await service.app.inject({
        method,
        url: path.replaceAll(/\{\w+\}/g, "h9"),
        headers: bearer(token),
        payloadAsStream: true,
        ...(takesBody ? { payload: {} } : {}),
      });
      // A stream of events would not end.
      answer.stream().destroy();
      expect(answer.statusCode, `${id} by ${actor}`).not.toBe(401);
      if (answer.statusCode !== 403) return true;
      refused.push(`${actor} ${id}`);
      return false;
    };
    const tokens = new Map<string, string>();
    for (const role of roles) tokens.set(`${role}-all`, await tokenOf(role));
    for (const scope of scopes) tokens.set(`admin-${scope}`, await tokenOf("admin", scope));

    const lines: string[] = [];
    for (const route of await routesOf(service)) {
      const allowed = new Set<string>();
      for (const [actor, token] of tokens) if (await isAllowed(route, token, actor)) allowed.add(actor);
      const needed = roles.find((role) => allowed.has(`${role}-all`));
      const within = scopes.filter((scope) => allowed.has(`admin-${scope}`));
      // A scope can only reduce the rights of a role.
      for (const role of roles)
        for (const scope of scopes)
          expect(isRefused(route.id, role, scope), `${route.id} by ${role} with ${scope}`).toBe(
            !allowed.has(`${role}-all`) || !within.includes(scope),
          );
      lines.push([route.id.padEnd(26), (needed ?? "nobody").padEnd(9), within.join(" ") || "-"].join(" "));
    }
    await expect(`${lines.toSorted().join("\n")}\n`).toMatchFileSnapshot(
      join(import.meta.dirname, "__golden__/rights.txt"),
    );

    const logged: string[] = [];
    for (let before: number | undefined; ;) {
      const page = await service.store.audit.page(before, 1_000);
      if (page.length === 0) break;
      logged.push(...page.filter(({ status }) => status === 403).map(({ actor, action }) => `${actor} ${action}`));
      before = page.at(-1)?.sequence;
    }
    expect(logged.toSorted()).toEqual(refused.toSorted());
    expect(refused.length).toBeGreaterThan(400);
  },
);

it("the audit log contains requests without or with invalid credentials, and their address", async () => {
  await using service = await startService();
  const listVms = async (headers: Record<string, string>) => await service.app.inject({ url: "/api/v1/vms", headers });
  await listVms({});
  for (let turn = 0; turn < 3; turn += 1) expect(problemIn(await listVms(bearer("wrong"))).code).toBe("auth.invalid");
  service.clock.pass(60_000);
  await listVms(bearer("wrong"));
  const entry = { actor: "nobody", action: "vms.list", status: 401, address: "127.0.0.1" };
  expect(await service.store.audit.page(undefined, 9)).toMatchObject([
    { ...entry, reason: "the token is invalid or was revoked" },
    { ...entry, reason: "the request has no token or session cookie" },
  ]);
});

it("an admin's token with limited scopes can neither extend them nor log in a browser", async () => {
  await using service = await startService();
  const headers = bearer(service.tokens.admin);
  const make = async (payload: object) =>
    await service.app.inject({ method: "POST", url: "/api/v1/tokens", headers, payload });
  expect(problemIn(await make({ name: "bad", role: "admin", scopes: ["everything"] })).code).toBe("request.invalid");
  const made = (await make({ name: "ci", role: "admin", scopes: ["hosts", "read", "hosts"] })).json<{
    secret: string;
  }>();
  expect(made).toMatchObject({ token: { name: "ci", scopes: ["hosts", "read"] } });
  const own = bearer(made.secret);
  expect((await service.app.inject({ url: "/api/v1/me", headers: own })).json()).toMatchObject({
    scopes: ["hosts", "read"],
  });
  const shell = { uri: "qemu:///system", shell: ["sh"] };
  for (const [url, payload] of [
    ["/api/v1/tokens", { name: "other", role: "admin" }],
    ["/api/v1/users", { name: "eve", role: "admin", password: "correct horse battery" }],
    ["/api/v1/hosts", shell],
    ["/api/v1/login/token", { token: made.secret }],
  ] as const)
    expect(problemIn(await service.app.inject({ method: "POST", url, headers: own, payload })).code).toBe(
      "auth.forbidden",
    );
  // A token with limited scopes does not count as an admin.
  const removed = await service.app.inject({ method: "DELETE", url: "/api/v1/tokens/the-admin", headers });
  expect(problemIn(removed).detail).toMatch(/last admin/);
});
