/**
 * Hands frames over between real taps in a network namespace. A neighbour sends through a Linux bridge for each NIC.
 * The source's own queue shows what the target must get.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { describe, expect, onTestFinished, test } from "vitest";
import { TapHandover } from "./tap-handover.ts";

const { signal } = new AbortController();
const namespace = `trunkline-taps-${process.pid}`;
const prefix = ["ip", "netns", "exec", namespace];
const nics = [0, 1];
const broadcast = "ffffffffffff";
const macOf = (nic: number): string => `52540000000${nic}`;
const inNamespace = (script: string): string =>
  execFileSync("ip", [...prefix.slice(1), "sh", "-ec", script]).toString();

/** A TCP segment behind virtio's header. A large one is still to be divided, and its checksum to be calculated. */
function frame(to: string, port: number, { bytes = 100, vlan = 0 } = {}): string {
  const ethernet = Buffer.from(
    `${to}525400000099${vlan === 0 ? "" : `8100${vlan.toString(16).padStart(4, "0")}`}0800`,
    "hex",
  );
  const packet = Buffer.concat([
    Buffer.from("4500000000000000400600000a0000010a000002", "hex"),
    Buffer.alloc(20 + bytes, 0x50),
  ]);
  packet.writeUInt16BE(packet.length, 2);
  packet.writeUInt16BE(port, 20);
  const sum = Array.from({ length: 10 }, (_, at) => packet.readUInt16BE(2 * at)).reduce((one, other) => one + other);
  packet.writeUInt16BE(0xffff - (sum % 0xffff), 10);
  const header = Buffer.alloc(10);
  if (bytes > 1_400)
    for (const [at, value] of [0x0101, ethernet.length + 40, 1_400, ethernet.length + 20, 16].entries())
      header.writeUInt16LE(value, 2 * at);
  return Buffer.concat([header, ethernet, packet]).toString("hex");
}

/** Leaves out broadcasts, and the hint at the length of the headers, which depends on Linux's buffers. */
const unicasts = (frames: readonly string[]): readonly string[] =>
  frames.flatMap((one) => (one.slice(20).startsWith("52") ? one.slice(0, 4) + one.slice(8) : [])).toSorted();

async function bed() {
  execFileSync("ip", ["netns", "add", namespace]);
  const fixture = fileURLToPath(new URL("../host-programs/taps.fixture.py", import.meta.url));
  const holder = spawn("ip", [...prefix.slice(1), "python3", fixture], { stdio: ["pipe", "pipe", "inherit"] });
  const answers = createInterface({ input: holder.stdout });
  const ask = async (request: object): Promise<readonly string[]> => {
    holder.stdin.write(`${JSON.stringify(request)}\n`);
    return JSON.parse(String(await once(answers, "line"))) as string[];
  };
  for (const nic of nics) {
    for (const role of ["near", "source", "target"]) await ask({ tap: `${role}${nic}`, queues: nic + 1 });
    inNamespace(`ip link add br${nic} up type bridge; ip link set near${nic} up master br${nic}
      ip link set source${nic} up master br${nic}; ip link set target${nic} up`);
  }
  const hostOf = (name: string) => ({
    name,
    prefix,
    taps: async () => await Promise.resolve(new Map(nics.map((nic) => [macOf(nic), `${name}${nic}`]))),
  });
  const handover = new TapHandover(hostOf("source"), hostOf("target"), "vm1");
  onTestFinished(async () => {
    await handover.remove();
    holder.kill();
    execFileSync("ip", ["netns", "delete", namespace]);
  });
  await handover.prepare(signal);
  const isCapturing = (): boolean => inNamespace("ss -H0").includes("source1");
  await expect.poll(isCapturing, patiently).toBe(true);
  return { ask, handover, isCapturing };
}

const patiently = { timeout: 30_000 };

describe.runIf(process.getuid?.() === 0)("the hand-over between taps", () => {
  test("gives the target all unread frames unchanged, although it hears late of the pause", async () => {
    const { ask, handover } = await bed();
    const kinds = [{}, { vlan: 130 }, { bytes: 30_000 }, { bytes: 30_000, vlan: 130 }];
    for (const nic of nics) {
      inNamespace(`ip link set target${nic} master br${nic}`);
      await ask({ tap: `near${nic}`, write: [frame(broadcast, 1)], times: 1_200 });
      inNamespace(`ip link set target${nic} nomaster`);
      await ask({ tap: `source${nic}`, read: true });
      handover.expectPause();
      await pause(500);
      await ask({ tap: `near${nic}`, write: [frame(macOf(nic), 2)], times: 50 });
      await ask({ tap: `source${nic}`, read: true });
    }
    // Read frames of this age are not repeated.
    await pause(2_500);
    const send = async (port: number): Promise<void> => {
      for (const nic of nics)
        await ask({ tap: `near${nic}`, write: kinds.map((kind, at) => frame(macOf(nic), port + at, kind)) });
    };
    await send(10);
    await pause(200);
    await handover.sendToBoth();
    await send(20);
    handover.sendToTarget();
    await send(30);
    for (const nic of nics) {
      const [unread, given] = [unicasts(await ask({ tap: `source${nic}`, read: true })), [] as string[]];
      const readOn = async (): Promise<number> =>
        given.push(...unicasts(await ask({ tap: `target${nic}`, read: true })));
      await expect.poll(readOn, patiently).toBe(12);
      expect(given.toSorted()).toEqual(unread);
    }
    expect(await handover.remove()).toEqual({ engaged: true, frames: 24, problem: undefined });
    await expect
      .poll(() => inNamespace("cat /sys/class/net/target?/tx_queue_len; ss -H0"), patiently)
      .toBe("1000\n1000\n");
  });

  test("makes the target's queue longer only for many frames, because the change drops frames", async () => {
    const { ask, handover } = await bed();
    const length = (): string => inNamespace("cat /sys/class/net/target0/tx_queue_len").trim();
    let given = 0;
    const readOn = async (): Promise<number> => (given += unicasts(await ask({ tap: "target0", read: true })).length);
    await ask({ tap: "near0", write: [frame(macOf(0), 1, { bytes: 1_000 })], times: 10 });
    await handover.sendToBoth();
    await expect.poll(readOn, patiently).toBe(10);
    expect(length()).toBe("1000");
    // Most of these frames stay on the source until the guest runs.
    await ask({ tap: "near0", write: [frame(macOf(0), 1, { bytes: 1_000 })], times: 1_200 });
    await expect.poll(length, patiently).toBe("11000");
    handover.sendToTarget();
    await expect.poll(readOn, patiently).toBe(1_210);
  });

  test("captures a busy guest only near its pause, and hands over at most 4 MiB", async () => {
    const { ask, handover, isCapturing } = await bed();
    const large = [frame(macOf(0), 1, { bytes: 60_000 })];
    const isCapturingUnderLoad = async (): Promise<boolean> => {
      await ask({ tap: "near0", write: [frame(macOf(0), 1)], times: 3_000 });
      return isCapturing();
    };
    await expect.poll(isCapturingUnderLoad, patiently).toBe(false);
    await ask({ tap: "source0", read: true });
    handover.expectPause();
    await expect.poll(isCapturing, patiently).toBe(true);
    handover.sendToTarget();
    for (let round = 0; round < 10; round += 1) {
      await pause(100);
      await ask({ tap: "near0", write: large, times: 10 });
    }
    expect(await handover.remove()).toMatchObject({ frames: 69, problem: expect.stringContaining("more arrived") });
  });

  test("says what a host lacks", async () => {
    const taps = async () => await Promise.resolve(new Map([[macOf(0), "vnet0"]]));
    const host = { name: "h1", prefix: ["sh", "-c", "echo 'sudo: a password is required' >&2"], taps };
    const handover = new TapHandover(host, host, "vm1");
    await handover.prepare(signal);
    expect(await handover.remove()).toBe("the hand-over on h1 ended: sudo: a password is required");
  });
});
