/** The list of tasks and events, and what actions leave in it and in the audit log. */
import { hostName, moveId, TrunklineError, vmId } from "@trunkline/model";
import type { ClusterEvent } from "@trunkline/model";
import type { AuditRecord } from "@trunkline/ports";
import { underParents } from "@trunkline/api";
import type { Task } from "@trunkline/api";
import { expect, it, vi } from "vitest";
import { bearer, problemIn, startService } from "./service.fixture.ts";
import type { ServiceFixture } from "./service.fixture.ts";
import { addToken } from "./auth/credentials.ts";
import { systemRandom } from "@trunkline/adapters";

const [h1, h2] = [hostName("h1"), hostName("h2")];
const never = new AbortController().signal;
const vm = vmId("6f1d9d1e-1111-4222-8333-000000000001");

async function tasksOf({ app, tokens }: ServiceFixture, query = ""): Promise<readonly Task[]> {
  const answer = await app.inject({ url: `/api/v1/tasks?${query}`, headers: bearer(tokens.viewer) });
  expect(answer.statusCode).toBe(200);
  return answer.json<{ readonly items: readonly Task[] }>().items;
}

const brief = ({ title, object, by, state, result }: Task): readonly unknown[] => [
  title,
  object?.name ?? null,
  by,
  state,
  result,
];

const newestEntry = async ({ store }: ServiceFixture): Promise<AuditRecord | undefined> =>
  (await store.audit.page(undefined, 1))[0];

it("lists an action of an operator with object, user, result and duration", async () => {
  await using service = await startService();
  const headers = bearer(service.tokens.operator);
  const { id } = service.cluster.vm("vm-00001");
  const reboot = { method: "POST", url: `/api/v1/vms/${id}/power`, headers, payload: { action: "reboot" } } as const;
  await service.app.inject(reboot);
  const [task] = await tasksOf(service);
  expect(task).toMatchObject({
    kind: "task",
    title: "Reboot",
    object: { kind: "vm", id, name: "vm-00001" },
    by: "the-operator",
    state: "completed",
    isProblem: false,
  });
  expect(task?.durationMs).toBeGreaterThanOrEqual(0);
});

it("lists an evacuation as one entry, and the changes of its VMs with their migrations", async () => {
  await using service = await startService();
  const evacuation = (state: "running" | "done", moved: number): ClusterEvent => ({
    kind: "evacuation",
    evacuation: {
      host: h1,
      requestedBy: "ann",
      requestedAt: "2026-03-01T12:00:00.000Z",
      state,
      vms: [0, 1].map((index) => ({
        vm,
        name: `vm-${index}`,
        state: index < moved ? "moved" : "waiting",
        target: h2,
        attempts: 1,
        move: null,
        why: null,
      })),
    },
  });
  const move = { kind: "move", move: moveId("m1"), vm, vmName: "vm-0", source: h1, target: h2 } as const;
  const events: readonly ClusterEvent[] = [
    { kind: "maintenance", host: h1, maintenance: "entering" },
    evacuation("running", 0),
    { ...move, phase: "queued", step: null, why: null },
    { kind: "vm", vm, vmName: "vm-0", host: h2, change: "appeared", power: "running" },
    evacuation("running", 1),
    { ...move, phase: "completed", step: null, why: null },
    { kind: "vm", vm, vmName: "vm-0", host: h1, change: "gone", power: "running" },
    { kind: "move-reported", move: moveId("m1"), vmName: "vm-0", outcome: "completed" },
    { kind: "maintenance", host: h1, maintenance: "in" },
    evacuation("done", 2),
    { kind: "host-reach", host: h2, reach: { kind: "unreachable", since: "", why: "no route to host" } },
  ];
  await service.store.events.appendAll(events);
  expect((await tasksOf(service)).map(brief)).toEqual([
    ["Host unreachable", "h2", null, null, "No route to host"],
    ["Enter maintenance mode", "h1", "ann", "completed", "2 VMs migrated"],
    ["Migrate", "vm-0", null, "completed", ""],
  ]);
  expect((await tasksOf(service, "problems=only")).map(({ title }) => title)).toEqual(["Host unreachable"]);
  expect((await tasksOf(service, "kind=task&by=Ann")).map(({ title }) => title)).toEqual(["Enter maintenance mode"]);
  expect((await tasksOf(service, "about=h2&kind=event")).map(({ title }) => title)).toEqual(["Host unreachable"]);
  expect((await tasksOf(service, "words=maintenance%20H1")).map(({ title }) => title)).toEqual([
    "Enter maintenance mode",
  ]);
  expect(await tasksOf(service, "until=2020-01-01T00:00:00Z")).toEqual([]);
});

it("lists the migrations of an evacuation with their parent, and who cancelled the evacuation", async () => {
  await using service = await startService();
  await service.plane.hosts.enterMaintenance(h2, "ann");
  for (let waited = 0; waited < 600 && service.controller.moves.unfinished.all().length < 2; waited += 1)
    await service.pass(100);
  const running = await tasksOf(service, "kind=task");
  const id = running.find(({ taskKind }) => taskKind === "evacuation")?.id ?? "";
  expect(underParents(running).map(({ task, depth }) => [task.title, task.by, depth])).toEqual([
    ["Enter maintenance mode", "ann", 0],
    ["Migrate", "ann", 1],
    ["Migrate", "ann", 1],
  ]);
  const url = `/api/v1/tasks/${encodeURIComponent(id)}`;
  const cancel = async (token: string) =>
    await service.app.inject({ method: "POST", url: `${url}/cancel`, headers: bearer(token) });
  const scoped = { actor: "script", role: "operator", livesMs: null, scopes: ["moves"] } as const;
  const { secret } = await addToken(service.store.accounts, scoped, service.clock, systemRandom);
  expect(problemIn(await cancel(secret))).toMatchObject({ code: "auth.forbidden", details: { needed: "hosts" } });
  expect((await cancel(service.tokens.operator)).json()).toMatchObject({
    id,
    state: "cancelled",
    cancelledBy: "the-operator",
  });
  expect(problemIn(await cancel(service.tokens.operator)).code).toBe("task.over");
  const shown = await service.app.inject({ url, headers: bearer(service.tokens.viewer) });
  expect(shown.json()).toMatchObject({ by: "ann", children: [{ parent: id }, { parent: id }] });
  expect((await tasksOf(service, "by=ann")).filter(({ parent }) => parent === undefined).map(brief)).toEqual([
    ["Enter maintenance mode", "h2", "ann", "cancelled", "0 of 2 VMs migrated. Cancelled by the-operator"],
  ]);
});

it("lists an action on many VMs as one entry, without the changes of its VMs", async () => {
  await using service = await startService();
  const task = { id: "b1", action: "resume", target: null, requestedBy: "ann", vms: 1, done: 1, failed: 0 } as const;
  const requestedAt = new Date(Date.parse(service.clock.timestamp()) - 1_000).toISOString();
  const ended = { ...task, requestedAt, endedAt: service.clock.timestamp(), state: "completed", failures: [] } as const;
  const change = { kind: "vm", vm, vmName: "vm-0", host: h1, change: "power" } as const;
  await service.store.events.appendAll([
    { ...change, power: "running" },
    { ...change, power: "shutoff" },
    { kind: "bulk-task", task: ended },
  ]);
  expect((await tasksOf(service)).map(({ title }) => title)).toEqual(["Resume several VMs", "VM powered off"]);
  expect((await tasksOf(service, "about=vm-0")).map(({ title }) => title)).toEqual(["VM powered off", "VM started"]);
});

it("lists a running migration first, with its user", async () => {
  await using service = await startService();
  const headers = bearer(service.tokens.operator);
  await service.app.inject({
    method: "POST",
    url: "/api/v1/moves",
    headers,
    payload: { vm: "vm-00001", target: "h3" },
  });
  await service.store.events.append({ kind: "host", host: h1, change: "added", by: "ann" });
  const tasks = await tasksOf(service);
  expect(tasks.map(({ title, by }) => [title, by])).toEqual([
    ["Migrate", "the-operator"],
    ["Add host", "ann"],
  ]);
  expect(["queued", "running"]).toContain(tasks[0]?.state);
});

it("keeps old and new VLANs in the audit log and in the list", async () => {
  await using service = await startService();
  const headers = bearer(service.tokens.admin);
  const before = { kind: "trunk", trunks: [10] } as const;
  const everyVlan = { kind: "trunk", trunks: "all" } as const;
  const port = { device: "s1", port: "to-h2" };
  await service.plane.fabric.changePorts([{ ...port, before: everyVlan, after: before }], "ann", never);
  const changes = [{ ...port, before, after: { kind: "trunk", trunks: [10, 40] } }];
  const answer = await service.app.inject({
    method: "POST",
    url: "/api/v1/fabric/changes",
    headers,
    payload: { changes },
  });
  expect(answer.statusCode).toBe(200);
  const change = { what: "s1/to-h2, VLAN 40", before: "not allowed", after: "allowed" };
  expect(await newestEntry(service)).toMatchObject({ subject: "s1/to-h2", changes: [change] });
  expect((await tasksOf(service)).map(brief)).toEqual([
    ["Change switch ports", "s1/to-h2", "the-admin", "completed", "s1/to-h2, VLAN 40: not allowed → allowed"],
  ]);
});

it("names the token of a login in the audit log, and lists no logins as tasks", async () => {
  await using service = await startService();
  const payload = { token: service.tokens.operator };
  await service.app.inject({ method: "POST", url: "/api/v1/login/token", payload });
  expect(await newestEntry(service)).toMatchObject({
    actor: "the-operator",
    role: "operator",
    subject: "the-operator",
    action: "accounts.login-by-token",
    status: 200,
  });
  expect(await tasksOf(service)).toEqual([]);
});

it("says why an action failed", async () => {
  await using service = await startService();
  vi.spyOn(service.controller.hosts, "remove").mockRejectedValueOnce(
    new TrunklineError("host.busy", "h1 has running moves"),
  );
  const headers = bearer(service.tokens.admin);
  await service.app.inject({ method: "DELETE", url: "/api/v1/hosts/h1", headers });
  expect((await tasksOf(service)).map(brief)).toEqual([
    ["Remove host", "h1", "the-admin", "failed", "h1 has running moves"],
  ]);
  expect(await newestEntry(service)).toMatchObject({ status: 409, reason: "h1 has running moves" });
});

it("does not list a request that a client repeats while the first one runs", async () => {
  await using service = await startService();
  const headers = { ...bearer(service.tokens.admin), "idempotency-key": "k1" };
  await service.plane.hosts.add({ name: hostName("h9"), uri: "qemu+tcp://h9/system" }, "ann");
  const remove = async () => await service.app.inject({ method: "DELETE", url: "/api/v1/hosts/h9", headers });
  const answers = await Promise.all([remove(), remove()]);
  expect(answers.map(({ statusCode }) => statusCode)).toContain(409);
  expect((await tasksOf(service)).filter(({ state }) => state === "failed")).toEqual([]);
});

it("a planned reboot, a resumed VM and a pause of the automation are not listed as problems", async () => {
  await using service = await startService();
  const { events } = service.store;
  const reach = { kind: "unreachable", since: "2026-01-01T00:00:00.000Z", why: "no route to host" } as const;
  await events.append({ kind: "host-reach", host: h1, reach, isOrdered: true, isRebooting: true });
  const { id, name } = service.cluster.vm("vm-00003");
  await events.append({
    kind: "vm",
    vm: id,
    vmName: name,
    host: h1,
    change: "power",
    power: "running",
    isResumed: true,
  });
  await service.plane.automation.pause("backup", "ann");
  expect((await tasksOf(service, "")).map(({ title, isProblem }) => [title, isProblem])).toEqual([
    ["Pause automation", false],
    ["VM resumed", false],
    ["Host rebooting", false],
  ]);
});

it("lists a failover as one task, whose details have its steps, and each restarted VM once", async () => {
  const failover = { automation: "manual", firstVms: [], startAfter: [], monitoredVms: [] } as const;
  await using service = await startService({ failover });
  const headers = bearer(service.tokens.operator);
  const get = async (path: string) => await service.app.inject({ url: `/api/v1/${path}`, headers });
  await service.pass(120_000);
  // The store and the controller have separate clocks.
  service.clock.pass(300_000);
  service.cluster.turnOff("h2");
  await service.pass(60_000);
  await service.app.inject({ method: "POST", url: "/api/v1/hosts/h2/failover", headers, payload: {} });
  await service.pass(120_000);
  const rows = underParents(await tasksOf(service));
  const failovers = rows.filter(({ task }) => task.title === "Restart VMs of failed host");
  expect(failovers).toMatchObject([{ depth: 0 }]);
  expect(rows.filter(({ task, depth }) => depth === 0 && task.object?.name.startsWith("vm-"))).toEqual([]);
  const { children } = (await get(`tasks/${encodeURIComponent(failovers[0]?.task.id ?? "")}`)).json<{
    children: Task[];
  }>();
  expect(children.map(({ object }) => object?.name)).toEqual(expect.arrayContaining(["h2", "vm-00001", "vm-00004"]));
  expect((await get("vms?name=vm-00001")).json<{ total: number }>().total).toBe(1);
});
