/** Decides which disks Proxmox VE copies with a VM, and whether the target can take them. */
import { listText, sizeText } from "@trunkline/model";
import type { CheckResult, ManagedDisk, ManagedHost, ManagedVm } from "@trunkline/model";

export interface ManagedCopy {
  readonly storage: string;
  /** 0 if only the changes since the last replication are sent. */
  readonly bytes: number;
}

export interface ManagedDiskFacts {
  readonly vm: ManagedVm;
  readonly source: ManagedHost;
  readonly target: ManagedHost;
  readonly isCopyRequested: boolean;
  /** Gets all local disks. Default: the storages with the same names. */
  readonly targetStorage?: string | undefined;
  /** Other disks that are on their way to the target. */
  readonly arriving: readonly ManagedCopy[];
}

/** @returns `copies`: undefined if no disk may be copied. */
export function checkManagedDisks(facts: ManagedDiskFacts): {
  readonly checks: readonly CheckResult[];
  readonly copies?: readonly ManagedCopy[];
} {
  const { vm, source, target, isCopyRequested } = facts;
  const { name, disks = [], replicas = [] } = vm;
  const storages = [...new Set(disks.map(({ storage }) => storage))].map((storage) => storageCheck(facts, storage));
  const local = disks.filter(({ storage }) => storageOf(source, storage)?.isShared === false);
  if (facts.targetStorage !== undefined) return checkOtherStorage(facts, local, facts.targetStorage);
  const replica = replicas.find(({ host }) => host === target.name);
  if (!isCopyRequested && replica === undefined) {
    if (local.length === 0) return { checks: storages };
    const message = `${name} has disks on local storage of ${source.name}: ${namesOf(local)}`;
    const fix = replicas.length === 0 ? "copy them with --copy-storage" : replicaText(vm);
    return { checks: [{ rule: "disk-reachable", severity: "block", subject: name, message, fix }, ...storages] };
  }
  const whole = local.filter(({ isReplicable }) => !isReplicable || replica?.isCurrent !== true);
  const rooms = [...Map.groupBy(whole, ({ storage }) => storage)].map(([storage, own]) =>
    roomCheck(facts, storage, own),
  );
  return {
    checks: [...storages, ...rooms, ...refusals(vm, local, replica !== undefined)],
    copies: local.map((disk) => ({ storage: disk.storage, bytes: whole.includes(disk) ? (disk.bytes ?? 0) : 0 })),
  };
}

function checkOtherStorage(
  facts: ManagedDiskFacts,
  local: readonly ManagedDisk[],
  storage: string,
): ReturnType<typeof checkManagedDisks> {
  const { vm, target } = facts;
  const block = (message: string, fix: string) => ({
    checks: [{ rule: "disk-place", severity: "block", subject: vm.name, message, fix } as const],
  });
  const byHand = "leave out --storage, and move the disks with Proxmox VE";
  if (vm.isHaManaged) return block(`the HA manager migrates ${vm.name}, and takes no target storage`, byHand);
  if (vm.replicas !== undefined)
    return block(`the replication of ${vm.name} needs the same storage on all nodes`, byHand);
  if (storageOf(target, storage)?.isAvailable !== true)
    return block(
      `${target.name} has no available storage ${storage}`,
      `on ${target.name}, list the storages with: pvesm status`,
    );
  const shared = (vm.disks ?? []).filter((disk) => !local.includes(disk));
  const message = `Proxmox VE copies only local disks to ${storage}, but not ${namesOf(shared)}`;
  return {
    checks: [
      ...[...new Set(shared.map((disk) => disk.storage))].map((name) => storageCheck(facts, name)),
      ...(shared.length === 0 ? [] : [{ rule: "disk-place", severity: "warn", subject: vm.name, message } as const]),
      ...(local.length === 0 ? [] : [roomCheck(facts, storage, local)]),
      ...refusals(vm, local, false),
    ],
    copies: local.map(({ bytes = 0 }) => ({ storage, bytes })),
  };
}

export const copiedBytes = (copies: readonly { readonly bytes?: number }[]): number =>
  copies.reduce((sum, { bytes = 0 }) => sum + bytes, 0);

const storageOf = ({ storages }: ManagedHost, name: string) => storages?.find((storage) => storage.name === name);
const namesOf = (disks: readonly ManagedDisk[]): string => listText(disks.map(({ name }) => name));
const replicaText = ({ replicas = [] }: ManagedVm): string =>
  `choose the replication target ${listText(
    replicas.map(({ host }) => host),
    "or",
  )}, or add a replication job`;

function storageCheck({ vm, source, target }: ManagedDiskFacts, storage: string): CheckResult {
  const about = { rule: "disk-reachable", subject: `${target.name}/${storage}` } as const;
  const [before, after] = [storageOf(source, storage), storageOf(target, storage)];
  if (after?.isAvailable === true)
    return { ...about, severity: "pass", message: `${storage} is available on ${target.name}` };
  const fix = `on ${target.name}, check the storage with: pvesm status`;
  if (before?.isAvailable === true)
    return {
      ...about,
      severity: "block",
      message: `${vm.name} has a disk on ${storage}, which is not available on ${target.name}`,
      fix,
    };
  // The VM runs, so a storage that its own node does not report as available has no usable status.
  const message = `Proxmox VE does not report the state of the storage ${storage}`;
  return {
    ...about,
    rule: "disk-access",
    severity: "unknown",
    message,
    fix: before === undefined ? "give the login the role PVEAuditor on /storage" : fix,
  };
}

function roomCheck(
  { vm, target, arriving }: ManagedDiskFacts,
  storage: string,
  disks: readonly ManagedDisk[],
): CheckResult {
  const about = { rule: "disk-room", subject: `${target.name}/${storage}` } as const;
  const freeBytes = storageOf(target, storage)?.freeBytes;
  if (freeBytes === undefined || disks.some(({ bytes }) => bytes === undefined))
    return {
      ...about,
      severity: "unknown",
      message: `it is unknown whether ${storage} on ${target.name} has room for ${namesOf(disks)} of ${vm.name}`,
    };
  const leftBytes = Math.max(0, freeBytes - copiedBytes(arriving.filter((copy) => copy.storage === storage)));
  const message = `${storage} on ${target.name} has ${sizeText(leftBytes)} left, and the copy of ${namesOf(disks)} of ${vm.name} may need ${sizeText(copiedBytes(disks))}`;
  if (leftBytes >= copiedBytes(disks)) return { ...about, severity: "pass", message };
  return {
    ...about,
    severity: "block",
    message,
    fix: `free space in ${storage} on ${target.name}, or choose another target`,
  };
}

/** Proxmox's preconditions allow these cases, but its task then fails (`prepare` and `scan_local_volumes` in PVE/QemuMigrate.pm). */
function refusals(vm: ManagedVm, local: readonly ManagedDisk[], isReplicated: boolean): readonly CheckResult[] {
  const refusal = (why: string, fix: string): readonly CheckResult[] => [
    {
      rule: "manager-check",
      severity: "block",
      subject: vm.name,
      message: `Proxmox VE does not copy the disks of ${vm.name}: ${why}`,
      fix,
    },
  ];
  const clones = local.filter(({ isLinkedClone }) => isLinkedClone);
  if (clones.length > 0)
    return refusal(`it is a linked clone (${namesOf(clones)})`, "move the disks to shared storage");
  if (vm.power === "shutoff") return [];
  if (vm.replicas !== undefined && !isReplicated && !vm.isHaManaged)
    return refusal("the target is not one of its replication targets", replicaText(vm));
  if (vm.hasSnapshots === true && local.some(({ isReplicable }) => !isReplicable || !isReplicated))
    return refusal(
      "it has snapshots and disks that are not replicated",
      "replicate the disks to the target, or move the VM with Proxmox VE while it is off",
    );
  return [];
}
