import { commandLine, countText } from "@trunkline/model";
import type {
  CheckResult,
  DiskMovePlan,
  DiskRoomForecast,
  ImageContents,
  VmDescription,
  VmDisk,
} from "@trunkline/model";
import { worstFirst } from "../checks/checks.ts";
import { blockUnproven } from "../checks/unproven.ts";
import type { Known } from "../checks/known.ts";
import type { DiskUsers } from "../checks/storage/storage-facts.ts";
import { failoverEnds } from "../disk-plan/failover.ts";
import { judgeRoom, roomFix, withSizeDoubt } from "../disk-plan/room.ts";

export interface DiskMoveFacts {
  readonly vm: Pick<VmDescription, "name" | "job" | "needs">;
  readonly host: string;
  readonly disk: VmDisk;
  readonly plan: DiskMovePlan;
  /** Image that the next start of the VM uses. Undefined: the VM has no stored definition. */
  readonly storedPath: string | undefined;
  readonly users: DiskUsers;
  /** What the new place contains. null: nothing. */
  readonly content: Known<string | null>;
  readonly room: Known<DiskRoomForecast>;
  /** Why the copy counts with the full size of the disk. */
  readonly sizeDoubt?: string | undefined;
  /** From `describeNewImage`. */
  readonly imageChecks?: readonly CheckResult[];
  /** Other hosts reach the old image, but not the new one. */
  readonly leavesSharedStorage?: boolean;
  /** The snapshots of libvirt that cover the disk. */
  readonly snapshots: Known<readonly string[]>;
  /** The snapshots that leave the disk out, but name its image in their definition. */
  readonly revertingSnapshots?: readonly string[];
  /** Absent if the format has no snapshots. */
  readonly image?: Known<ImageContents> | undefined;
  readonly checkpoints: Known<number>;
  readonly isEncrypted: boolean;
  /** Only if the VM is off. */
  readonly offline?: OfflineMoveFacts | undefined;
}

interface OfflineMoveFacts {
  /** Why the host cannot copy the image. Undefined: it can. */
  readonly obstacle: string | undefined;
  readonly hasSavedMemory: Known<boolean>;
  /** Other hosts that have a definition of the VM. */
  readonly alsoDefinedOn: readonly string[];
}

const copiesFile = ({ offline }: DiskMovePlan): boolean => offline?.method === "file";

export const checkDiskMove = (facts: DiskMoveFacts): readonly CheckResult[] => {
  const found = [
    jobInProgress(facts),
    notShared(facts),
    placeIsFree(facts),
    roomOnTarget(facts),
    ...(facts.leavesSharedStorage === true ? [failoverEnds(facts.vm.name, facts.disk.target, facts.host)] : []),
    ...(facts.imageChecks ?? []),
    snapshotsLost(facts),
    ...checkpointsLost(facts),
    ...notEncrypted(facts),
    ...backingFilesMerged(facts),
    ...sameDefinition(facts),
    ...copiesOffline(facts),
    ...noSavedMemory(facts),
    ...oneDefinition(facts),
  ];
  return worstFirst(
    blockUnproven(found.map((verdict) => ({ subject: `${facts.vm.name}/${facts.disk.target}`, ...verdict }))),
  );
};

type DiskMoveOutcome = Omit<CheckResult, "subject">;

function jobInProgress({ vm, host, disk }: DiskMoveFacts): DiskMoveOutcome {
  const rule = "job-in-progress";
  const hasJob = vm.needs?.blockJobs.includes(disk.target) === true;
  if (vm.job === "none" && !hasJob) return { rule, severity: "pass", message: `no other job uses ${disk.target}` };
  const command = hasJob
    ? commandLine`virsh blockjob ${vm.name} ${disk.target} --info`
    : commandLine`virsh domjobinfo ${vm.name}`;
  return {
    rule,
    severity: "block",
    message: `libvirt backs up, copies or migrates ${vm.name}`,
    fix: `wait until the job ends; on ${host}: ${command}`,
  };
}

/**
 * Checks that no other VM uses the disk. After the move, each VM would write to its own image and miss the writes of
 * the others.
 */
function notShared({ disk, plan, users, host }: DiskMoveFacts): DiskMoveOutcome {
  const rule = "disk-shared";
  const { path } = plan.from;
  const fix = `stop the other VMs, or leave ${disk.target} where it is`;
  if (disk.isShareable === true)
    return {
      rule,
      severity: "block",
      message: `${disk.target} is marked as shareable: other VMs may write to ${path}`,
      fix,
    };
  if (users.vms.length > 0) {
    const others = users.vms.map((other) => `${other.name} on ${other.host}`).join(", ");
    return { rule, severity: "block", message: `${path} is also a disk of ${others}`, fix };
  }
  // The definition of a stopped linked clone may not name its backing file. The clone keeps the old image.
  if (users.unasked.length === 0)
    return { rule, severity: "pass", message: `no definition of another VM names ${path}` };
  const hosts = [...new Set(users.unasked.map((one) => one.host))].join(", ");
  const why = users.unasked.map((one) => `${one.host}: ${one.why}`).join("; ");
  const isUncertain = users.mayBeShared !== false || users.unasked.some((one) => one.host === host);
  return {
    rule,
    severity: isUncertain ? "block" : "unknown",
    message: `it is unknown whether another VM uses ${path}. ${why}`,
    fix: `try again when libvirt on ${hosts} answers`,
  };
}

function placeIsFree({ host, plan: { from, to }, content }: DiskMoveFacts): DiskMoveOutcome {
  const rule = "disk-place";
  const command =
    to.kind === "file" ? commandLine`qemu-img info -U ${to.path}` : commandLine`wipefs --no-act ${to.path}`;
  const fix = `on ${host}: ${command}`;
  if (from.path === to.path || (from.pool !== null && from.pool === to.pool && from.format === to.format))
    return {
      rule,
      severity: "block",
      message: `the disk is already there: ${from.path}`,
      fix: "choose another storage pool, or another format",
    };
  if (!content.known)
    return {
      rule,
      severity: "block",
      message: `it is unknown whether ${to.path} is unused: ${content.why}`,
      fix,
    };
  if (content.value === null) return { rule, severity: "pass", message: `${to.path} is unused` };
  return {
    rule,
    severity: "block",
    message: `${to.path} contains ${content.value}, which the move would overwrite`,
    fix: `choose another place. To see the content, ${fix}`,
  };
}

function roomOnTarget({ host, plan: { to }, room, sizeDoubt }: DiskMoveFacts): DiskMoveOutcome {
  const rule = "disk-room";
  const pool = to.pool ?? to.path;
  if (room.known) return { rule, ...withSizeDoubt(judgeRoom(host, pool, room.value), sizeDoubt) };
  const message = `${host} does not report the free space of ${pool}: ${room.why}`;
  return { rule, severity: "block", message, fix: roomFix(host, pool) };
}

function snapshotsLost(facts: DiskMoveFacts): DiskMoveOutcome {
  const { vm, disk, host, snapshots } = facts;
  const rule = "disk-snapshots";
  const list = `on ${host}: ${commandLine`virsh snapshot-list ${vm.name}`}`;
  if (!snapshots.known)
    return {
      rule,
      severity: "block",
      message: `${host} does not report the VM's snapshots: ${snapshots.why}`,
      fix: list,
    };
  if (snapshots.value.length === 0) return { rule, ...otherSnapshotsLost(facts, list) };
  const loss = copiesFile(facts.plan) ? "and a revert to them would attach the old image" : "which cannot be copied";
  return {
    rule,
    severity: "block",
    message: `${disk.target} has snapshots, ${loss}: ${snapshots.value.join(", ")}`,
    fix: `delete the snapshots that you do not need; ${list}`,
  };
}

function otherSnapshotsLost(
  { disk, host, plan, image, revertingSnapshots = [] }: DiskMoveFacts,
  list: string,
): Omit<DiskMoveOutcome, "rule"> {
  const { from } = plan;
  const inImage = image?.known === true ? image.value.snapshots : [];
  const command =
    from.ceph === undefined
      ? commandLine`qemu-img snapshot -U -l ${from.path}`
      : commandLine`rbd snap ls ${from.ceph.name}`;
  const listInImage = `on ${host}: ${command}`;
  if (inImage.length > 0 && !copiesFile(plan))
    return {
      severity: "block",
      message: `${from.path} contains snapshots that libvirt does not list, and they cannot be copied: ${inImage.join(", ")}`,
      fix: `delete the snapshots that you do not need${from.ceph === undefined ? " while the VM is off" : ""}; ${listInImage}`,
    };
  if (revertingSnapshots.length > 0)
    return {
      severity: "block",
      message: `a revert to these snapshots would attach the old image of ${disk.target}, which is outdated after the move: ${revertingSnapshots.join(", ")}`,
      fix: `delete the snapshots that you do not need; ${list}`,
    };
  if (image?.known === false)
    return {
      severity: "unknown",
      message: `it is unknown whether ${from.path} contains snapshots, which the copy would lack: ${image.why}`,
      fix: listInImage,
    };
  if (inImage.length > 0)
    return { severity: "pass", message: `the new file gets the snapshots of the old one: ${inImage.join(", ")}` };
  return { severity: "pass", message: `${disk.target} has no snapshots` };
}

function backingFilesMerged({ disk: { target, backingChain = [] } }: DiskMoveFacts): readonly DiskMoveOutcome[] {
  if (backingChain.length === 0) return [];
  const message = `the new image of ${target} also gets the data of its ${countText(backingChain.length, "backing file")}, and no longer depends on a template`;
  return [{ rule: "disk-place", severity: "pass", message }];
}

/** Dirty bitmaps survive a live copy from qcow2 to qcow2, and a copy of the file. */
function checkpointsLost({ vm, host, plan, checkpoints }: DiskMoveFacts): readonly DiskMoveOutcome[] {
  const rule = "disk-checkpoints";
  if (plan.from.format === "raw" || copiesFile(plan)) return [];
  if (plan.to.format !== "raw" && plan.offline === undefined) return [];
  const [loser, remedy] =
    plan.to.format === "raw"
      ? ["raw images", "use --format qcow2"]
      : ["converted images of stopped VMs", "move the disk while the VM runs"];
  if (!checkpoints.known)
    return [
      {
        rule,
        severity: "block",
        message: `${loser} lose checkpoints, and ${host} does not report those of the VM: ${checkpoints.why}`,
        fix: `try again, or ${remedy}`,
      },
    ];
  if (checkpoints.value === 0) return [];
  return [
    {
      rule,
      severity: "block",
      message: `${loser} cannot store the changes since the checkpoints of ${vm.name}, so the next backup must be a full one`,
      fix: `${remedy}, or accept this check and make a full backup afterwards`,
    },
  ];
}

const notEncrypted = ({ disk, isEncrypted, plan }: DiskMoveFacts): readonly DiskMoveOutcome[] =>
  isEncrypted && !copiesFile(plan)
    ? [
        {
          rule: "disk-encrypted",
          severity: "block",
          message: `${disk.target} is encrypted, and the copy would not be`,
          fix: "an encrypted file without a backing file can move to another folder, in the same format, while its VM is off",
        },
      ]
    : [];

function sameDefinition({ vm, host, disk, plan, storedPath }: DiskMoveFacts): readonly DiskMoveOutcome[] {
  if (storedPath === undefined || storedPath === plan.from.path) return [];
  return [
    {
      rule: "disk-place",
      severity: "block",
      message: `${vm.name} uses ${plan.from.path} as ${disk.target}, but its next start would use ${storedPath}`,
      fix: `correct the stored definition on ${host}: ${commandLine`virsh edit ${vm.name}`}`,
    },
  ];
}

function copiesOffline({
  vm,
  host,
  disk,
  plan,
  image,
  offline,
  isEncrypted,
}: DiskMoveFacts): readonly DiskMoveOutcome[] {
  // qemu-img cannot read an encrypted image, which has its own block.
  if (offline === undefined || (isEncrypted && !copiesFile(plan))) return [];
  const rule = "disk-copy";
  const why = offline.obstacle ?? (image?.known === false ? image.why : whyOtherChain(disk, image?.value));
  if (why === undefined)
    return [{ rule, severity: "pass", message: `${vm.name} is off, and cannot start until the disk move has ended` }];
  return [
    {
      rule,
      severity: "block",
      message: `${host} cannot copy ${plan.from.path} while ${vm.name} is off: ${why}`,
      fix: "start the VM first. The copy for a stopped VM needs a shell with root or sudo on its host, and qemu-img",
    },
  ];
}

/** qemu-img follows the backing files in the image, but QEMU those in the definition. */
function whyOtherChain({ backingChain = [] }: VmDisk, image: ImageContents | undefined): string | undefined {
  const [defined, inImage] = [backingChain, image?.backingChain ?? []].map((chain) =>
    JSON.stringify(chain.map((layer) => ("path" in layer ? layer.path : layer))),
  );
  return defined === inImage ? undefined : "its definition names other backing files than the image does";
}

/** libvirt restores saved memory with the definition that was saved with it. */
function noSavedMemory({ vm, offline }: DiskMoveFacts): readonly DiskMoveOutcome[] {
  const saved = offline?.hasSavedMemory;
  if (saved === undefined || (saved.known && !saved.value)) return [];
  return [
    {
      rule: "disk-place",
      severity: "block",
      message: saved.known
        ? `${vm.name} has saved memory, with which it would continue on the old image`
        : `it is unknown whether ${vm.name} has saved memory: ${saved.why}`,
      fix: "start the VM first",
    },
  ];
}

function oneDefinition({ vm, host, offline }: DiskMoveFacts): readonly DiskMoveOutcome[] {
  if (offline === undefined || offline.alsoDefinedOn.length === 0) return [];
  return [
    {
      rule: "disk-place",
      severity: "block",
      message: `${vm.name} is defined on ${[host, ...offline.alsoDefinedOn].join(" and ")}, and only one of these definitions would get the new image`,
      fix: "remove the outdated definition, or start the VM first",
    },
  ];
}
