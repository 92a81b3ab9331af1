/** Reads what the checks need to know about the disks that a migration may copy. */
import { known } from "@trunkline/migration";
import type { LocalDisk, StorageFacts } from "@trunkline/migration";
import { renamedDisk } from "@trunkline/model";
import type { HostName, MoveRequest, Renames, VmSummary } from "@trunkline/model";
import type { DiskRecords, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { arrivingOn } from "./arriving-disks.ts";
import { otherUsersOf } from "./disk-users.ts";
import { neededImages } from "./host-images.ts";
import { identifyFiles } from "./identify-files.ts";
import { ownLeftoverAt } from "./own-leftover.ts";
import { roomAt } from "./place-room.ts";
import { planCopies } from "./planned-copies.ts";
import type { CopyQuestion, PlannedDisk } from "./planned-copies.ts";
import { leavesSharedStorage } from "./shared-storage.ts";
import { readTargetImage } from "./target-image.ts";

export type StoredDisks = Pick<DiskRecords, "leftovers" | "unfinishedMoves">;

export interface DiskQuestion extends Pick<CopyQuestion, "copy" | "vm" | "places"> {
  readonly records: StoredDisks;
  /** The VM on its source. */
  readonly summary: Pick<VmSummary, "id" | "host" | "power" | "persistent">;
  readonly renames?: Renames | undefined;
  readonly target: HostName;
  readonly alongside: readonly MoveRequest[];
}

export async function inspectDisks(world: World, question: DiskQuestion, signal: AbortSignal): Promise<StorageFacts> {
  const { copy, vm, summary, renames, target, alongside, records } = question;
  const [source, isLive] = [summary.host, summary.power !== "shutoff"];
  const [diskMoves, allLeftovers] = await Promise.all([records.unfinishedMoves(), records.leftovers()]);
  const leftovers = allLeftovers.filter((file) => file.vm === vm.id);
  const survey = neededImages(world);
  const inspect = async ({ disk, from, ...plan }: PlannedDisk): Promise<LocalDisk> => {
    const { path } = from;
    const { to, offline } = plan;
    const overwritten = { vm: vm.id, source, target, isLive, leftovers, survey, path, targetPath: to.path };
    const [room, users, existing, [old], leavesShared] = await Promise.all([
      tryRead(roomAt(world, target, to, signal)),
      otherUsersOf(world, { id: vm.id, host: source, path }, signal),
      copy === "incremental"
        ? readTargetImage(world, { ...overwritten, disk: renamedDisk(disk, renames) }, signal)
        : undefined,
      offline === undefined ? [] : identifyFiles(world.files(source), [path], signal),
      leavesSharedStorage(world, { ...from, host: source }, { ...to, host: target }, signal),
    ]);
    const file = copy === "full" && to.kind === "file" && room.known ? room.value?.file : undefined;
    const returning = { world, survey, leftovers, vms: [{ ...summary, isLastSeen: false }] };
    const place = { host: target, path: to.path, fileBytes: file?.allocatedBytes ?? 0 };
    const seen = old?.place.kind === "file" ? old.place : undefined;
    return {
      ...plan,
      target: disk.target,
      path,
      sourceFile: seen && { inode: seen.inode, bytes: seen.bytes, modifiedS: seen.modifiedS },
      room: room.known ? known(room.value ?? null) : room,
      users,
      existing,
      leftover: file && (await ownLeftoverAt({ ...returning, ...place }, signal)),
      leavesSharedStorage: leavesShared,
    };
  };
  const planned = planCopies(world, { ...question, images: renames?.images, source, isLive }, signal);
  const [disks, arriving] = await Promise.all([
    planned.then(async (all) => await Promise.all(all.map(inspect))),
    arrivingOn(world, { host: target, except: vm.id, migrations: alongside, diskMoves, records }, signal),
  ]);
  return { copy, disks, arriving };
}
