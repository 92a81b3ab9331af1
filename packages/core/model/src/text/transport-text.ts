import { countText } from "./count-text.ts";
import type { TransportChoice } from "../records/prediction.ts";

/** Describes the choice in one sentence, such as "zstd over 2 connections: as requested". */
export function transportText({ kind, connections, reason }: TransportChoice): string {
  const over = countText(connections, "connection");
  const how = {
    plain: "uncompressed",
    parallel: "uncompressed",
    "zero-copy": "zero-copy",
    zstd: "zstd",
    relay: "zstd by a relay",
  }[kind];
  return `${how} over ${over}: ${reason}`;
}
