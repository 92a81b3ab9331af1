/**
 * Four real hosts with two VMs each. Both VMs of one host become busy. The service migrates one of them by itself, no
 * session is lost, and further migrations end soon.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { Batch } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { expectRunsOnceOn, until } from "./testing/faults.fixture.ts";
import { placesFor } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";
import { Session } from "./testing/session.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `balance${process.pid}`;
const topology = fileURLToPath(new URL("testing/four-hosts-eight-vms.yaml", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "tl-balance-"));
const state = join(folder, "state");
const config = join(folder, "config.json");
const [intervalMs, watchMs] = [2_000, 15_000];
/** With the default threshold, the result would depend on the other load of this machine. */
const threshold = 4;
/** High CPU use that changes few pages, so that there is little memory to copy. */
const highLoad = { bufferMiB: 4, workingSetMiB: 2, rateMiBps: 3_000 } as const;
const busy = ["vm1", "vm2"] as const;

let lab: Lab;
let service: RunningService;

const batches = async (): Promise<readonly Batch[]> =>
  (await service.client.call("batches.list", { query: {} }, service.asked())).items;
const steps = (made: readonly Batch[]) => made.flatMap((batch) => batch.steps);

describe.skipIf(!isRoot)("full automation", () => {
  beforeAll(async () => {
    await labUp({ name, topology });
    lab = openLab(name);
    writeFileSync(config, JSON.stringify({ balance: { automation: "full", threshold, intervalMs, watchMs } }));
    service = await startService({ state, args: ["--lab", name, "--config", config] });
  });

  afterAll(async () => {
    await service.stopped();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test("starts no migrations while all VMs get enough CPU time", async () => {
    await sleep(2 * watchMs);
    expect(await batches()).toEqual([]);
  });

  test("starts exactly the migrations in the preview of a must rule, and then no others", async () => {
    const rule = { name: "pair-apart", kind: "apart", level: "must", vms: ["vm3", "vm4"], hosts: [] } as const;
    const answer = await service.client.call(
      "rules.add",
      { body: { ...rule, vms: [...rule.vms], hosts: [], dryRun: true } },
      service.asked(),
    );
    if (!("plan" in answer)) throw new TypeError("a preview has a plan");
    const previewed = answer.plan.moves.map(({ vm, target, mends }) => `${vm} ${target} ${mends.join()}`);
    expect(previewed).toEqual([expect.stringMatching(/ h[134] pair-apart$/)]);
    await service.client.call("rules.add", { body: { ...rule, vms: [...rule.vms], hosts: [] } }, service.asked());
    await until(
      async () => (await batches()).length > 0 && (await batches()).every(({ state }) => state !== "running"),
    );
    await sleep(2 * watchMs);
    expect(steps(await batches()).map(({ vm, target, state: end }) => `${vm} ${target} ${end}`)).toEqual(
      answer.plan.moves.map(({ vm, target }) => `${vm} ${target} moved`),
    );
    const { items } = await service.client.call("rules.list", {}, service.asked());
    expect(items.map(({ state: ruleState }) => ruleState)).toEqual(["kept"]);
    for (const vm of rule.vms) await expectRunsOnceOn(lab, (await placesFor(lab, vm))[0], vm);
  });

  test("relieves an overloaded host without losing a session, and then stops", async () => {
    const earlier = new Set((await batches()).map(({ id }) => id));
    const sessions = busy.map((vm) => new Session(lab, vm));
    for (const session of sessions) await session.echoed();
    await Promise.all(busy.map(async (vm) => await lab.loadGuest(vm, highLoad)));
    const made = async (): Promise<readonly Batch[]> => (await batches()).filter(({ id }) => !earlier.has(id));
    await until(async () => (await made()).length > 0);
    await until(async () => (await made()).every((batch) => batch.state !== "running"));
    const [[one], [other]] = await Promise.all([placesFor(lab, "vm1"), placesFor(lab, "vm2")]);
    expect(one).not.toBe(other);
    for (const session of sessions) await session.echoed();
    for (const session of sessions) session.close();

    // A few further migrations may follow.
    const quietMs = 3 * watchMs;
    let before = -1;
    for (let rounds = 0; rounds < 5 && steps(await made()).length !== before; rounds += 1) {
      before = steps(await made()).length;
      await sleep(quietMs);
    }
    const all = await made();
    expect(steps(all)).toHaveLength(before);
    expect(before).toBeLessThanOrEqual(4);
    expect(new Set(all.map(({ origin, requestedBy }) => `${origin} ${requestedBy}`))).toEqual(new Set(["drs drs"]));
    for (const vm of ["vm1", "vm2", "vm3"]) await expectRunsOnceOn(lab, (await placesFor(lab, vm))[0], vm);
  });
});
