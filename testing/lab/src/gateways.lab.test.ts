/**
 * Tests VRRP (keepalived) and HSRP (the lab's speaker) with guests that communicate across subnets. Frame counters of
 * the bridges show which gateway routed, captured frames show which one sent hellos.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseFabricDocument } from "@trunkline/fabric";
import { decodeFrame, layerOf, readCapture } from "@trunkline/packets";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { captureWhile as capture, witness } from "./capture.fixture.ts";
import { labFabric, labUp, openLab } from "./index.ts";
import type { Lab } from "./index.ts";
import { identify } from "./process/identity.ts";
import { waitFor } from "./process/wait.ts";
import { expectNothingLeft, killUp } from "./traces.fixture.ts";

const isRoot = process.getuid?.() === 0;
const root = mkdtempSync(join(tmpdir(), "tl-gw-"));
const [vrrp, hsrp] = [`t${process.pid}v`, `t${process.pid}h`];
const PINGS = 50;
const FEW_PINGS = 5;
/** Limit for hellos, ARP and the request to the guest. Much lower than the number of pings. */
const NOISE = 25;
const between = "sw1/p-sw2--sw2/p-sw1";
const [web, db] = [110, 120];

/**
 * Pings from web2 to db1, both behind sw2. Returns the frames to sw1 in both segments, after a round without losses.
 */
async function crossings(lab: Lab): Promise<readonly number[]> {
  // Frames may be lost until the switches have learned the port of the new active router.
  const isSteady = async () => {
    const counted = await lab.sendFromVm("web2", { kind: "ping", to: "10.79.120.51", count: FEW_PINGS });
    return counted?.received === FEW_PINGS ? true : undefined;
  };
  expect(await waitFor(isSteady, { timeoutMs: 30_000 })).toBe(true);
  const { answers, frames } = await pingAcross(lab);
  expect(answers).toEqual({ sent: PINGS, received: PINGS, duplicates: 0 });
  return frames;
}

/** Pings from web2 to db1. Returns the replies and the frames to sw1 in both segments. */
async function pingAcross(lab: Lab) {
  const count = async () => {
    const counters = (await lab.vlanCounters()).filter(({ link, device }) => link === between && device === "sw1");
    return [web, db].map((vlanId) => counters.find((counter) => counter.vlanId === vlanId)?.received.packets ?? 0);
  };
  const before = await count();
  const answers = await lab.sendFromVm("web2", { kind: "ping", to: "10.79.120.51", count: PINGS });
  const frames = (await count()).map((packets, index) => packets - (before[index] ?? 0));
  return { answers, frames };
}

async function untilActive(lab: Lab, devices: readonly string[]): Promise<void> {
  const settled = await waitFor(
    async () => {
      const active = await Promise.all(["web", "db"].map(lab.activeGateways));
      return active.every((members) => members.join() === devices.join()) ? true : undefined;
    },
    { timeoutMs: 30_000 },
  );
  expect(settled, `active: ${devices.join()}`).toBe(true);
}

/** Captures the traffic between the switches in the segment "web". */
const captureWhile = async (lab: Lab, work: () => Promise<void>): Promise<string> =>
  await capture(lab, join(root, `frames-of-${lab.name}.pcap`), `vlan ${web}`, work);

function framesOf(file: string) {
  const { packets, problem } = readCapture(readFileSync(file));
  expect(problem).toBeUndefined();
  return packets.map(({ bytes }) => decodeFrame(bytes));
}

afterAll(() => rmSync(root, { recursive: true }));

describe.skipIf(!isRoot)("two layer-3 switches with VRRP", () => {
  let lab: Lab;

  beforeAll(async () => {
    await labUp({ name: vrrp, topology: "one-dc-fhrp", root });
    lab = openLab(vrrp, { root });
    await lab.vlanCounters();
  });
  afterAll(() => expectNothingLeft(root, vrrp));

  test("have the expected fabric", async () => {
    const file = join(root, vrrp, "fabric.yaml");
    const fabric = parseFabricDocument(readFileSync(file, "utf8"), file);
    expect(fabric).toEqual(labFabric(lab.plan));
    expect(await lab.fabric()).toEqual(fabric);
  });

  test("route between subnets and to the outside only through the active switch", async () => {
    await untilActive(lab, ["sw1"]);
    for (const frames of await crossings(lab)) expect(frames).toBeGreaterThanOrEqual(PINGS);
    expect(await lab.sendFromClient({ kind: "ping", to: "10.79.110.52", count: 10 })).toEqual({
      sent: 10,
      received: 10,
      duplicates: 0,
    });
    const datagrams = { kind: "udp", to: "10.79.120.51", port: 9, count: 20, bytes: 200 } as const;
    expect(await lab.sendFromVm("web1", datagrams)).toMatchObject({ sent: 20, received: 0 });
    expect(await lab.guestStatus("db1")).toMatchObject({ datagramsDiscarded: 20 });
    await expect(lab.sendFromVm("web1", { ...datagrams, count: 0 })).rejects.toMatchObject({ code: "lab.guest" });
  });

  test("fail over after a crash of the active switch, and back", async () => {
    const file = await captureWhile(lab, async () => {
      await lab.stopGateways("sw1", "crash");
      await untilActive(lab, ["sw2"]);
      const frames = await crossings(lab);
      for (const crossed of frames) expect(crossed).toBeLessThan(NOISE);
      await lab.startGateways("sw1");
      await untilActive(lab, ["sw1"]);
    });
    // A resignation would have priority 0.
    expect(await witness(file, "vrrp", "eth.src", "ip.src", "vrrp.virt_rtr_id", "vrrp.prio")).toEqual([
      "00:00:5e:00:01:6e 10.79.110.2 110 110",
      "00:00:5e:00:01:6e 10.79.110.3 110 100",
    ]);
    const hellos = framesOf(file).flatMap((frame) => layerOf(frame, "vrrp") ?? []);
    expect(hellos).not.toEqual([]);
    for (const hello of hellos) {
      expect(hello).toMatchObject({ version: 3, group: web, addresses: ["10.79.110.1"], intervalMs: 1000 });
    }
  });

  test("are both active while their hellos are filtered, and elect one switch afterwards", async () => {
    await lab.setFilters("sw1", "p-sw2", { drops: ["hello", "virtualMac"] });
    await untilActive(lab, ["sw1", "sw2"]);
    for (const frames of await crossings(lab)) expect(frames).toBeLessThan(NOISE);
    await lab.setFilters("sw2", "p-sw1", undefined);
    await untilActive(lab, ["sw1"]);
    // The MAC table of sw2 changes with the next hellos. Until then sw2 forwards with its own router, which has already
    // become standby, and pings may be lost. Count only rounds without losses.
    const isRoutedBySw1 = async () => {
      const { answers, frames } = await pingAcross(lab);
      return answers?.received === PINGS && frames.every((count) => count >= PINGS) ? true : undefined;
    };
    expect(await waitFor(isRoutedBySw1, { timeoutMs: 30_000 })).toBe(true);
  });

  test("count the same frames at both ends of a cable, and learn the port of the virtual MAC", async () => {
    const cable = (await lab.linkCounters()).find(({ link }) => link === between);
    expect(cable?.a.sent.packets).toBeGreaterThan(2 * PINGS);
    // Tolerance for frames in transit while the counters are read.
    expect(Math.abs((cable?.a.sent.packets ?? 0) - (cable?.b.received.packets ?? 0))).toBeLessThan(NOISE);
    const ports = async (device: string) =>
      (await lab.macTable(device)).filter(({ mac }) => mac === "00:00:5e:00:01:6e").map(({ port }) => port);
    expect(await ports("sw1")).toEqual(["v110"]);
    expect(await ports("sw2")).toEqual(["p-sw1"]);
  });
});

describe.skipIf(!isRoot)("two layer-3 switches with HSRP", () => {
  let lab: Lab;

  beforeAll(async () => {
    // The next `up` completes a killed one and recognises its speaker.
    const options = { name: hsrp, topology: "one-dc-hsrp", root };
    await killUp(options, /starting hsrp/);
    await labUp(options);
    lab = openLab(hsrp, { root });
    await lab.vlanCounters();
  });
  afterAll(() => expectNothingLeft(root, hsrp));

  test("fail over with a resignation and back with a coup, in frames that tshark decodes", async () => {
    await untilActive(lab, ["sw1"]);
    for (const frames of await crossings(lab)) expect(frames).toBeGreaterThanOrEqual(PINGS);
    const file = await captureWhile(lab, async () => {
      await lab.stopGateways("sw1", "resign");
      await untilActive(lab, ["sw2"]);
      for (const frames of await crossings(lab)) expect(frames).toBeLessThan(NOISE);
      await lab.startGateways("sw1");
      await untilActive(lab, ["sw1"]);
    });
    const [hello, coup, resign, active] = ["0", "1", "2", "16"];
    const spoken = await witness(file, "hsrp", "ip.src", "hsrp.opcode", "hsrp.state", "eth.src");
    expect(spoken).toContain(`10.79.110.2 ${resign} ${active} 00:00:0c:07:ac:0a`);
    expect(spoken).toContain(`10.79.110.3 ${hello} ${active} 00:00:0c:07:ac:0a`);
    expect(spoken).toContain(`10.79.110.2 ${coup} ${active} 00:00:0c:07:ac:0a`);
    expect(spoken).toContain(`10.79.110.2 ${hello} ${active} 00:00:0c:07:ac:0a`);
    // Routers that are not active send from their own MAC.
    const inactive = spoken.filter((line) => !line.includes(` ${active} `));
    expect(inactive.filter((line) => line.includes("00:00:0c:07:ac:0a"))).toEqual([]);
    const messages = framesOf(file).flatMap((frame) => layerOf(frame, "hsrp") ?? []);
    expect(messages).not.toEqual([]);
    for (const message of messages) {
      expect(message).toMatchObject({ version: 1, group: { group: 10, virtualAddress: "10.79.110.1", helloTimeS: 1 } });
    }
    // The new active router announces the address (gratuitous ARP).
    expect(await witness(file, "arp.isgratuitous == 1", "eth.src", "arp.src.proto_ipv4")).toContain(
      "00:00:0c:07:ac:0a 10.79.110.1",
    );
  });

  test("fail over when the active speaker is killed", async () => {
    const speaker = identify(Number(readFileSync(join(root, hsrp, "sw1/gateway/hsrp.ready"), "utf8")));
    expect(speaker).toBeDefined();
    await lab.stopGateways("sw1", "crash");
    expect(await lab.activeGateways("web")).not.toContain("sw1");
    await untilActive(lab, ["sw2"]);
    for (const frames of await crossings(lab)) expect(frames).toBeLessThan(NOISE);
  });
});
