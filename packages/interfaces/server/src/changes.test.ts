/** Additions never overwrite, a request is saved as a whole, and the audit log has the old and new values. */
import { createClient } from "@trunkline/api";
import type { InputOf, OperationId } from "@trunkline/api";
import { LiveConfig, Seals, readConfig } from "@trunkline/config";
import { changeText, hostName } from "@trunkline/model";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

let service: ServiceFixture;
beforeAll(async () => {
  const stored = { settings: async () => ({}), putSettings: async () => undefined };
  service = await startService({ settings: await LiveConfig.open(readConfig(), new Set(), stored, new Seals()) });
});
afterAll(async () => await service[Symbol.asyncDispose]());

const call = async <Id extends Exclude<OperationId, "events.follow" | "vms.console">>(id: Id, input: InputOf<Id>) =>
  await createClient({ transport: service.direct("admin") }).call(id, input, { signal: AbortSignal.timeout(60_000) });

const password = "correct horse battery";
const addUser = async (name: string, role: "viewer" | "admin" = "viewer") =>
  await call("users.add", { body: { name, role, password } });

async function lastChanges(words: string): Promise<readonly string[]> {
  const { items } = await call("audit.list", { query: { words, limit: 1 } });
  return items.flatMap(({ changes = [] }) => changes.map(changeText));
}

it("of two simultaneous users with one name, one is refused", async () => {
  const answers = await Promise.allSettled([addUser("vera"), addUser("vera", "admin")]);
  expect(answers.map(({ status }) => status).toSorted()).toEqual(["fulfilled", "rejected"]);
  await expect(addUser("Vera")).rejects.toMatchObject({ code: "account.exists" });
});

it.each(["..", "trunkline"])("refuses the user name %s", async (name) => {
  await expect(addUser(name)).rejects.toMatchObject({ code: "request.invalid" });
});

it("refuses a scope that the role of the token cannot use", async () => {
  const body = { name: "reader", role: "viewer", scopes: ["audit"] } as const;
  await expect(call("tokens.add", { body })).rejects.toThrow("allows nothing in the scope audit");
});

it("a new resource pool neither replaces one, nor remains after a mistyped VM", async () => {
  const pools = async () => (await call("pools.list", {})).items.map(({ pool }) => pool);
  await call("pools.set", { params: { name: "gold" }, body: { isNew: true, isExpandable: false } });
  const before = await pools();
  await expect(call("pools.set", { params: { name: "gold" }, body: { isNew: true } })).rejects.toMatchObject({
    code: "pool.exists",
  });
  await expect(
    call("pools.set", { params: { name: "tin" }, body: { isNew: true, vms: ["mistyped"] } }),
  ).rejects.toMatchObject({ code: "vm.unknown" });
  expect(await pools()).toEqual(before);
});

it("saves all settings of a request, or none", async () => {
  const save = async (value: number) =>
    await call("service.set", {
      body: { path: "alarms.hostCpuRatio", value: 0.5, others: [{ path: "alarms.hostMemoryRatio", value }] },
    });
  await expect(save(7)).rejects.toThrow("alarms.hostMemoryRatio");
  await save(0.6);
  expect(await lastChanges("alarms.hostCpuRatio")).toEqual([
    expect.stringMatching(/hostCpuRatio.*0\.95.*0\.5/),
    expect.stringMatching(/hostMemoryRatio.*0\.95.*0\.6/),
  ]);
});

it("the audit log has the values of users and hosts, and its search reads beyond one page", async () => {
  await addUser("otto", "admin");
  const params = { name: hostName("h2") };
  for (const reason of ["fans", "memory"]) await call("quarantine.change", { params, body: { reason } });
  expect(await lastChanges("quarantine")).toEqual([expect.stringMatching(/quarantine.*fans.*memory/)]);
  expect(await lastChanges("users.add otto")).toEqual([expect.stringMatching(/role.*admin/)]);
});
