/** Seeded VMs with different parts, and the parts for which each operation may refuse them. */
import { randomOf } from "./move-history.fixture.ts";

const operations = ["migration", "evacuation", "disk move", "failover"] as const;
export type Operation = (typeof operations)[number];

/** Storage pools of both hosts. Folders below /srv/vms are shared. */
export const folders = {
  shared: "/srv/vms/first",
  local: "/var/lib/libvirt/images/first",
  "other-shared": "/srv/vms/second",
  "other-local": "/var/lib/libvirt/images/second",
} as const;

/** Names that only the target has: a libvirt network for br0, a local pool, and a second mount of the shared pool. */
export const otherNames = {
  network: "lan",
  local: "/var/lib/libvirt/images/renamed",
  shared: "/srv/vms/mounted",
} as const;

/** Values that occur twice are drawn twice as often. */
const choices = {
  state: [
    "running",
    "running",
    "running",
    "paused",
    "sleeping",
    "stopped",
    "stopped",
    "stopped",
    "running",
    "running",
    "paused",
    "saved",
  ],
  source: ["file", "file", "volume", "rbd"],
  sharing: ["shared", "shared", "local"],
  image: ["qcow2", "qcow2", "preallocated", "raw", "clone", "luks"],
  baseSharing: ["shared", "shared", "local"],
  isOdd: [false, false, true],
  firmware: ["bios", "bios", "uefi"],
  hasTpm: [false, false, false, false, false, true],
  medium: ["none", "none", "none", "none", "none", "none", "shared", "shared", "shared", "local"],
  snapshot: ["none", "none", "none", "internal", "external", "image"],
  hotPlug: ["none", "none", "none", "live", "stored"],
  pool: ["other-shared", "other-local", "ceph-fast"],
} as const;
type Drawn = { readonly [Part in keyof typeof choices]: (typeof choices)[Part][number] };

/**
 * - `snapshot`: `image` exists only in the image, and libvirt does not know it.
 * - `hotPlug`: a second disk that the running VM gets. Only `stored` adds it to the stored definition.
 * - `pool`: where a disk move takes the first disk.
 */
export interface GeneratedVm extends Drawn {
  readonly name: string;
  readonly bystander?: Bystander | undefined;
  /** The VM has a NIC, and gets `otherNames` on the target: by options in a migration, else from the host. */
  readonly isRenamed?: boolean;
  /** The image that the target has for an incremental copy. */
  readonly targetImage?: keyof typeof targetImages;
}

/**
 * Data of others that no operation may change: a stopped clone above the VM's disk or above a link to it, images at the
 * paths to which the disk could be copied, or a stopped VM on the target with the same file for its UEFI variables.
 */
const bystanders = ["clone", "symbolic link", "hard link", "foreign image", "foreign variables"] as const;
type Bystander = (typeof bystanders)[number];

/** The words with which an incremental copy must be refused. false: the copy must succeed. */
export const targetImages = {
  fitting: false,
  "above a link to the base": false,
  "without a base": "backing file is missing",
  "above another base": "backing file is",
  raw: "format is raw",
  larger: "size is",
  "with data": "holds data",
  "with written zeros": "holds data",
  "below a clone": "uses the file",
  "linked by a VM": "uses the file",
} as const;

export interface Round {
  readonly number: number;
  readonly operation: Operation;
  readonly vms: readonly GeneratedVm[];
}

const roundsPerOperation = 3;
const vmsPerRound = 13;
const renamingOperations = ["migration", "evacuation", "failover"] as const;
/** The first rounds of a seed have the incremental copies, the other names and each operation. */
export const firstRounds = 1 + renamingOperations.length + operations.length;

export const isActive = ({ state }: Drawn): boolean => state !== "stopped" && state !== "saved";

/** Replaces the parts that libvirt 9.0 cannot combine. */
function possible(drawn: Drawn): Drawn {
  const isRbd = drawn.source === "rbd";
  // The boot sector that sends the guest to sleep needs a BIOS and a disk that the test can write.
  const firmware = drawn.state === "sleeping" ? "bios" : drawn.firmware;
  const image = isRbd ? "raw" : drawn.image;
  const isQcow2 = image !== "raw" && image !== "luks";
  const canHave = {
    none: true,
    internal: isQcow2 && firmware === "bios" && drawn.source === "file",
    external: drawn.source === "file" && image !== "luks",
    image: isQcow2 || isRbd,
  };
  return {
    ...drawn,
    firmware,
    image,
    sharing: isRbd ? "shared" : drawn.sharing,
    snapshot: canHave[drawn.snapshot] ? drawn.snapshot : "none",
    hotPlug: isActive(drawn) && drawn.state !== "sleeping" ? drawn.hotPlug : "none",
  };
}

export function roundsOf(seed: number): readonly Round[] {
  const random = randomOf(seed);
  const draw = (): Drawn =>
    Object.fromEntries(Object.entries(choices).map(([part, values]) => [part, values[random(values.length)]])) as Drawn;
  const withBystander = (vm: GeneratedVm, operation: Operation): GeneratedVm => {
    const bystander = bystanders[random(bystanders.length + 2)];
    return bystander !== undefined && canStandBy(bystander, vm, operation) ? { ...vm, bystander } : vm;
  };
  const rounds = Array.from({ length: roundsPerOperation * operations.length }, (_, at) => ({
    number: at + 1,
    operation: operations[at % operations.length] ?? "migration",
    vms: Array.from({ length: vmsPerRound }, (__, vm) => ({ ...possible(draw()), name: `r${at + 1}v${vm + 1}` })),
  })).map((round) => ({
    ...round,
    vms: round.vms.map((vm) => withBystander(vm, round.operation)),
  }));
  const number = rounds.length + 1;
  const localClone = {
    state: "running",
    source: "file",
    sharing: "local",
    image: "clone",
    baseSharing: "shared",
    medium: "none",
    snapshot: "none",
  } as const;
  const incremental = (Object.keys(targetImages) as (keyof typeof targetImages)[]).map((targetImage, at) => ({
    ...possible({ ...draw(), ...localClone }),
    name: `r${number}v${at + 1}`,
    targetImage,
  }));
  const renamed = renamingOperations.map((operation, at) => ({
    number: number + 1 + at,
    operation,
    vms: Array.from({ length: vmsPerRound }, (_, vm) =>
      withBystander({ ...possible(draw()), name: `r${number + 1 + at}v${vm + 1}`, isRenamed: true }, operation),
    ),
  }));
  return [{ number, operation: "migration", vms: incremental }, ...renamed, ...rounds];
}

function canStandBy(bystander: Bystander, vm: Drawn, operation: Operation): boolean {
  if (bystander === "foreign variables") return vm.firmware === "uefi";
  if (vm.source === "rbd") return false;
  if (bystander === "foreign image") return vm.sharing === "local" || operation === "disk move";
  // The clone of a shared disk is on the other host, which lacks a local base.
  if (vm.sharing === "shared" && vm.image === "clone" && vm.baseSharing === "local") return false;
  // The clone of a local disk is on the VM's host, so an evacuation or a failover would include it.
  return vm.sharing === "shared" || operation === "migration" || operation === "disk move";
}

export function titleOf(vm: GeneratedVm, operation: Operation): string {
  const parts = [
    vm.state,
    vm.source === "rbd" ? "RBD" : `${vm.sharing} ${vm.image} ${vm.source}`,
    vm.image === "clone" && `${vm.baseSharing} base`,
    vm.isOdd && "odd size",
    vm.isRenamed === true && "other names",
    vm.firmware === "uefi" && "UEFI",
    vm.hasTpm && "TPM",
    vm.medium !== "none" && `${vm.medium} medium`,
    vm.snapshot !== "none" && `${vm.snapshot} snapshot`,
    vm.hotPlug !== "none" && `hot-plugged disk (${vm.hotPlug})`,
    operation === "disk move" && `to ${vm.pool}`,
    vm.bystander !== undefined && `bystander: ${vm.bystander}`,
    vm.targetImage !== undefined && `target image: ${vm.targetImage}`,
  ];
  return `${vm.name}: ${parts.filter((part) => part !== false).join(", ")}`;
}

/**
 * The words of which a refusal must contain one. They name the parts that the manual describes as limits of this
 * operation. A VM without such a part must not be refused.
 */
export function reasonsToRefuse(vm: GeneratedVm, operation: Operation): readonly string[] {
  // `--storage` also copies a shared file.
  const isLocal = vm.sharing === "local" || (vm.isRenamed === true && operation === "migration" && vm.source !== "rbd");
  const hasLocalBase = vm.image === "clone" && vm.baseSharing === "local";
  const hasBacking = vm.image === "clone" || vm.snapshot === "external";
  const ofVariables = vm.bystander === "foreign variables" && "UEFI variables";
  const ofForeignImage = vm.bystander === "foreign image" && "another file";
  const ofRenamedBase = vm.isRenamed === true && hasBacking && !isLocal && "backing file";
  const ofMigration = [
    ofVariables,
    ofRenamedBase,
    ofForeignImage,
    vm.targetImage !== undefined && targetImages[vm.targetImage],
    vm.state === "sleeping" && "sleep",
    vm.state === "saved" && "saved",
    vm.medium === "local" && `${vm.name}-medium`,
    isLocal && vm.snapshot !== "none" && "snapshot",
    isLocal && vm.image === "luks" && isActive(vm) && "encrypted",
    isLocal && hasBacking && !isActive(vm) && "backing",
    hasLocalBase && !isLocal && `${vm.name}-base`,
  ];
  const reasons = {
    migration: ofMigration,
    evacuation: ofMigration,
    "disk move": [
      ofForeignImage,
      vm.state === "sleeping" && "sleep",
      vm.state === "saved" && "saved",
      vm.snapshot !== "none" && "snapshot",
      vm.image === "luks" && "encrypted",
      !isActive(vm) && (vm.source === "rbd" || vm.pool === "ceph-fast") && "network image",
    ],
    failover: [
      ofVariables,
      ofRenamedBase,
      vm.state === "saved" && "saved",
      vm.hasTpm && "TPM",
      vm.medium === "local" && `${vm.name}-medium`,
      isLocal && `${vm.name}-disk`,
      hasLocalBase && `${vm.name}-base`,
    ],
  }[operation];
  return reasons.filter((reason) => reason !== false);
}
