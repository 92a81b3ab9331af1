/** Parses the output of `qemu-img info --output=json`, with or without `--backing-chain` (QEMU, qapi/block-core.json, ImageInfo). */
import { z } from "zod";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { DiskBacking, ImageContents } from "@trunkline/model";

const image = z.object({ filename: z.string(), snapshots: z.array(z.object({ name: z.string() })).default([]) });
const chain = z.tuple([image], image);

export function imageContentsIn(json: string): Known<ImageContents> {
  const parsed = chain.safeParse([jsonIn(json)].flat());
  if (!parsed.success) return unknown("qemu-img printed no description of the image");
  const [own, ...below] = parsed.data;
  // The name of a network image may contain a password, so it is not shown.
  if (below.some(({ filename }) => !filename.startsWith("/")))
    return unknown("a backing image is not a file or device");
  return known({
    backingChain: below.map(({ filename: path }): DiskBacking => ({
      kind: path.startsWith("/dev/") ? "block" : "file",
      path,
    })),
    snapshots: own.snapshots.map(({ name }) => name),
  });
}

export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
