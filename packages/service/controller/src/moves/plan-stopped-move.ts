/** Plans the move of a VM that is off. Its disks go from host to host if both can do this, and else through Trunkline. */
import { diskCopiesOf, folderOf, known, predictStoppedMove, renamesWithCopies, unknown } from "@trunkline/migration";
import type { Known, MoveFacts, PartTimes } from "@trunkline/migration";
import { commandLine, defined } from "@trunkline/model";
import type { CheckResult, DiskCopy, MoveRequest, StreamSecurity } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { sourceOfCopy, whyNoDetour } from "./copy/stopped-disks.ts";
import type { PlannedCopy } from "./judge-vm.ts";
import { declaredBps, lowerOf } from "./plan-transfer.ts";

interface CopyLimits {
  readonly rateBps: number | undefined;
  readonly tls: StreamSecurity;
}

export async function planStoppedMove(
  world: World,
  asked: MoveRequest,
  facts: MoveFacts,
  { rateBps, tls }: CopyLimits,
  signal: AbortSignal,
): Promise<PlannedCopy & { readonly request: MoveRequest }> {
  const disks = diskCopiesOf(facts);
  const renames = renamesWithCopies(facts);
  const request: MoveRequest = { ...asked, driver: "peer-to-peer", guest: "off", isPersistent: true, renames };
  const route = { rateBps: lowerOf(rateBps, declaredBps(world.inventory, facts)) };
  if (disks.length === 0) return { request, predicted: predictStoppedMove([], route), checks: [] };
  const { why, canLock } = await readRoute(world, request, facts, disks, signal);
  const diskRoute = why === undefined ? "direct" : canLock ? "controller" : "controller-unlocked";
  const targetAddress = why === undefined ? facts.migrationNetwork.targetAddress : undefined;
  const copy = { disks, diskRoute, tls, ...defined({ rateBps, targetAddress }) } as const;
  const planned: MoveRequest = {
    ...request,
    plan: { mode: "precopy", maxDowntimeMs: 0, downtimeRises: false, ...copy },
  };
  if (why === undefined) return { request: planned, predicted: predictStoppedMove(disks, route), checks: [] };
  const times: Known<PartTimes>[] = [];
  for (const disk of disks) times.push(await timeDetour(world, planned, disk, signal));
  const [measured] = times.flatMap((time) => (time.known ? time.value : []));
  const checks = disks.flatMap((disk, at): readonly CheckResult[] => {
    const time = times[at];
    if (time?.known !== false) return [];
    const message = `${disk.path} cannot go from host to host, because ${why}. It cannot pass through Trunkline either: ${time.why}`;
    const fix = time.hint ?? `remove the first reason, or start ${request.vmName} and migrate it while it runs`;
    return [{ rule: "disk-copy", severity: "block", subject: `${request.vmName}/${disk.target}`, message, fix }];
  });
  return {
    request: planned,
    predicted: predictStoppedMove(disks, { rateBps, detour: measured && { ...measured, why } }),
    checks,
  };
}

/** @returns in `why` what prevents a copy from host to host, and whether the source can lock its images. */
async function readRoute(
  world: World,
  { source, target }: MoveRequest,
  { migrationNetwork }: MoveFacts,
  disks: readonly DiskCopy[],
  signal: AbortSignal,
): Promise<{ readonly why: string | undefined; readonly canLock: boolean }> {
  const [receives = unknown(noShell), ...sends] = await Promise.all([
    world.files(target)?.canCopyImage({ isEncrypted: true }, signal),
    ...disks.map(
      async (disk) =>
        (await world.files(source)?.canCopyImage({ source: sourceOfCopy(disk), isEncrypted: true }, signal)) ??
        unknown(noShell),
    ),
  ]);
  const refusal = sends.find((answer) => !answer.known);
  const { targetAddress, reaches, isPortOpen = known(true) } = migrationNetwork;
  const [why] = [
    refusal && `${source} cannot send them: ${refusal.why}`,
    !receives.known && `${target} cannot receive them: ${receives.why}`,
    disks.some(({ offline, sourceFile }) => offline?.method === "file" && sourceFile === undefined) &&
      `${source} did not report the length of a file`,
    (targetAddress === undefined || !reaches.known || !reaches.value) &&
      `${source} is not known to reach a migration address of ${target}`,
    isPortOpen.known && !isPortOpen.value && `the migration ports of ${target} are closed`,
  ].filter((reason) => typeof reason === "string");
  return { why, canLock: refusal === undefined };
}

/** Unknown if the disk cannot pass through Trunkline. */
async function timeDetour(
  world: World,
  request: MoveRequest,
  disk: DiskCopy,
  signal: AbortSignal,
): Promise<Known<PartTimes>> {
  const [{ source }, { path }] = [request, disk];
  const why = whyNoDetour(world, request, disk);
  if (why !== undefined) return unknown(why);
  const room = await tryRead(world.hypervisor(source).roomFor(path, signal));
  if (!room.known) return room;
  if (room.value?.hasFile !== true) {
    const pool = commandLine`virsh pool-define-as NAME dir --target ${folderOf(path)}`;
    return unknown(`no active storage pool of ${source} lists it`, `on ${source}: ${pool} && virsh pool-start NAME`);
  }
  const timed = world.timeImageCopy?.(source, path, signal);
  return timed === undefined ? unknown(`${source} cannot send it`) : await tryRead(timed);
}
