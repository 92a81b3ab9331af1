/**
 * Decides whether an incremental copy may write into the image that the target already has. QEMU sends only the parts
 * that the source's own image holds. Everything else comes from the target's image and the backing file in its header.
 */
import { whyNeeded } from "./file-needs.ts";
import type { Extent, ImageLayout, TargetImage } from "./storage-facts.ts";

/** @returns the reasons against the copy. */
export function whyNotWritable(image: TargetImage | undefined): readonly string[] {
  if (image === undefined) return ["the image was not read"];
  const { source, target, needs } = image;
  const misfit = !target.known
    ? `the image could not be read: ${target.why}`
    : !source.known
      ? `the VM's own image could not be read: ${source.why}`
      : (whyOtherKind(source.value, target.value, image) ?? whyNotEmpty(source.value, target.value, image));
  return [...whyNeeded(needs), ...(misfit === undefined ? [] : [misfit])];
}

function whyOtherKind(source: ImageLayout, target: ImageLayout, { hasSameBacking }: TargetImage): string | undefined {
  if (target.format !== source.format) return `its format is ${target.format} instead of ${source.format}`;
  if (target.capacityBytes !== source.capacityBytes)
    return `its size is ${target.capacityBytes} instead of ${source.capacityBytes} bytes`;
  if (!hasSameBacking)
    return `its backing file is ${target.backing?.path ?? "missing"}, but the VM has ${source.backing?.path ?? "none"}`;
  const format = source.backing?.format;
  if (format !== undefined && target.backing?.format !== format)
    return `it does not open its backing file as ${format}`;
  if (target.dataFile !== undefined) return `it keeps its data in another file, ${target.dataFile}`;
  if (target.snapshots.length > 0) return `it contains snapshots: ${target.snapshots.join(", ")}`;
  return undefined;
}

function whyNotEmpty(
  source: ImageLayout,
  { extents }: ImageLayout,
  { isLeftover, isLive }: TargetImage,
): string | undefined {
  if (!extents.known) return `it may hold data: ${extents.why}`;
  if (extents.value.length === 0) return undefined;
  if (!isLeftover) return "it holds data, and is not an unchanged file that this VM left behind";
  if (!isLive) return "it holds old data of the VM, which only the copy of a running VM replaces";
  if (!source.extents.known)
    return `it holds old data of the VM, which the copy may not replace: ${source.extents.why}`;
  return covers(source.extents.value, extents.value)
    ? undefined
    : "it holds old data of the VM in places that the copy would not replace";
}

function covers(sent: readonly Extent[], old: readonly Extent[]): boolean {
  let at = 0;
  return old.every(({ start, end }) => {
    let reached = start;
    for (let next = sent[at]; next !== undefined && next.start <= reached; next = sent[at]) {
      if (next.end >= end) return true;
      reached = Math.max(reached, next.end);
      at += 1;
    }
    return false;
  });
}
