/** Parses the output of `qemu-img info --output=json`, with or without `--backing-chain` (QEMU, qapi/block-core.json, ImageInfo). */
import { dirname, resolve } from "node:path";
import { z } from "zod";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { DiskBacking, ImageContents } from "@trunkline/model";
import type { DiskSize } from "@trunkline/ports";

export const imageHeader = z.object({
  snapshots: z.array(z.object({ name: z.string() })).default([]),
  "format-specific": z.object({ data: z.object({ "data-file": z.string().optional() }) }).optional(),
});
const image = imageHeader.extend({ filename: z.string() });
const chain = z.tuple([image], image);

export function imageContentsIn(json: string): Known<ImageContents> {
  const parsed = chain.safeParse([jsonIn(json)].flat());
  if (!parsed.success) return unknown("qemu-img printed no description of the image");
  const [own, ...below] = parsed.data;
  // The name of a network image may contain a password, so it is not shown.
  if (below.some(({ filename }) => !filename.startsWith("/")))
    return unknown("a backing image is not a file or device");
  const dataFiles = parsed.data.flatMap((layer) => {
    const name = layer["format-specific"]?.data["data-file"];
    return name === undefined ? [] : resolve(dirname(layer.filename), name);
  });
  return known({
    ...(dataFiles.length > 0 ? { dataFiles } : {}),
    backingChain: below.map(({ filename: path }): DiskBacking => ({
      kind: path.startsWith("/dev/") ? "block" : "file",
      path,
    })),
    snapshots: own.snapshots.map(({ name }) => name),
  });
}

const sized = z.object({ filename: z.string(), "virtual-size": z.number(), "actual-size": z.number().optional() });

/** Only files report their allocated size. Devices and LUNs count as full. */
export function imageSizeIn(json: string): Omit<DiskSize, "target"> | undefined {
  const layers = z.tuple([sized], sized).safeParse(jsonIn(json)).data;
  if (layers === undefined) return undefined;
  const allocated = (layer: z.output<typeof sized>): number =>
    (/^\/(?!dev\/)/.test(layer.filename) ? layer["actual-size"] : undefined) ?? layer["virtual-size"];
  const [own, ...below] = layers;
  const belowBytes = below.reduce((sum, layer) => sum + allocated(layer), 0);
  return { capacityBytes: own["virtual-size"], allocatedBytes: allocated(own), belowBytes };
}

export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
