/** An SNMP v2c agent on a loopback port with answers chosen by the test, encoded as in X.690. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import type { SnmpAccess } from "@trunkline/model";

/** ID and value of an object. A value that starts with a dot is an object ID. */
type SentObject = readonly [oid: string, value: number | string];

/** Returns the objects after the given one, in any order. An empty list is the end of the data. */
type Follow = (oid: string) => readonly SentObject[];

export interface LoopbackAgent {
  readonly access: SnmpAccess;
  readonly close: () => void;
}

const tags = { integer: 2, text: 4, oid: 6, list: 0x30, get: 0xa0, response: 0xa2, end: 0x82 } as const;

export async function loopbackAgent(objects: readonly SentObject[], next: Follow): Promise<LoopbackAgent> {
  const socket = createSocket("udp4");
  const known = new Map(objects);
  socket.on("message", (request, { port, address }) => {
    const version = read(read(request).content);
    const community = read(version.rest);
    const pdu = read(community.rest);
    const id = read(pdu.content);
    const oid = oidText(read(read(read(read(read(id.rest).rest).rest).content).content).content);
    const value = known.get(oid);
    const found = pdu.tag === tags.get ? (value === undefined ? [] : [[oid, value] as const]) : next(oid);
    const rows =
      found.length === 0
        ? [field(tags.list, [field(tags.oid, [oidBytes(oid)]), field(tags.end, [])])]
        : found.map(([name, one]) => field(tags.list, [field(tags.oid, [oidBytes(name)]), encoded(one)]));
    const zero = encoded(0);
    const body = field(tags.response, [id.whole, zero, zero, field(tags.list, rows)]);
    socket.send(field(tags.list, [version.whole, community.whole, body]), port, address);
  });
  socket.bind(0, "127.0.0.1");
  await once(socket, "listening");
  const { port } = socket.address();
  return {
    access: { address: "127.0.0.1", port, login: { version: "2c", community: "public" } },
    close: () => {
      socket.close();
    },
  };
}

interface Element {
  readonly tag: number;
  readonly content: Buffer;
  readonly whole: Buffer;
  readonly rest: Buffer;
}

function read(from: Buffer): Element {
  const first = from[1] ?? 0;
  const more = first < 0x80 ? 0 : first & 0x7f;
  const start = 2 + more;
  const end = start + (more === 0 ? first : from.readUIntBE(2, more));
  return {
    tag: from[0] ?? 0,
    content: from.subarray(start, end),
    whole: from.subarray(0, end),
    rest: from.subarray(end),
  };
}

function field(tag: number, parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  return Buffer.concat([Buffer.from(length < 0x80 ? [tag, length] : [tag, 0x82, length >> 8, length & 0xff]), content]);
}

function encoded(value: number | string): Buffer {
  if (typeof value === "number") return field(tags.integer, [Buffer.from([0, (value >> 8) & 0xff, value & 0xff])]);
  return value.startsWith(".") ? field(tags.oid, [oidBytes(value.slice(1))]) : field(tags.text, [Buffer.from(value)]);
}

function oidBytes(oid: string): Buffer {
  const [first = 0, second = 0, ...rest] = oid.split(".").map(Number);
  return Buffer.from([first * 40 + second, ...rest.flatMap(groupsOf)]);
}

/** Splits a number into groups of seven bits. All octets except the last have the highest bit set. */
function groupsOf(part: number): readonly number[] {
  const groups = [part & 0x7f];
  for (let left = Math.floor(part / 128); left > 0; left = Math.floor(left / 128)) groups.unshift((left & 0x7f) | 0x80);
  return groups;
}

function oidText(bytes: Buffer): string {
  const [first = 0, ...rest] = bytes;
  const parts = [Math.floor(first / 40), first % 40];
  let part = 0;
  for (const byte of rest) {
    part = part * 128 + (byte & 0x7f);
    if (byte < 0x80) {
      parts.push(part);
      part = 0;
    }
  }
  return parts.join(".");
}
