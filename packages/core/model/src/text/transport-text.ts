import { countText } from "./count-text.ts";
import type { Encryption, TransportChoice } from "../records/prediction.ts";

export const encryptionText: Readonly<Record<Encryption, string>> = {
  relay: "encrypted by the relay",
  qemu: "encrypted by QEMU",
  none: "in clear text",
};

/** Describes the choice in one sentence, such as "encrypted by the relay, zstd over 2 connections: as requested". */
export function transportText({ kind, connections, reason, encryption }: TransportChoice): string {
  const over = countText(connections, "connection");
  const how = {
    plain: "uncompressed",
    parallel: "uncompressed",
    "zero-copy": "zero-copy",
    zstd: "zstd",
    relay: "zstd as needed",
  }[kind];
  return `${encryption === undefined ? "" : `${encryptionText[encryption]}, `}${how} over ${over}: ${reason}`;
}
