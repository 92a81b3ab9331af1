/** Tests streams with a peer on a real socket. */
import { once } from "node:events";
import { afterEach, expect, test } from "vitest";
import { connect } from "../connect.ts";
import type { Connection } from "../connection.ts";
import { MAX_STREAM_CHUNK_BYTES, MAX_UNREAD_STREAM_BYTES } from "../limits.ts";
import { packetStatus, packetType } from "../protocol/programs.ts";
import { packetOf, startFakeLibvirt } from "../testing/fake-libvirt.ts";
import type { FakeCall } from "../testing/fake-libvirt.ts";
import { readPacket } from "./packet.ts";
import { PacketSplitter } from "./splitter.ts";

const undo: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

const dom = { name: "vm1", uuid: "11111111-2222-4333-8444-555555555555", id: 1 };

type ConsoleCall = FakeCall<"domainOpenConsole">;

/** @param opened acts as the console after the reply */
async function open(opened: (call: ConsoleCall, send: (status: number, text?: string) => void) => void) {
  const peer = await startFakeLibvirt({
    connectGetLibVersion: (call) => call.reply({ version: 9_000_000n }),
    domainOpenConsole: (call) => {
      const send = (status: number, text = ""): void =>
        void call.socket.write(packetOf({ ...call.header, type: packetType.stream, status }, Buffer.from(text)));
      opened(call, send);
    },
  });
  undo.push(peer.stop);
  const connection: Connection = await connect(peer.uri);
  undo.push(() => connection.close());
  return { connection, stream: await connection.openStream("domainOpenConsole", { dom, device: null, flags: 0 }) };
}

/** Records the client's stream packets. */
function recordPackets(call: ConsoleCall): string[] {
  const packets: string[] = [];
  const splitter = new PacketSplitter();
  call.socket.on("data", (chunk: Buffer) => {
    for (const bytes of splitter.push(chunk)) {
      const { header, payload } = readPacket(bytes);
      if (header.type === packetType.stream) packets.push(`${header.status} ${payload.rest().length}`);
    }
  });
  return packets;
}

test("keeps data that arrives with the reply, and both sides can end the stream", async () => {
  let packets: readonly string[] = [];
  const { stream, connection } = await open((call, send) => {
    packets = recordPackets(call);
    call.reply();
    send(packetStatus.continue, "login: ");
    send(packetStatus.continue);
  });
  const chunks: Buffer[] = [];
  stream.on("data", (chunk: Buffer) => chunks.push(chunk));
  await once(stream, "end");
  expect(Buffer.concat(chunks).toString()).toBe("login: ");
  stream.end(Buffer.alloc(MAX_STREAM_CHUNK_BYTES + 1));
  await once(stream, "finish");
  await expect.poll(() => packets).toEqual([`2 ${MAX_STREAM_CHUNK_BYTES}`, "2 1", "0 0"]);
  expect(connection.isOpen).toBe(true);
});

test("a stream that is not read ends, and the connection stays open", async () => {
  const { stream, connection } = await open((call, send) => {
    call.reply();
    const text = "x".repeat(MAX_STREAM_CHUNK_BYTES);
    for (let sent = 0; sent <= MAX_UNREAD_STREAM_BYTES; sent += text.length) send(packetStatus.continue, text);
  });
  const [error] = (await once(stream, "error").catch((cause: unknown) => [cause])) as [{ readonly code: string }];
  expect(error.code).toBe("libvirt.overload");
  expect(connection.isOpen).toBe(true);
});

test("streams end with the connection", async () => {
  const { stream } = await open((call) => {
    call.reply();
    setImmediate(() => call.socket.destroy());
  });
  await expect(stream.toArray()).rejects.toMatchObject({ code: "libvirt.closed" });
});

test("reads a hole as zeros", async () => {
  const { stream } = await open((call, send) => {
    const hole = Buffer.alloc(12);
    hole.writeBigInt64BE(3n);
    call.reply();
    send(packetStatus.continue, "a");
    call.socket.write(packetOf({ ...call.header, type: packetType.streamHole, status: packetStatus.continue }, hole));
    send(packetStatus.continue, "b");
    send(packetStatus.continue);
  });
  const chunks: Buffer[] = [];
  stream.on("data", (chunk: Buffer) => chunks.push(chunk));
  await once(stream, "end");
  expect(Buffer.concat(chunks).toString()).toBe("a\0\0\0b");
});
