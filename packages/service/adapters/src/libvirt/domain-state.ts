import { domainState, jobOperation, jobType, pausedReason, runningReason, shutoffReason } from "@trunkline/libvirt";
import type { JobKind, PowerReason, PowerState } from "@trunkline/model";

/** Every state of libvirt (virDomainState). `holdsMemory` in the model says which of the results occupy a host. */
const powers: Readonly<Record<keyof typeof domainState, PowerState>> = {
  noState: "other",
  running: "running",
  blocked: "running",
  paused: "paused",
  // The guest is shutting down, and QEMU has not ended yet.
  shutdown: "running",
  shutoff: "shutoff",
  // QEMU keeps the memory of the crashed guest (on_crash=preserve). Otherwise the state is shutoff.
  crashed: "crashed",
  // The guest has suspended itself to memory (ACPI S3).
  pmsuspended: "paused",
};

const powersByNumber: ReadonlyMap<number | undefined, PowerState> = new Map(
  Object.entries(powers).map(([name, power]) => [new Map(Object.entries(domainState)).get(name), power]),
);

export const powerOf = (state: number): PowerState => powersByNumber.get(state) ?? "other";

export function reasonOf(state: number, reason: number): PowerReason {
  if (state === domainState.running) return runningReasons.get(reason) ?? "other";
  if (state === domainState.paused) return pausedReasons.get(reason) ?? "other";
  if (state === domainState.shutoff) return shutoffReasons.get(reason) ?? "other";
  return state === domainState.pmsuspended ? "sleeping" : "other";
}

export function jobOf(type: number, operation: number | undefined): JobKind {
  if (type !== jobType.bounded && type !== jobType.unbounded) return "none";
  if (operation === jobOperation.migrationOut) return "migration-out";
  return operation === jobOperation.migrationIn ? "migration-in" : "other";
}

const runningReasons: ReadonlyMap<number, PowerReason> = new Map([
  [runningReason.booted, "booted"],
  [runningReason.migrated, "migrated"],
  [runningReason.unpaused, "unpaused"],
  [runningReason.migrationCanceled, "migration-canceled"],
  [runningReason.postCopy, "postcopy"],
  [runningReason.postCopyFailed, "postcopy-failed"],
]);

const shutoffReasons: ReadonlyMap<number, PowerReason> = new Map([
  [shutoffReason.shutdown, "shutdown"],
  [shutoffReason.destroyed, "destroyed"],
  [shutoffReason.fromSnapshot, "destroyed"],
  [shutoffReason.crashed, "crashed"],
  [shutoffReason.saved, "saved"],
  [shutoffReason.failed, "failed"],
  [shutoffReason.daemon, "failed"],
  [shutoffReason.migrated, "migrated-away"],
]);

const pausedReasons: ReadonlyMap<number, PowerReason> = new Map([
  [pausedReason.user, "user"],
  [pausedReason.migration, "migration"],
  [pausedReason.ioError, "io-error"],
  [pausedReason.startingUp, "starting-up"],
  [pausedReason.postCopy, "postcopy"],
  [pausedReason.postCopyFailed, "postcopy-failed"],
]);
