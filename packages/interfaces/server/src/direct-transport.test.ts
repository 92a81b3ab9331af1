/** A command without a controller gets the same answers, and leaves the same audit log, as a client of the web server. */
import { createClient, fetchTransport } from "@trunkline/api";
import type { Client } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { Role } from "@trunkline/model";
import { expect, it } from "vitest";
import { startService } from "./service.fixture.ts";

const options = { signal: new AbortController().signal };
const vms = [{ name: "web 1/a?", host: "h1", memoryMiB: 1024 }];
const params = { id: "web 1/a?" };

async function resultOf(isDirect: boolean, role: Role, call: (client: Client) => Promise<unknown>) {
  await using service = await startService({ vms });
  const transport = isDirect
    ? service.direct(role)
    : fetchTransport(await service.app.listen({ host: "127.0.0.1", port: 0 }));
  const answer = await call(createClient({ transport, token: service.tokens[role] })).catch((error: unknown) =>
    error instanceof TrunklineError ? [error.code, error.message] : error,
  );
  const audit = await createClient({ transport: service.direct("admin") }).call("audit.list", {}, options);
  return { answer, audit: audit.items.map((entry) => ({ ...entry, at: "", requestId: "", hash: "" })) };
}

const autostart = (input: object) => async (client: Client) =>
  await client.call("vms.autostart", { params, body: { enabled: true }, ...input }, options);

it.each<readonly [string, Role, number, (client: Client) => Promise<unknown>]>([
  ["an action", "admin", 204, autostart({})],
  ["a missing right", "viewer", 403, autostart({})],
  ["a wrong body", "admin", 400, autostart({ body: { enabled: "yes" } })],
  ["an undeclared query", "admin", 400, autostart({ query: { dryRun: true } })],
  ["an empty name", "admin", 400, autostart({ params: { id: "" } })],
  ["an unknown VM", "admin", 404, autostart({ params: { id: "none" } })],
])("both ways agree on %s", async (_, role, status, call) => {
  const direct = await resultOf(true, role, call);
  expect(direct.audit).toMatchObject([{ action: "vms.autostart", status }]);
  expect(direct).toEqual(await resultOf(false, role, call));
});
