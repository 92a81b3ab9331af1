/**
 * Lists the files of a ZIP archive (PKWARE APPNOTE 6.3.10, sections 4.3 and 4.5.3), and unpacks them piece by piece.
 * fflate's own readers either unpack a whole file into memory or guess where it ends.
 */
import { Inflate } from "fflate";
import { sizeText } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface PackedFile {
  readonly path: string;
  readonly sizeBytes: number;
  chunks(): Iterable<Uint8Array>;
}

export function filesInZip(bytes: Uint8Array): readonly PackedFile[] {
  const zip = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const end = zip.lastIndexOf("PK\u0005\u0006");
  if (end < 0) throw new Error("the archive is cut off or damaged");
  const isZip64 = end >= 20 && zip.readUInt32LE(end - 20) === 0x07064b50;
  let at = isZip64 ? longAt(zip, longAt(zip, end - 12) + 48) : zip.readUInt32LE(end + 16);
  const files: PackedFile[] = [];
  while (zip.readUInt32LE(at) === 0x02014b50) {
    if (files.length >= limits.importFiles) throw new Error(`the archive has more than ${limits.importFiles} files`);
    const extra = at + 46 + zip.readUInt16LE(at + 28);
    const comment = extra + zip.readUInt16LE(at + 30);
    const short = [zip.readUInt32LE(at + 24), zip.readUInt32LE(at + 20), zip.readUInt32LE(at + 42)];
    const [sizeBytes = 0, packedBytes = 0, header = 0] = withZip64(short, zip.subarray(extra, comment));
    const [isEncrypted, method] = [zip.readUInt16LE(at + 8) % 2 === 1, zip.readUInt16LE(at + 10)];
    const path = zip.toString("utf8", at + 46, extra);
    const chunks = (): Iterable<Uint8Array> => {
      if (isEncrypted) throw new Error(`${path} has a password`);
      if (method !== stored && method !== deflated) throw new Error(`${path} is not packed with Deflate`);
      const start = header + 30 + zip.readUInt16LE(header + 26) + zip.readUInt16LE(header + 28);
      const data = zip.subarray(start, start + packedBytes);
      return method === stored ? piecesOf(data) : inflated(data, sizeBytes);
    };
    files.push({ path, sizeBytes, chunks });
    at = comment + zip.readUInt16LE(at + 32);
  }
  return files;
}

/** @throws an error if the files together exceed the limit. Call it before the first one is unpacked. */
export function checkUnpackedSize(files: readonly PackedFile[]): void {
  if (files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) > limits.unpackedBytes)
    throw new Error(`unpacked, its tables have more than ${sizeText(limits.unpackedBytes)}`);
}

export function* piecesOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.subarray(at, at + pieceBytes);
}

function* inflated(data: Uint8Array, sizeBytes: number): Generator<Uint8Array> {
  const ready: Uint8Array[] = [];
  const stream = new Inflate((chunk) => ready.push(chunk));
  let total = 0;
  for (const piece of piecesOf(data)) {
    stream.push(piece);
    for (const chunk of ready.splice(0)) {
      total += chunk.length;
      if (total > sizeBytes) throw new Error("the archive is damaged: a file is larger than its entry says");
      yield chunk;
    }
  }
  if (total < sizeBytes) throw new Error("the archive is cut off or damaged");
}

/** Replaces each value that overflows with the next one of the ZIP64 field. */
function withZip64(values: readonly number[], extra: Buffer): readonly number[] {
  let at = 0;
  while (at + 4 <= extra.length && extra.readUInt16LE(at) !== 1) at += 4 + extra.readUInt16LE(at + 2);
  at -= 4;
  return values.map((value) => (value === 0xff_ff_ff_ff ? longAt(extra, (at += 8)) : value));
}

const longAt = (bytes: Buffer, at: number): number => Number(bytes.readBigUInt64LE(at));

const [stored, deflated] = [0, 8];
/** Deflate expands a piece at most 1,032 times. */
const pieceBytes = 16 * 1024;
