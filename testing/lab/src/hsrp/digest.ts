/**
 * MD5 authentication of HSRP. A TLV after the message contains the digest, which is calculated with zeros in its place.
 *
 * Cisco does not document the algorithm. Version 1 follows captured packets (digest.test.ts). Version 2 is assumed to
 * be the same.
 */
import { createHash, timingSafeEqual } from "node:crypto";

const DIGEST_BYTES = 16;
/** Type 4, length 28, algorithm 1 and flags. The sender's address, the key ID and the digest follow. */
const TLV_HEADER = [4, 28, 1, 0, 0, 0];
const KEY_ID = [0, 0, 0, 0];
/** The key is padded to one MD5 block (RFC 1321, 3.1 and 3.2). */
const BLOCK_BYTES = 64;
const LENGTH_AT = 56;

export function withDigest(message: Uint8Array, key: string, sender: string): Uint8Array {
  const tail = [...TLV_HEADER, ...sender.split(".").map(Number), ...KEY_ID];
  const covered = Buffer.concat([message, Buffer.from(tail), Buffer.alloc(DIGEST_BYTES)]);
  return Buffer.concat([covered.subarray(0, -DIGEST_BYTES), digestOf(covered, key)]);
}

export function hasValidDigest(message: Uint8Array, key: string): boolean {
  if (message.length <= DIGEST_BYTES) return false;
  const covered = Buffer.concat([message.subarray(0, -DIGEST_BYTES), Buffer.alloc(DIGEST_BYTES)]);
  return timingSafeEqual(digestOf(covered, key), message.subarray(-DIGEST_BYTES));
}

function digestOf(covered: Uint8Array, key: string): Buffer {
  const secret = Buffer.from(key, "latin1");
  const block = Buffer.alloc(BLOCK_BYTES);
  secret.copy(block);
  block[secret.length] = 0x80;
  block.writeUInt32LE(secret.length * 8, LENGTH_AT);
  return createHash("md5").update(block).update(covered).update(secret).digest();
}
