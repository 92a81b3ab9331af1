/** Starts a VM from its stored definition on a host that lacks the newest one but provably has the VM's own disks. */
import { isAtRest } from "@trunkline/migration";
import type { MoveState, PlannedRenames } from "@trunkline/migration";
import { TrunklineError, assert, isBefore, renamedVm } from "@trunkline/model";
import type {
  HostName,
  KeptDefinition,
  BackedUpState,
  BackedUpVm,
  Snapshot,
  VmId,
  VmSnapshot,
  Timeline,
} from "@trunkline/model";
import { noShell, sharedLimits, timelineOf } from "@trunkline/ports";
import type { Hypervisor, Journal, Store, StoredDefinition, World } from "@trunkline/ports";
import { renamedSnapshot } from "./carried-snapshots.ts";
import { whyDisksUnverified, whyNotItsDisks } from "./judge-backed-up-disks.ts";
import { findBackedUpState, proveBackedUpDisks } from "../facts/disks/backed-up-disks.ts";
import { readVmParts } from "../facts/vm-parts.ts";
import { copyOf, isOnShare, stateFilesOf, stateNames, stateUse } from "./judge-state.ts";
import type { NewerImageSearch } from "./newer-images.ts";
import type { UnobservedRun } from "./unobserved-changes.ts";
import { writeVmFiles } from "./vm-files.ts";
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

export interface BackupCheck {
  readonly backup: BackupOnHost;
  readonly snapshot: Snapshot;
  readonly search: NewerImageSearch;
  readonly unobserved: UnobservedRun | undefined;
}

/**
 * Decides whether the target would start the VM with its own and newest images, UEFI variables and TPM state. Plans,
 * restarts and `vm start` all ask here.
 * @throws host.unreachable, host.failed.
 */
export async function whyNotOnTarget(
  options: StartFromBackupOptions,
  { backup, snapshot, search, unobserved }: BackupCheck,
  signal: AbortSignal,
): Promise<string | null> {
  const { kept, target, renames } = backup;
  const [ofDisks, state] = await Promise.all([
    whyNotItsImages(options, backup, signal),
    copiedState(options, backup, signal),
  ]);
  if (ofDisks !== null) return ofDisks;
  if (typeof state === "string") return state;
  const definition = kept.description && renamedVm(kept.description, renames);
  const copied = state.map(({ kind }) => stateNames[kind]);
  return (
    (definition && (await search.whyOutdated({ host: target, definition, kept, renames, snapshot }, signal))) ??
    (unobserved && (await search.unobserved.whyNeedsConsent({ ...backup, copied }, unobserved, signal))) ??
    null
  );
}

async function whyNotItsImages(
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
  backup: BackupOnHost,
  signal: AbortSignal,
): Promise<boolean> {
  const { kept, target, renames } = backup;
  const hypervisor = world.hypervisor(target);
  const before = await storeReplaced({ world, store }, kept, target, signal);
  await restoreState({ world, store }, backup, signal);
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

/** Writes the copies of local UEFI variables and TPM state. @throws host.failed, host.unreachable. */
async function restoreState(options: StartFromBackupOptions, backup: BackupOnHost, signal: AbortSignal): Promise<void> {
  const { world } = options;
  const { kept, target } = backup;
  const copied = await copiedState(options, backup, signal);
  if (typeof copied === "string") throw new TrunklineError("host.failed", copied);
  if (copied.length === 0) return;
  // An earlier request may have started the VM since.
  const state = await world.hypervisor(target).domainState(kept.vm, signal);
  if (state.kind === "unreachable") throw new TrunklineError("host.unreachable", state.why);
  if (state.kind === "present" && state.power !== "shutoff")
    throw new TrunklineError("host.failed", `${kept.name} is already active on ${target}`);
  for (const file of copied) {
    const base64 = copyOf(kept, file);
    assert(base64 !== undefined, "only state with a copy is restored");
    const copy = { path: file.path, base64 };
    await writeVmFiles(world, target, file.kind === "tpm" ? { tpmState: copy } : { uefiVariables: copy }, signal);
  }
}

/** Returns the state that the target must get from the store, or why the target cannot get all state. */
async function copiedState(
  { world, store }: StartFromBackupOptions,
  { kept, target }: BackupOnHost,
  signal: AbortSignal,
): Promise<readonly BackedUpState[] | string> {
  const states = stateFilesOf(kept);
  if (states.length === 0) return [];
  const firmware = world.firmware(target);
  if (firmware === undefined) return `${target} cannot get the VM's UEFI variables or TPM state: ${noShell}`;
  const question = { hosts: [kept.host, target], proofs: await store.definitions.folderProofs() } as const;
  const uses = await Promise.all(
    states.map(async (state) => {
      const [found, sums] = await Promise.all([
        findBackedUpState(world.files(target), state, question, signal),
        firmware.checksums([state.path], signal),
      ]);
      return stateUse(kept, state, { ...found, target, checksum: sums.known ? sums.value.get(state.path) : undefined });
    }),
  );
  return uses.find((use) => use.kind === "held")?.why ?? states.filter((_, at) => uses[at]?.kind === "copy");
}

/**
 * Checks a start from the host's own definition. libvirt would create an empty TPM, for example while the shared folder
 * is not mounted yet.
 */
export async function whyEmptyTpm(
  world: Pick<World, "firmware">,
  host: HostName,
  { tpmState: path }: StoredDefinition,
  kept: BackedUpVm | undefined,
  signal: AbortSignal,
): Promise<string | null> {
  const before = kept?.stateFiles?.find((file) => file.kind === "tpm" && file.path === path);
  if (before === undefined || (typeof before.checksum !== "string" && !isOnShare(before))) return null;
  const sums = await world.firmware(host)?.checksums([before.path], signal);
  const checksum = sums?.known === true ? sums.value.get(before.path) : undefined;
  if (checksum === null) return `${host} does not find the VM's TPM state in ${before.path}`;
  // The files of a share may be closed to the login, which can still see that they are missing.
  return checksum === undefined && before.checksum !== undefined
    ? `could not check whether ${host} has the VM's TPM state in ${before.path}`
    : null;
}
