/**
 * HELLO and version negotiation (sections 6.3.1 and 7.5.1). The header contains the highest supported version. Since
 * 1.3.1, a bitmap may list all versions. Without a bitmap, both sides use the lower one of the header versions.
 */
import { OPENFLOW_13 } from "./message.ts";
import type { Message } from "./message.ts";

export const helloBody: Uint8Array = Uint8Array.of(0, 1, 0, 8, 0, 0, 0, 1 << OPENFLOW_13);

/** OFPET_HELLO_FAILED, OFPHFC_INCOMPATIBLE (section 7.4.4). */
export const incompatibleBody: Uint8Array = Uint8Array.of(0, 0, 0, 0);

const bitmapElement = 1;
const elementHeaderBytes = 4;

export function supportsOpenFlow13(hello: Message): boolean {
  const versions = versionBitmap(hello.body);
  return versions === undefined ? hello.version >= OPENFLOW_13 : (versions & (1 << OPENFLOW_13)) !== 0;
}

/** Ignores invalid elements, because the body of HELLO was undefined before 1.3.1. */
function versionBitmap(body: Buffer): number | undefined {
  let offset = 0;
  while (offset + elementHeaderBytes <= body.length) {
    const type = body.readUInt16BE(offset);
    const length = body.readUInt16BE(offset + 2);
    if (length < elementHeaderBytes || offset + length > body.length) return undefined;
    if (type === bitmapElement && length >= elementHeaderBytes + 4)
      return body.readUInt32BE(offset + elementHeaderBytes);
    offset += Math.ceil(length / 8) * 8;
  }
  return undefined;
}
