import { afterEach, describe, expect, it } from "vitest";
import { connectOpenFlow } from "../flows/connection.ts";
import type { OpenFlowConnection, OpenFlowOptions } from "../flows/connection.ts";
import type { Flow } from "../flows/flow.ts";
import { MAX_CALLS_IN_FLIGHT } from "../limits.ts";
import { helloBody } from "../wire/hello.ts";
import { encodeMessage, messageType } from "../wire/message.ts";
import { startSwitch } from "./scripted-switch.fixture.ts";
import type { Script, ScriptedSwitch } from "./scripted-switch.fixture.ts";

const open: { close(): Promise<void> }[] = [];
const flow: Flow = { cookie: 7n, priority: 1, match: {}, actions: [{ kind: "drop" }] };
const hello13 = encodeMessage(messageType.hello, 1, helloBody);
/** OFPET_BAD_ACTION, OFPBAC_BAD_OUT_PORT, and the start of the rejected message. */
const badOutPort = Uint8Array.of(0, 2, 0, 4, 4, 14, 0, 0);

afterEach(async () => {
  for (const item of open.splice(0)) await item.close();
});

async function connected(
  script: Script,
  options: OpenFlowOptions = {},
): Promise<{ peer: ScriptedSwitch; client: OpenFlowConnection }> {
  const peer = await startSwitch(script);
  open.push(peer);
  const client = await connectOpenFlow(peer.address, { probeIntervalMs: 0, ...options });
  open.unshift(client);
  return { peer, client };
}

/** A switch that accepts every request. */
const accepting: Script = {
  onMessage: ({ type, transactionId }, socket) => {
    if (type === messageType.barrierRequest) socket.send(messageType.barrierReply, transactionId);
  },
};

function withHello(version: number, body: Uint8Array = new Uint8Array()): Script {
  const hello = encodeMessage(messageType.hello, 1, body);
  hello.writeUInt8(version, 0);
  return { onConnect: (socket) => socket.write(hello) };
}

describe("handshake with a switch", () => {
  it.each([
    ["1.3 without a bitmap", withHello(4)],
    ["1.5 without a bitmap: the lower version is used", withHello(6)],
    ["1.5 with a bitmap of all versions", withHello(6, Uint8Array.of(0, 1, 0, 8, 0, 0, 0, 0x7e))],
    ["1.0 in the header, but 1.3 in the bitmap", withHello(1, Uint8Array.of(0, 1, 0, 8, 0, 0, 0, 0x12))],
    [
      "a bitmap after an element of unknown type",
      withHello(6, Uint8Array.of(0, 9, 0, 5, 1, 0, 0, 0, 0, 1, 0, 8, 0, 0, 0, 16)),
    ],
    ["a truncated element, which is ignored", withHello(4, Uint8Array.of(0, 1, 0, 200, 0))],
    ["an element without length, which is ignored", withHello(4, Uint8Array.of(0, 1, 0, 0, 0, 0, 0, 0))],
  ])("accepts a switch that offers %s", async (_what, script) => {
    const { client, peer } = await connected(script);
    expect(client.isOpen).toBe(true);
    await client.close();
    expect(peer.received.map(({ type, version, body }) => ({ type, version, body }))).toEqual([
      { type: messageType.hello, version: 4, body: Buffer.from("0001000800000010", "hex") },
    ]);
  });

  it.each([
    ["1.0", withHello(1)],
    ["1.2", withHello(3)],
    ["1.5 with a bitmap that lacks 1.3", withHello(6, Uint8Array.of(0, 1, 0, 8, 0, 0, 0, 0x40))],
  ])("rejects a switch that offers %s, and sends the reason", async (_what, script) => {
    let resolveError: (body: Buffer) => void = () => {};
    const errorMessage = new Promise<Buffer>((resolve) => {
      resolveError = resolve;
    });
    const peer = await startSwitch({
      ...script,
      onMessage: ({ type, body }) => {
        if (type === messageType.error) resolveError(body);
      },
    });
    open.push(peer);
    await expect(connectOpenFlow(peer.address)).rejects.toMatchObject({
      code: "openflow.protocol",
      hint: expect.stringContaining("protocols OpenFlow13"),
    });
    // OFPET_HELLO_FAILED, OFPHFC_INCOMPATIBLE
    expect((await errorMessage).readUInt32BE(0)).toBe(0);
  });

  it("reports the error of a switch without a common version", async () => {
    const refusal = encodeMessage(messageType.error, 1, Uint8Array.of(0, 0, 0, 0));
    const peer = await startSwitch({ onConnect: (socket) => socket.write(refusal) });
    open.push(peer);
    await expect(connectOpenFlow(peer.address)).rejects.toMatchObject({
      code: "openflow.remote",
      details: { type: 0, code: 0 },
    });
  });

  it.each([
    ["talks HTTP", Buffer.from("HTTP/1.1 400 Bad Request\r\n\r\n")],
    ["talks SSH", Buffer.from("SSH-2.0-OpenSSH_9.2\r\n")],
    ["sends the length 7", Buffer.from("0400000700000001", "hex")],
    ["starts with a reply", encodeMessage(messageType.barrierReply, 1, new Uint8Array())],
    ["sends an error without type and code", encodeMessage(messageType.error, 1, Uint8Array.of(0))],
    ["sends version 0", Buffer.from("0000000800000001", "hex")],
  ])("fails with openflow.protocol if the peer %s", async (_what, bytes) => {
    const peer = await startSwitch({ onConnect: (socket) => socket.write(bytes) });
    open.push(peer);
    await expect(connectOpenFlow(peer.address)).rejects.toMatchObject({ code: "openflow.protocol" });
  });

  it("fails after a timeout, on abort, or if the switch closes the connection", async () => {
    const silent = await startSwitch({ onConnect: () => {} });
    const gone = await startSwitch({ onConnect: () => {}, onMessage: (_hello, socket) => socket.disconnect() });
    open.push(silent, gone);
    const abort = new AbortController();
    const aborted = connectOpenFlow(silent.address, { signal: abort.signal });
    setImmediate(() => abort.abort());
    await expect(aborted).rejects.toMatchObject({ code: "openflow.aborted" });
    await expect(connectOpenFlow(silent.address, { signal: abort.signal })).rejects.toMatchObject({
      code: "openflow.aborted",
    });
    await expect(connectOpenFlow(silent.address, { connectTimeoutMs: 30 })).rejects.toMatchObject({
      code: "openflow.timeout",
    });
    await expect(connectOpenFlow(gone.address)).rejects.toMatchObject({ code: "openflow.closed" });
  });

  it.each([
    ["unix:/nonexistent/tl-oftest.mgmt", "openflow.transport"],
    ["nonsense", "openflow.address"],
  ])("fails for the address %s with %s", async (address, code) => {
    await expect(connectOpenFlow(address)).rejects.toMatchObject({ code });
  });
});

describe("a connection to a switch", () => {
  it("completes a change after the barrier reply, also over TCP", async () => {
    const { client, peer } = await connected({ ...accepting, listenOn: "tcp" });
    await client.addFlows([flow, flow]);
    await client.deleteFlows({ cookie: 7n });
    await client.addFlows([]);
    const { flowMod, barrierRequest } = messageType;
    expect(peer.received.slice(1).map(({ type }) => type)).toEqual([
      flowMod,
      flowMod,
      barrierRequest,
      flowMod,
      barrierRequest,
      barrierRequest,
    ]);
    expect(new Set(peer.received.map(({ transactionId }) => transactionId)).size).toBe(peer.received.length);
  });

  it("reports the first rejected flow after the barrier reply, and stays open", async () => {
    const flows: number[] = [];
    const { client } = await connected({
      onMessage: ({ type, transactionId }, socket) => {
        if (type === messageType.flowMod) {
          flows.push(transactionId);
          if (flows.length === 2 || flows.length === 3) socket.send(messageType.error, transactionId, badOutPort);
        }
        accepting.onMessage?.({ type, transactionId, version: 4, body: Buffer.alloc(0) }, socket);
      },
    });
    await expect(client.addFlows([flow, flow, flow])).rejects.toMatchObject({
      code: "openflow.remote",
      message: expect.stringContaining("refused flow 2 of 3: BAD_ACTION BAD_OUT_PORT (type 2, code 4)"),
      details: { type: 2, code: 4, request: 1 },
    });
    await client.addFlows([flow]);
    expect(flows).toHaveLength(4);
  });

  it("assigns errors to the right one of several calls", async () => {
    const { client } = await connected({
      onMessage: ({ type, transactionId, body }, socket) => {
        if (type === messageType.flowMod && body.readBigUInt64BE(0) === 9n)
          socket.send(messageType.error, transactionId, badOutPort);
        accepting.onMessage?.({ type, transactionId, version: 4, body }, socket);
      },
    });
    const calls = [7n, 9n, 8n].map(async (cookie) => client.addFlows([{ ...flow, cookie }]));
    const outcomes = await Promise.allSettled(calls);
    expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  });

  it("fails immediately if the last request of a call is rejected", async () => {
    const { client } = await connected({
      onMessage: ({ type, transactionId }, socket) => {
        if (type !== messageType.hello) socket.send(messageType.error, transactionId, Uint8Array.of(0, 1, 0, 5));
      },
    });
    await expect(client.dumpFlows()).rejects.toMatchObject({ details: { type: 1, code: 5, request: 0 } });
  });

  it("answers echo requests with their data, and ignores unsolicited messages", async () => {
    const frame = Buffer.alloc(3000, 0xab);
    const { client, peer } = await connected({
      ...accepting,
      onConnect: (socket) => {
        socket.write(hello13);
        const { packetIn, flowRemoved, portStatus, experimenter, hello, error } = messageType;
        for (const type of [packetIn, flowRemoved, portStatus, experimenter, hello]) socket.send(type, 0, frame);
        socket.send(error, 0, badOutPort);
        socket.send(messageType.echoRequest, 4711, Buffer.from("are you there"));
      },
    });
    await client.addFlows([flow]);
    expect(peer.received).toContainEqual({
      version: 4,
      type: messageType.echoReply,
      transactionId: 4711,
      body: Buffer.from("are you there"),
    });
  });

  it("reads messages that arrive byte by byte", async () => {
    const { client } = await connected({
      onMessage: ({ type, transactionId }, socket) => {
        if (type !== messageType.barrierRequest) return;
        const bytes = [
          encodeMessage(messageType.packetIn, 0, Buffer.alloc(50)),
          encodeMessage(messageType.barrierReply, transactionId, new Uint8Array()),
        ];
        for (const byte of Buffer.concat(bytes)) socket.write(Uint8Array.of(byte));
      },
    });
    await client.addFlows([flow]);
    expect(client.isOpen).toBe(true);
  });

  it("ends a call after a timeout or on abort, and ignores the late reply", async () => {
    const waiting: number[] = [];
    const { client } = await connected(
      {
        onMessage: ({ type, transactionId }, socket) => {
          if (type !== messageType.barrierRequest) return;
          waiting.push(transactionId);
          if (waiting.length === 3) for (const id of waiting) socket.send(messageType.barrierReply, id);
        },
      },
      { callTimeoutMs: 500 },
    );
    const abort = new AbortController();
    const given = client.addFlows([flow], { signal: abort.signal });
    abort.abort();
    await expect(given).rejects.toMatchObject({ code: "openflow.aborted" });
    await expect(client.addFlows([flow], { signal: abort.signal })).rejects.toMatchObject({ code: "openflow.aborted" });
    await expect(client.addFlows([flow])).rejects.toMatchObject({ code: "openflow.timeout" });
    await client.addFlows([flow]);
    expect(client.isOpen).toBe(true);
  });

  it("limits the number of pending calls, and ends them when it is closed", async () => {
    const { client } = await connected({});
    const calls = Array.from({ length: MAX_CALLS_IN_FLIGHT + 1 }, async () => client.addFlows([flow]));
    const outcomes = await Promise.allSettled([...calls, client.close()]);
    expect(outcomes[0]).toMatchObject({ status: "rejected", reason: { code: "openflow.closed" } });
    expect(outcomes[MAX_CALLS_IN_FLIGHT]).toMatchObject({ status: "rejected", reason: { code: "openflow.refused" } });
    expect(client.isOpen).toBe(false);
    await expect(client.addFlows([flow])).rejects.toMatchObject({ code: "openflow.closed" });
    expect((await client.closed).code).toBe("openflow.closed");
  });

  it("sends an echo request to a silent switch, and closes without a reply", async () => {
    const { client, peer } = await connected({}, { probeIntervalMs: 20 });
    expect(await client.closed).toMatchObject({ code: "openflow.timeout", message: expect.stringContaining("echo") });
    expect(peer.received.map(({ type }) => type)).toEqual([messageType.hello, messageType.echoRequest]);
  });

  it("stays open while the switch answers echo requests", async () => {
    let echoes = 0;
    const { client } = await connected(
      {
        onMessage: ({ type, transactionId }, socket) => {
          if (type !== messageType.echoRequest) return;
          echoes += 1;
          if (echoes === 5) socket.disconnect();
          else socket.send(messageType.echoReply, transactionId);
        },
      },
      { probeIntervalMs: 10 },
    );
    expect((await client.closed).code).toBe("openflow.closed");
    expect(echoes).toBe(5);
  });
});

describe("an invalid or malicious switch", () => {
  it.each([
    ["answers a request that was never sent", encodeMessage(messageType.barrierReply, 77, new Uint8Array())],
    [
      "answers with the ID of another request of the call",
      encodeMessage(messageType.barrierReply, 2, new Uint8Array()),
    ],
    ["answers a barrier with statistics", encodeMessage(messageType.multipartReply, 3, Buffer.alloc(8))],
    ["changes its version", Buffer.from("0115000800000003", "hex")],
    ["sends a length smaller than the header", Buffer.from("0415000000000003", "hex")],
    ["sends an error without type and code", encodeMessage(messageType.error, 2, Uint8Array.of(1, 2))],
    ["sends a message that only controllers send", encodeMessage(messageType.flowMod, 3, Buffer.alloc(48))],
    ["sends an unknown message type", encodeMessage(200, 3, new Uint8Array())],
  ])("that %s is disconnected with openflow.protocol", async (_what, bytes) => {
    const { client, peer } = await connected({
      onMessage: ({ type }, socket) => {
        if (type === messageType.barrierRequest) socket.write(bytes);
      },
    });
    await expect(client.addFlows([flow])).rejects.toMatchObject({ code: "openflow.protocol" });
    expect(await client.closed).toMatchObject({ code: "openflow.protocol", details: { address: peer.address } });
  });

  it("that closes the connection ends all calls with openflow.closed", async () => {
    const { client } = await connected({
      onMessage: ({ type }, socket) => {
        if (type === messageType.barrierRequest) socket.disconnect();
      },
    });
    await expect(client.addFlows([flow])).rejects.toMatchObject({ code: "openflow.closed" });
  });

  it("that sends echo requests but never reads the replies is disconnected", async () => {
    const request = encodeMessage(messageType.echoRequest, 1, Buffer.alloc(60_000));
    const { client } = await connected({
      onConnect: (socket) => {
        socket.stopReading();
        socket.write(hello13);
        for (let count = 0; count < 400; count++) socket.write(request);
      },
    });
    expect(await client.closed).toMatchObject({
      code: "openflow.transport",
      message: expect.stringContaining("unread"),
    });
  });
});
