/** Reads the header of an image, and which parts of the disk the image itself holds (qemu-img(1): info, compare, map). */
import { z } from "zod";
import { known, unknown } from "@trunkline/migration";
import type { ImageLayout, Known } from "@trunkline/migration";
import { errorOutputOf, knownOr, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runAllowed } from "../../shell/privileges.ts";
import { imageHeader, jsonIn } from "./image-contents.ts";

const header = imageHeader.extend({
  format: z.string(),
  "virtual-size": z.number(),
  "full-backing-filename": z.string().optional(),
  "backing-filename-format": z.string().optional(),
});
const map = z.array(
  z.object({
    start: z.number(),
    length: z.number(),
    depth: z.number(),
    data: z.boolean(),
    present: z.boolean().optional(),
  }),
);

/** `compare` treats everything after the end of an image as zeros. */
const emptyImage = 'json:{"driver":"null-co","size":0}';

export async function readImageLayout(
  shell: HostShell,
  path: string,
  format: string | undefined,
  signal: AbortSignal,
): Promise<Known<ImageLayout>> {
  return await unknownOnError<ImageLayout>(async () => {
    const given = format === undefined ? [] : ["-f", format];
    const answer = await runAllowed(shell, ["qemu-img", "info", "-U", "--output=json", ...given, path], signal);
    const info = header.safeParse(jsonIn(answer.stdout)).data;
    if (info === undefined) return unknown(errorOutputOf(answer));
    const backingPath = info["full-backing-filename"];
    const image = {
      format: info.format,
      capacityBytes: info["virtual-size"],
      backing: backingPath === undefined ? undefined : { path: backingPath, format: info["backing-filename-format"] },
      dataFile: info["format-specific"]?.data["data-file"],
      snapshots: info.snapshots.map(({ name }) => name),
    };
    return known({ ...image, extents: await unknownOnError(async () => await extentsOf(shell, path, image, signal)) });
  });
}

async function extentsOf(
  shell: HostShell,
  path: string,
  { format, backing, capacityBytes }: Omit<ImageLayout, "extents">,
  signal: AbortSignal,
): Promise<ImageLayout["extents"]> {
  // Allocated zeros count only above a backing file, whose data they hide.
  if (backing === undefined) {
    const compared = await runAllowed(shell, ["qemu-img", "compare", "-U", "-f", format, path, emptyImage], signal);
    if (compared.status === 0) return known([]);
    if (format === "raw")
      return knownOr(
        compared.stdout.includes("Content mismatch") ? [{ start: 0, end: capacityBytes }] : undefined,
        compared,
      );
  }
  const answer = await runAllowed(shell, ["qemu-img", "map", "-U", "--output=json", "-f", format, path], signal);
  // Older releases of qemu-img do not print `present`.
  const own = map
    .safeParse(jsonIn(answer.stdout))
    .data?.filter(({ depth, data, present }) => depth === 0 && (present ?? (data || backing !== undefined)));
  return knownOr(
    answer.status === 0 ? own?.map(({ start, length }) => ({ start, end: start + length })) : undefined,
    answer,
  );
}
