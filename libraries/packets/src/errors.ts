/**
 * The error type of this package. Decoders and capture readers return errors as values, because malformed packets are
 * expected. Encoders throw errors, because the caller passed invalid settings.
 */
export type PacketErrorCode =
  | "packets.truncated"
  | "packets.malformed"
  | "packets.unsupported"
  | "packets.overload"
  | "packets.capture"
  | "packets.refused";

export interface PacketPlace {
  readonly protocol: string;
  readonly field: string;
  /** Byte offset from the start of the decoder's input. */
  readonly offset: number;
}

const hints: Readonly<Record<PacketErrorCode, string>> = {
  "packets.truncated": "If the capture was taken with a snapshot length, take it again with tcpdump -s 0.",
  "packets.malformed":
    "Compare with tcpdump -vv -X. The sender may be faulty or hostile, or use an unknown protocol variant.",
  "packets.unsupported": "The packet may be valid, but this package does not decode its type.",
  "packets.overload":
    "The message exceeds a safety limit of this package (see limits.ts) and was rejected as a possible attack.",
  "packets.capture": "Check that the input is a pcap or pcapng capture, for example with tcpdump -r.",
  "packets.refused": "Nothing was encoded. Correct the named field.",
};

export class PacketError extends Error implements PacketPlace {
  readonly code: PacketErrorCode;
  readonly hint: string;
  readonly protocol: string;
  readonly field: string;
  readonly offset: number;

  constructor(code: PacketErrorCode, place: PacketPlace, what: string) {
    super(`${place.protocol}: ${place.field} at offset ${place.offset}: ${what}`);
    this.name = "PacketError";
    this.code = code;
    this.hint = hints[code];
    this.protocol = place.protocol;
    this.field = place.field;
    this.offset = place.offset;
  }
}
