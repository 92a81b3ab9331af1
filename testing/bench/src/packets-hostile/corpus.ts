import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "@trunkline/model";
import { ethernetLinkType, readCapture, sampleFrames } from "@trunkline/packets";
import type { Draw } from "@trunkline/packets";

const defaultFolder = join(process.env["TRUNKLINE_SHARED"] ?? "", "data/pcaps");

export interface Corpus {
  readonly samples: readonly Uint8Array[];
  readonly captured: readonly Uint8Array[];
}

/** Half of the packets are made from samples, because captures contain many packets of few protocols. */
export function originalOf({ samples, captured }: Corpus, draw: Draw): Uint8Array {
  const packets = captured.length > 0 && draw(2) === 0 ? captured : samples;
  const original = packets[draw(packets.length)];
  assert(original !== undefined, "there are samples");
  return original;
}

/** @param folder searched recursively. Default: data/pcaps in TRUNKLINE_SHARED, which may be missing. */
export function corpusOf(folder: string | undefined): Corpus {
  const captured = folder === undefined && !existsSync(defaultFolder) ? [] : capturedIn(folder ?? defaultFolder);
  return { samples: Object.values(sampleFrames), captured };
}

/** Removes duplicates. The order is stable, so the same folder results in the same run. */
function capturedIn(folder: string): readonly Uint8Array[] {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.pcap(?:ng)?$/.test(file))
    .toSorted();
  const packets = files
    .flatMap((file) => readCapture(readFileSync(join(folder, file))).packets)
    .filter(({ linkType }) => linkType === ethernetLinkType);
  return [...new Map(packets.map(({ bytes }) => [bytes.join(), bytes])).values()];
}
