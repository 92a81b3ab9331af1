/** Finds the room and the paths on a host that the running copies of other VMs claim. */
import { neededBytesOf } from "@trunkline/migration";
import type { ArrivingDisk } from "@trunkline/migration";
import type { DiskPlace, HostName, MoveRequest, VmId } from "@trunkline/model";
import type { DiskRecords, JournalDiskMove, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { readImagePlaces } from "./image-places.ts";
import { roomAt } from "./place-room.ts";
import { placeOfCopy, planCopies } from "./planned-copies.ts";

interface OtherCopies {
  readonly host: HostName;
  readonly except: VmId;
  readonly migrations: readonly MoveRequest[];
  readonly diskMoves: readonly JournalDiskMove[];
  readonly records: Pick<DiskRecords, "leftovers">;
}

interface Claim {
  readonly vmName: string;
  readonly to: DiskPlace;
  readonly bytes: number;
}

/** Skips copies whose disks are unknown. They are checked later against the remaining space. */
export async function arrivingOn(
  world: World,
  { host, except, migrations, diskMoves, records }: OtherCopies,
  signal: AbortSignal,
): Promise<readonly ArrivingDisk[]> {
  const migrated = migrations
    .filter(({ target, vm, copyStorage }) => target === host && vm !== except && copyStorage !== undefined)
    .map(async (move) => {
      const claims = await tryRead(claimsOf(world, move, records, signal));
      return claims.known ? claims.value : [];
    });
  const moved = diskMoves
    .filter(({ request }) => request.host === host && request.vm !== except)
    .map(({ request: { vmName, plan } }): Claim => ({ vmName, to: plan.to, bytes: neededBytesOf(plan, plan) }));
  const claims = [...(await Promise.all(migrated)).flat(), ...moved];
  const disks = claims.map(async ({ vmName, to, bytes }): Promise<readonly ArrivingDisk[]> => {
    const room = await tryRead(roomAt(world, host, to, signal));
    if (!room.known || room.value === undefined) return [];
    const { fileSystem, file } = room.value;
    return [{ vmName, path: to.path, fileSystem, bytes: Math.max(0, bytes - (file?.allocatedBytes ?? 0)) }];
  });
  return (await Promise.all(disks)).flat();
}

/** A migration that is still being checked has no plan, and may copy all its files. */
async function claimsOf(
  world: World,
  { vm: id, vmName, source, target, plan, storage, copyStorage = "full" }: MoveRequest,
  records: OtherCopies["records"],
  signal: AbortSignal,
): Promise<readonly Claim[]> {
  if (plan !== undefined)
    return (plan.disks ?? []).map((disk) => {
      const to = placeOfCopy(disk);
      return { vmName, to, bytes: neededBytesOf({ ...disk, to }, disk) };
    });
  const hypervisor = world.hypervisor(source);
  const [vm, state] = await Promise.all([hypervisor.describeVm(id, signal), hypervisor.domainState(id, signal)]);
  if (vm === undefined) return [];
  const places = await readImagePlaces(
    world,
    { vm, source, target, requested: { storage, copyStorage }, records },
    signal,
  );
  const isLive = state.kind !== "present" || state.power !== "shutoff";
  const disks = await planCopies(world, { ...places, copy: copyStorage, vm, source, target, isLive }, signal);
  return disks.flatMap(({ to, image, size }) =>
    size.known ? [{ vmName, to, bytes: neededBytesOf({ to, image }, size.value) }] : [],
  );
}
