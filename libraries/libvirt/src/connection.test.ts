/** Tests sessions with well-behaved, slow, broken and hostile peers on real sockets. */
import { afterEach, expect, test } from "vitest";
import { connect } from "./connect.ts";
import type { ConnectOptions } from "./connect.ts";
import type { Connection } from "./connection.ts";
import { LibvirtError } from "./errors.ts";
import type { LibvirtEvent } from "./events/event.ts";
import { MAX_CALLS_IN_FLIGHT, MAX_PACKET_BYTES } from "./limits.ts";
import { keepaliveProcedure, packetType, program } from "./protocol/programs.ts";
import { packetOf, replyPacket, startFakeLibvirt, startRawPeer } from "./testing/fake-libvirt.ts";
import type { FakeCall, FakeLibvirt, FakeScript } from "./testing/fake-libvirt.ts";
import { goldenFrame, goldenFrames } from "./testing/golden-frames.ts";

const undo: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

async function open(
  script: FakeScript = {},
  options: ConnectOptions = {},
): Promise<{ readonly peer: FakeLibvirt; readonly connection: Connection }> {
  const peer = await startFakeLibvirt(script);
  undo.push(peer.stop);
  const connection = await connect(peer.uri, options);
  undo.push(() => connection.close());
  return { peer, connection };
}

async function errorOf(work: Promise<unknown>): Promise<LibvirtError> {
  const outcome: unknown = await work.then(
    () => undefined,
    (error: unknown) => error,
  );
  if (outcome instanceof LibvirtError) return outcome;
  throw new Error(`not a LibvirtError: ${String(outcome)}`);
}

type HostnameCall = FakeCall<"connectGetHostname">;

test("a session opens in libvirt's order and answers", async () => {
  const opened: unknown[] = [];
  const { connection } = await open(
    {
      authList: (call) => {
        opened.push("auth");
        call.reply({ types: [0] });
      },
      connectSupportsFeature: (call) => {
        opened.push(call.args);
        call.reply({ supported: 1 });
      },
      connectOpen: (call) => {
        opened.push(call.args);
        call.reply();
      },
      connectGetHostname: (call) => call.reply({ hostname: "h1" }),
    },
    { readOnly: true },
  );
  expect(opened).toEqual(["auth", { feature: 10 }, { name: "qemu:///system", flags: 1 }]);
  expect(await connection.call("connectGetHostname", {})).toEqual({ hostname: "h1" });
  expect(connection.isOpen).toBe(true);
});

test("replies can arrive in any order", async () => {
  const waiting: FakeCall<"domainLookupById">[] = [];
  const { connection } = await open({ domainLookupById: (call) => waiting.push(call) && answerAll() });
  const uuid = "11111111-2222-4333-8444-555555555555";
  function answerAll(): void {
    if (waiting.length < 50) return;
    for (const call of waiting.toReversed()) call.reply({ dom: { name: `vm${call.args.id}`, uuid, id: call.args.id } });
  }
  const calls = Array.from({ length: 50 }, (_, id) => connection.call("domainLookupById", { id }));
  expect((await Promise.all(calls)).map(({ dom }) => dom.id)).toEqual(Array.from({ length: 50 }, (_, id) => id));
});

test("an error reply has libvirt's code, and the connection stays open", async () => {
  const { connection } = await open({
    domainLookupByName: (call) => call.refuse(42, "no domain with matching name 'x'"),
    connectGetHostname: (call) => call.reply({ hostname: "h1" }),
  });
  const error = await errorOf(connection.call("domainLookupByName", { name: "x" }));
  expect(error).toMatchObject({ code: "libvirt.remote", remote: { code: 42, domain: 10, level: 2 } });
  expect(error.message).toContain("domainLookupByName");
  expect(error.hint).not.toBe("");
  expect(await connection.call("connectGetHostname", {})).toEqual({ hostname: "h1" });
});

test("invalid arguments are rejected before anything is sent", async () => {
  const { connection } = await open({ connectGetHostname: (call) => call.reply({ hostname: "h1" }) });
  expect((await errorOf(connection.call("domainLookupById", { id: 2 ** 40 }))).code).toBe("libvirt.argument");
  expect(await connection.call("connectGetHostname", {})).toEqual({ hostname: "h1" });
});

test("a timed-out call does not count as pending, and its late reply is ignored", async () => {
  const late: HostnameCall[] = [];
  const { connection } = await open({
    connectGetHostname: (call) => late.push(call),
    connectGetType: (call) => call.reply({ type: "QEMU" }),
  });
  const error = await errorOf(connection.call("connectGetHostname", {}, { timeoutMs: 20 }));
  expect(error.code).toBe("libvirt.timeout");
  for (const call of late) call.reply({ hostname: "too late" });
  expect(await connection.call("connectGetType", {})).toEqual({ type: "QEMU" });
  // No call is waiting for the second reply with this serial.
  for (const call of late) call.reply({ hostname: "twice" });
  expect((await connection.closed).code).toBe("libvirt.protocol");
});

test("a call can be aborted before and after it was sent", async () => {
  const { connection } = await open({ connectGetType: (call) => call.reply({ type: "QEMU" }) });
  expect((await errorOf(connection.call("connectGetHostname", {}, { signal: AbortSignal.abort() }))).code).toBe(
    "libvirt.aborted",
  );
  const controller = new AbortController();
  const call = connection.call("connectGetHostname", {}, { signal: controller.signal, timeoutMs: null });
  controller.abort();
  expect((await errorOf(call)).code).toBe("libvirt.aborted");
  expect(await connection.call("connectGetType", {})).toEqual({ type: "QEMU" });
});

test("the number of pending calls is limited, and timeouts free places", async () => {
  const { connection } = await open({ connectGetType: (call) => call.reply({ type: "QEMU" }) });
  const calls = Array.from({ length: MAX_CALLS_IN_FLIGHT }, () =>
    errorOf(connection.call("connectGetHostname", {}, { timeoutMs: 300 })),
  );
  expect((await errorOf(connection.call("connectGetType", {}))).code).toBe("libvirt.overload");
  expect(new Set((await Promise.all(calls)).map(({ code }) => code))).toEqual(new Set(["libvirt.timeout"]));
  expect(await connection.call("connectGetType", {})).toEqual({ type: "QEMU" });
});

test("closing ends all pending calls and reports one reason", async () => {
  const { connection, peer } = await open();
  const call = errorOf(connection.call("connectGetHostname", {}, { timeoutMs: null }));
  await connection.close();
  expect((await call).code).toBe("libvirt.closed");
  expect((await connection.closed).code).toBe("libvirt.closed");
  expect(connection.isOpen).toBe(false);
  expect((await errorOf(connection.call("connectGetHostname", {}))).code).toBe("libvirt.closed");
  await connection.close();
  expect(peer.accepted).toBe(1);
});

test("all listeners receive events before the reply to the call that caused them", async () => {
  const received: string[] = [];
  const registered: unknown[] = [];
  const { connection } = await open({
    connectDomainEventCallbackRegisterAny: (call) => {
      registered.push(call.args);
      call.reply({ callbackId: registered.length });
    },
    connectRegisterCloseCallback: (call) => call.reply(),
    domainCreateWithFlags: (call) => {
      for (const { kind, bytes } of goldenFrames) if (kind === "event") call.socket.write(bytes);
      // An unknown event of a newer libvirt.
      call.socket.write(packetOf({ procedure: 9999, type: packetType.message }, Uint8Array.of(1, 2, 3, 4)));
      call.reply({ dom: call.args.dom });
    },
  });
  await connection.registerEvents(["lifecycle", "job-completed"]);
  await connection.registerEvents(["lifecycle", "connection-closed"]);
  expect(registered).toEqual([
    { eventId: 0, dom: null },
    { eventId: 21, dom: null },
  ]);
  const events: LibvirtEvent[] = [];
  const stop = connection.onEvent((event) => events.push(event) && received.push("event"));
  connection.onEvent((event) => received.push(`second ${event.kind}`));
  const dom = { name: "", uuid: "11111111-2222-4333-8444-555555555555", id: -1 };
  await connection.call("domainCreateWithFlags", { dom, flags: 1 });
  expect(events).toHaveLength(10);
  expect(received.slice(0, 2)).toEqual(["event", "second lifecycle"]);
  stop();
  await connection.call("domainCreateWithFlags", { dom, flags: 1 });
  expect(events).toHaveLength(10);
});

test("exceptions in a listener do not affect the connection and other listeners", async () => {
  const { connection } = await open({
    connectGetHostname: (call) => {
      call.socket.write(goldenFrame("event", "318"));
      call.reply({ hostname: "h1" });
    },
  });
  const received: string[] = [];
  const warning = new Promise<Error>((resolve) => {
    process.once("warning", resolve);
  });
  connection.onEvent(() => {
    throw new Error("my own fault");
  });
  connection.onEvent((event) => received.push(event.kind));
  expect(await connection.call("connectGetHostname", {})).toEqual({ hostname: "h1" });
  expect(received).toEqual(["lifecycle"]);
  expect((await warning).message).toContain("my own fault");
});

test("pings of the peer are answered", async () => {
  const { connection, peer } = await open({
    connectGetHostname: (call) => {
      const ping = { program: program.keepalive, procedure: keepaliveProcedure.ping, type: packetType.message };
      call.socket.write(packetOf(ping));
      call.reply({ hostname: "h1" });
    },
    connectGetType: (call) => call.reply({ type: "QEMU" }),
  });
  await connection.call("connectGetHostname", {});
  await connection.call("connectGetType", {});
  expect(peer.keepalives).toEqual([keepaliveProcedure.pong]);
});

test("a silent peer gets pings, then the connection ends", async () => {
  const { connection, peer } = await open({}, { keepalive: { intervalMs: 20, count: 2 } });
  const call = errorOf(connection.call("connectGetHostname", {}, { timeoutMs: null }));
  expect((await connection.closed).code).toBe("libvirt.timeout");
  expect((await call).code).toBe("libvirt.timeout");
  expect(peer.keepalives).toEqual([keepaliveProcedure.ping, keepaliveProcedure.ping]);
});

test("sends no pings if keepalive is disabled or not supported", async () => {
  const queried: unknown[] = [];
  const off = await open({ connectSupportsFeature: (call) => queried.push(call.args) }, { keepalive: false });
  expect(queried).toEqual([]);
  const old = await open({ connectSupportsFeature: (call) => call.refuse(1, "unknown feature") });
  expect([off.connection.isOpen, old.connection.isOpen]).toEqual([true, true]);
});

test.each([
  ["only SASL", [1]],
  ["an unknown method", [7]],
])("rejects a daemon that requires %s, with a hint", async (_name, types) => {
  const error = await errorOf(open({ authList: (call) => call.reply({ types }) }));
  expect(error.code).toBe("libvirt.auth");
  expect(error.hint).toContain("qemu+ssh://");
});

test("uses polkit if the daemon offers it, and reports a refusal as authentication error", async () => {
  const offered = { authList: (call: FakeCall<"authList">) => call.reply({ types: [2] }) };
  const { connection } = await open({ ...offered, authPolkit: (call) => call.reply({ complete: 1 }) });
  expect(connection.isOpen).toBe(true);
  const refused = open({ ...offered, authPolkit: (call) => call.refuse(45, "no agent is available") });
  expect(await errorOf(refused)).toMatchObject({ code: "libvirt.auth", remote: { code: 45 } });
});

/** Invalid first replies of a broken peer. */
const brokenAnswers: readonly (readonly [string, (serial: number) => Buffer])[] = [
  ["invalid data", () => Buffer.from("HTTP/1.1 400 Bad Request\r\n\r\n")],
  ["a packet shorter than its header", () => Buffer.from("00000010", "hex")],
  ["a packet of four gigabytes", () => Buffer.from("ffffffff", "hex")],
  ["a packet one byte over the limit", () => lengthWord(MAX_PACKET_BYTES + 1)],
  ["a reply to no call", () => replyPacket("authList", 77, { types: [] })],
  ["a reply to serial 0", () => replyPacket("authList", 0, { types: [] })],
  ["a reply of another procedure", (serial) => replyPacket("connectGetHostname", serial, { hostname: "x" })],
  ["another program", (serial) => packetOf({ program: 0x1234_5678, procedure: 66, serial })],
  ["another version", (serial) => withWord(replyPacket("authList", serial, { types: [] }), 8, 2)],
  ["a call", (serial) => packetOf({ procedure: 66, type: packetType.call, serial })],
  ["a stream", (serial) => packetOf({ procedure: 66, type: packetType.stream, serial })],
  ["an unknown status", (serial) => packetOf({ procedure: 66, serial, status: 9 })],
  ["a truncated reply", (serial) => packetOf({ procedure: 66, serial }, Uint8Array.of(0, 0, 0, 1))],
  ["a reply that is too long", (serial) => packetOf({ procedure: 66, serial }, new Uint8Array(12))],
  ["an invalid error", (serial) => packetOf({ procedure: 66, serial, status: 1 }, new Uint8Array(3))],
  ["an invalid event", () => packetOf({ procedure: 318, type: packetType.message }, new Uint8Array(8))],
  [
    "a keepalive with a payload",
    () => packetOf({ program: program.keepalive, type: packetType.message }, new Uint8Array(4)),
  ],
];

test.each(brokenAnswers)("%s is a protocol error and ends the connection", async (_name, bytesOf) => {
  const error = await errorOf(
    open({ authList: (call) => void call.socket.write(bytesOf(call.header.serial)) }, { connectTimeoutMs: 5_000 }),
  );
  expect(error.code).toBe("libvirt.protocol");
});

test.each(brokenAnswers)("%s ends an open session and its calls", async (_name, bytesOf) => {
  const { connection, peer } = await open({
    connectGetHostname: (call) => void call.socket.write(bytesOf(call.header.serial + 10)),
  });
  const codes = [errorOf(connection.call("connectGetHostname", {})), errorOf(connection.call("connectGetType", {}))];
  expect((await connection.closed).code).toBe("libvirt.protocol");
  expect((await Promise.all(codes)).map(({ code }) => code)).toEqual(["libvirt.protocol", "libvirt.protocol"]);
  await expect.poll(() => peer.sockets.size).toBe(0);
});

test("the first reply to an unknown call ends the connection", async () => {
  const { connection } = await open({
    connectGetHostname: (call) => {
      const storm = replyPacket("connectGetHostname", call.header.serial + 1, { hostname: "x" });
      call.socket.write(Buffer.concat(Array.from({ length: 10_000 }, () => storm)));
    },
  });
  expect((await errorOf(connection.call("connectGetHostname", {}))).code).toBe("libvirt.protocol");
});

test("a session works if every byte arrives separately", async () => {
  // As in the recording, the first three calls of a session have the serials 1, 2 and 3.
  const answers = ["authList", "connectSupportsFeature", "connectOpen"].map((name) => goldenFrame("reply", name));
  const peer = await startRawPeer((socket) => {
    socket.setNoDelay(true);
    socket.on("data", () => {
      const bytes = [...(answers.shift() ?? [])];
      const drip = (): void => {
        const byte = bytes.shift();
        if (byte !== undefined) socket.write(Buffer.of(byte), () => setImmediate(drip));
      };
      drip();
    });
  });
  undo.push(peer.stop);
  const connection = await connect(peer.uri);
  expect(connection.isOpen).toBe(true);
  await connection.close();
});

test("the connection ends if the peer closes it within a reply", async () => {
  const { connection } = await open({
    connectGetHostname: (call) => {
      const whole = replyPacket("connectGetHostname", call.header.serial, { hostname: "a name of some length" });
      call.socket.end(whole.subarray(0, whole.length - 9));
    },
  });
  expect((await errorOf(connection.call("connectGetHostname", {}))).code).toBe("libvirt.closed");
});

test("a connection reset results in a LibvirtError", async () => {
  const peer = await startFakeLibvirt({ connectGetHostname: (call) => call.socket.resetAndDestroy() }, "tcp");
  undo.push(peer.stop);
  const connection = await connect(peer.uri);
  expect((await errorOf(connection.call("connectGetHostname", {}))).code).toBe("libvirt.transport");
  expect((await connection.closed).message).toContain("ECONNRESET");
});

test("a daemon that has just started gets additional time", async () => {
  const slowly: FakeScript = { connectOpen: (call) => void setTimeout(() => call.reply(), 1_200) };
  const { connection } = await open(slowly, { connectTimeoutMs: 1_000, sessionTimeoutMs: 30_000 });
  expect(connection.isOpen).toBe(true);
  const late = open(slowly, { connectTimeoutMs: 30_000, sessionTimeoutMs: 20 });
  expect((await errorOf(late)).message).toContain("within 20 ms");
});

test("a silent peer causes a timeout, an aborted caller does not", async () => {
  const peer = await startRawPeer((socket) => void socket.resume());
  undo.push(peer.stop);
  expect((await errorOf(connect(peer.uri, { connectTimeoutMs: 30 }))).code).toBe("libvirt.timeout");
  const controller = new AbortController();
  const attempt = errorOf(connect(peer.uri, { signal: controller.signal }));
  controller.abort();
  expect((await attempt).code).toBe("libvirt.aborted");
  expect((await errorOf(connect(peer.uri, { signal: controller.signal }))).code).toBe("libvirt.aborted");
  await expect.poll(() => peer.sockets.size).toBe(0);
});

test("the connection ends if the peer closes it immediately", async () => {
  const peer = await startRawPeer((socket) => socket.destroy());
  undo.push(peer.stop);
  expect(["libvirt.closed", "libvirt.transport"]).toContain((await errorOf(connect(peer.uri))).code);
});

test("reports a transport error if no daemon is listening", async () => {
  const error = await errorOf(connect("qemu+unix:///system?socket=/nonexistent/sock"));
  expect(error.code).toBe("libvirt.transport");
  expect(error.message).toContain("/nonexistent/sock");
  expect((await errorOf(connect("qemu+tcp://127.0.0.1:1/system"))).code).toBe("libvirt.transport");
});

function lengthWord(length: number): Buffer {
  const word = Buffer.alloc(4);
  word.writeUInt32BE(length);
  return word;
}

function withWord(packet: Buffer, offset: number, value: number): Buffer {
  packet.writeUInt32BE(value, offset);
  return packet;
}
