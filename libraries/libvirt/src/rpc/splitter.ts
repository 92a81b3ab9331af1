/**
 * Splits the byte stream into packets. Checks the length as soon as it arrives. The buffer grows with the received
 * data, so a peer cannot reserve memory by announcing large packets.
 */
import { LibvirtError } from "../errors.ts";
import { INITIAL_BUFFER_BYTES, MAX_PACKET_BYTES, PACKET_HEADER_BYTES } from "../limits.ts";

const LENGTH_WORD_BYTES = 4;

export class PacketSplitter {
  #partial = Buffer.alloc(0);
  #partialBytes = 0;

  get reservedBytes(): number {
    return this.#partial.length;
  }

  /** Returns complete packets with their length. A packet is valid until the next iteration. */
  *push(chunk: Buffer): Generator<Buffer, void> {
    let rest = chunk;
    while (rest.length > 0) {
      if (this.#partialBytes === 0 && rest.length >= LENGTH_WORD_BYTES) {
        const length = checkedLength(rest);
        if (rest.length >= length) {
          yield rest.subarray(0, length);
          rest = rest.subarray(length);
          continue;
        }
      }
      rest = this.#append(rest);
      if (this.#isComplete()) {
        const packet = this.#partial.subarray(0, this.#partialBytes);
        this.#partial = Buffer.alloc(0);
        this.#partialBytes = 0;
        yield packet;
      }
    }
  }

  #append(bytes: Buffer): Buffer {
    const isLengthKnown = this.#partialBytes >= LENGTH_WORD_BYTES;
    const wanted = isLengthKnown ? checkedLength(this.#partial) : LENGTH_WORD_BYTES;
    const taken = bytes.subarray(0, wanted - this.#partialBytes);
    const end = this.#partialBytes + taken.length;
    if (end > this.#partial.length) {
      const grown = Buffer.alloc(
        Math.min(MAX_PACKET_BYTES, Math.max(end, 2 * this.#partial.length, INITIAL_BUFFER_BYTES)),
      );
      this.#partial.copy(grown, 0, 0, this.#partialBytes);
      this.#partial = grown;
    }
    taken.copy(this.#partial, this.#partialBytes);
    this.#partialBytes = end;
    if (end >= LENGTH_WORD_BYTES) checkedLength(this.#partial);
    return bytes.subarray(taken.length);
  }

  #isComplete(): boolean {
    return this.#partialBytes >= LENGTH_WORD_BYTES && this.#partialBytes === checkedLength(this.#partial);
  }
}

function checkedLength(bytes: Buffer): number {
  const length = bytes.readUInt32BE(0);
  if (length < PACKET_HEADER_BYTES || length > MAX_PACKET_BYTES) {
    throw new LibvirtError(
      "libvirt.protocol",
      `The peer announced a packet of ${length} bytes; ${PACKET_HEADER_BYTES} to ${MAX_PACKET_BYTES} are allowed.`,
    );
  }
  return length;
}
