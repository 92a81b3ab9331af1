/**
 * Tests the service on four real hosts through its HTTP API: many simultaneous migrations within the budgets, crashes of
 * the service, and changes with other tools. Compares the answers of the service with libvirt, the journal, the guests and
 * the storage server.
 */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { TrunklineError, hostName } from "@trunkline/model";
import type { MoveId } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { userName } from "../../../packages/interfaces/cli/src/access/user-name.ts";
import { RunningCommand } from "./testing/command.fixture.ts";
import { expectRunsOnceOn, hasSentAll, setTrap, stateOn, until } from "./testing/faults.fixture.ts";
import {
  countsOf,
  mostAtOnce,
  preparedCopies,
  randomOf,
  readHistories,
  recordedPlaces,
  textOf,
} from "./testing/move-history.fixture.ts";
import type { MoveHistory } from "./testing/move-history.fixture.ts";
import { startObserver } from "./testing/observer.fixture.ts";
import type { Observer } from "./testing/observer.fixture.ts";
import { hostsOf, placesFor, smallGuestXml, virsh } from "./testing/second-opinion.fixture.ts";
import { startService, type RunningService } from "./testing/service.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `svc${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-service-"));
const state = join(folder, "state");
const run = promisify(execFile);
const vms = ["vm1", "vm2", "vm3", "vm4", "vm5", "vm6"] as const;
const seed = 20_261_122;
/** Fifty requests with `npm run soak`, and fewer in `./test`. */
const requestCount = process.env["TRUNKLINE_SOAK"] === "1" ? 50 : 20;
const cancelCount = requestCount / 10;
/** The default for one host and direction. */
const budget = 2;
/** Slow enough that the fault occurs before the copy ends. */
const slowRate = { maxRateBps: 20_000_000 } as const;
/** Timeout for many real migrations on emulated CPUs. */
const soakTimeoutMs = 600_000;

let lab: Lab;
let service: RunningService;
let observer: Observer | undefined;

describe.skipIf(!isRoot)("the service", () => {
  beforeAll(async () => {
    await labUp({ name, topology: "four-hosts" });
    lab = openLab(name);
    service = await start();
  });

  afterEach(async () => {
    await observer?.close();
    observer = undefined;
    for (const host of hostsOf(lab)) {
      await lab.startLibvirtd(host);
      for (const extra of (await virsh(lab, host, "list", "--name")).split("\n"))
        if (["giant", "bound"].includes(extra)) await virsh(lab, host, "destroy", extra);
    }
    if (service.isOver) service = await start();
  });

  afterAll(async () => {
    await service.stopped();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test(
    "completes many simultaneous requests within the budgets",
    async () => {
      const draw = randomOf(seed);
      const giant = { name: "giant", memoryMiB: 960 };
      await virsh(lab, "h4", "create", fileOf("giant.xml", smallGuestXml(lab, giant)), "--paused");
      observer = await startObserver(lab);
      const began = performance.now();
      // h4 is full, so a migration to h4 is refused unless the VM is already there.
      const targets = ["h1", "h2", "h3", "h1", "h2", "h3", "h1", "h2", "h3", "h4"];
      const specs = Array.from({ length: requestCount }, () => ({
        vm: vms[draw(vms.length)] ?? "vm1",
        target: targets[draw(targets.length)] ?? "h1",
        priority: draw(21) - 10,
      }));
      const ids = await Promise.all(
        specs.map(async ({ vm, target, priority }) => await service.request(vm, target, { priority, queue: true })),
      );
      for (let count = 0; count < cancelCount; count += 1) await cancelled(ids[draw(ids.length)]);
      const reasons = await reasonsUntilOver();
      const seconds = (performance.now() - began) / 1000;
      await until(async () => (await recorded()).every(({ report }) => report !== null));
      const histories = (await recorded()).filter(({ request }) => ids.includes(request.id));
      expect(histories).toHaveLength(requestCount);
      const expected: readonly unknown[] = ["completed", "cancelled", "refused"];
      const others = histories.filter(({ report }) => !expected.includes(report?.outcome));
      expect(others.map(({ report }) => [report?.outcome, report?.failure, report?.measured?.phases])).toEqual([]);
      const refused = histories.filter(({ report }) => report?.outcome === "refused");
      for (const { report } of refused) expect(report?.failure?.message).toMatch(/\S/);
      expect(refused.map(({ report }) => report?.checks.find(isBlocking)?.rule)).toContain("memory-fits");
      const moved = histories.filter(({ transitions }) => transitions.some(({ event }) => event?.kind === "begun"));
      expect(moved.length).toBeGreaterThan(vms.length);

      const byJournal = mostAtOnce(histories);
      expect([...byJournal].filter(([, most]) => most > budget)).toEqual([]);
      expect([...observer.most].filter(([, most]) => most > budget)).toEqual([]);
      // The onlooker has really observed simultaneous migrations.
      expect(Math.max(...byJournal.values())).toBe(budget);
      for (const path of ["in", "out"])
        expect(
          Math.max(...[...observer.most].map(([place, most]) => (place.endsWith(path) ? most : 0))),
        ).toBeGreaterThan(0);
      expect([...reasons]).toEqual(expect.arrayContaining(["vm", "host-in"]));
      expectNothingTwice(histories);
      await expectWhole(recordedPlaces(histories));
      process.stderr.write(
        `${requestCount} moves in ${seconds.toFixed(1)} s, ${textOf(countsOf(histories.map(({ report }) => report?.outcome ?? "left")))}; ` +
          `${moved.length} real ones, ${(seconds / moved.length).toFixed(1)} s each; at once: ${textOf(byJournal)}; ` +
          `by libvirt (${observer.polls()} polls): ${textOf(observer.most)}; waited for: ${[...reasons].join(" ")}\n`,
      );
    },
    soakTimeoutMs,
  );

  test("is killed during a copy: the migration fails, the VM stays on the source, and the next service runs the waiting migration", async () => {
    const [source, target, nextTarget] = await placesFor(lab, "vm1");
    observer = await startObserver(lab);
    const interrupted = await service.request("vm1", target, slowRate);
    const waiting = await service.request("vm1", nextTarget, { queue: true });
    await service.reaches(interrupted, "copying");
    await service.killed();
    service = await start();
    await service.endOf(waiting);
    expect(await service.move(interrupted)).toMatchObject({ state: { phase: "failed" }, report: { runsOn: source } });
    expect(await service.move(waiting)).toMatchObject({
      report: { outcome: "completed", source, runsOn: nextTarget },
    });
    await expectTruth("vm1", nextTarget, [interrupted, waiting]);
  });

  test("is killed between Perform and Finish: the VM continues on the source", async () => {
    const [source, target, nextTarget] = await placesFor(lab, "vm2");
    observer = await startObserver(lab);
    const trap = await setTrap(lab, source, "suspended", () => service.signal("SIGSTOP"));
    const interrupted = await service.request("vm2", target);
    const waiting = await service.request("vm2", nextTarget, { queue: true });
    await trap.sprung;
    await until(async () => await hasSentAll(lab, source, "vm2"));
    await service.killed();
    await trap.disarm();
    await until(async () => (await stateOn(lab, target, "vm2")) === "none");
    service = await start();
    await service.endOf(waiting);
    expect(await service.move(interrupted)).toMatchObject({ state: { phase: "failed", runsOn: "source" } });
    await expectTruth("vm2", nextTarget, [interrupted, waiting]);
  });

  test("is killed between Finish and Confirm: the VM runs on the target", async () => {
    const [source, target, nextTarget] = await placesFor(lab, "vm3");
    observer = await startObserver(lab);
    const trap = await setTrap(lab, target, "resumed", () => service.signal("SIGSTOP"));
    const interrupted = await service.request("vm3", target);
    const waiting = await service.request("vm3", nextTarget, { queue: true });
    await trap.sprung;
    await until(async () => (await stateOn(lab, target, "vm3")) === "running (migrated)");
    await service.killed();
    await trap.disarm();
    service = await start();
    await service.endOf(waiting);
    expect(await service.move(interrupted)).toMatchObject({
      state: { phase: "completed" },
      report: { runsOn: target },
    });
    expect(await stateOn(lab, source, "vm3")).toBe("none");
    await expectTruth("vm3", nextTarget, [interrupted, waiting]);
  });

  test("is killed while it verifies a migration: the next service completes the report", async () => {
    const [, target, nextTarget] = await placesFor(lab, "vm4");
    observer = await startObserver(lab);
    const interrupted = await service.request("vm4", target);
    const waiting = await service.request("vm4", nextTarget, { queue: true });
    await service.reaches(interrupted, "announcing");
    await service.killed();
    service = await start();
    await service.endOf(waiting);
    // The report contains no measurements, because these would include the time until the next service has started.
    const report = { outcome: "completed", runsOn: target, measured: null };
    expect(await service.move(interrupted)).toMatchObject({ state: { phase: "completed" }, report });
    await expectTruth("vm4", nextTarget, [interrupted, waiting]);
  });

  test("is the only one with its state folder: a second service refuses to start, and commands use the first one", async () => {
    const place = ["--json", "--state", state, "--lab", name];
    const second = await new RunningCommand(["serve", "--port", "0", ...place]).ended;
    expect(second).toMatchObject({
      exitCode: 1,
      json: { error: { code: "store.locked", details: { pid: service.pid, url: service.url } } },
    });
    const [, target] = await placesFor(lab, "vm5");
    const moved = await new RunningCommand(["migrate", "vm5", "--to", target, ...place]).ended;
    expect(moved).toMatchObject({ exitCode: 0, json: { outcome: "completed", runsOn: target } });
    const { moveId } = moved.json as { moveId: MoveId };
    expect(await service.move(moveId)).toMatchObject({ request: { asked: { by: userName(), outlivesProcess: true } } });
  });

  test("does not start with the state folder of a running command", async () => {
    await service.stopped();
    const [, target] = await placesFor(lab, "vm5");
    const place = ["--json", "--state", state, "--lab", name];
    const command = new RunningCommand(["migrate", "vm5", "--to", target, "--rate", "20M", "--verbose", ...place]);
    await command.says(/round [1-9]/);
    const refused = {
      exitCode: 1,
      json: { error: { code: "store.locked", details: { pid: command.pid, url: null } } },
    };
    const [other, served] = await Promise.all([
      new RunningCommand(["migrate", "vm6", "--to", target, ...place]).ended,
      new RunningCommand(["serve", "--port", "0", ...place]).ended,
    ]);
    expect(other).toMatchObject(refused);
    expect(served).toMatchObject(refused);
    command.signal("SIGINT");
    expect(await command.ended).toMatchObject({ json: { outcome: "cancelled" } });
  });

  test("completes the running migration after SIGTERM, and leaves the queue to the next service", async () => {
    const [source, target] = await placesFor(lab, "vm6");
    const underWay = await service.request("vm6", target);
    const waiting = await service.request("vm6", source, { queue: true });
    await service.reaches(underWay, "copying");
    expect(await service.stopped()).toBe(0);
    const histories = await recorded();
    const phaseOf = (id: MoveId) => histories.find(({ request }) => request.id === id)?.state.phase;
    expect([phaseOf(underWay), phaseOf(waiting)]).toEqual(["completed", "queued"]);
    service = await start();
    expect((await service.endOf(waiting)).report).toMatchObject({ outcome: "completed", runsOn: source });
    await expectRunsOnceOn(lab, source, "vm6");
  });

  test("leaves the VM on the source if the source's libvirtd is killed during the copy and starts again", async () => {
    const [source, target] = await placesFor(lab, "vm1");
    const id = await service.request("vm1", target, slowRate);
    await service.reaches(id, "copying");
    await lab.killLibvirtd(source);
    await service.saw(
      (event) => event.kind === "host-reach" && event.host === source && event.reach.kind === "unreachable",
    );
    await lab.startLibvirtd(source);
    expect((await service.endOf(id)).report).toMatchObject({ outcome: "failed", runsOn: source });
    await expectRunsOnceOn(lab, source, "vm1");
    expect(await moved("vm1", target)).toMatchObject({ outcome: "completed", runsOn: target });
  });

  test("migrates a VM from its current host if virsh has migrated the VM while the request waited", async () => {
    const { target, guests } = await quietest();
    const [first = "", second = "", third = ""] = guests;
    const blockers = [await service.request(first, target, slowRate), await service.request(second, target, slowRate)];
    const id = await service.request(third, target);
    expect((await service.move(id)).waitsFor).toMatchObject([{ kind: "host-in", subject: target }]);
    const { source } = (await service.move(id)).request;
    const by = hostsOf(lab).find((host) => host !== source && host !== target) ?? "";
    const byHost = lab.inventory().hosts.find((host) => host.name === by);
    const path = ["--live", "--p2p", third, byHost?.peerUri ?? "", `tcp://${byHost?.migration?.address ?? ""}`];
    await virsh(lab, source, "migrate", ...path);
    for (const blocker of blockers) await cancelled(blocker);
    expect(await service.endOf(id)).toMatchObject({ report: { outcome: "completed", source: by, runsOn: target } });
    await expectRunsOnceOn(lab, target, third);
    await Promise.all(blockers.map(async (blocker) => await service.endOf(blocker)));
  });

  test("runs migrations between other hosts while one libvirtd hangs", async () => {
    const { target: silent, guests } = await quietest();
    const [first = "", second = ""] = guests;
    const [source, ...others] = await placesFor(lab, second);
    const target = [...others, "h4"].find((host) => host !== silent && host !== source) ?? "";
    const hung = lab.libvirtdPid(silent) ?? Number.NaN;
    process.kill(hung, "SIGSTOP");
    let toSilent: MoveId;
    try {
      toSilent = await service.request(first, silent);
      expect(await moved(second, target)).toMatchObject({ outcome: "completed", runsOn: target });
      const { report } = await service.endOf(toSilent);
      expect(report).toMatchObject({ outcome: "refused", failure: { message: expect.stringMatching(/\S/) as string } });
      await until(async () => {
        const { reach } = await service.client.call("hosts.show", service.host(silent), service.asked());
        return reach.kind === "unreachable" && /\S/.test(reach.why);
      });
    } finally {
      process.kill(hung, "SIGCONT");
    }
    await service.saw((event) => event.kind === "host-reach" && event.host === silent && event.reach.kind === "up");
    expect(await moved(first, silent)).toMatchObject({ outcome: "completed", runsOn: silent });
    await expectRunsOnceOn(lab, silent, first);
  });

  test("adds a host by its URI only if the host answers, and can remove the host again", async () => {
    const [first, second] = lab.inventory().hosts;
    if (first === undefined || second === undefined) throw new Error("the lab has too few hosts");
    const inventory = fileOf("one-host.json", JSON.stringify({ hosts: [first] }));
    const spec = { state: join(folder, "adding"), args: ["--inventory", inventory] };
    let adding = await startService(spec);
    try {
      const add = async (uri: string) =>
        await adding.client.call("hosts.add", { body: { uri, name: second.name } }, adding.asked());
      const names = async () =>
        (await adding.client.call("hosts.list", {}, adding.asked())).items.map((host) => host.name);
      for (const nowhere of [`qemu+unix:///system?socket=${folder}/none`, "qemu+tcp://127.0.0.1:1/system"]) {
        await expect(add(nowhere)).rejects.toMatchObject({ code: "host.unreachable" });
        expect(await names()).toEqual([first.name]);
      }
      expect(await add(second.uri)).toMatchObject({ name: second.name, reach: { kind: "up" } });
      await adding.killed();
      adding = await startService(spec);
      expect(await names()).toEqual([first.name, second.name]);
      await expect(add(second.uri)).rejects.toMatchObject({ code: "host.exists" });
      const remove = async (host: string) =>
        await adding.client.call("hosts.remove", adding.host(host), adding.asked());
      await expect(remove(first.name)).rejects.toMatchObject({ code: "host.declared" });
      await remove(second.name);
      expect(await names()).toEqual([first.name]);
      expect(adding.events).toContainEqual(
        expect.objectContaining({ kind: "host", host: second.name, change: "removed" }),
      );
    } finally {
      await adding.stopped();
    }
  });

  test("evacuates a host for maintenance, after a pause of automation and over a crash of the service", async () => {
    const [host] = await placesFor(lab, "vm1");
    if ((await guestsOn(host)).length < 2) await moved("vm2", host);
    const guests = await guestsOn(host);
    const plan = await maintain("preview", host);
    expect(plan).toMatchObject({ plan: { host, blocked: [] } });
    expect(
      "plan" in plan
        ? plan.plan.waves
            .flat()
            .map((move) => move.name)
            .toSorted()
        : [],
    ).toEqual(guests);
    const pause = { body: { reason: "the switch is being replaced" } };
    await service.client.call("automation.pause", pause, service.asked());
    expect(await maintain("enter", host)).toMatchObject({ evacuation: { state: "running" } });
    await until(async () => (await evacuating(host)).length === guests.length);
    for (const move of await evacuating(host))
      expect(move).toMatchObject({
        state: { phase: "queued" },
        waitsFor: [{ kind: "paused", message: expect.stringContaining("the switch is being replaced") as string }],
      });
    await expect(service.request("vm3", host)).rejects.toMatchObject({ code: "host.in-maintenance" });
    await service.client.call("automation.resume", {}, service.asked());
    await service.saw((event) => event.kind === "move" && event.source === host && event.phase === "copying");
    await service.killed();
    service = await start();
    await until(async () => (await evacuationOf(host))?.state !== "running");
    expect(await evacuationOf(host)).toMatchObject({ state: "done" });
    expect(await guestsOn(host)).toEqual([]);
    for (const vm of guests) await expectRunsOnceOn(lab, (await placesFor(lab, vm))[0], vm);
    await expect(service.request("vm1", host)).rejects.toMatchObject({ code: "host.in-maintenance" });
    expect(await maintain("exit", host)).toMatchObject({ host: { maintenance: "no" } });
    expect(await moved("vm1", host)).toMatchObject({ outcome: "completed", runsOn: host });
  });

  test("reports an evacuation as stuck if a VM cannot leave, with the reason and the fix", async () => {
    const { target: host } = await quietest();
    const cd = "/var/lib/libvirt/only-here.iso";
    const [file = "", ...place] = lab.hostCommand(host);
    await run(file, [...place, "truncate", "--size=1M", cd]);
    await virsh(lab, host, "create", fileOf("bound.xml", smallGuestXml(lab, { name: "bound", cd })));
    await service.saw((event) => event.kind === "vm" && event.vmName === "bound" && event.change === "appeared");
    const preview = await maintain("preview", host);
    const blocked = "plan" in preview ? preview.plan.blocked : [];
    expect(blocked).toMatchObject([{ name: "bound", why: expect.stringMatching(/\S/) as string }]);
    const checks = blocked.flatMap(({ candidates }) => candidates.flatMap((candidate) => candidate.checks));
    expect(checks.find((check) => check.rule === "host-local-backing")?.fix).toMatch(/\S/);
    await maintain("enter", host);
    await until(async () => (await evacuationOf(host))?.state !== "running");
    const stuck = await evacuationOf(host);
    expect(stuck?.state).toBe("stuck");
    const bound = stuck?.vms.find((vm) => vm.name === "bound");
    expect(bound?.why).toContain(cd);
    expect(bound?.options?.map(({ kind }) => kind)).toContain("fix");
    await maintain("exit", host);
  });

  test("refuses migrations while its disk is full, and accepts them again when there is space", async () => {
    await service.stopped();
    const small = join(folder, "small");
    mkdirSync(small);
    const mount = ["unshare", "-m", "sh", "-c", 'mount -t tmpfs -o size=32m tmpfs "$0" && exec "$@"', small];
    const cramped = await startService({ state: small, args: ["--lab", name], through: mount });
    const ballast = join(`/proc/${cramped.pid}/root`, small, "ballast");
    try {
      const [, target] = await placesFor(lab, "vm5");
      expect(() => writeFileSync(ballast, Buffer.alloc(64 * 1024 * 1024))).toThrow(/ENOSPC/);
      await until(async () => (await fetch(new URL("/ready", cramped.url))).status === 503);
      await expect(cramped.request("vm5", target)).rejects.toMatchObject({ code: "store.failed" });
      const { hosts } = await cramped.client.call("snapshot.show", {}, cramped.asked());
      expect(hosts.every(({ reach, maintenance }) => reach.kind === "up" && maintenance === "no")).toBe(true);
      expect((await cramped.client.call("moves.list", {}, cramped.asked())).items).toEqual([]);
      rmSync(ballast);
      await until(async () => (await fetch(new URL("/ready", cramped.url))).ok);
      const end = await cramped.endOf(await cramped.request("vm5", target));
      expect(end.report).toMatchObject({ outcome: "completed", runsOn: target });
      expect(await cramped.stopped()).toBe(0);
    } finally {
      if (!cramped.isOver) await cramped.killed();
    }
  });
});

const start = async (): Promise<RunningService> => await startService({ state, args: ["--lab", name] });

async function moved(vm: string, target: string) {
  return (await service.endOf(await service.request(vm, target))).report;
}

async function guestsOn(host: string): Promise<readonly string[]> {
  const listed = (await virsh(lab, host, "list", "--name")).split("\n");
  return vms.filter((vm) => listed.includes(vm));
}

/** The host with the fewest VMs, and the VMs of the others. */
async function quietest(): Promise<{ readonly target: string; readonly guests: readonly string[] }> {
  const crowds = await Promise.all(hostsOf(lab).map(async (host) => ({ host, guests: await guestsOn(host) })));
  const [least] = crowds.toSorted((left, right) => left.guests.length - right.guests.length);
  return { target: least?.host ?? "", guests: vms.filter((vm) => least?.guests.includes(vm) !== true) };
}

async function maintain(action: "preview" | "enter" | "exit", host: string) {
  return await service.client.call("maintenance.change", { ...service.host(host), body: { action } }, service.asked());
}

async function evacuationOf(host: string) {
  return (await service.client.call("maintenance.show", service.host(host), service.asked())).evacuation;
}

async function evacuating(host: string) {
  const query = { host: hostName(host), isOver: false };
  const { items } = await service.client.call("moves.list", { query }, service.asked());
  return items.filter((move) => move.request.asked.origin === "evacuation");
}

async function cancelled(id: MoveId | undefined): Promise<void> {
  if (id === undefined) return;
  try {
    await service.client.call("moves.cancel", { params: { id } }, service.asked());
  } catch (error) {
    // The migration may have ended, or may be past its switch-over.
    if (!(error instanceof TrunklineError) || error.code !== "move.too-late") throw error;
  }
}

/** @returns the kinds of reasons for which migrations waited. A queued migration without a reason is about to start. */
async function reasonsUntilOver(): Promise<ReadonlySet<string>> {
  const kinds = new Set<string>();
  const query = { isOver: false, limit: 100 } as const;
  for (;;) {
    const { items } = await service.client.call("moves.list", { query }, service.asked());
    if (items.length === 0) return kinds;
    const queued = items.filter((move) => move.state.phase === "queued");
    for (const { kind } of queued.flatMap((move) => move.waitsFor)) kinds.add(kind);
    expect(queued.filter((move) => move.waitsFor.length === 0).length).toBeLessThanOrEqual(vms.length);
    await sleep(300);
  }
}

const recorded = async (): Promise<readonly MoveHistory[]> => await readHistories(state);

/** libvirt must not start more copies than the journal contains. A migration that is cancelled early starts none. */
function expectNothingTwice(histories: readonly MoveHistory[]): void {
  const prepared = preparedCopies(histories);
  const started = [...countsOf(observer?.started ?? [])];
  expect(started).not.toEqual([]);
  expect(started.filter(([copy, times]) => times > (prepared.get(copy) ?? 0))).toEqual([]);
}

async function expectTruth(vm: string, host: string, ids: readonly MoveId[]): Promise<void> {
  const histories = (await recorded()).filter(({ request }) => ids.includes(request.id));
  expect(recordedPlaces(histories).get(vm)).toBe(host);
  expectNothingTwice(histories);
  await expectRunsOnceOn(lab, host, vm);
}

async function expectWhole(places: ReadonlyMap<string, string>): Promise<void> {
  await Promise.all([...places].map(async ([vm, host]) => await expectRunsOnceOn(lab, host, vm)));
}

const isBlocking = (check: { readonly severity: string }): boolean => check.severity === "block";

function fileOf(file: string, content: string): string {
  writeFileSync(join(folder, file), content);
  return join(folder, file);
}
