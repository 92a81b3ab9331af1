/** ICMP (RFC 792), ICMPv6 (RFC 4443) and neighbour discovery (RFC 4861). */
import type { PacketError } from "../errors.ts";
import { MAX_TLVS } from "../limits.ts";
import { decoding } from "../wire/cursor.ts";
import type { Cursor } from "../wire/cursor.ts";

export interface IcmpEcho {
  readonly isRequest: boolean;
  readonly identifier: number;
  readonly sequence: number;
}

export interface NeighbourDiscovery {
  readonly message: "solicitation" | "advertisement";
  readonly target: string;
  /** MAC address of the sender in a solicitation, or of the target in an advertisement. The option may be missing. */
  readonly mac?: string;
  /** False for an advertisement that a host sends without a solicitation, for example after a move. */
  readonly isSolicited: boolean;
}

export interface Icmp {
  readonly kind: "icmp";
  readonly family: 4 | 6;
  readonly type: number;
  readonly code: number;
  readonly echo: IcmpEcho | undefined;
  readonly neighbour?: NeighbourDiscovery;
}

const solicitation = 135;
const advertisement = 136;
const solicitedFlag = 0x4000_0000;
const macOptions = { [solicitation]: 1, [advertisement]: 2 } as const;

export function decodeIcmp(bytes: Uint8Array, family: 4 | 6): Icmp | PacketError {
  return decoding(bytes, "icmp", (cursor) => {
    const type = cursor.u8("type");
    const code = cursor.u8("code");
    cursor.skip(2, "checksum");
    if (family === 6 && (type === solicitation || type === advertisement))
      return { kind: "icmp", family, type, code, echo: undefined, neighbour: readNeighbour(cursor, type) };
    const [request, reply] = family === 4 ? [8, 0] : [128, 129];
    if (type !== request && type !== reply) return { kind: "icmp", family, type, code, echo: undefined };
    const identifier = cursor.u16("identifier");
    const sequence = cursor.u16("sequence");
    return { kind: "icmp", family, type, code, echo: { isRequest: type === request, identifier, sequence } };
  });
}

function readNeighbour(cursor: Cursor, type: typeof solicitation | typeof advertisement): NeighbourDiscovery {
  const flags = cursor.u32("flags");
  const target = cursor.ipv6("target address");
  const message = type === solicitation ? "solicitation" : "advertisement";
  const known = { message, target, isSolicited: type === advertisement && (flags & solicitedFlag) !== 0 } as const;
  for (let count = 0; cursor.remaining > 0; count++) {
    if (count === MAX_TLVS) throw cursor.wrong("options", `more than ${MAX_TLVS}.`, 0, "packets.overload");
    const option = cursor.u8("option type");
    const length = cursor.u8("option length") * 8;
    if (length === 0) throw cursor.wrong("option length", "must not be 0.", 1);
    const value = cursor.part(length - 2, `option ${option}`);
    if (option === macOptions[type]) return { ...known, mac: value.mac("option address") };
  }
  return known;
}
