/**
 * Reads the pcap format (draft-ietf-opsawg-pcap) in either byte order, with microseconds or nanoseconds. Like libpcap,
 * it truncates packets to the snapshot length of the file.
 */
import { PacketError } from "../errors.ts";
import { MAX_PACKET_BYTES } from "../limits.ts";
import type { CaptureFormat, CaptureUnit } from "./captured-packet.ts";

const microMagic = 0xa1b2_c3d4;
const nanoMagic = 0xa1b2_3c4d;
const fileHeaderBytes = 24;
const packetHeaderBytes = 16;

const swapped = (magic: number): number => {
  const view = new DataView(new ArrayBuffer(4));
  view.setUint32(0, magic);
  return view.getUint32(0, true);
};

export function isPcapMagic(magic: number): boolean {
  return [microMagic, nanoMagic].some((known) => magic === known || magic === swapped(known));
}

interface FileHeader {
  readonly isLittleEndian: boolean;
  readonly nsPerUnit: bigint;
  readonly snapshotBytes: number;
  readonly linkType: number;
}

interface PacketHeader {
  readonly timestampNs: bigint;
  readonly capturedBytes: number;
  readonly originalBytes: number;
}

export class PcapFormat implements CaptureFormat {
  #header: FileHeader | undefined;
  #nextPacket: PacketHeader | undefined;

  get neededBytes(): number {
    if (this.#header === undefined) return fileHeaderBytes;
    return this.#nextPacket === undefined ? packetHeaderBytes : this.#nextPacket.capturedBytes;
  }

  read(bytes: Uint8Array): CaptureUnit | PacketError {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    if (this.#header === undefined) {
      this.#header = readHeader(view);
      return { takenBytes: bytes.length };
    }
    if (this.#nextPacket === undefined) {
      const header = readPacketHeader(view, this.#header);
      if (header instanceof PacketError) return header;
      this.#nextPacket = header;
      return { takenBytes: bytes.length };
    }
    const { timestampNs, originalBytes } = this.#nextPacket;
    this.#nextPacket = undefined;
    const { linkType, snapshotBytes } = this.#header;
    const packet = { timestampNs, linkType, bytes: bytes.slice(0, snapshotBytes), originalBytes };
    return { takenBytes: bytes.length, packet };
  }
}

function readHeader(view: DataView): FileHeader {
  const magic = view.getUint32(0);
  const isLittleEndian = magic !== microMagic && magic !== nanoMagic;
  const isNano = magic === nanoMagic || magic === swapped(nanoMagic);
  const snapshotBytes = view.getUint32(16, isLittleEndian);
  return {
    isLittleEndian,
    nsPerUnit: isNano ? 1n : 1000n,
    // As in libpcap (sf-pcap.c), 0 and values above the maximum mean "no limit".
    snapshotBytes: snapshotBytes === 0 || snapshotBytes > MAX_PACKET_BYTES ? MAX_PACKET_BYTES : snapshotBytes,
    // The upper 16 bits describe the frame check sequence.
    linkType: view.getUint32(20, isLittleEndian) & 0xffff,
  };
}

function readPacketHeader(view: DataView, header: FileHeader): PacketHeader | PacketError {
  const { isLittleEndian, nsPerUnit } = header;
  const capturedBytes = view.getUint32(8, isLittleEndian);
  if (capturedBytes > MAX_PACKET_BYTES) {
    const place = { protocol: "pcap", field: "captured length", offset: 8 };
    const what = `${capturedBytes} bytes are more than ${MAX_PACKET_BYTES}; the capture is damaged.`;
    return new PacketError("packets.overload", place, what);
  }
  const seconds = BigInt(view.getUint32(0, isLittleEndian));
  const timestampNs = seconds * 1_000_000_000n + BigInt(view.getUint32(4, isLittleEndian)) * nsPerUnit;
  return { timestampNs, capturedBytes, originalBytes: view.getUint32(12, isLittleEndian) };
}
