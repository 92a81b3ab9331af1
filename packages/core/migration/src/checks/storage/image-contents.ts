/** Checks the backing files and snapshots that only the images of a VM record. */
import { commandLine, countText } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import { folderOf } from "../../disk-plan/place.ts";
import { copiedDisks, foundOnTarget, howToCompare } from "./disk-copy.ts";
import type { MoveFacts } from "../facts.ts";

const isOff = ({ sourceState }: MoveFacts): boolean =>
  sourceState.kind === "present" && sourceState.power === "shutoff";

/** libvirt does not know the backing files of a VM that is off, and its disks are copied as single files. */
export function backingFilesTravel(facts: MoveFacts): readonly CheckResult[] {
  if (!isOff(facts)) return [];
  const { vm, source, target, images } = facts;
  return vm.disks.flatMap(({ target: disk, backingChain = [] }): readonly CheckResult[] => {
    const subject = `${vm.name}/${disk}`;
    const image = images?.get(disk);
    const copy = copiedDisks(facts).find((one) => one.target === disk);
    if (copy !== undefined && backingChain.length > 0) {
      const message = `${copy.path} has a backing file, so it cannot be copied while ${vm.name} is off`;
      const fix = `start ${vm.name} and migrate it with --copy-storage full, which merges the disk with its backing files`;
      return [{ rule: "disk-copy", severity: "block", subject, message, fix }];
    }
    // Other checks report a disk that the target lacks.
    if (image?.known !== false || (copy === undefined && foundOnTarget(facts, disk).kind !== "same")) return [];
    const message = `it is unknown whether ${disk} has backing files that ${target} lacks: ${image.why}`;
    const fix = `on ${source}: qemu-img info --backing-chain with the path of the image`;
    return [{ rule: "disk-reachable", severity: "unknown", subject, message, fix }];
  });
}

/** The proof for a shared image covers its folder. qemu-img opens such an image even without its data file. */
export function dataFilesShared(facts: MoveFacts): readonly CheckResult[] {
  const { vm, target, images } = facts;
  return vm.disks.flatMap(({ target: disk, backing, backingChain = [] }): readonly CheckResult[] => {
    const image = images?.get(disk);
    if (image?.known !== true || backing.kind !== "file" || foundOnTarget(facts, disk).kind !== "same") return [];
    const folders = [backing, ...backingChain].flatMap((layer) => ("path" in layer ? folderOf(layer.path) : []));
    const outside = image.value.dataFiles?.find((path) => !folders.includes(folderOf(path)));
    if (outside === undefined) return [];
    const message = `${backing.path} keeps its data in ${outside}, and nothing proves that ${target} has the same file`;
    const fix = `${howToCompare(outside)}. If it is the same file, migrate with --accept disk-reachable`;
    return [{ rule: "disk-reachable", severity: "block", subject: `${vm.name}/${disk}`, message, fix }];
  });
}

/** Only the copy of a whole file has the snapshots in the image, also those made with `qemu-img`. */
export function unlistedSnapshotsTravel(facts: MoveFacts): readonly CheckResult[] {
  const { vm, source, target, images, snapshots } = facts;
  const listed = snapshots?.known === true ? snapshots.value.found.map(({ name }) => name) : [];
  return copiedDisks(facts).flatMap(({ target: disk, path, offline }): readonly CheckResult[] => {
    const image = images?.get(disk);
    if (image === undefined || offline?.method === "file") return [];
    const about = { rule: "snapshots", subject: `${vm.name}/${disk}` } as const;
    const list = `on ${source}: ${commandLine`qemu-img snapshot -U -l ${path}`}`;
    if (!image.known) {
      const message = `it is unknown whether ${path} contains snapshots, which the copy would lack: ${image.why}`;
      return [{ ...about, severity: "unknown", message, fix: list }];
    }
    const lost = image.value.snapshots.filter((name) => !listed.includes(name));
    if (lost.length === 0) return [];
    const message = `${path} contains ${countText(lost.length, "snapshot")} that libvirt does not list and the copy on ${target} would lack: ${lost.join(", ")}`;
    const fix = `move ${vm.name} while it is off and into a folder, which copies the whole image; ${list}`;
    return [{ ...about, severity: "block", message, fix }];
  });
}
