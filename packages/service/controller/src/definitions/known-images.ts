/** Keeps the identity of an image when a later read fails, as it does while a host is losing its storage. */
import type { BackedUpImage, BackedUpVm } from "@trunkline/model";
import { nameOf } from "../facts/disks/disk-identity.ts";

const isUnidentified = ({ image }: BackedUpImage): boolean => image?.place.kind === "unseen";

export const hasUnidentifiedImage = ({ disks = [] }: BackedUpVm): boolean =>
  disks.some(({ images }) => images.some(isUnidentified));

/** Uses only what the same host has reported, because a path can mean another image on each host. */
export function withKnownImages(read: BackedUpVm, before: BackedUpVm | undefined): BackedUpVm {
  if (before?.host !== read.host) return read;
  const known = new Map(
    before.disks?.flatMap(({ images }) => images.map((one) => [nameOf(one.backing), one] as const)),
  );
  const completed = (image: BackedUpImage): BackedUpImage =>
    isUnidentified(image) ? (known.get(nameOf(image.backing)) ?? image) : image;
  return { ...read, disks: read.disks?.map((disk) => ({ ...disk, images: disk.images.map(completed) })) };
}
