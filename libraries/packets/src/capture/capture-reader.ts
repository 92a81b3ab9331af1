/**
 * Reads a pcap or pcapng capture in chunks of any size, for example the output of `tcpdump -U -w -`. Buffers at most
 * one incomplete pcap packet or pcapng block.
 */
import { PacketError } from "../errors.ts";
import type { CapturedPacket, CaptureFormat, CaptureProgress } from "./captured-packet.ts";
import { PcapFormat, isPcapMagic } from "./pcap.ts";
import { PcapngFormat, sectionBlock } from "./pcapng.ts";

const magicBytes = 4;

export class CaptureReader {
  #format: CaptureFormat | undefined;
  #problem: PacketError | undefined;
  #buffer = new Uint8Array(0);
  #heldBytes = 0;

  get heldBytes(): number {
    return this.#heldBytes;
  }

  push(chunk: Uint8Array): CaptureProgress {
    if (this.#problem !== undefined) return { packets: [], problem: this.#problem };
    const bytes = this.#heldBytes === 0 ? plain(chunk) : this.#appended(chunk);
    const needed = this.#format?.neededBytes ?? magicBytes;
    const packets: CapturedPacket[] = [];
    const rest = bytes.length < needed ? bytes : this.#drain(bytes, packets);
    this.#hold(rest);
    return { packets, problem: this.#problem };
  }

  /**
   * Call this at the end of the input. Returns an error if the last packet is incomplete or the input is not a capture.
   */
  end(): PacketError | undefined {
    if (this.#problem !== undefined) return this.#problem;
    if (this.#format === undefined) return notACapture("the input ended before its first four bytes.");
    if (this.#heldBytes === 0) return undefined;
    const place = { protocol: "capture", field: "end", offset: 0 };
    return new PacketError("packets.truncated", place, `${this.#heldBytes} bytes of an unfinished packet are left.`);
  }

  #appended(chunk: Uint8Array): Uint8Array {
    const held = this.#heldBytes;
    const wanted = held + chunk.length;
    if (wanted > this.#buffer.length) {
      const larger = new Uint8Array(Math.max(wanted, 2 * this.#buffer.length));
      larger.set(this.#buffer.subarray(0, held));
      this.#buffer = larger;
    }
    this.#buffer.set(chunk, held);
    return this.#buffer.subarray(0, wanted);
  }

  /** Copies the remaining bytes, so that the reader never refers to the caller's chunk. */
  #hold(rest: Uint8Array): void {
    this.#heldBytes = rest.length;
    const isHeld = rest.buffer === this.#buffer.buffer && rest.byteOffset === 0;
    if (!isHeld) this.#buffer = rest.slice();
  }

  #drain(bytes: Uint8Array, packets: CapturedPacket[]): Uint8Array {
    const format = this.#format ?? this.#choose(bytes);
    if (format === undefined) return new Uint8Array(0);
    let rest = bytes;
    while (rest.length >= format.neededBytes) {
      const unit = format.read(rest.subarray(0, format.neededBytes));
      if (unit instanceof PacketError) {
        this.#problem = unit;
        return new Uint8Array(0);
      }
      if (unit.packet !== undefined) packets.push(unit.packet);
      rest = rest.subarray(unit.takenBytes);
    }
    return rest;
  }

  #choose(bytes: Uint8Array): CaptureFormat | undefined {
    const magic = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(0);
    if (isPcapMagic(magic)) this.#format = new PcapFormat();
    else if (magic === sectionBlock) this.#format = new PcapngFormat();
    else
      this.#problem = notACapture(`0x${magic.toString(16).padStart(8, "0")} is the start of neither pcap nor pcapng.`);
    return this.#format;
  }
}

/** A plain view of the same memory. Unlike `Uint8Array`, a Node.js `Buffer` does not copy when it is sliced. */
function plain(chunk: Uint8Array): Uint8Array {
  return new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength);
}

export function readCapture(bytes: Uint8Array): CaptureProgress {
  const reader = new CaptureReader();
  const { packets, problem } = reader.push(bytes);
  return { packets, problem: problem ?? reader.end() };
}

function notACapture(what: string): PacketError {
  return new PacketError("packets.capture", { protocol: "capture", field: "magic", offset: 0 }, what);
}
