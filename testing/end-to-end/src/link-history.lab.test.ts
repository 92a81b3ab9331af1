/**
 * Compares the charts of a limited link with the lab's own counters, lets Prometheus scrape the controller, and applies
 * the commands of `network sprawl`. The tests build on each other.
 */
import { execFile, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { SprawlReport } from "@trunkline/fabric";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { peakPointOf, totalBpsOf } from "@trunkline/model";
import type { LinkPoint, RankedLink } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { opsFolder, startPrometheus } from "./testing/prometheus.fixture.ts";
import type { Prometheus } from "./testing/prometheus.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const name = `links${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-links-"));
const run = promisify(execFile);
const patiently = { timeout: 300_000, interval: 2_000 };
const otherBps = 30e6;

let lab: Lab;
let service: RunningService;
/** The lab has no package updates, so a simulated cluster supplies these metrics. */
let simulated: RunningService;
let prometheus: Prometheus;

describe.skipIf(process.getuid?.() !== 0)("a limited link with other traffic", { timeout: 900_000 }, () => {
  beforeAll(async () => {
    await labUp({ name, topology: join(import.meta.dirname, "testing/limited-uplink.yaml") });
    lab = openLab(name);
    describeDevices("no");
    const inventory = join(folder, "inventory.yaml");
    writeFileSync(inventory, `${readFileSync(join(lab.plan.folder, "inventory.yaml"), "utf8")}fabric: fabric.yaml\n`);
    const config = join(folder, "trunkline.yaml");
    writeFileSync(config, "balance: { intervalMs: 5000, watchMs: 10000 }\nfailover: { automation: automatic }\n");
    service = await startService({ state: join(folder, "lab"), args: ["--inventory", inventory, "--config", config] });
    simulated = await startService({ state: join(folder, "simulated"), args: ["--simulated"] });
    const targets = await Promise.all([service, simulated].map(targetOf));
    prometheus = await startPrometheus(join(folder, "prometheus"), targets);
    await simulated.client.call("updates.create", { body: { hosts: ["edsger"] } }, simulated.asked());
  }, 900_000);

  afterAll(async () => {
    await prometheus?.[Symbol.asyncDispose]();
    await Promise.all([service?.stopped(), simulated?.stopped()]);
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  }, 300_000);

  test("both parts of a migration's chart are within 10 % of the counters, and the month keeps the peak", async () => {
    await sendOtherTraffic();
    const history = async () =>
      await service.client.call("fabric.history", { query: { port: "h1/up0" } }, service.asked());
    await expect
      .poll(async () => (await history()).items.at(-1)?.forwardBps, patiently)
      .toBeGreaterThan(0.9 * otherBps);
    const counters = recordCounters();
    await sleep(5_000);
    const id = await service.request("vm1", "h2");
    expect((await service.endOf(id)).report?.outcome).toBe("completed");
    const endedMs = Date.now();
    await expect
      .poll(async () => Date.parse((await history()).items.at(-1)?.at ?? ""), patiently)
      .toBeGreaterThan(endedMs + 4_000);
    const countedIn = await counters.stop();

    const { items } = await service.client.call("fabric.curves", { query: { task: `move:${id}` } }, service.asked());
    const points =
      items.find(({ from }) => from === "h1")?.points.filter(({ migrationsBps }) => migrationsBps > 0) ?? [];
    const bitsOf = (bps: (point: LinkPoint) => number): number =>
      points.reduce((sum, point) => sum + (bps(point) * (point.toMs - point.fromMs)) / 1_000, 0);
    const peak = peakPointOf(points);
    const ratios = {
      migrations: bitsOf((point) => point.migrationsBps) / bitsOf((point) => countedIn(point).migrationsBps),
      other: bitsOf((point) => point.otherBps ?? Number.NaN) / bitsOf((point) => countedIn(point).otherBps ?? 0),
    };
    console.info("Mbit/s of migration (counted) and other traffic (counted):");
    console.info(points.map((point) => pointText(point, countedIn(point))).join("\n"), ratios);
    for (const ratio of Object.values(ratios)) expect(Math.abs(ratio - 1)).toBeLessThan(0.1);

    const [month] = (await trunkline<{ items: readonly RankedLink[] }>("network", "history", "--span", "month")).items;
    expect(month?.port).toBe("h1/up0");
    // The store rounds to kbit/s. The migration has filled the link, and nothing can exceed its 100 Mbit/s.
    expect(month?.peakBps).toBeGreaterThan(Math.max(90e6, (peak ? totalBpsOf(peak) : Infinity) - 1_000));
    expect(month?.peakBps).toBeLessThan(110e6);
  });

  test("the history of a VM has its hosts, its migration, its CPU wait and its disk latency", async () => {
    const slots = async () =>
      (await service.client.call("vms.history", { params: { id: "vm1" } }, service.asked())).items.slice(-2);
    await expect
      .poll(async () => (await slots()).some(({ peak }) => (peak?.diskLatencyMs ?? 0) > 0), patiently)
      .toBe(true);
    const found = await slots();
    expect(found.some(({ cpuWaitRatio }) => typeof cpuWaitRatio === "number")).toBe(true);
    expect([...new Set(found.flatMap(({ hosts }) => hosts))]).toEqual(["h1", "h2"]);
    expect(found.flatMap(({ tasks }) => tasks)).toContainEqual(expect.objectContaining({ taskKind: "move" }));
  });

  test("promtool accepts the metrics and the rules", async () => {
    const input = await service.client.call("service.metrics", {}, service.asked());
    const rules = join(opsFolder, "prometheus-rules.yaml");
    for (const words of [["metrics"], ["rules", "--lint-fatal", rules]])
      expect(spawnSync("promtool", ["check", ...words], { input, encoding: "utf8" })).toMatchObject({
        status: 0,
        stderr: "",
      });
  });

  test("removing a VLAN fires an alert that names it and the host", async () => {
    const firing = async () =>
      (await prometheus.query(`ALERTS{alertname="TrunklineNetworkMissing",alertstate="firing",host=~"h[12]"}`)).map(
        ({ metric }) => metric,
      );
    expect(await firing()).toEqual([]);
    await vsctl("sw1", "remove", "port", "p-h2", "trunks", "10");
    onTestFinished(async () => void (await vsctl("sw1", "add", "port", "p-h2", "trunks", "10")));
    await expect
      .poll(firing, patiently)
      .toContainEqual(expect.objectContaining({ host: "h2", network: expect.stringContaining("10") }));
  });

  test("every query of the dashboard returns data", async () => {
    const { panels } = JSON.parse(readFileSync(join(opsFolder, "grafana/trunkline.json"), "utf8")) as {
      readonly panels: readonly { readonly targets?: readonly { readonly expr: string }[] }[];
    };
    const variables: Readonly<Record<string, string>> = {
      instance: ".*",
      link: "h1/up0--sw1/p-h1",
      from: "h1",
      vm: "vm1",
      __range: "7d",
      __interval: "1m",
      __rate_interval: "1m",
    };
    let empty = panels.flatMap(({ targets = [] }) =>
      targets.map(({ expr }) => expr.replaceAll(/\$(\w+)/g, (text, key: string) => variables[key] ?? text)),
    );
    expect(empty.length).toBeGreaterThan(60);
    const askAgain = async (): Promise<readonly string[]> => {
      const answers = await Promise.all(empty.map(async (query) => await prometheus.query(query)));
      return (empty = empty.filter((_, index) => answers[index]?.length === 0));
    };
    await expect.poll(askAgain, patiently).toEqual([]);
  });

  test("the commands of network sprawl leave the matrix and the failover verdicts as they were", async () => {
    // The next start of vm1 needs VLAN 41, and that of the stopped vm2 needs VLAN 40. Nothing needs 50 to 52.
    const trunks = [
      ["h1", "up0"],
      ["h2", "up0"],
      ["sw1", "p-h1"],
      ["sw1", "p-h2"],
    ] as const;
    for (const [device, port] of trunks) await vsctl(device, "set", "port", port, "trunks=5,10,20,30,40,41,50,51,52");
    await Promise.all([defineWithVlan("h1", "vm2", 40), defineWithVlan("h2", "vm1", 41)]);
    await trunkline("vm", "power-off", "vm2");
    const sprawl = async () =>
      await trunkline<SprawlReport & { readonly commands: readonly string[] }>("network", "sprawl");
    const unused = async () => (await sprawl()).ports.map(({ unusedVlans }) => unusedVlans);
    await expect.poll(unused, patiently).toEqual(trunks.map(() => "50-52"));
    expect((await sprawl()).commands).toEqual([]);

    describeDevices("yes");
    await expect
      .poll(async () => (await sprawl()).ports.map(({ doubt }) => doubt), patiently)
      .toEqual(trunks.map(() => undefined));
    const good = { "failover-capacity": "good", "failover-protection": "good" };
    await expect
      .poll(state, patiently)
      .toMatchObject({ verdicts: good, cells: expect.not.stringMatching(/missing|unknown/) });
    const [before, { commands }] = [await state(), await sprawl()];
    console.info(
      (await new RunningCommand(["network", "sprawl", "--state", join(folder, "lab")]).ended).stdout,
      before,
    );
    await run("sh", ["-e", "-c", commands.join("\n")]);
    for (const [device, port] of trunks)
      expect(await vsctl(device, "get", "port", port, "trunks")).toBe("[5, 10, 20, 30, 40, 41]");
    expect(await state()).toEqual(before);
    await trunkline("vm", "start", "vm2");
  });
});

/** The document names no segment, so only the ports of the hosts show that management and storage are in use. */
function describeDevices(complete: "yes" | "no"): void {
  const devices = [
    ["h1", "host"],
    ["h2", "host"],
    ["sw1", "switch"],
  ].map(([device, kind]) => `  - { name: ${device}, kind: ${kind}, complete: ${complete} }\n`);
  writeFileSync(join(folder, "fabric.yaml"), `devices:\n${devices.join("")}`);
}

async function targetOf(controller: RunningService): Promise<{ readonly url: string; readonly token: string }> {
  const body = { name: "prometheus", role: "viewer" } as const;
  const { secret } = await controller.client.call("tokens.add", { body }, controller.asked());
  return { url: controller.url, token: secret };
}

async function trunkline<Answer>(...words: readonly string[]): Promise<Answer> {
  const { json, exitCode } = await new RunningCommand([...words, "--json", "--state", join(folder, "lab")]).ended;
  expect({ exitCode, json }).toMatchObject({ exitCode: 0 });
  return json as Answer;
}

/** Tests the networks with packets first. */
async function state() {
  const { matrix } = await service.client.call("fabric.test", {}, service.asked());
  await service.client.call("failover.status", {}, service.asked());
  const { verdicts = [] } = await service.client.call("alarms.list", {}, service.asked());
  return {
    cells: matrix?.networks
      .map(({ label, cells }) => `${label}: ${cells.map((cell) => cell.state).join(" ")}`)
      .join("; "),
    verdicts: Object.fromEntries(verdicts.map((verdict) => [verdict.subject, verdict.state])),
  };
}

async function vsctl(device: string, ...words: readonly string[]): Promise<string> {
  const bridge = lab.plan.bridges.find(({ node }) => node.name === device);
  return (
    await run("ovs-vsctl", [`--db=unix:${bridge?.databaseSocket ?? ""}`, "--timeout=20", ...words])
  ).stdout.trim();
}

async function defineWithVlan(host: string, vm: string, vlan: number): Promise<void> {
  const uri =
    (await service.client.call("hosts.list", {}, service.asked())).items.find((one) => one.name === host)?.uri ?? "";
  const { stdout: xml } = await run("virsh", ["-c", uri, "dumpxml", "--inactive", vm]);
  const file = join(folder, `${vm}.xml`);
  writeFileSync(file, xml.replace("<tag id='10'/>", `<tag id='${vlan}'/>`));
  await run("virsh", ["-c", uri, "define", file]);
}

/** Sends from h1 to the SAN until the test ends. */
async function sendOtherTraffic(): Promise<void> {
  const { node, address = "" } = lab.plan.san ?? {};
  const start = ([program = "", ...words]: readonly string[]): void => {
    const child = spawn(program, words, { stdio: "ignore" });
    onTestFinished(() => void child.kill());
  };
  const iperf = ["timeout", "600", "iperf3"];
  start(["ip", "netns", "exec", node?.namespace ?? "", ...iperf, "--server", "--one-off"]);
  const listeners = async () => (await run("ip", ["netns", "exec", node?.namespace ?? "", "ss", "-tln"])).stdout;
  await expect.poll(listeners, patiently).toContain(":5201");
  start([...lab.hostCommand("h1"), ...iperf, "--client", address, "--bitrate", String(otherBps), "--time", "600"]);
}

/** Only the migration goes from the switch to h2, so the rest of what h1 sends is other traffic. */
function recordCounters(): { stop(): Promise<(span: Pick<LinkPoint, "fromMs" | "toMs">) => LinkPoint> } {
  const samples: { readonly atMs: number; readonly all: number; readonly migrations: number }[] = [];
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const recording = (async () => {
    while (!ended.signal.aborted) {
      const counters = await lab.linkCounters();
      const [source, target] = ["h1/", "h2/"].map((host) => counters.find(({ link }) => link.startsWith(host)));
      samples.push({
        atMs: Date.now(),
        all: source?.a.sent.bytes ?? Number.NaN,
        migrations: target?.a.received.bytes ?? Number.NaN,
      });
      await sleep(200);
    }
  })();
  const bytesAt = (atMs: number, kind: "all" | "migrations"): number => {
    const next = samples.findIndex((sample) => sample.atMs >= atMs);
    const [before, after] = [samples[next - 1], samples[next]];
    if (before === undefined || after === undefined) return Number.NaN;
    return before[kind] + ((after[kind] - before[kind]) * (atMs - before.atMs)) / (after.atMs - before.atMs);
  };
  return {
    stop: async () => {
      ended.abort();
      await recording;
      return ({ fromMs, toMs }) => {
        const bpsOf = (kind: "all" | "migrations"): number =>
          ((bytesAt(toMs, kind) - bytesAt(fromMs, kind)) * 8_000) / (toMs - fromMs);
        return { fromMs, toMs, migrationsBps: bpsOf("migrations"), otherBps: bpsOf("all") - bpsOf("migrations") };
      };
    },
  };
}

function pointText(chart: LinkPoint, counted: LinkPoint): string {
  const both = (key: "migrationsBps" | "otherBps"): string =>
    `${((chart[key] ?? Number.NaN) / 1e6).toFixed(1)} (${((counted[key] ?? Number.NaN) / 1e6).toFixed(1)})`;
  return `${chart.toMs - chart.fromMs} ms: ${both("migrationsBps")}, ${both("otherBps")}`;
}
