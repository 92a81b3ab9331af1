import { dirname } from "node:path";
import { acceptBlocks, checkDiskMove, predictDiskMove, storageLinks } from "@trunkline/migration";
import type { StorageTraffic } from "@trunkline/migration";
import type {
  CheckResult,
  DiskMoveLink,
  DiskMovePlan,
  DiskMovePrediction,
  DiskMoveRequest,
  DiskRoomForecast,
  ImageObservation,
  Snapshot,
  VmObservation,
} from "@trunkline/model";
import { networkOf } from "@trunkline/model";
import type { Store, World } from "@trunkline/ports";
import { identifyFiles } from "../facts/disks/identify-files.ts";
import { arrivingOn } from "../facts/disks/arriving-disks.ts";
import { tryRead } from "../concurrency/try-read.ts";
import { gatherDiskFacts } from "./disk-move-facts.ts";
import { planDiskMove } from "./disk-move-plan.ts";

const limits = {
  history: 50,
} as const;

export interface JudgedDiskMove {
  readonly plan: DiskMovePlan;
  readonly checks: readonly CheckResult[];
  readonly predicted: DiskMovePrediction;
  readonly room: DiskRoomForecast | null;
  readonly links: readonly DiskMoveLink[];
  readonly makesVolume: boolean;
}

export type DiskMoveQuestion = Pick<DiskMoveRequest, "disk" | "to" | "format" | "maxRateBps" | "accept"> & {
  readonly by: string;
};

export interface DiskMoveContext {
  readonly world: World;
  readonly store: Pick<Store, "disks" | "journal">;
  readonly snapshot: Snapshot;
}

/** @param vm the VM on its present host. @throws the errors of `planDiskMove`, vm.unknown. */
export async function judgeDiskMove(
  { world, store, snapshot }: DiskMoveContext,
  vm: VmObservation,
  { by, accept, maxRateBps, ...requested }: DiskMoveQuestion,
  signal: AbortSignal,
): Promise<JudgedDiskMove> {
  const target = await planDiskMove(world, { ...requested, vm }, signal);
  const { plan, isGivenDevice } = target;
  const alsoDefinedOn = snapshot.vms.flatMap(({ id, host }) => (id === vm.id && host !== vm.host ? [host] : []));
  const [migrations, diskMoves] = await Promise.all([store.journal.unfinished(), store.disks.unfinishedMoves()]);
  // Queued copies are checked at their turn, and then count this one.
  const begun = {
    migrations: migrations.flatMap(({ request }) => (request.plan === undefined ? [] : request)),
    diskMoves: diskMoves.filter(({ state }) => state.phase !== "queued"),
  };
  const arriving = await arrivingOn(world, { host: vm.host, except: vm.id, records: store.disks, ...begun }, signal);
  const [facts, moves, route] = await Promise.all([
    gatherDiskFacts(world, vm, requested.disk, target, { alsoDefinedOn, arriving }, signal),
    store.disks.pageMoves({ host: vm.host, isOver: true, limit: limits.history }),
    routeOf({ world, snapshot }, vm, plan, signal),
  ]);
  const history = moves.flatMap(({ request, report }) =>
    report?.outcome === "completed" ? [{ ...report, plan: request.plan, maxRateBps: request.maxRateBps }] : [],
  );
  const qemu = snapshot.hosts.find(({ name }) => name === vm.host)?.figures?.hypervisorVersion;
  const predicted = predictDiskMove({ plan, maxRateBps, qemu, history });
  return {
    plan,
    checks: acceptBlocks(checkDiskMove(facts), { accept }, by),
    predicted,
    room: facts.room.known ? facts.room.value : null,
    links: storageLinks({ ...route, bps: Math.round((8_000 * predicted.bytes) / Math.max(1, predicted.totalMs)) }),
    makesVolume: !isGivenDevice,
  };
}

/** Storage servers of both images, and the network that leads to them. */
export async function routeOf(
  { world, snapshot }: Pick<DiskMoveContext, "world" | "snapshot">,
  { host }: VmObservation,
  { from, to }: DiskMovePlan,
  signal: AbortSignal,
): Promise<Omit<StorageTraffic, "bps">> {
  const [[old, next], document] = await Promise.all([
    identifyFiles(world.files(host), [dirname(from.path), dirname(to.path)], signal),
    tryRead(world.fabricDocument()),
  ]);
  const servers = { from: serverOf(old), to: serverOf(next) };
  return { host, servers, links: networkOf(snapshot).links, document: document.known ? document.value : undefined };
}

/** `share` is text like `NFS 10.0.0.5:/export`. CephFS lists several monitors. */
const serverOf = (folder: ImageObservation | undefined): string | undefined =>
  folder?.place.kind === "file"
    ? /^\S+ \[?([^\],]+?)\]?(?:,.*)?:\//.exec(folder.place.mount?.share ?? "")?.[1]
    : undefined;
