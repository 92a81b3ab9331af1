import { commandLine, renamedVm } from "@trunkline/model";
import type { CheckResult, CheckRule, DiskBacking, VmDisk } from "@trunkline/model";
import { foundOnTarget, howToCompare, copiedDisks } from "./disk-copy.ts";
import type { MoveFacts } from "../facts.ts";
import type { DiskProof, LayerProof } from "./storage-facts.ts";

type DiskOutcome = Pick<CheckResult, "severity" | "message" | "fix" | "isLocalDisk"> & { readonly rule?: CheckRule };

export function disksReachable(facts: MoveFacts): readonly CheckResult[] {
  const copied = new Set(copiedDisks(facts).map(({ target }) => target));
  return renamedVm(facts.vm, facts.renames).disks.flatMap((disk): readonly CheckResult[] => {
    if (disk.backing.kind === "empty") return [];
    const subject = `${facts.vm.name}/${disk.target}`;
    const proof = facts.disks.find((candidate) => candidate.target === disk.target);
    const isCopied = copied.has(disk.target);
    // A full copy includes the backing files.
    const isWhole = isCopied && facts.storage?.copy === "full";
    const layers = isWhole ? [] : (proof?.layers ?? []).slice(1);
    const below = layers.flatMap((layer, at) => verdictOnLayer(facts, disk, layer, disk.backingChain?.[at]) ?? []);
    const own = isCopied ? [] : [verdictOn(facts, disk, disk.backing, proof)];
    const isMedium = disk.device === "cdrom" || disk.device === "floppy";
    const usualRule = ({ severity }: DiskOutcome): CheckRule => {
      if (isMedium && severity === "block") return "host-local-backing";
      const isOnlyRead = disk.device === "cdrom" || (isMedium && disk.isReadOnly);
      return isOnlyRead && severity === "unknown" ? "disk-access" : "disk-reachable";
    };
    return [...own, ...below].map((verdict) => ({
      subject,
      ...verdict,
      rule: verdict.rule ?? usualRule(verdict),
    }));
  });
}

function verdictOn(
  facts: MoveFacts,
  disk: VmDisk,
  backing: Exclude<DiskBacking, { kind: "empty" }>,
  proof: DiskProof | undefined,
): DiskOutcome {
  const { target, source, vm } = facts;
  const what = backingText(backing);
  const found = foundOnTarget(facts, disk.target);
  const isMissing = found.kind === "absent" || (proof?.opens.known === true && !proof.opens.value);
  const policy = vm.needs?.optionalMedia?.find((medium) => medium.target === disk.target)?.policy;
  if (isMissing && policy !== undefined)
    return {
      severity: "warn",
      message: `${target} does not have ${what}. The VM does not need it (startupPolicy='${policy}'): libvirt leaves the drive ${disk.target} empty there`,
    };
  const isWritten = disk.device !== "cdrom" && !disk.isReadOnly;
  // The physical disks below a DRBD device differ on its hosts.
  if (backing.kind === "block" && isWritten && backing.path.startsWith("/dev/drbd") && found.kind !== "absent")
    return {
      rule: "drbd",
      severity: "block",
      message: `${what} is a DRBD device: ${target} can take ${vm.name} only if its copy is up to date and both hosts may be primary`,
      fix: `on ${source}: drbdadm status. If ${target} is UpToDate and the resource has allow-two-primaries, migrate ${vm.name} with --accept drbd`,
    };
  if (found.kind === "absent" || found.kind === "different" || (found.kind === "copy" && isWritten))
    return {
      ...(isWritten && found.kind !== "absent" ? { rule: "other-disk" } : {}),
      ...(found.kind !== "copy" && found.isLocal === true ? { isLocalDisk: true } : {}),
      severity: "block",
      message:
        found.kind === "absent"
          ? `${target} does not have ${what}: ${found.by}`
          : `${target} has another ${nouns[backing.kind]} under the name ${what} than ${source}: ${found.by}`,
      fix: isWritten
        ? diskFix(
            facts,
            backing.kind,
            what,
            found.kind === "absent" && disk.device === "disk" && disk.isShareable !== true,
          )
        : mediumFix(facts, what, disk.target),
    };
  if (proof?.opens.known === true && !proof.opens.value)
    return {
      severity: "block",
      message: `${target} cannot open ${what}: ${proof.why}`,
      fix: isResolvedByHost(backing)
        ? diskFix(facts, backing.kind, what)
        : `check that the storage of ${what} is attached to ${target}, answers, and may be read there: ${commandLine`qemu-img info -U ${what}`}`,
    };
  // Equal addresses mean the same disk. Only the test on the target shows whether the target can reach it.
  if (found.kind === "same" && backing.kind === "network" && backing.hosts.length > 0 && proof?.opens.known === false)
    return {
      rule: "disk-access",
      severity: "unknown",
      message: `it is unknown whether ${target} can open ${what}: ${proof.why}`,
      fix: accessFix(facts, what),
    };
  if (found.kind !== "unknown") {
    const seen = proof?.opens.known === true ? `${target} opened ${what}` : `${target} has ${what}`;
    return { severity: "pass", message: found.by === "" ? seen : `${seen}, the same as on ${source}: ${found.by}` };
  }
  if (backing.kind === "block" && isWritten)
    return {
      severity: "block",
      message: `it is unknown whether ${what} is the same device on ${source} and ${target}: ${found.why}. If it is not, ${vm.name} would continue on another disk`,
      fix: `on both hosts: ${commandLine`lsblk -o NAME,WWN,SERIAL,SIZE,TYPE ${what}`}`,
    };
  if (isResolvedByHost(backing) && isWritten && proof !== undefined)
    return {
      severity: "block",
      message: `it is unknown whether ${what} is the same disk on ${source} and ${target}: ${found.why}. If it is not, ${vm.name} would continue on another disk`,
      fix: identityFix(backing),
    };
  const isFile = backing.kind === "file" || backing.kind === "block";
  return {
    severity: "unknown",
    message: `it is unknown whether ${target} has the ${what} of ${source}: ${found.why}`,
    fix: isFile ? howToCompare(what) : accessFix(facts, what),
  };
}

const nouns = { file: "file", block: "device", network: "disk", volume: "volume" } as const;

/** The configuration of a host, such as its storage pools or Ceph monitors, may decide which image the name means. */
const isResolvedByHost = ({ kind }: DiskBacking): boolean => kind === "network" || kind === "volume";

const accessFix = ({ source, target }: MoveFacts, what: string): string =>
  `make sure that ${target} reaches the servers of ${what} and has the same access rights as ${source}`;

function identityFix(backing: DiskBacking): string {
  const accept = "If both hosts provably use the same disk, migrate with --accept disk-reachable";
  if (backing.kind === "volume")
    return `on both hosts: ${commandLine`virsh vol-path --pool ${backing.pool} ${backing.volume}`}. ${accept}`;
  const tools =
    backing.kind === "network" && backing.protocol === "rbd" ? ", or install ceph-common on both hosts" : "";
  return `name the disk's servers in its <source> with addresses that all hosts reach${tools}. ${accept}`;
}

/** A backing file is only read, so a copy of it is sufficient. */
function verdictOnLayer(
  { target, source }: MoveFacts,
  disk: VmDisk,
  { image, found, isUnlinked }: LayerProof,
  backing: DiskBacking | undefined,
): DiskOutcome | undefined {
  const what = `${disk.target} uses the backing file ${image}`;
  if (found.kind === "same" || found.kind === "copy") return undefined;
  if (found.kind === "unknown" && backing !== undefined && isResolvedByHost(backing))
    return {
      severity: "block",
      message: `${what}; it is unknown whether this is the same image on ${source} and ${target}: ${found.why}`,
      fix: identityFix(backing),
    };
  if (found.kind === "unknown")
    return {
      severity: "unknown",
      message: `${what}; it is unknown whether ${target} has the same file: ${found.why}`,
      fix: `on both hosts: ${commandLine`qemu-img info -U ${image}`}`,
    };
  if (isUnlinked === true)
    return {
      severity: "block",
      message: `${disk.target} needs its backing file at ${image} on ${target}, but ${found.by}`,
      fix: "Trunkline does not change the path inside an image. Copy the whole disk to another pool with --storage PLACE; or, while the VM is off, replace an absolute path with a relative one (qemu-img rebase)",
    };
  const lack =
    found.kind === "absent" ? `which ${target} does not have` : `but ${target} has another file with this name`;
  return {
    severity: "block",
    message: `${what}, ${lack}: ${found.by}`,
    fix: `put this file on storage that both hosts share, or copy it from ${source} to ${target} under the same name`,
  };
}

function backingText(backing: DiskBacking): string {
  switch (backing.kind) {
    case "file":
    case "block":
      return backing.path;
    case "network":
      if (backing.hosts.length === 0) return `${backing.protocol}:${backing.name}`;
      return `${backing.protocol}://${backing.hosts.map((host) => (host.port === undefined ? host.name : `${host.name}:${host.port}`)).join(",")}/${backing.name}`;
    case "volume":
      return `${backing.pool}/${backing.volume}`;
    case "empty":
      return "nothing";
  }
}

function diskFix({ target }: MoveFacts, kind: string, what: string, mayCopy = false): string {
  if (kind === "volume")
    return `let the storage pool of ${what} on ${target} use the same storage as on the VM's host${mayCopy ? ", or copy a file or logical volume with the migration: --copy-storage full" : ""}`;
  if (what.startsWith("rbd:"))
    return `on ${target}: check the route to Ceph's monitors and OSDs, the key in libvirt's secret (virsh secret-list), and /etc/ceph/ceph.conf if the disk names no monitors`;
  if (kind === "network")
    return `check the storage network, the client configuration and the SAN's access list for ${target}: ${commandLine`qemu-img info -U ${what}`}`;
  const shared = `put ${what} on storage that ${target} shares`;
  if (kind === "block" && mayCopy)
    return `${shared}, or copy it with the migration: --copy-storage full for a logical volume, --storage POOL for any device`;
  return mayCopy ? `${shared}, or copy the disk with the migration: --copy-storage full` : shared;
}

/** Ejects only a medium that the next start lacks anyway: a guest may run from it, and cloud-init may need it at every start. */
const mediumFix = ({ vm, source, target, unstoredDisks = [] }: MoveFacts, what: string, drive: string): string =>
  unstoredDisks.includes(drive)
    ? `the stored definition lacks this medium. If ${vm.name} no longer reads it, on ${source}: ${commandLine`virsh change-media ${vm.name} ${drive} --eject --live`}`
    : `copy ${what} to ${target} under the same name; or, if ${vm.name} does not need it, remove it from the running VM and from its stored definition`;
