/** Starts a VM from its stored definition on a host that lacks the newest one but provably has the VM's own disks. */
import { isAtRest } from "@trunkline/migration";
import type { MoveState, PlannedRenames } from "@trunkline/migration";
import { TrunklineError, isBefore } from "@trunkline/model";
import type { HostName, KeptDefinition, BackedUpVm, VmId, VmSnapshot, Timeline } from "@trunkline/model";
import { sharedLimits, timelineOf } from "@trunkline/ports";
import type { FirmwareFiles, Hypervisor, Journal, Store, StoredDefinition, World } from "@trunkline/ports";
import { renamedSnapshot } from "./carried-snapshots.ts";
import { whyDisksUnverified, whyNotItsDisks } from "./judge-backed-up-disks.ts";
import { proveBackedUpDisks } from "../facts/disks/backed-up-disks.ts";
import { readVmParts } from "../facts/vm-parts.ts";
import { withNewPasswords } from "./new-passwords.ts";
import { readRenamesOfBackup } from "../facts/read-renames.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";

export interface StartFromBackupOptions {
  readonly world: Pick<World, "hypervisor" | "files" | "firmware" | "clock" | "random">;
  readonly store: Pick<Store, "definitions" | "journal" | "disks">;
}

/**
 * @param lastHost host where the VM ran last.
 * @param startedFrom hosts whose definition was used for later starts with the same disks.
 * @param hasArrived false if the VM was only migrating to `lastHost`, and was never observed there.
 */
export async function whyNotElsewhere(
  { store, world }: { readonly store: StartFromBackupOptions["store"]; readonly world: Pick<World, "clock"> },
  kept: BackedUpVm,
  lastHost: HostName,
  startedFrom: readonly HostName[] = [],
  hasArrived = true,
): Promise<string | null> {
  const { definitions, journal } = store;
  const history = { journal, timeline: timelineOf(world.clock) };
  const change = (await definitions.diskChanges()).find(({ vm }) => vm === kept.vm);
  const cameShared =
    startedFrom.includes(kept.host) ||
    (kept.host !== lastHost && (await cameWithSharedDisks(history, kept, lastHost, hasArrived)));
  return (
    whyDisksUnverified(cameShared ? { ...kept, host: lastHost } : kept, change, lastHost) ??
    (await whyCopiedAway(history, kept))
  );
}

interface History {
  readonly journal: Journal;
  readonly timeline: Timeline;
}

/** A migration to another folder may leave the old image on shared storage, where every host could start it. */
async function whyCopiedAway({ journal, timeline }: History, { vm, host, readAt }: BackedUpVm): Promise<string | null> {
  for (const { request, state, changedAt } of await journal.pageMoves({ vm, limit: movesSinceReading })) {
    const copy = request.plan?.disks?.find(({ targetPath }) => targetPath !== undefined);
    if (
      copy === undefined ||
      request.source !== host ||
      hasStayed(state) ||
      (isAtRest(state) && isBefore(timeline, changedAt, readAt))
    )
      continue;
    // Only a client decides itself when the target runs the VM.
    const last = request.driver === "client" ? "performed" : "start";
    if ((await journal.transitions(request.id)).some(({ event }) => event?.kind === last))
      return `the disk ${copy.target} was copied to ${copy.targetPath} on ${request.target}, which may have newer data than ${copy.path}`;
  }
  return null;
}

const hasStayed = (state: MoveState): boolean =>
  state.phase === "cancelled" || (state.phase === "failed" && state.runsOn === "source");

/** True if Trunkline's migrations have proved that both hosts share the disks. */
async function cameWithSharedDisks(
  { journal, timeline }: History,
  { vm, host, readAt }: BackedUpVm,
  lastHost: HostName,
  hasArrived: boolean,
): Promise<boolean> {
  let place = lastHost;
  for (const { request, state, createdAt, changedAt } of await journal.pageMoves({ vm, limit: movesSinceReading })) {
    if (isBefore(timeline, changedAt, readAt)) return false;
    const mustExplain = hasArrived || place !== lastHost;
    // A migration that never began has checked nothing.
    if (mustExplain && !(await journal.transitions(request.id)).some(({ event }) => event?.kind === "start")) continue;
    // The definition was read on the target of a migration whose hosts failed before the VM was observed there.
    if (request.source === place && request.target === host && isBefore(timeline, createdAt, readAt))
      return request.copyStorage === undefined;
    if (request.target !== place || (mustExplain && hasStayed(state))) continue;
    if (request.copyStorage !== undefined) return false;
    place = request.source;
    if (place === host) return true;
  }
  return false;
}

/** Maximum number of migrations to search, because definitions are read again soon after each one. */
const movesSinceReading = 8;

/** A backup with the names that the VM gets on one host. The checks and the start use the same object. */
export interface BackupOnHost extends PlannedRenames {
  readonly kept: BackedUpVm;
  readonly target: HostName;
}

export const backupOn = async (
  world: InformedWorld,
  kept: BackedUpVm,
  target: HostName,
  signal: AbortSignal,
): Promise<BackupOnHost> => ({ kept, target, ...(await readRenamesOfBackup(world, kept, { target }, signal)) });

export async function whyNotOnTarget(
  { world, store: { definitions } }: StartFromBackupOptions,
  { kept, target, renames, checks }: BackupOnHost,
  signal: AbortSignal,
): Promise<string | null> {
  if (checks[0] !== undefined) return checks[0].message;
  const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.questionMs)]);
  const [proofs, old] = await Promise.all([
    proveBackedUpDisks({ world, definitions }, kept, target, signal, renames),
    target === kept.host ? undefined : world.hypervisor(target).storedDefinition(kept.vm, bounded),
  ]);
  // libvirt keeps saved memory when a definition is replaced, and every start resumes it.
  if (old?.hasSavedMemory === true) return `${target} would resume saved memory of the VM that is older than its disks`;
  return whyNotItsDisks(kept, proofs, target);
}

/**
 * Defines the VM on the target. Backs up a different definition there first. The caller must ensure that the VM does
 * not run on the target.
 * @returns whether the target had a definition of the VM. @throws host.failed, host.unreachable, store.failed.
 */
export async function defineFromBackup(
  { world, store }: StartFromBackupOptions,
  { kept, target, renames }: BackupOnHost,
  signal: AbortSignal,
): Promise<boolean> {
  const hypervisor = world.hypervisor(target);
  const before = await storeReplaced({ world, store }, kept, target, signal);
  await putVariables(world.firmware(target), target, kept, signal);
  await hypervisor.define(withNewPasswords(kept.xml, world.random), signal, renames);
  if (before?.isAutostarted === true) await hypervisor.setAutostart(kept.vm, false, signal);
  const snapshots = kept.snapshots?.map((snapshot) => renamedSnapshot(snapshot, renames));
  // The VM can run without the descriptions, and the failed host keeps its own ones.
  await restoreSnapshots(world, { ...kept, snapshots }, target, signal).catch(() => undefined);
  return before !== undefined;
}

/** Leaves out internal snapshots that were deleted from the images after the definition was read. */
async function restoreSnapshots(
  world: StartFromBackupOptions["world"],
  { vm, snapshots = [] }: BackedUpVm,
  target: HostName,
  signal: AbortSignal,
): Promise<void> {
  if (snapshots.length === 0) return;
  const parts = await readVmParts(world, { vm: { id: vm, host: target, power: "shutoff" } }, signal);
  if (parts?.snapshots.known !== true) return;
  const listed = parts.snapshots.value.map(({ name }) => name);
  const isDeleted = ({ name, isExternal, disks }: VmSnapshot): boolean =>
    !isExternal &&
    disks.some((disk) => {
      const image = parts.images.get(disk);
      // The snapshot may be in a backing image.
      return image?.known === true && image.value.backingChain.length === 0 && !image.value.snapshots.includes(name);
    });
  for (const snapshot of snapshots)
    if (!listed.includes(snapshot.name) && !isDeleted(snapshot))
      await world.hypervisor(target).restoreSnapshot?.(vm, snapshot, signal);
}

/**
 * Removes a definition together with its descriptions of snapshots, but no data. Fails if it has other snapshots.
 * @param snapshots the snapshots whose descriptions exist elsewhere, parents first.
 */
export async function undefineCopy(
  hypervisor: Hypervisor,
  vm: VmId,
  snapshots: readonly VmSnapshot[] = [],
  signal: AbortSignal,
): Promise<void> {
  const names = snapshots.map(({ name }) => name);
  if (names.length > 0) await hypervisor.forgetSnapshots?.(vm, names, signal);
  await hypervisor.undefine(vm, signal);
}

/**
 * Backs up the target's definition of the VM unless it equals the stored one.
 * @returns the target's definition. @throws host.failed, host.unreachable, store.failed.
 */
export async function storeReplaced(
  { world, store }: StartFromBackupOptions,
  { vm, name, xml }: Pick<KeptDefinition, "vm" | "name"> & { readonly xml?: string },
  target: HostName,
  signal: AbortSignal,
): Promise<StoredDefinition | undefined> {
  const found = await world.hypervisor(target).storedDefinition(vm, signal);
  if (found === undefined || (found.xml !== undefined && found.xml === xml)) return found;
  if (found.xml === undefined)
    throw new TrunklineError(
      "host.failed",
      `${target} has a different definition of ${name}, which would be lost because it cannot be read`,
    );
  const at = world.clock.timestamp();
  await store.definitions.putReplaced({ vm, name, host: target, at, xml: found.xml });
  return found;
}

/** @throws host.failed, host.unreachable. */
async function putVariables(
  firmware: FirmwareFiles | undefined,
  host: HostName,
  { name, uefiVariables }: KeptDefinition,
  signal: AbortSignal,
): Promise<void> {
  if (uefiVariables === null) return;
  const refused = (why: string): TrunklineError =>
    new TrunklineError("host.failed", `could not copy the UEFI variables of ${name} to ${host}: ${why}`);
  if (firmware === undefined) throw refused("the inventory contains no shell for this host");
  const why = await firmware.writeUefiVariables(uefiVariables, signal);
  if (why !== null) throw refused(why);
}
