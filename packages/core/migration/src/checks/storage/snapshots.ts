/** Trunkline carries the descriptions of snapshots to the target, because libvirt does not. Their data must be there. */
import { commandLine, countText } from "@trunkline/model";
import type { CheckResult, VmSnapshot } from "@trunkline/model";
import { copiedDisks } from "./disk-copy.ts";
import type { MoveFacts, SnapshotFacts } from "../facts.ts";
import { unlistedSnapshotsTravel } from "./image-contents.ts";

const limits = {
  /**
   * Maximum number of snapshots that a migration carries. The description of one has about 15 kB, and takes 0.1 s to
   * restore.
   */
  snapshots: 200,
  bytes: 4 * 2 ** 20,
  named: 5,
} as const;

export interface LostSnapshot {
  readonly name: string;
  readonly why: string;
}

export function snapshotsTravel(facts: MoveFacts): readonly CheckResult[] {
  const unlisted = unlistedSnapshotsTravel(facts);
  const listed = listedSnapshotsTravel(facts);
  return unlisted.length === 0 ? listed : [...listed.filter(({ severity }) => severity !== "pass"), ...unlisted];
}

function listedSnapshotsTravel(facts: MoveFacts): readonly CheckResult[] {
  const { vm, source, target, snapshots } = facts;
  const known = { rule: "snapshots", subject: vm.name } as const;
  if (vm.snapshotCount === 0) return [{ ...known, severity: "pass", message: "the VM has no snapshots" }];
  const list = `on ${source}: ${commandLine`virsh snapshot-list ${vm.name} --tree`}`;
  const count = countText(vm.snapshotCount, "snapshot");
  if (snapshots?.known !== true) {
    const message = `the VM has ${count}, whose descriptions could not be read: ${snapshots?.why ?? "no answer"}`;
    return [{ ...known, severity: "block", message, fix: list }];
  }
  const { found } = snapshots.value;
  const bytes = found.reduce((sum, { xml }) => sum + xml.length, 0);
  if (found.length > limits.snapshots || bytes > limits.bytes) {
    const message = `the VM has ${count} with ${(bytes / 2 ** 20).toFixed(1)} MiB of descriptions, but a migration carries at most ${limits.snapshots} with ${limits.bytes / 2 ** 20} MiB`;
    return [{ ...known, severity: "block", message, fix: list }];
  }
  const lost = lostSnapshots(facts);
  const uncompared = uncomparedFiles(facts, snapshots.value);
  if (lost.length === 0 && uncompared.length > 0) return uncompared;
  if (lost.length === 0)
    return [{ ...known, severity: "pass", message: `${count} of the VM will be on ${target}, too` }];
  const named = shortList(lost.map(({ name, why }) => `${name} (${why})`));
  const message = `${target} would not have the data of ${countText(lost.length, "snapshot")}: ${named}`;
  const fix = `put the disks and snapshot files of ${vm.name} on storage that ${target} shares, then migrate without --copy-storage; ${list}`;
  return [{ ...known, severity: "block", message, fix }, ...uncompared];
}

function uncomparedFiles({ vm, target }: MoveFacts, { files }: SnapshotFacts): readonly CheckResult[] {
  const named = files.flatMap(({ path, isShared }) => (isShared.known ? [] : [`${path} (${isShared.why})`]));
  if (named.length === 0) return [];
  const message = `it is unknown whether ${target} shares the files of external snapshots: ${shortList(named)}`;
  return [{ rule: "snapshots", subject: vm.name, severity: "unknown", message }];
}

function shortList(items: readonly string[]): string {
  const more = items.length > limits.named ? `, and ${items.length - limits.named} more` : "";
  return `${items.slice(0, limits.named).join(", ")}${more}`;
}

/** Snapshots that cannot be reverted on the target, with those that descend from them. */
export function lostSnapshots(facts: MoveFacts): readonly LostSnapshot[] {
  const { snapshots } = facts;
  if (snapshots?.known !== true) return [];
  const lost = new Map<string, LostSnapshot>();
  for (const snapshot of snapshots.value.found) {
    const why = whyLost(snapshot, facts) ?? (lost.has(snapshot.parent ?? "") ? "its parent is lost" : undefined);
    if (why !== undefined) lost.set(snapshot.name, { name: snapshot.name, why });
  }
  return [...lost.values()];
}

function whyLost({ disks, isExternal, files }: VmSnapshot, facts: MoveFacts): string | undefined {
  const { snapshots, target } = facts;
  // The copy of a whole file has its internal snapshots.
  const losing = copiedDisks(facts).filter(({ offline }) => isExternal || offline?.method !== "file");
  const disk = disks.find((one) => losing.some((copy) => copy.target === one));
  if (disk !== undefined)
    return isExternal
      ? `the copy of ${disk} becomes one file without the images of the snapshot`
      : `the copy of ${disk} contains only what the guest sees`;
  const others = snapshots?.known === true ? snapshots.value.files : [];
  const missing = others.find(({ path, isShared }) => files.includes(path) && isShared.known && !isShared.value);
  return missing && `${target} does not share ${missing.path}`;
}
