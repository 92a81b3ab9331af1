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

/** Returns a lookup by libvirt's number. The type makes sure that each name has a decision. */
function byNumber<Name extends string, Value>(
  numbers: Readonly<Record<Name, number>>,
  values: Readonly<Record<NoInfer<Name>, Value>>,
): ReadonlyMap<number, Value> {
  return new Map(Object.entries<number>(numbers).map(([name, number]) => [number, values[name as Name]]));
}

const powersByNumber = byNumber(domainState, powers);

export const powerOf = (state: number): PowerState => powersByNumber.get(state) ?? "other";

export function reasonOf(state: number, reason: number): PowerReason {
  if (state === domainState.running) return runningReasons.get(reason) ?? "other";
  if (state === domainState.paused) return pausedReasons.get(reason) ?? "other";
  if (state === domainState.shutoff) return shutoffReasons.get(reason) ?? "other";
  if (state === domainState.crashed) return "panicked";
  return state === domainState.pmsuspended ? "sleeping" : "other";
}

export function jobOf(type: number, operation: number | undefined): JobKind {
  if (type !== jobType.bounded && type !== jobType.unbounded) return "none";
  if (operation === jobOperation.migrationOut) return "migration-out";
  return operation === jobOperation.migrationIn ? "migration-in" : "other";
}

/** `other`: the guest runs, and its past changes nothing. */
const runningReasons = byNumber<keyof typeof runningReason, PowerReason>(runningReason, {
  unknown: "other",
  booted: "booted",
  migrated: "migrated",
  restored: "other",
  fromSnapshot: "other",
  unpaused: "unpaused",
  migrationCanceled: "migration-canceled",
  saveCanceled: "other",
  wakeup: "other",
  // The guest has resumed after a crash.
  crashed: "other",
  postCopy: "postcopy",
  postCopyFailed: "postcopy-failed",
});

const shutoffReasons = byNumber<keyof typeof shutoffReason, PowerReason>(shutoffReason, {
  unknown: "other",
  shutdown: "shutdown",
  destroyed: "destroyed",
  crashed: "crashed",
  migrated: "migrated-away",
  saved: "saved",
  failed: "failed",
  fromSnapshot: "destroyed",
  daemon: "failed",
});

const pausedReasons = byNumber<keyof typeof pausedReason, PowerReason>(pausedReason, {
  unknown: "other",
  user: "user",
  migration: "migration",
  save: "job",
  dump: "job",
  ioError: "io-error",
  watchdog: "watchdog",
  // A person has reverted the VM to a snapshot of the paused guest.
  fromSnapshot: "user",
  shuttingDown: "stopping",
  snapshot: "job",
  crashed: "panicked",
  startingUp: "starting-up",
  postCopy: "postcopy",
  postCopyFailed: "postcopy-failed",
  apiError: "api-error",
});
