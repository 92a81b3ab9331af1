/** Turns the judged copies of disks into claims on room and paths, which plans add up. */
import { dirname } from "node:path";
import type { CopyNeeds } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { diskClaims } from "@trunkline/scheduler";
import type { Claim } from "@trunkline/scheduler";
import { identifyFiles } from "../facts/disks/identify-files.ts";

/** @param names `free`: the copy chooses an unused name when it begins, as a disk move does, and so claims no path. */
export async function claimsOfCopies(
  world: Pick<World, "files">,
  host: HostName,
  needs: readonly CopyNeeds[],
  names: "fixed" | "free",
  signal: AbortSignal,
): Promise<readonly Claim[] | undefined> {
  if (needs.length === 0) return undefined;
  const folders = await identifyFiles(
    world.files(host),
    needs.map(({ places }) => dirname(places[0]?.path ?? "/")),
    signal,
  );
  return needs.flatMap((need, at) => {
    const place = folders[at]?.place;
    const share = place?.kind === "file" ? place.mount?.share : undefined;
    // Hosts that were cloned from one image have equal IDs for their own file systems.
    const isOfCluster = need.places.some(({ ceph }) => ceph !== undefined);
    const storage = share ?? (isOfCluster ? need.fileSystem : `${host} ${need.fileSystem}`);
    return diskClaims({ ...need, host, storage, paths: names === "free" ? [] : need.places.map(({ path }) => path) });
  });
}
