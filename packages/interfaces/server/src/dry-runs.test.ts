/**
 * Sends `dryRun` to every action in the table of operations, in the body and in the query. Nothing may change. Then
 * the same request is sent without `dryRun`, and must be in the audit log. The cases share one service and run in order.
 */
import { operationIds, operations, requestOf } from "@trunkline/api";
import type { InputOf, Operation, OperationId, Operations } from "@trunkline/api";
import { LiveConfig, Seals, readConfig } from "@trunkline/config";
import { hostName } from "@trunkline/model";
import type { ErrorCode } from "@trunkline/model";
import { tablesOf } from "@trunkline/store/testing";
import type { LightMyRequestResponse } from "fastify";
import { afterAll, beforeAll, expect, it } from "vitest";
import { bearer, problemIn, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";

type ActionId = { [Id in OperationId]: Operations[Id]["acts"] extends "no" ? never : Id }[OperationId];

interface Case<Id extends ActionId> {
  readonly input: InputOf<Id> | (() => Promise<InputOf<Id>>);
  /** The request is valid, but its handler refuses it here, for example without a manager or a failed host. */
  readonly refusal?: ErrorCode;
}

let service: ServiceFixture;
beforeAll(async () => {
  let stored = {};
  const settings = await LiveConfig.open(
    readConfig(),
    new Set(),
    {
      settings: async () => stored,
      putSettings: async (changed) => await service.store.intents.putSettings((stored = changed)),
    },
    new Seals(),
  );
  service = await startService({
    settings,
    host: {
      pools: ["san", "fast"],
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
      updates: { packages: 1 },
    },
  });
});
afterAll(async () => {
  await service[Symbol.asyncDispose]();
});

const [h1, h2, h3, h9] = [hostName("h1"), hostName("h2"), hostName("h3"), hostName("h9")];
const password = "correct horse battery";
const unknownId = "00000000-0000-4000-8000-000000000000";
/** Virtual time in which all tasks of earlier cases end. */
const settleMs = 600_000;
const never = new AbortController().signal;

const newest = async (list: Promise<readonly { readonly id: string }[]>) => ({
  params: { id: (await list)[0]?.id ?? unknownId },
});
const newestMove = async () =>
  await newest(service.plane.moves.page({ limit: 1 }).then((moves) => moves.map(({ request }) => request)));
const newestDiskMove = async () =>
  await newest(service.plane.diskMoves.page({ limit: 1 }).then((moves) => moves.map(({ request }) => request)));

const cases: { readonly [Id in ActionId]: Case<Id> } = {
  "service.set": { input: { body: { path: "balance.threshold", value: 2 } } },
  "hosts.add": { input: { body: { name: "h9", uri: "qemu+tcp://h9/system" } } },
  "hosts.migration-address": {
    refusal: "host.failed",
    input: { params: { name: h9 }, body: { address: "10.20.0.4" } },
  },
  "hosts.migration-settings": { input: { params: { name: h9 }, body: { concurrent: 3 } } },
  "hosts.set-names": { input: { params: { name: h9 }, body: { storage: [{ common: "/srv/old", own: "san" }] } } },
  "power-controls.add": {
    refusal: "usage.invalid",
    input: {
      params: { name: h9 },
      body: { control: { method: "wake-on-lan", mac: "52:54:00:12:34:56", broadcast: "192.0.2.255" } },
    },
  },
  "power-controls.remove": { refusal: "power.no-way", input: { params: { name: h9, method: "wake-on-lan" } } },
  "power.set": { input: { params: { name: h9 }, body: { automation: "manual" } } },
  "power.change": { input: { params: { name: h9 }, body: { action: "wake" } } },
  "quarantine.change": { input: { params: { name: h9 }, body: { reason: "a fan has failed" } } },
  "maintenance.change": { input: { params: { name: h9 }, body: { action: "enter" } } },
  "maintenance.enter": { input: { body: { hosts: [h9] } } },
  "hosts.remove": { input: { params: { name: h9 } } },
  "automation.pause": { input: { body: { reason: "change freeze" } } },
  "automation.resume": { input: {} },
  "failover.confirm-off": { refusal: "failover.off", input: { params: { name: h1 }, body: {} } },
  "failover.lease": { refusal: "lease.refused", input: { params: { name: h1 }, body: { path: "/dev/vg/leases" } } },
  "failover.retry": { refusal: "vm.unknown", input: { body: { vms: ["vm-00001"] } } },
  "failover.cancel": { refusal: "vm.unknown", input: { params: { vm: "vm-00001" } } },
  "vms.power": { input: { params: { id: "vm-00000" }, body: { action: "start" } } },
  "vms.autostart": { input: { params: { id: "vm-00001" }, body: { enabled: true } } },
  "vms.console": { refusal: "request.invalid", input: { params: { id: "vm-00001" } } },
  "alarms.acknowledge": { refusal: "alarm.unknown", input: { body: { id: "host-silent:h1" } } },
  "alarms.test": { input: {} },
  "alarms.change-mail": {
    input: { body: { mail: { server: "smtp://mail.test", from: "a@mail.test", to: ["b@mail.test"] } } },
  },
  "alarms.change-webhook": { input: { body: { webhook: { url: "https://chat.test/hook" } } } },
  "fabric.change": {
    input: {
      body: {
        changes: [
          {
            device: "h1",
            port: "up0",
            before: { kind: "trunk", trunks: "all" },
            after: { kind: "trunk", trunks: [10, 20] },
          },
        ],
      },
    },
  },
  "switches.add": {
    refusal: "usage.invalid",
    input: { body: { name: "s2", address: "192.0.2.2", login: { version: "2c", community: "public" } } },
  },
  "switches.remove": { refusal: "switch.unknown", input: { params: { name: "s2" } } },
  "ssh.trust-host": { input: { body: { address: "h9", fingerprint: `SHA256:${"A".repeat(43)}` } } },
  "ssh.create-key": { input: { body: { address: "h9" } } },
  "managers.add": {
    refusal: "usage.invalid",
    input: { body: { url: "https://pve.test:8006", login: { kind: "token", token: "a@pve!b=c" } } },
  },
  "managers.ssh": { refusal: "manager.unknown", input: { params: { name: "pve" }, body: { user: "root" } } },
  "managers.remove": { refusal: "manager.unknown", input: { params: { name: "pve" } } },
  "rules.add": { input: { body: { name: "apart", kind: "apart", vms: ["vm-00001", "vm-00003"] } } },
  "rules.change": { input: { params: { name: "apart" }, body: { isEnabled: false } } },
  "rules.remove": { input: { params: { name: "apart" } } },
  "pools.set": { input: { params: { name: "web" }, body: {} } },
  "pools.assign": { input: { params: { name: "web" }, body: { vms: ["vm-00001"] } } },
  "pools.release": { input: { params: { name: "web", vm: "vm-00001" } } },
  "pools.remove": { input: { params: { name: "web" } } },
  "moves.create": { input: { body: { vm: "vm-00001", target: h3 } } },
  "moves.prioritise": {
    refusal: "move.not-waiting",
    input: async () => ({ ...(await newestMove()), body: { priority: 5 } }),
  },
  "moves.bound": { input: async () => ({ ...(await newestMove()), body: { maxRateBps: 1e9 } }) },
  "moves.cancel": { input: newestMove },
  "tasks.cancel": {
    input: async () => {
      await send("moves.create", { body: { vm: "vm-00004", target: h1 } });
      return await newestMove();
    },
  },
  "batches.create": { input: { body: { moves: [{ vm: "vm-00002", target: h1 }] } } },
  "batches.cancel": { input: async () => await newest(service.plane.batches.list(1)) },
  "bulk.create": { input: { body: { action: "migrate", vms: ["vm-00003"], target: h2 } } },
  "bulk.cancel": { input: async () => await newest(service.plane.bulk.list(1)) },
  "disk-moves.create": { input: { body: { vm: "vm-00005", disk: "vda", to: "fast", pause: true } } },
  "disk-moves.prioritise": {
    refusal: "move.not-waiting",
    input: async () => ({ ...(await newestDiskMove()), body: { priority: 5 } }),
  },
  "disk-moves.bound": { input: async () => ({ ...(await newestDiskMove()), body: { maxRateBps: 1e9 } }) },
  "disk-moves.cancel": { input: newestDiskMove },
  "storage.apply-balance": { input: {} },
  "drills.create": { refusal: "drill.refused", input: { body: {} } },
  "storage.drain": { input: { body: { host: h3, pool: "san" } } },
  "storage.remove-leftover": {
    input: async () => {
      await send("disk-moves.create", { body: { vm: "vm-00004", disk: "vda", to: "fast", pause: true } });
      await service.pass(settleMs);
      return await newest(service.plane.storage.leftovers(never));
    },
  },
  "updates.create": { input: { body: { hosts: [h1] } } },
  "updates.continue": { input: async () => await newest(service.plane.updates.list(1)) },
  "updates.stop": { input: async () => await newest(service.plane.updates.list(1)) },
  "stories.play": { refusal: "story.unknown", input: { params: { name: "failure" } } },
  "users.add": { input: { body: { name: "ann", role: "admin", password } } },
  "users.change": { input: { params: { name: "ann" }, body: { role: "operator" } } },
  "accounts.login": { input: { body: { name: "ann", password } } },
  "accounts.login-by-token": { input: async () => ({ body: { token: service.tokens.viewer } }) },
  "accounts.login-by-provider": {
    refusal: "login.no-provider",
    input: { body: { pending: "pending", answer: { code: "1" } } },
  },
  "accounts.change-password": {
    refusal: "request.invalid",
    input: { body: { password, newPassword: `${password} staple` } },
  },
  "accounts.logout": { input: {} },
  "users.remove": { input: { params: { name: "ann" } } },
  "tokens.add": { input: { body: { name: "backup", role: "viewer" } } },
  "tokens.remove": { input: { params: { name: "backup" } } },
};

async function send(id: ActionId, input: object, query = "") {
  const { method, path, body } = requestOf(id, input as InputOf<ActionId>);
  const headers = {
    ...bearer(service.tokens.admin),
    ...(body !== undefined && { "content-type": "application/json" }),
  };
  return await service.app.inject({ method: method as "GET", url: `${path}${query}`, headers, payload: body });
}

/** Returns everything that an action can change, except the audit log. */
async function state(): Promise<object> {
  const { audit: _, ...tables } = await tablesOf(service.store.access);
  const { cluster } = service;
  const hosts = cluster.hosts.map(({ name, power, definitions, autostarted, imageCopies }) => ({
    name,
    power,
    defined: [...definitions.keys()],
    autostarted: [...autostarted],
    imageCopies: [...imageCopies.keys()],
    installations: cluster.packages(name).installations,
  }));
  return { tables, hosts, vms: cluster.vms.map(({ name }) => cluster.historyOf(name)) };
}

const codeOf = (answer: LightMyRequestResponse) => (answer.statusCode < 400 ? undefined : problemIn(answer).code);
const newestEntry = async () => (await service.store.audit.page(undefined, 1))[0];

it("every action has a case", () => {
  expect(Object.keys(cases).toSorted()).toEqual(operationIds.filter((id) => operations[id].acts !== "no").toSorted());
});

it.each(Object.keys(cases) as ActionId[])("%s changes nothing with dryRun, and is logged without it", async (id) => {
  const { input: given, refusal } = cases[id];
  const input: { readonly body?: object } = typeof given === "function" ? await given() : given;
  const operation: Operation = operations[id];
  const hasDryRun = operation.body !== undefined && "dryRun" in operation.body.shape;
  // Tasks of earlier cases would change the state while a dry run reads the hosts.
  if (hasDryRun) await service.pass(settleMs);
  const before = await state();

  expect(problemIn(await send(id, input, "?dryRun=true")).detail).toMatch(/query.*"dryRun"/);
  const entry = await newestEntry();
  const dry = await send(id, { ...input, body: { ...input.body, dryRun: true } });
  expect(codeOf(dry)).toBe(hasDryRun ? refusal : "request.invalid");
  expect((await newestEntry())?.requestId).toBe(hasDryRun ? entry?.requestId : dry.headers["x-request-id"]);
  expect(await state()).toEqual(before);

  const answer = await send(id, input);
  expect(codeOf(answer)).toBe(refusal);
  const requestId = answer.headers["x-request-id"];
  expect(await newestEntry()).toMatchObject({ action: id, status: answer.statusCode, requestId });
});

it.each([
  [undefined, 200],
  [{}, 200],
  [null, 200],
  [{ action: "preview" }, 400],
  [[], 400],
  ["dryRun", 400],
])("an action without a body answers the body %j with %i, and is logged", async (body, status) => {
  await send("automation.pause", { body: { reason: "change freeze" } });
  expect((await send("automation.resume", { body })).statusCode).toBe(status);
  expect(service.plane.automation.current().paused).toBe(status === 400);
  expect(await newestEntry()).toMatchObject({ action: "automation.resume", status });
});

it("the preview of maintenance is not logged", async () => {
  const entry = await newestEntry();
  const answer = await send("maintenance.change", { params: { name: h2 }, body: { action: "preview" } });
  expect([answer.statusCode, await newestEntry()]).toEqual([200, entry]);
});
