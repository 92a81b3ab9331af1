/**
 * A network without links in the inventory and without a fabric document. Compares the data from SNMP and LLDP with the
 * network of the lab, and the measured load of links with the traffic of iperf3. A migration uses the remaining bandwidth.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { linkId } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `found${process.pid}`;
const topology = fileURLToPath(new URL("./testing/undescribed.yaml", import.meta.url));
const state = mkdtempSync(join(tmpdir(), "tl-found-"));
/** A host measures the load of the first link. Only physical switches measure the load of the second one. */
const [uplink, trunk] = ["h1/up0--sw1/p-h1", "sw1/p-sw2--sw2/p-sw1"];
const uplinkBps = 100_000_000;
const wantedBps = 70_000_000;
/** Ratio of frame size to payload: 1448 bytes with the headers of TCP with timestamps, IPv4, Ethernet and a VLAN tag. */
const onTheCable = (1_448 + 32 + 20 + 14 + 4) / 1_448;
/** iperf3 reaches its rate within this time. */
const rampMs = 5_000;
/** Longer than the test. The traffic is stopped before this time. */
const trafficMs = 280_000;
const [listenMs, pollMs] = [500, 1_000];

let lab: Lab;
let service: RunningService;

describe.skipIf(!isRoot)("a network without a description", () => {
  beforeAll(async () => {
    await labUp({ name, topology, hasAgents: true });
    lab = openLab(name);
    for (const { name: device, address, communityFile } of (await lab.status()).snmp) {
      const login = ["--address", address, "--community-file", communityFile];
      const { exitCode, stderr } = await new RunningCommand(["switch", "add", device, ...login, "--state", state])
        .ended;
      if (exitCode !== 0) throw new Error(stderr);
    }
    service = await startService({ state, args: ["--lab", name] });
  });

  afterAll(async () => {
    try {
      await service.stopped();
    } finally {
      await labDown({ name });
      rmSync(state, { recursive: true, force: true });
    }
  });

  test("is discovered with the same ports, links and VLANs as in the lab", async () => {
    expect(lab.inventory()).toMatchObject({ links: [], switches: [] });
    const [found, built] = [await fabricNow(), await lab.fabric()];
    expect(linesOf(found)).toEqual(linesOf(built));
  });

  test(
    "has the load of iperf3 on its links after one cycle, and a migration uses only the remaining bandwidth",
    { timeout: 600_000 },
    async () => {
      const startedMs = Date.now();
      const traffic = await startTraffic();
      const loads = await Promise.all(
        [uplink, trunk].map(async (link) => {
          const beginning = async (): Promise<number> => (await loadOf(link)).fromMs;
          await expect.poll(beginning, { timeout: trafficMs, interval: pollMs }).toBeGreaterThan(startedMs + rampMs);
          return { ...(await loadOf(link)), link };
        }),
      );
      const beside = await moved("vm1", "h2");
      const sentBps = await traffic.stopped();
      const alone = await moved("vm1", "h1");

      for (const { link, bps, fromMs, toMs } of loads) {
        // iperf3 catches up after a stall, so only its rate between the same two times is comparable.
        const ratio = bps / (sentBps(fromMs, toMs) * onTheCable);
        console.info(`${link}: ${Math.round(bps)} bit/s in ${toMs - fromMs} ms, ${ratio.toFixed(3)} of iperf3's rate`);
        expect(ratio).toBeGreaterThan(0.95);
        expect(ratio).toBeLessThan(1.05);
      }
      expect(beside.basis).toMatch(/\b[12]\d Mbit\/s available on the links/);
      expect(alone.basis).toContain("as the limit of the slowest link");
      const leftBps = sentBps(beside.fromMs, beside.toMs);
      console.info(
        `in ${beside.toMs - beside.fromMs} ms, the migration sent ${Math.round(beside.copiedBps)} bit/s and iperf3 ${Math.round(leftBps)}`,
      );
      // Without a limit, the migration would use half of the link.
      expect(leftBps / wantedBps).toBeGreaterThan(0.9);
      expect(beside.copiedBps).toBeLessThan((uplinkBps - wantedBps) * 1.1);
      expect(alone.copiedBps).toBeGreaterThan(1.5 * beside.copiedBps);
    },
  );
});

/** Measured load of the link in the direction away from h1, and the times of the two counter readings. */
async function loadOf(id: string): Promise<{ readonly bps: number; readonly fromMs: number; readonly toMs: number }> {
  const { links } = await service.client.call("snapshot.show", { query: {} }, service.asked());
  const link = links?.find((one) => linkId(one) === id);
  const { fromABps, fromBBps, since = 0, measuredAt = 0 } = link?.measured ?? {};
  const isFromA = id.startsWith(`${link?.a.device}/`);
  return {
    bps: (isFromA ? fromABps : fromBBps) ?? 0,
    fromMs: new Date(since).getTime(),
    toMs: new Date(measuredAt).getTime(),
  };
}

/** Migrates the VM. @returns the time of its copy, and the rate of the first round, which sends all memory. */
async function moved(
  vm: string,
  target: string,
): Promise<{
  readonly fromMs: number;
  readonly toMs: number;
  readonly copiedBps: number;
  readonly basis: string | undefined;
}> {
  const id = await service.request(vm, target, { transport: "plain" });
  await service.reaches(id, "copying");
  const fromMs = Date.now();
  await service.reaches(id, "switching");
  const toMs = Date.now();
  const { report } = await service.endOf(id);
  console.info(`predicted ${report?.predicted?.totalMs} ms, measured ${report?.measured?.totalMs} ms`);
  expect(report).toMatchObject({ outcome: "completed", runsOn: target });
  const { firstRoundBytes, firstRoundMs } = report?.measured?.copy ?? { firstRoundBytes: 0, firstRoundMs: 0 };
  return { fromMs, toMs, copiedBps: (firstRoundBytes * 8_000) / firstRoundMs, basis: report?.predicted?.basis };
}

/** The fields of iperf3's output that this test uses. */
interface Printed {
  readonly intervals: readonly {
    readonly sum: { readonly start: number; readonly end: number; readonly bytes: number };
  }[];
}

/** Sends traffic from h1 to the storage server, which is behind the other switch. */
async function startTraffic(): Promise<{
  /** Stops the traffic. @returns a function for the mean rate between two times. */
  readonly stopped: () => Promise<(fromMs: number, toMs: number) => number>;
}> {
  const { san } = lab.plan;
  if (san === undefined) throw new TypeError("the lab has no storage server");
  const bounded = ["timeout", String(trafficMs / 1_000), "iperf3"];
  const [server = "", ...listen] = lab.machineCommand("san");
  spawn(server, [...listen, ...bounded, "-s", "-1"], { stdio: "ignore" });
  await sleep(listenMs);
  const [client = "", ...enter] = lab.hostCommand("h1");
  const spec = ["-c", san.address, "-b", String(wantedBps), "-t", String(trafficMs / 1_000), "-J"];
  const startedMs = Date.now();
  const sending = spawn(client, [...enter, ...bounded, ...spec], { stdio: ["ignore", "pipe", "ignore"] });
  const printed = text(sending.stdout);
  return {
    stopped: async () => {
      // iperf3 prints its results when it is interrupted.
      sending.kill("SIGINT");
      const { intervals } = JSON.parse(await printed) as Printed;
      return (fromMs, toMs) => {
        const within = intervals.filter(
          ({ sum }) => startedMs + sum.end * 1_000 > fromMs && startedMs + sum.start * 1_000 < toMs,
        );
        const total = (of: (sum: Printed["intervals"][number]["sum"]) => number): number =>
          within.reduce((all, { sum }) => all + of(sum), 0);
        return (total(({ bytes }) => bytes) * 8) / total(({ start, end }) => end - start);
      };
    },
  };
}

async function fabricNow(): Promise<Fabric> {
  const { fabric, silent } = await service.client.call("fabric.show", {}, service.asked());
  expect(silent).toEqual([]);
  return fabric;
}

/** One line for each port, VLAN and link, so that a failed test names the difference. Does not include ports of VMs. */
function linesOf({ devices, links, segments }: Fabric): readonly string[] {
  return [
    ...devices.flatMap((device) =>
      device.ports
        .filter((port) => !port.name.startsWith("vnet"))
        .map((port) => `${device.name}/${port.name} ${JSON.stringify(port.vlans)}`),
    ),
    ...links.map((link) => `${linkId(link)} ${link.capacityBps ?? "?"}`),
    ...segments.map((segment) => `VLAN ${segment.vlan} ${segment.name}`),
  ].toSorted();
}
