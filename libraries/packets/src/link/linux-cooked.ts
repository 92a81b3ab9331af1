/**
 * The Linux cooked header of captures on all interfaces (`tcpdump -i any`): LINKTYPE_LINUX_SLL and LINKTYPE_LINUX_SLL2
 * of tcpdump.org. It has no target address.
 */
import type { PacketError } from "../errors.ts";
import type { Carried } from "../wire/carried.ts";
import { decoding } from "../wire/cursor.ts";
import type { Cursor } from "../wire/cursor.ts";
import { hexOf } from "../wire/text.ts";
import { readLlc, readTags } from "./ethernet.ts";
import type { EthernetContent, VlanTag } from "./ethernet.ts";

export interface LinuxCookedHeader {
  readonly kind: "linux-cooked";
  readonly version: 1 | 2;
  readonly source: string;
  readonly isOutgoing: boolean;
  readonly interfaceIndex: number | undefined;
  readonly tags: readonly VlanTag[];
  readonly content: EthernetContent;
}

/** Values LINUX_SLL_P_802_2 (an LLC header follows) and LINUX_SLL_OUTGOING. */
const llcProtocol = 4;
const outgoing = 4;
const addressBytes = 8;

export function decodeLinuxCooked(bytes: Uint8Array, version: 1 | 2): Carried<LinuxCookedHeader> | PacketError {
  return decoding(bytes, "linux-cooked", (cursor) => {
    const { protocol, isOutgoing, interfaceIndex, source } = version === 1 ? readV1(cursor) : readV2(cursor);
    const { tags, typeOrLength } = readTags(cursor, protocol);
    const content: EthernetContent =
      typeOrLength === llcProtocol ? readLlc(cursor) : { kind: "ether-type", etherType: typeOrLength };
    const header = { kind: "linux-cooked", version, source, isOutgoing, interfaceIndex, tags, content } as const;
    return { header, payload: cursor.rest() };
  });
}

type Fields = Pick<LinuxCookedHeader, "source" | "isOutgoing" | "interfaceIndex"> & { readonly protocol: number };

function readV1(cursor: Cursor): Fields {
  const isOutgoing = cursor.u16("packet type") === outgoing;
  cursor.skip(2, "hardware type");
  const source = readAddress(cursor, cursor.u16("address length"));
  return { source, isOutgoing, interfaceIndex: undefined, protocol: cursor.u16("protocol") };
}

function readV2(cursor: Cursor): Fields {
  const protocol = cursor.u16("protocol");
  cursor.skip(2, "reserved");
  const interfaceIndex = cursor.u32("interface");
  cursor.skip(2, "hardware type");
  const isOutgoing = cursor.u8("packet type") === outgoing;
  return { source: readAddress(cursor, cursor.u8("address length")), isOutgoing, interfaceIndex, protocol };
}

function readAddress(cursor: Cursor, length: number): string {
  return hexOf(cursor.bytes(addressBytes, "address").subarray(0, length), ":");
}
