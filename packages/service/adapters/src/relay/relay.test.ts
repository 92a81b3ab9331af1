/** Runs both ends on this machine, between sockets that stand in for the two QEMUs. */
import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import { HostProgram, canRun } from "../host-programs/host-program.ts";
import { commandShell } from "../system/command-shell.ts";
import { Relay } from "./relay.ts";
import type { RelayAnswer } from "./relay.ts";
import { testPath } from "./test-path.ts";

const { signal } = new AbortController();
const [source, target] = [
  { name: "h1", prefix: [] },
  { name: "h2", prefix: [] },
];
const address = "127.0.0.2";
const MiB = 2 ** 20;
const hasPython = spawnSync("python3", ["--version"]).status === 0 && process.platform === "linux";

async function listen(handle: (socket: Socket) => void): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, (socket) => handle(socket.on("error", () => undefined)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const dial = (port = 0, host = "127.0.0.1"): Socket => connect(port, host).on("error", () => undefined);
const echo = (socket: Socket): void => void socket.pipe(socket);
const closed = async (socket: Socket): Promise<void> =>
  await new Promise((resolve) => {
    socket.resume().once("close", () => resolve());
  });

async function relayed(maxRateBps?: number) {
  const vmName = randomUUID();
  const relay = new Relay(source, target, { vmName, maxRateBps, disks: { copy: "full", targets: ["vda", "vdb"] } });
  onTestFinished(async () => await relay.close());
  const ports = await relay.connect(address, { memory: await listen(echo), disks: await listen(echo) }, signal);
  return { relay, ports, vmName };
}

/** Starts both ends with a network between them that may change what the sender has sent. */
async function endsWith(senderSecret: string, change: (data: Buffer) => Buffer) {
  const [sender, receiver] = [
    new HostProgram<RelayAnswer>(source, { name: "relay" }),
    new HostProgram(target, { name: "relay" }),
  ];
  onTestFinished(async () => void (await Promise.all([sender.close(), receiver.close()])));
  const received: Buffer[] = [];
  const port = await listen((socket) => echo(socket.on("data", (data: Buffer) => received.push(data))));
  const network = await listen((socket) => {
    const onward = dial(port, address).on("close", () => socket.end());
    onward.pipe(socket).on("data", (data: Buffer) => onward.write(change(data)));
  });
  const settings = { secret: "right", chunkBytes: 65_536 };
  await receiver.ask({ settings, receive: { address, port, qemuPorts: { memory: port } } }, signal);
  const send = { address: "127.0.0.1", port: network, connections: { memory: 1 } };
  const { ports } = await sender.ask({ settings: { ...settings, secret: senderSecret }, send }, signal);
  return { qemu: dial(ports.memory), receiver, received };
}

describe.skipIf(!hasPython)(`a relay (python3 is ${hasPython ? "" : "not "}installed)`, { timeout: 120_000 }, () => {
  test("carries memory and disks unchanged in both directions, and counts the bytes on the wire", async () => {
    const { relay, ports } = await relayed();
    const data = Buffer.concat([randomBytes(MiB), Buffer.alloc(34 * MiB, "text"), randomBytes(MiB)]);
    const lanes = [ports.memory, ports.disks, ports.disks];
    const copies = await Promise.all(lanes.map(async (port) => await buffer(dial(port).end(data))));
    expect(copies.map((copy) => copy.equals(data))).toEqual([true, true, true]);
    await relay.tune({ isEnding: true }, async () => undefined, signal);
    await relay.close();
    expect([Math.floor(relay.sentBytes / MiB), relay.failure]).toEqual([6, undefined]);
  });

  test("passes on a single byte without waiting for more, and takes only one connection for the memory", async () => {
    const { ports } = await relayed();
    const qemu = dial(ports.memory);
    qemu.write("x");
    expect(String(await once(qemu, "data"))).toBe("x");
    await closed(dial(ports.memory));
  });

  test("leaves the rate limit to QEMU only at the end of the copy", async () => {
    const { relay } = await relayed(100e6);
    const limits: number[] = [];
    for (const bounds of [{ maxRateBps: 80e6 }, { maxRateBps: 60e6 }, { isEnding: true }, { maxRateBps: 40e6 }])
      await relay.tune(bounds, async (bps) => void limits.push(bps), signal);
    expect(limits).toEqual([60e6, 40e6]);
  });

  test.for([
    ["send", "SIGKILL", "h1"],
    ["receive", "SIGKILL", "h2"],
    ["send", "SIGSTOP", "h1"],
  ] as const)("closes QEMU's connection if the end %s gets %s", async ([role, kind, host]) => {
    const { relay, ports, vmName } = await relayed();
    const qemu = dial(ports.memory);
    await once(qemu, "connect");
    process.kill(Number(execFileSync("pgrep", ["-f", `${role} ${vmName}`])), kind);
    await closed(qemu);
    await expect
      .poll(async () => (await relay.confirmedFailure())?.message, { timeout: 60_000 })
      .toContain(`the relay on ${host} ended`);
  });

  test("gives up on an end that hangs before its watchdog runs", async () => {
    const hanging = { name: "h2", prefix: ["sh", "-c", "cat >/dev/null"] };
    const relay = new Relay(source, hanging, { vmName: randomUUID() });
    onTestFinished(async () => await relay.close());
    await expect(relay.connect(address, { memory: await listen(echo) }, signal)).rejects.toThrow("h2");
  });

  test("refuses a sender with another secret", async () => {
    await expect(endsWith("wrong", (data) => data)).rejects.toThrow("closed the connection");
  });

  test("gives QEMU no byte of a damaged frame", async () => {
    const { qemu, receiver, received } = await endsWith("right", (data) =>
      data.includes("second") ? data.fill("S", data.indexOf("second"), data.indexOf("second") + 1) : data,
    );
    qemu.write("first");
    await once(qemu, "data");
    qemu.write("second");
    expect([(await receiver.ended).message, received.join("")]).toEqual([expect.stringContaining("damaged"), "first"]);
  });

  test("tests a path within the rate limit, and frees its port afterwards", async () => {
    const order = { address, port: await listen(echo), roundTripMs: 100 };
    const { bps, compressionBps } = await testPath(source, target, { ...order, maxRateBps: 20e6 }, signal);
    expect([bps > 0, bps < 30e6, compressionBps > 0]).toEqual([true, true, true]);
    const isListening = async (): Promise<boolean> =>
      await once(dial(order.port, address), "connect").then(
        () => true,
        () => false,
      );
    await expect.poll(isListening, { timeout: 60_000 }).toBe(false);
  });

  test("says why a host cannot run it", async () => {
    const withoutPython = commandShell("h1", ["sh", "-c", "echo 'python3: not found' >&2; exit 127"]);
    expect([
      await canRun("relay", commandShell("h1", []), signal),
      await canRun("relay", withoutPython, signal),
    ]).toEqual([
      { known: true, value: true },
      { known: false, why: "python3: not found" },
    ]);
  });
});
