/**
 * Reads XDR (RFC 4506) from one packet. All reads check their bounds before they allocate memory, so a peer cannot
 * reserve more memory than it sent.
 */
import { LibvirtError } from "../errors.ts";

const WORD_BYTES = 4;
const WORD_VALUES = 2 ** 32;
const MAX_ASCII = 0x7f;

/** A sequence of words with known ranges, in the machine's byte order. */
export interface WordPattern {
  readonly words: Int32Array;
  readonly known: readonly number[];
}

export class XdrReader {
  readonly #bytes: Buffer;
  #offset: number;
  /** The packet as 32-bit words. null if the buffer is not aligned. */
  #words: Int32Array | null | undefined;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#bytes = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#offset = offset;
  }

  get remainingBytes(): number {
    return this.#bytes.length - this.#offset;
  }

  get offset(): number {
    return this.#offset;
  }

  int(): number {
    return this.#bytes.readInt32BE(this.#advance(WORD_BYTES));
  }

  uint(): number {
    return this.#bytes.readUInt32BE(this.#advance(WORD_BYTES));
  }

  hyper(): bigint {
    return this.#bytes.readBigInt64BE(this.#advance(2 * WORD_BYTES));
  }

  uhyper(): bigint {
    return this.#bytes.readBigUInt64BE(this.#advance(2 * WORD_BYTES));
  }

  /** Like `hyper`, but returns a number, which is exact up to 2^53 and faster. */
  hyperNumber(): number {
    const start = this.#advance(2 * WORD_BYTES);
    return this.#bytes.readInt32BE(start) * WORD_VALUES + this.#bytes.readUInt32BE(start + WORD_BYTES);
  }

  uhyperNumber(): number {
    const start = this.#advance(2 * WORD_BYTES);
    return this.#bytes.readUInt32BE(start) * WORD_VALUES + this.#bytes.readUInt32BE(start + WORD_BYTES);
  }

  double(): number {
    return this.#bytes.readDoubleBE(this.#advance(2 * WORD_BYTES));
  }

  /** RFC 4506 section 4.4 allows only 0 and 1. */
  boolean(): boolean {
    const word = this.uint();
    if (word > 1)
      throw new LibvirtError("libvirt.protocol", `The peer sent ${word} as a boolean, which must be 0 or 1.`);
    return word === 1;
  }

  /** Returns a copy, so that the value does not keep the whole packet in memory. */
  fixedOpaque(lengthBytes: number): Uint8Array {
    return Uint8Array.from(this.#slice(lengthBytes));
  }

  fixedHex(lengthBytes: number): string {
    const start = this.#advance(paddedBytes(lengthBytes));
    return this.#bytes.toString("hex", start, start + lengthBytes);
  }

  opaque(maxBytes: number): Uint8Array {
    return this.fixedOpaque(this.#length("an opaque value", maxBytes));
  }

  /** Replaces invalid UTF-8 with replacement characters, because libvirt passes on file names unchanged. */
  string(maxBytes: number): string {
    const length = this.#length("a string", maxBytes);
    const start = this.#advance(paddedBytes(length));
    // Decode directly from the packet: a subarray per string would be slow for large hosts.
    return this.#bytes.toString("utf8", start, start + length);
  }

  skipString(maxBytes: number): void {
    this.#advance(paddedBytes(this.#length("a string", maxBytes)));
  }

  /**
   * Like `string`, but returns `expected` if the text is equal. This avoids thousands of equal strings in lists with
   * repeated names.
   */
  stringLike(expected: string | undefined, maxBytes: number): string {
    if (expected === undefined || !this.#isNext(expected)) return this.string(maxBytes);
    this.#advance(WORD_BYTES + paddedBytes(expected.length));
    return expected;
  }

  skip(lengthBytes: number): void {
    this.#advance(lengthBytes);
  }

  wordsSince(offset: number): Int32Array | undefined {
    return this.#asWords()?.slice(offset / WORD_BYTES, this.#offset / WORD_BYTES);
  }

  /** Checks whether the next words match the pattern. This is much faster than decoding known names. */
  isLike({ words, known }: WordPattern): boolean {
    const packetWords = this.#asWords();
    const start = this.#offset / WORD_BYTES;
    if (packetWords === undefined || start + words.length > packetWords.length) return false;
    for (let run = 0; run < known.length; run += 2) {
      const end = known[run + 1] ?? 0;
      for (let index = known[run] ?? 0; index < end; index += 1)
        if (packetWords[start + index] !== words[index]) return false;
    }
    return true;
  }

  count(maxItems: number): number {
    const count = this.uint();
    if (count > maxItems || count * WORD_BYTES > this.remainingBytes) {
      throw new LibvirtError(
        "libvirt.protocol",
        `The peer announced a list of ${count} items; at most ${maxItems} are allowed, and ${this.remainingBytes} bytes follow.`,
      );
    }
    return count;
  }

  rest(): Uint8Array {
    return Uint8Array.from(this.#bytes.subarray(this.#advance(this.remainingBytes)));
  }

  /** Call this after the last item. Remaining bytes mean that the layouts of client and daemon differ. */
  end(): void {
    if (this.remainingBytes === 0) return;
    throw new LibvirtError("libvirt.protocol", `The peer sent ${this.remainingBytes} more bytes than expected.`);
  }

  #isNext(expected: string): boolean {
    const start = this.#offset + WORD_BYTES;
    if (paddedBytes(expected.length) + WORD_BYTES > this.remainingBytes) return false;
    if (this.#bytes.readUInt32BE(this.#offset) !== expected.length) return false;
    for (let index = 0; index < expected.length; index += 1) {
      const code = expected.charCodeAt(index);
      if (code > MAX_ASCII || this.#bytes[start + index] !== code) return false;
    }
    return true;
  }

  #asWords(): Int32Array | undefined {
    if (this.#words === undefined) {
      const { buffer, byteOffset, length } = this.#bytes;
      const isAligned = byteOffset % WORD_BYTES === 0;
      this.#words = isAligned ? new Int32Array(buffer, byteOffset, Math.floor(length / WORD_BYTES)) : null;
    }
    return this.#words ?? undefined;
  }

  #length(what: string, maxBytes: number): number {
    const length = this.uint();
    if (length > maxBytes) {
      throw new LibvirtError(
        "libvirt.protocol",
        `The peer announced ${what} of ${length} bytes; at most ${maxBytes} are allowed.`,
      );
    }
    return length;
  }

  #slice(lengthBytes: number): Buffer {
    const start = this.#advance(paddedBytes(lengthBytes));
    return this.#bytes.subarray(start, start + lengthBytes);
  }

  #advance(lengthBytes: number): number {
    const start = this.#offset;
    if (lengthBytes > this.remainingBytes) {
      throw new LibvirtError(
        "libvirt.protocol",
        `The peer's packet is too short: ${lengthBytes} bytes expected at position ${start}, but only ${this.remainingBytes} remain.`,
      );
    }
    this.#offset = start + lengthBytes;
    return start;
  }
}

/** RFC 4506 section 3: all items are padded to four bytes. */
export function paddedBytes(lengthBytes: number): number {
  return Math.ceil(lengthBytes / WORD_BYTES) * WORD_BYTES;
}
