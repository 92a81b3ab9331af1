/**
 * Finds flows and gateways from `host add`, `switch add` and settings alone, and removes a trombone. The lab's own
 * counters of the link between the switches are the judge.
 */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Fabric, Finding } from "@trunkline/fabric";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { BalancePlan, LinkHistory, MoveReport, TrafficStatus, VmTraffic } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { labCommands } from "./testing/lab-commands.fixture.ts";

const name = `traffic${process.pid}`;
const trunk = "sw1/p-sw2--sw2/p-sw1";
const patiently = { timeout: 240_000, interval: 5_000 };
/** About 6 Mbit/s in each direction for two minutes. */
const talk = { kind: "udp", to: "10.83.120.51", port: 7, count: 60_000, bytes: 1_472, intervalMs: 2 } as const;

let lab: Lab;
const ended = new AbortController();
const { on, tryOn, trunkline } = labCommands(() => lab, []);

describe.skipIf(process.getuid?.() !== 0)("measured traffic without a fabric document", { timeout: 900_000 }, () => {
  beforeAll(async () => {
    await labUp({ name, topology: "linux-hosts-vrrp", hasAgents: true });
    lab = openLab(name);
    // Without a number of threads, the load of the machine would count as that of each host.
    for (const host of ["root@kvm1", "root@kvm2"]) await trunkline("host", "add", host, "--cpu-threads", "16");
    await on("adm", "trunkline", "serve", "--detach", "--port", "0");
    await trunkline("setting", "set", "balance.automation", "manual");
    void keepTalking().catch(() => undefined);
  }, 900_000);

  afterEach(async ({ task }) => {
    if (task.result?.state !== "fail") return;
    for (const line of ["switch list", "fabric show", "fabric traffic", "balance", "migration list"])
      await show(...line.split(" "));
    console.info(await on("adm", "tail", "/root/.local/state/trunkline/serve.log"));
  });

  afterAll(async () => {
    ended.abort();
    await labDown({ name });
  });

  test("finds the uplinks, the peers and the gateways before any switch is added", async () => {
    expect(await trafficOf("web1")).toMatchObject({ notMeasured: expect.stringContaining("is off"), peers: [] });
    await trunkline("setting", "set", "network.sampleIntervalMs", "10000");
    await trunkline("setting", "set", "network.measureTraffic", "true");
    await expect.poll(async () => (await trafficOf("web1")).peers[0]?.name, patiently).toBe("db1");
    expect((await trunkline<Fabric>("fabric", "show")).links).toHaveLength(8);
    expect(await routers()).toEqual(["10.83.110.2 at ", "10.83.120.2 at "]);
    expect(await show("migrate", "web1", "--to", "kvm2", "--dry-run")).toMatch(/adds .* on the uplinks of kvm2/);
  });

  test("locates the active router, and has no complaint about VMs beside it", async () => {
    for (const [at, { name: device, communityFile }] of (await lab.status()).snmp.entries()) {
      await on("adm", "sh", "-c", 'umask 077; echo "$0" > /root/community', readFileSync(communityFile, "utf8").trim());
      await trunkline("switch", "add", device, "--address", `10.83.5.${at + 2}`, "--community-file", "/root/community");
    }
    await trunkline("fabric", "site", "north", "sw1");
    await trunkline("fabric", "site", "south", "sw2");
    await expect.poll(routers, patiently).toEqual(["10.83.110.2 at sw1", "10.83.120.2 at sw1"]);
    await expect
      .poll(async () => (await trafficOf("web1")).peers[0], patiently)
      .toMatchObject({ path: ["kvm1", "sw1", "kvm1"], detour: null });
    await expect.poll(async () => (await trafficOf("web1")).explainedRatio, patiently).toBeGreaterThan(0.85);
    expect(await trombones()).toEqual([]);
    expect(await recommended()).toEqual([]);
    expect(await show("migrate", "web1", "--to", "kvm2", "--dry-run")).toMatch(/Gateway +\+.* between the sites/);
    // The hosts' cards are much faster than the link between the switches.
    const { predicted } = JSON.parse(
      await show("migrate", "web1", "--to", "kvm2", "--dry-run", "--transport", "plain", "--json"),
    ) as MoveReport;
    expect(predicted?.totalMs).toBeGreaterThan(7_000);
    await show("fabric", "traffic");
  });

  test("follows the router when it fails over and returns", async () => {
    await lab.stopGateways("sw1");
    await expect.poll(routers, patiently).toEqual(["10.83.110.3 at sw2", "10.83.120.3 at sw2"]);
    await expect
      .poll(trombones, patiently)
      .toEqual([expect.stringContaining("between db1 and web1 goes from sw1 to sw2")]);
    await expect.poll(recommended, patiently).toEqual(["db1 kvm2", "web1 kvm2"]);
    expect(await show("balance")).toMatch(/removes .* between the sites/);
    expect(await show("vm", "show", "web1")).toContain("goes from sw1 to sw2");
    expect(await show("task", "list")).toContain("Router change");
    await lab.startGateways("sw1");
    await expect.poll(routers, patiently).toEqual(["10.83.110.2 at sw1", "10.83.120.2 at sw1"]);
    await expect.poll(recommended, patiently).toEqual([]);
  });

  test("removes the trombone by automatic balancing, and records the measured effect", async () => {
    await lab.stopGateways("sw1");
    await expect.poll(recommended, patiently).toHaveLength(2);
    const beforeBps = await trunkBps();
    await expect
      .poll(async () => (await history()).items.at(-1)?.forwardBps, patiently)
      .toBeGreaterThan(0.4 * beforeBps);
    await trunkline("setting", "set", "balance.automation", "full");
    // Includes the wait for the balancer's next round.
    await expect.poll(async () => (await history()).migrations, { ...patiently, timeout: 600_000 }).toHaveLength(2);
    const afterBps = await trunkBps();
    console.info(`between the switches: ${beforeBps} bit/s before, ${afterBps} bit/s after`);
    expect(afterBps).toBeLessThan(beforeBps / 10);
    expect((await trafficOf("web1")).peers[0]?.sentBps).toBeGreaterThan(beforeBps / 10);
    expect(await trombones()).toEqual([]);
    const id = (await history()).migrations[0]?.id ?? "";
    const effect = async () =>
      (await trunkline<{ report: MoveReport }>("migration", "show", id)).report.network?.effect;
    await expect.poll(async () => (await effect())?.measuredBps, patiently).toBeLessThan(-beforeBps / 2);
    await show("migration", "show", id);
  });

  test("reports a host without tcpdump as not measured", async () => {
    // The host's files are a layer in memory.
    await on("kvm2", "mv", "/usr/bin/tcpdump", "/root/tcpdump");
    await expect.poll(async () => (await trafficOf("web1")).notMeasured, patiently).toBe("tcpdump is not installed");
    expect((await trafficOf("web1")).peers[0]?.sentBps).toBeGreaterThan(1e6);
    await on("kvm2", "mv", "/root/tcpdump", "/usr/bin/tcpdump");
    await expect.poll(async () => (await trafficOf("web1")).notMeasured, patiently).toBeNull();
  });

  test("leaves no capture on a host after the controller is killed", async () => {
    const captures = async (): Promise<boolean> =>
      (await on("kvm2", "ss", "--packet", "--processes")).includes("tcpdump");
    const pid = /pid=(\d+)/.exec(await on("adm", "ss", "--tcp", "--listening", "--processes", "src", "127.0.0.1"))?.[1];
    await expect.poll(captures, { ...patiently, interval: 500 }).toBe(true);
    await on("adm", "kill", "-KILL", pid ?? "none");
    await expect.poll(captures, patiently).toBe(false);
  });
});

async function keepTalking(): Promise<void> {
  const talking = openLab(name, { signal: ended.signal });
  for (let round = 0; round < 30 && !ended.signal.aborted; round += 1) await talking.sendFromVm("web1", talk);
}

async function show(...words: readonly string[]): Promise<string> {
  const { stdout } = await tryOn("adm", "trunkline", ...words);
  console.info(`$ trunkline ${words.join(" ")}\n${stdout}`);
  return stdout;
}

const trafficOf = async (vm: string): Promise<VmTraffic> =>
  (await trunkline<{ traffic: VmTraffic }>("vm", "show", vm)).traffic;

const history = async (): Promise<LinkHistory> => await trunkline("fabric", "history", "sw1/p-sw2");

const routers = async (): Promise<readonly string[]> =>
  (await trunkline<TrafficStatus>("fabric", "traffic")).gateways
    .map((one) => `${one.routers.join()} at ${one.devices.join()}`)
    .toSorted();

const recommended = async (): Promise<readonly string[]> =>
  (await trunkline<{ plan: BalancePlan }>("balance")).plan.moves
    .map((move) => `${move.name} ${move.target}`)
    .toSorted();

const trombones = async (): Promise<readonly string[]> =>
  (await trunkline<{ findings: readonly Finding[] }>("fabric", "check")).findings.flatMap(
    ({ rule, severity, message }) => (rule === "trombone-egress" && severity === "warn" ? [message] : []),
  );

async function trunkBps(): Promise<number> {
  const read = async () => {
    const end = (await lab.linkCounters()).find(({ link }) => link === trunk)?.a;
    return { bytes: (end?.sent.bytes ?? 0) + (end?.received.bytes ?? 0), atMs: performance.now() };
  };
  const before = await read();
  await sleep(10_000);
  const after = await read();
  return Math.round(((after.bytes - before.bytes) * 8_000) / (after.atMs - before.atMs));
}
