/** Joins 32-bit x86 instructions, which are given as bytes, and fills in the addresses of their labels. */
import { assert } from "@trunkline/model";

/** A number is four bytes, the lowest first. A text is hexadecimal bytes. */
export type Piece =
  | string
  | number
  | { readonly label: string }
  | { readonly addressOf: string }
  /** The distance from the end of these four bytes, as jumps and calls need it. */
  | { readonly distanceTo: string };

export function assemble(pieces: readonly Piece[], loadAddress: number): Uint8Array {
  const addresses = new Map<string, number>();
  let end = loadAddress;
  const placed = pieces.map((piece) => {
    if (typeof piece === "object" && "label" in piece) addresses.set(piece.label, end);
    else end += typeof piece === "string" ? bytesOf(piece).length : wordBytes;
    return { piece, end };
  });
  const addressOf = (label: string): number => {
    const address = addresses.get(label);
    assert(address !== undefined, `the label ${label} exists`);
    return address;
  };
  return Buffer.concat(
    placed.map(({ piece, end: after }) => {
      if (typeof piece === "string") return bytesOf(piece);
      if (typeof piece === "number") return word(piece);
      if ("label" in piece) return Buffer.alloc(0);
      return word("addressOf" in piece ? addressOf(piece.addressOf) : addressOf(piece.distanceTo) - after);
    }),
  );
}

const wordBytes = 4;

const bytesOf = (hex: string): Buffer => Buffer.from(hex.replaceAll(" ", ""), "hex");

function word(value: number): Buffer {
  const bytes = Buffer.alloc(wordBytes);
  bytes.writeInt32LE(value | 0);
  return bytes;
}
