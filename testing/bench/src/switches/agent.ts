/**
 * Simulates switches that answer SNMP v2c on loopback ports, in a separate process so that their CPU time is not
 * measured. Started by `index.ts` with one `SwitchOrder`; returns the ports and exits with its parent.
 *
 * Only supports GET and GETBULK of a single object, which is all that Trunkline sends, in the encoding of X.690.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { messageOf } from "@trunkline/model";
import { switchObjects } from "./switch-objects.ts";
import type { SwitchObject } from "./switch-objects.ts";

export interface SwitchOrder {
  readonly switches: number;
  readonly ports: number;
  readonly macs: number;
  /** Number of slow switches. The same number of additional switches never answers. */
  readonly slow: number;
  readonly slowMs: number;
}

export type SwitchAnswerOfAgent =
  | { readonly ports: readonly number[] }
  | { readonly failure: string }
  /** Maximum number of concurrent requests to one switch. */
  | { readonly mostAtOnce: number };

const tags = {
  integer: 2,
  octets: 4,
  none: 5,
  oid: 6,
  list: 0x30,
  get: 0xa0,
  response: 0xa2,
  endOfView: 0x82,
} as const;
let mostAtOnce = 0;

process.on("message", (order: SwitchOrder | "how many at once") => {
  if (order === "how many at once") {
    process.send?.({ mostAtOnce } satisfies SwitchAnswerOfAgent);
    return;
  }
  openAll(order).then(
    (ports) => process.send?.({ ports } satisfies SwitchAnswerOfAgent),
    (error: unknown) => process.send?.({ failure: messageOf(error) } satisfies SwitchAnswerOfAgent),
  );
});
process.once("disconnect", () => process.exit());

async function openAll({ switches, ports, macs, slow, slowMs }: SwitchOrder): Promise<readonly number[]> {
  const objects = switchObjects(ports, macs);
  const places = new Map(objects.map(({ oid }, at) => [oid.toString("hex"), at]));
  const encoded = objects.map(({ oid, value }) => field(tags.list, Buffer.concat([field(tags.oid, oid), value])));
  return await Promise.all(
    Array.from({ length: switches + slow }, async (_, at) => {
      const socket = createSocket("udp4");
      let waiting = 0;
      socket.on("message", (request, { port, address }) => {
        if (at >= switches) return;
        waiting += 1;
        mostAtOnce = Math.max(mostAtOnce, waiting);
        const reply = (): void => {
          waiting -= 1;
          socket.send(answerTo(request, objects, places, encoded), port, address);
        };
        if (at < slow) setTimeout(reply, slowMs);
        else setImmediate(reply);
      });
      socket.bind(0, "127.0.0.1");
      await once(socket, "listening");
      return socket.address().port;
    }),
  );
}

interface Element {
  readonly tag: number;
  readonly content: Buffer;
  readonly whole: Buffer;
  readonly rest: Buffer;
}

function read(from: Buffer): Element {
  const first = from[1] ?? 0;
  const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
  const length = lengthBytes === 0 ? first : from.readUIntBE(2, lengthBytes);
  const start = 2 + lengthBytes;
  const end = start + length;
  return {
    tag: from[0] ?? 0,
    content: from.subarray(start, end),
    whole: from.subarray(0, end),
    rest: from.subarray(end),
  };
}

function field(tag: number, content: Buffer): Buffer {
  const { length } = content;
  const head =
    length < 0x80 ? [tag, length] : length < 0x1_00 ? [tag, 0x81, length] : [tag, 0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from(head), content]);
}

function answerTo(
  request: Buffer,
  objects: readonly SwitchObject[],
  places: ReadonlyMap<string, number>,
  encoded: readonly Buffer[],
): Buffer {
  const version = read(read(request).content);
  const community = read(version.rest);
  const pdu = read(community.rest);
  const id = read(pdu.content);
  const second = read(id.rest);
  const third = read(second.rest);
  const asked = read(read(read(third.rest).content).content).content;
  const place = places.get(asked.toString("hex"));
  const rows =
    pdu.tag === tags.get
      ? [place === undefined ? missing(asked) : (encoded[place] ?? missing(asked))]
      : following(asked, place, third.content.readUIntBE(0, third.content.length));
  const zero = field(tags.integer, Buffer.from([0]));
  const body = Buffer.concat([id.whole, zero, zero, field(tags.list, Buffer.concat(rows))]);
  return field(tags.list, Buffer.concat([version.whole, community.whole, field(tags.response, body)]));

  function following(from: Buffer, at: number | undefined, count: number): readonly Buffer[] {
    const first = at === undefined ? firstAfter(objects, from) : at + 1;
    return first < objects.length ? encoded.slice(first, first + count) : [missing(from)];
  }
}

const missing = (oid: Buffer): Buffer =>
  field(tags.list, Buffer.concat([field(tags.oid, oid), field(tags.endOfView, Buffer.alloc(0))]));

/**
 * Finds the first object after an ID by binary search. Within a column, encoded object IDs have the same order as their
 * numbers.
 */
function firstAfter(objects: readonly SwitchObject[], oid: Buffer): number {
  let [low, high] = [0, objects.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (Buffer.compare(objects[middle]?.oid ?? oid, oid) > 0) high = middle;
    else low = middle + 1;
  }
  return low;
}
