/** Runs both ends on this machine, between sockets that stand in for the two QEMUs. */
import { execFileSync, spawnSync } from "node:child_process";
import { X509Certificate, randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import type { TransferOptions, TransferProgress } from "@trunkline/ports";
import { describe, expect, onTestFinished, test } from "vitest";
import { HostProgram, lackOf } from "../host-programs/host-program.ts";
import { commandShell } from "../system/command-shell.ts";
import { oneTimeKeys } from "./one-time-keys.ts";
import type { EndKeys } from "./one-time-keys.ts";
import { atSockets, canUseSockets, uriOf } from "./qemu-places.ts";
import type { Places } from "./qemu-places.ts";
import { Relay, unreachedBps } from "./relay.ts";
import type { RelayAnswer, RelayEvent } from "./relay.ts";

const { signal } = new AbortController();
const [source, target] = [
  { name: "h1", prefix: [] },
  { name: "h2", prefix: [] },
];
const address = "127.0.0.2";
const MiB = 2 ** 20;
const hasPython = spawnSync("python3", ["--version"]).status === 0 && process.platform === "linux";
const patiently = { timeout: 60_000 };
/** Too long for the name of a socket, so that the tests write nothing into the folder of this machine's libvirt. */
const newName = (): string => `${randomUUID()}-${randomUUID()}`;

async function listen(handle: (socket: Socket) => void, port: Places["disks"] = 0): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, (socket) => handle(socket.on("error", () => undefined)));
  await once(server.listen(Number(port), "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const dial = (port: Places["disks"], host = "127.0.0.1"): Socket =>
  connect(Number(port), host).on("error", () => undefined);
const echo = (socket: Socket): void => void socket.pipe(socket);
const closed = async (socket: Socket): Promise<void> =>
  await new Promise((resolve) => {
    socket.resume().once("close", () => resolve());
  });
const pidsOf = (pattern: string): readonly number[] =>
  spawnSync("pgrep", ["-f", pattern], { encoding: "utf8" }).stdout.split("\n").filter(Boolean).map(Number);

async function relayed(options: Partial<TransferOptions> = {}, qemu = echo) {
  const vmName = newName();
  const disks = { copy: "full", targets: ["vda", "vdb"] } as const;
  const relay = new Relay(source, target, { vmName, disks, transport: "relay", ...options });
  onTestFinished(async () => await relay.close());
  const onTarget = await relay.listen(address, false, signal);
  await Promise.all([listen(qemu, onTarget.memory), listen(qemu, onTarget.disks)]);
  return { relay, ports: await relay.connect(signal), vmName };
}

async function answered(port: Places["disks"]): Promise<Socket> {
  const qemu = dial(port);
  qemu.write("x");
  expect(String(await once(qemu, "data"))).toBe("x");
  return qemu;
}

interface Network {
  /** Gets each piece that the sender sends, and returns what arrives. null ends the connection. */
  readonly change?: (data: Buffer) => Buffer | null;
  readonly senderKeys?: (own: EndKeys, other: EndKeys) => EndKeys;
  readonly recordsPerKey?: number;
}

/** Starts both ends with a network between them. */
async function endsWith({ change = (data) => data, senderKeys = (own) => own, recordsPerKey = 1e6 }: Network) {
  const [failures, received, wire]: [string[], Buffer[], Buffer[]] = [[], [], []];
  const start = (host: typeof source) =>
    new HostProgram<RelayAnswer, RelayEvent>(host, { name: "relay", onEvent: ({ broke }) => failures.push(broke) });
  const [sender, receiver] = [start(source), start(target)];
  onTestFinished(async () => void (await Promise.all([sender.close(), receiver.close()])));
  const port = await listen((socket) => echo(socket.on("data", (data: Buffer) => received.push(data))));
  const network = await listen((socket) => {
    const onward = dial(port, address).on("close", () => socket.end());
    onward.pipe(socket).on("data", (data: Buffer) => {
      wire.push(data);
      const arriving = change(data);
      if (arriving === null) onward.end();
      else onward.write(arriving);
    });
  });
  const [keys, others, settings] = [await oneTimeKeys(), await oneTimeKeys(), { recordsPerKey }];
  const receive = { address, port, qemuPorts: { memory: port } };
  await receiver.ask({ settings, tls: keys.receiver, receive }, signal);
  const send = { address: "127.0.0.1", port: network, connections: { memory: 1 } };
  const { ports } = await sender.ask({ settings, tls: senderKeys(keys.sender, others.sender), send }, signal);
  return { place: ports.memory, port, failures, received, wire };
}

test("the certificates of a relay are new each time, and valid whatever the clocks say", async () => {
  const [one, other] = [await oneTimeKeys(), await oneTimeKeys()];
  expect(new Set([one.sender.key, one.receiver.key, other.sender.key]).size).toBe(3);
  const { validFromDate, validToDate } = new X509Certificate(one.sender.certificate);
  expect([validFromDate.getUTCFullYear(), validToDate.getUTCFullYear()]).toEqual([1970, 9999]);
});

test("QEMU gets Unix sockets only with root, without SELinux, and if the VM's name fits", () => {
  const hosts = [
    [true, "7", null],
    [true, "7", "0"],
    [true, "7", "1"],
    [true, null, null],
    [false, "7", null],
  ] as const;
  expect(hosts.map(([isRoot, ...texts]) => canUseSockets({ isRoot, texts }))).toEqual([
    true,
    true,
    false,
    false,
    false,
  ]);
  expect(uriOf(atSockets("web #1?", false).memory)).toMatch(/^unix:\/\/\/run\/.*\.dest\.web%20%231%3F$/);
  expect(atSockets(newName(), true)).toEqual({ memory: 0, disks: 0 });
});

describe.skipIf(!hasPython)(`a relay (python3 is ${hasPython ? "" : "not "}installed)`, { timeout: 120_000 }, () => {
  const mixed = Buffer.concat([randomBytes(MiB), Buffer.alloc(34 * MiB, "text"), randomBytes(MiB)]);

  test.for([true, false])("carries memory and disks unchanged in both directions, encrypted: %s", async (encrypts) => {
    const { relay, ports } = await relayed({ relay: { encrypts } });
    const lanes = [ports.memory, ports.disks, ports.disks];
    const copies = await Promise.all(lanes.map(async (port) => await buffer(dial(port).end(mixed))));
    expect([...copies.map((copy) => copy.equals(mixed)), relay.failure]).toEqual([true, true, true, undefined]);
  });

  test("compresses while the rate limit is the bottleneck, and counts the bytes on the wire", async () => {
    const { relay, ports } = await relayed({ maxRateBps: 20e6 });
    expect((await buffer(dial(ports.memory).end(mixed))).equals(mixed)).toBe(true);
    const { memorySentBytes } = await relay.onWire({} as TransferProgress, signal);
    expect([memorySentBytes > 2 * MiB, memorySentBytes < mixed.length / 2]).toEqual([true, true]);
  });

  test("does not compress for another transport", async () => {
    const { relay, ports } = await relayed({ transport: undefined });
    await buffer(dial(ports.memory).end(mixed));
    expect((await relay.onWire({} as TransferProgress, signal)).memorySentBytes).toBeGreaterThan(mixed.length);
  });

  test("passes on a single byte without waiting for more, and takes only one connection for the memory", async () => {
    const { ports } = await relayed();
    await answered(ports.memory);
    await expect(once(dial(ports.memory), "connect")).rejects.toThrow("ECONNREFUSED");
  });

  test("leaves the rate limit to QEMU only at the end of the copy", async () => {
    const { relay } = await relayed({ maxRateBps: 100e6 });
    const limits: number[] = [];
    for (const bounds of [{ maxRateBps: 80e6 }, { maxRateBps: 60e6 }, { isEnding: true }, { maxRateBps: 40e6 }])
      await relay.tune(bounds, async (bps) => void limits.push(bps), signal);
    expect(limits).toEqual([60e6, 40e6]);
  });

  test("limits QEMU to the rate of the link only until it is told to forget that rate", async () => {
    const { relay } = await relayed({ linkBps: 2e6 });
    const limits: number[] = [];
    for (const bounds of [{ isEnding: true }, { forgetsLink: true }, { maxRateBps: 40e6 }])
      await relay.tune(bounds, async (bps) => void limits.push(bps), signal);
    expect(limits).toEqual([2e6, unreachedBps, 40e6]);
  });

  test.for([
    ["send", "SIGKILL", "h1"],
    ["receive", "SIGKILL", "h2"],
    ["send", "SIGSTOP", "h1"],
  ] as const)("asks for the cancellation if the end %s gets %s", async ([role, kind, host]) => {
    const { relay, ports, vmName } = await relayed();
    const qemu = await answered(ports.memory);
    process.kill(Number(execFileSync("pgrep", ["-f", `${role} ${vmName}`])), kind);
    await Promise.all([relay.broken, closed(qemu)]);
    expect(relay.failure?.message).toContain(`the relay on ${host} ended`);
    await expect.poll(() => pidsOf(vmName), patiently).toEqual([]);
  });

  test("gives each connection a process, and lets the main connection arrive first", async () => {
    const arrived: Socket[] = [];
    const { ports, vmName } = await relayed({ connections: 3 }, (socket) => arrived.push(socket));
    for (const text of ["main", "a", "b", "c"]) dial(ports.memory).write(text);
    await expect.poll(() => arrived.length, patiently).toBe(4);
    expect([String(await once(arrived[0] as Socket, "data")), pidsOf(`carry .* ${vmName}`).length]).toEqual([
      "main",
      8,
    ]);
  });

  const failedLoad = Buffer.from([0, 1, 0, 4, 0, 0, 0, 1]);
  test.for<[string, (vmName: string, onTarget: Socket) => unknown]>([
    ["its processes are killed", (vmName) => pidsOf(`carry .* ${vmName}`).map((pid) => process.kill(pid, "SIGKILL"))],
    [
      "the sender's listener is killed",
      (vmName) => pidsOf(`send ${vmName}`).map((pid) => process.kill(pid, "SIGKILL")),
    ],
    ["the target's QEMU ends", (_, onTarget) => onTarget.destroy()],
    ["the target's QEMU reports an error", (_, onTarget) => onTarget.write(failedLoad)],
  ])("hides from a QEMU with several connections that %s", async ([, fault]) => {
    const arrived: Socket[] = [];
    const { relay, ports, vmName } = await relayed({ connections: 2 }, (socket) => arrived.push(socket));
    const qemu = dial(ports.memory);
    await expect.poll(() => arrived.length, patiently).toBe(1);
    fault(vmName, arrived[0] as Socket);
    await relay.broken;
    await relay.close();
    const written = await new Promise((resolve) => {
      qemu.write(mixed, resolve);
    });
    expect([written ?? null, qemu.readyState, qemu.bytesRead]).toEqual([null, "open", 0]);
    await closed(qemu.end());
  });

  test("outlives the controller in post-copy, until QEMU closes its connections", async () => {
    const { relay, ports, vmName } = await relayed({ mayPostCopy: true });
    const qemu = await answered(ports.memory);
    await relay.beginPostCopy(signal);
    await relay.close();
    expect((await buffer(qemu.end(mixed))).equals(mixed)).toBe(true);
    await expect.poll(() => pidsOf(vmName), patiently).toEqual([]);
  });

  test("gives up on an end that hangs before its watchdog runs", async () => {
    const hanging = { name: "h2", prefix: ["sh", "-c", "cat >/dev/null"] };
    const relay = new Relay(source, hanging, { vmName: newName() });
    onTestFinished(async () => await relay.close());
    await expect(relay.listen(address, false, signal)).rejects.toThrow("h2");
  });

  test("shows no text on the wire, and changes its keys while both directions are busy", async () => {
    const { place, wire, failures } = await endsWith({ recordsPerKey: 200 });
    expect([(await buffer(dial(place).end(mixed))).equals(mixed), failures]).toEqual([true, []]);
    const all = Buffer.concat(wire);
    const clientHellos = all.toString("hex").match(/160301.{4}01.{6}0303/g) ?? [];
    expect([all.includes("texttext"), clientHellos.length > mixed.length / (250 * 2 ** 14)]).toEqual([false, true]);
  });

  test.for<[string, Network["senderKeys"], RegExp]>([
    ["a sender", (own, other) => ({ ...other, peer: own.peer }), /alert|closed the connection|reset/i],
    ["a receiver", (own, other) => ({ ...own, peer: other.peer }), /CERTIFICATE_VERIFY_FAILED/],
  ])("refuses %s with another certificate", async ([, senderKeys, why]) => {
    await expect(endsWith({ senderKeys })).rejects.toThrow(why);
  });

  test.for<[string, Network["change"], string]>([
    ["changed", (data) => data.fill(~(data.at(-1) ?? 0), data.length - 1), "x"],
    ["repeated", (data) => Buffer.concat([data, data]), "xsecond"],
    ["cut", () => null, "x"],
  ])("breaks the connection, and gives QEMU no wrong byte, if the stream is %s", async ([, fault, expected]) => {
    let change: Network["change"];
    const { place, received, failures } = await endsWith({ change: (data) => (change ? change(data) : data) });
    const qemu = await answered(place);
    change = fault;
    qemu.write("second");
    await closed(qemu);
    await expect.poll(() => failures.filter(Boolean), patiently).not.toEqual([]);
    expect(received.join("")).toBe(expected);
  });

  test("ignores a stranger, and a recording of an earlier connection", async () => {
    const { place, port, wire, received, failures } = await endsWith({});
    const qemu = await answered(place);
    for (const data of ["GET / HTTP/1.0\r\n\r\n", Buffer.concat(wire)]) await closed(dial(port, address).end(data));
    expect([String(await buffer(qemu.end("y"))), received.join(""), failures]).toEqual(["y", "xy", []]);
  });

  test("says why a host cannot run it", async () => {
    const withoutPython = commandShell("h1", ["sh", "-c", "echo 'python3: not found' >&2; exit 127"]);
    expect([
      await lackOf("relay", commandShell("h1", []), signal),
      await lackOf("relay", withoutPython, signal),
    ]).toEqual([
      { known: true, value: null },
      { known: true, value: "python3: not found" },
    ]);
  });
});
