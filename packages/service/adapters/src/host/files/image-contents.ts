/** Parses the output of `qemu-img info --output=json`, with or without `--backing-chain` (QEMU, qapi/block-core.json, ImageInfo). */
import { dirname, resolve } from "node:path";
import { z } from "zod";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { DiskBacking, ImageContents } from "@trunkline/model";
import type { DiskSize } from "@trunkline/ports";

const formatDetails = z.object({
  "data-file": z.string().optional(),
  extents: z.array(z.object({ filename: z.string() })).optional(),
  "lazy-refcounts": z.boolean().optional(),
  "refcount-bits": z.number().optional(),
  "extended-l2": z.boolean().optional(),
  "compression-type": z.string().optional(),
});

export const imageHeader = z.object({
  snapshots: z.array(z.object({ name: z.string() })).default([]),
  "format-specific": z.object({ data: formatDetails }).optional(),
});
const image = imageHeader.extend({
  filename: z.string(),
  format: z.string().optional(),
  "virtual-size": z.number().optional(),
  "cluster-size": z.number().optional(),
});
type Image = z.output<typeof image>;
const chain = z.tuple([image], image);

export function imageContentsIn(json: string): Known<ImageContents> {
  const parsed = chain.safeParse([jsonIn(json)].flat());
  if (!parsed.success) return unknown("qemu-img printed no description of the image");
  const [own, ...below] = parsed.data;
  // The name of a network image may contain a password, so it is not shown.
  if (below.some(({ filename }) => !filename.startsWith("/")))
    return unknown("a backing image is not a file or device");
  const dataFiles = parsed.data.flatMap(dataFilesOf);
  const options = own.format === "qcow2" ? optionsOf(own) : [];
  return known({
    capacityBytes: own["virtual-size"],
    ...(options.length > 0 ? { options } : {}),
    ...(dataFiles.length > 0 ? { dataFiles } : {}),
    backingChain: below.map(({ filename: path }): DiskBacking => ({
      kind: path.startsWith("/dev/") ? "block" : "file",
      path,
    })),
    snapshots: own.snapshots.map(({ name }) => name),
  });
}

/** A VMDK in one file names itself as its only extent. */
function dataFilesOf({ filename, "format-specific": details }: Image): readonly string[] {
  const { "data-file": dataFile, extents = [] } = details?.data ?? {};
  const names = [...(dataFile === undefined ? [] : [dataFile]), ...extents.map((extent) => extent.filename)];
  return [...new Set(names.filter((name) => name !== filename).map((name) => resolve(dirname(filename), name)))];
}

/** Leaves out `compat`: a new image needs version 3 of qcow2 to stay thin. The defaults are those of qemu-img(1). */
function optionsOf({ "cluster-size": clusterBytes, "format-specific": details }: Image): readonly string[] {
  const options: readonly (readonly [name: string, value: string | number | boolean | undefined, usual: unknown])[] = [
    ["cluster_size", clusterBytes, 65_536],
    ["lazy_refcounts", details?.data["lazy-refcounts"], false],
    ["refcount_bits", details?.data["refcount-bits"], 16],
    ["extended_l2", details?.data["extended-l2"], false],
    ["compression_type", details?.data["compression-type"], "zlib"],
  ];
  return options.flatMap(([name, value, usual]) =>
    value === undefined || value === usual ? [] : `${name}=${value === true ? "on" : value}`,
  );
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
