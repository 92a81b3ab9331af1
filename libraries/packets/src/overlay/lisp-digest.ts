/**
 * The authentication data of LISP registrations and notifications (RFC 9301, section 5.6): a digest of the whole
 * message with the digest field set to zero. The caller provides the hash function, which contains the key.
 */
import { PacketError } from "../errors.ts";
import { decoding } from "../wire/cursor.ts";

export interface LispDigest {
  /** Length of the authentication data: 20 for HMAC-SHA-1-96, 16 for HMAC-SHA-256-128. */
  readonly bytes: number;
  readonly of: (message: Uint8Array) => Uint8Array;
}

const digestAt = 16;

export function withDigest(message: Uint8Array, digest: LispDigest): Uint8Array {
  const made = digest.of(message).subarray(0, digest.bytes);
  if (made.length < digest.bytes) {
    const place = { protocol: "lisp", field: "authentication", offset: digestAt };
    throw new PacketError("packets.refused", place, `the digest has ${made.length} bytes, not ${digest.bytes}.`);
  }
  const signed = message.slice();
  signed.set(made, digestAt);
  return signed;
}

export function hasLispDigest(message: Uint8Array, digest: LispDigest): boolean {
  const sent = decoding(message, "lisp", (cursor) => {
    cursor.skip(digestAt - 2, "header");
    return cursor.bytes(cursor.u16("authentication length"), "authentication");
  });
  if (sent instanceof PacketError || digest.bytes === 0 || sent.length !== digest.bytes) return false;
  // Copy the message with `from`, because `slice` of a Node.js Buffer shares its memory.
  const blank = Uint8Array.from(message).fill(0, digestAt, digestAt + digest.bytes);
  const made = digest.of(blank);
  // Compares all bytes, so that the time does not reveal the first difference.
  let difference = made.length < digest.bytes ? 1 : 0;
  for (const [at, byte] of sent.entries()) difference |= byte ^ (made[at] ?? 0);
  return difference === 0;
}
