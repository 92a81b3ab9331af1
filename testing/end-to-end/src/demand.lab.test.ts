/** The service moves VMs that wait for processors, VMs that will soon be busy, and VMs that have lost their network. */
import { execFile, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { realWorld, systemClock } from "@trunkline/adapters";
import type { InputOf } from "@trunkline/api";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName, loadGrains, vmId } from "@trunkline/model";
import type { VmId } from "@trunkline/model";
import { openStore } from "@trunkline/store";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { expectRunsOnceOn, livingGuest, stateOn, until } from "./testing/faults.fixture.ts";
import { placesFor, virsh } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";
import { Session } from "./testing/session.fixture.ts";

const isRoot = process.getuid?.() === 0;
const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), "tl-demand-"));
const balance = { automation: "full", intervalMs: 2_000, watchMs: 15_000 } as const;
/** High CPU use that changes few pages, so that there is little memory to copy. */
const highLoad = { bufferMiB: 4, workingSetMiB: 2, rateMiBps: 30_000 } as const;
const [hourMs, dayMs] = [3_600_000, 86_400_000];

let lab: Lab;
let service: RunningService | undefined;

afterEach(async () => {
  await service?.stopped();
  service = undefined;
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

function useLab(name: string, topology: string): void {
  beforeAll(async () => {
    await labUp({ name, topology });
    lab = openLab(name);
  });
  afterAll(async () => {
    await labDown({ name });
  });
}

describe.skipIf(!isRoot)("the balance", () => {
  useLab(`demand${process.pid}`, fileURLToPath(new URL("testing/four-hosts-eight-vms.yaml", import.meta.url)));

  test("can read how long a guest has waited for its disk", async () => {
    const world = realWorld(lab.inventory());
    onTestFinished(async () => await world.close());
    const vm = await idOf("h4", "vm7");
    const read = async () => await world.hypervisor(hostName("h4")).diskWaits?.(vm, AbortSignal.timeout(60_000));
    const before = await read();
    await livingGuest(lab, "vm7");
    const after = await read();
    expect(after?.requests).toBeGreaterThan(before?.requests ?? Infinity);
    expect(after?.waitedNs).toBeGreaterThan(before?.waitedNs ?? Infinity);
  });

  test("migrates an idle VM before the peak that it had on the last days", async () => {
    const vms = ["vm5", "vm6"];
    await storeDailyPeak("peak", await Promise.all(vms.map(async (vm) => await idOf("h3", vm))));
    const started = await serve("peak", { balance });
    await keepInPlace(started, vms);
    const [first] = await finishedSteps(started);
    expect(first?.reason).toMatch(/^CPU demand on h3 will soon be \d+ %/);
    expect(await hostsOf(vms)).toHaveLength(2);
    for (const vm of vms) await expectRunsOnceOn(lab, (await placesFor(lab, vm))[0], vm);
  });

  test("relieves a host whose VMs wait for its processor, although they use less of it than others", async () => {
    const [starved, other] = [["vm1", "vm2"], "vm3"] as const;
    const [[home], [otherHome]] = await Promise.all([placesFor(lab, "vm1"), placesFor(lab, other)]);
    expect(await hostsOf(starved)).toEqual([home]);
    for (const vm of starved) await pin(home, vm, 0);
    await pin(otherHome, other, 1);
    await raisePriority(otherHome, other);
    await Promise.all([...starved, other].map(async (vm) => await lab.loadGuest(vm, highLoad)));
    occupyFirstProcessor();
    const session = new Session(lab, "vm1");
    onTestFinished(() => session.close());
    const started = await serve("starved", { balance });
    await keepInPlace(started, starved);

    const observed = async () => (await started.client.call("snapshot.show", { query: {} }, started.asked())).vms;
    await until(async () => (await observed()).every(({ cpuUsedRatio }) => cpuUsedRatio !== null));
    const vms = await observed();
    const sum = (host: string, figure: "cpuUsedRatio" | "cpuWaitRatio"): number =>
      vms.reduce((total, vm) => total + (vm.host === host ? (vm[figure] ?? 0) : 0), 0);
    const percent = (...of: Parameters<typeof sum>): string => `${Math.round(100 * sum(...of))} %`;
    process.stdout.write(
      `${home} uses ${percent(home, "cpuUsedRatio")} and waits ${percent(home, "cpuWaitRatio")}; ${otherHome} uses ${percent(otherHome, "cpuUsedRatio")}\n`,
    );
    expect(sum(home, "cpuUsedRatio")).toBeLessThan(sum(otherHome, "cpuUsedRatio"));

    const [first] = await finishedSteps(started);
    expect(first?.reason).toMatch(new RegExp(`^CPU demand on ${home} is [12]\\d\\d %`));
    expect(await hostsOf(starved)).toHaveLength(2);
    await session.echoed();
  });
});

describe.skipIf(!isRoot)("a host whose VM network has no link", () => {
  useLab(`cutoff${process.pid}`, "linux-hosts");

  test("is emptied, and accepts no VMs", async () => {
    const vms = ["app1", "app2"];
    const started = await serve("cut-off", {});
    const session = new Session(lab, "app1");
    onTestFinished(() => session.close());
    await session.echoed();
    const beganMs = performance.now();
    await lab.linkDown("sw", "kvm1-vm");
    for (const vm of vms) await until(async () => /^(none|shut off)/.test(await stateOn(lab, "kvm1", vm)));
    process.stdout.write(`kvm1 is empty after ${Math.round((performance.now() - beganMs) / 1_000)} s\n`);
    await session.echoed();
    for (const vm of vms) await livingGuest(lab, vm);
    await expect(started.request("app1", "kvm1")).rejects.toThrow(/br-vm/);
  });
});

async function serve(name: string, settings: object): Promise<RunningService> {
  const config = join(folder, `${name}.json`);
  writeFileSync(config, JSON.stringify(settings));
  service = await startService({ state: join(folder, name), args: ["--lab", lab.name, "--config", config] });
  return service;
}

/** Lets only these VMs move, because the load of the others depends on what else this machine does. */
async function keepInPlace(started: RunningService, except: readonly string[]): Promise<void> {
  const vms = lab.plan.vms.map(({ name }) => name).filter((name) => !except.includes(name));
  const body = { name: "others", kind: "stay", level: "must", vms, hosts: [] } satisfies InputOf<"rules.add">["body"];
  await started.client.call("rules.add", { body }, started.asked());
}

/** Waits for the first batch of the balance. */
async function finishedSteps(started: RunningService) {
  const oldest = async () => (await started.client.call("batches.list", { query: {} }, started.asked())).items.at(-1);
  await until(async () => ((await oldest())?.state ?? "running") !== "running");
  return (await oldest())?.steps ?? [];
}

const idOf = async (host: string, vm: string): Promise<VmId> => vmId(await virsh(lab, host, "domuuid", vm));

const hostsOf = async (vms: readonly string[]): Promise<readonly string[]> => [
  ...new Set(await Promise.all(vms.map(async (vm) => (await placesFor(lab, vm))[0]))),
];

/** Stores six days on which the VMs were busy for four hours, from 45 minutes after the present time of day. */
async function storeDailyPeak(name: string, vms: readonly VmId[]): Promise<void> {
  mkdirSync(join(folder, name));
  const store = await openStore({ path: join(folder, name, "journal.db"), clock: systemClock });
  const { slotMs } = loadGrains.day;
  const nowMs = Math.floor(Date.now() / slotMs) * slotMs;
  for (let passedMs = 0; passedMs < 6 * dayMs; passedMs += slotMs) {
    const hours = (passedMs % dayMs) / hourMs;
    const load = { cpuRatio: hours >= 0.75 && hours < 4.75 ? 0.9 : 0.1, memoryRatio: 1, rxBps: 0, txBps: 0 };
    const averages = vms.map((vm) => ({ of: { vm }, ...load }));
    await store.loads.add(nowMs - 6 * dayMs + passedMs, averages);
  }
  await store.close();
}

async function pin(host: string, vm: string, processor: number): Promise<void> {
  for (const pid of await lab.qemuPids(host, vm))
    await run("taskset", ["--all-tasks", "--cpu-list", "--pid", String(processor), String(pid)]);
}

/** Other work on this machine must not starve the VM that the test compares with. */
async function raisePriority(host: string, vm: string): Promise<void> {
  const nice = -10;
  for (const pid of await lab.qemuPids(host, vm)) {
    await run("renice", ["--priority", String(nice), "--pgrp", await processGroupOf(pid)]);
    if (existsSync(`/proc/${pid}/autogroup`)) writeFileSync(`/proc/${pid}/autogroup`, String(nice));
  }
}

const processGroupOf = async (pid: number): Promise<string> =>
  (await run("ps", ["-o", "pgid=", "-p", String(pid)])).stdout.trim();

/** Each loop has its own session, because Linux may divide processor time by session (sched(7), autogroup). */
function occupyFirstProcessor(): void {
  const loop = ["--cpu-list", "0", "timeout", "240", "sh", "-c", "while :; do :; done"];
  for (let count = 0; count < 6; count += 1) {
    const child = spawn("taskset", loop, { stdio: "ignore", detached: true });
    onTestFinished(() => void child.kill());
  }
}
