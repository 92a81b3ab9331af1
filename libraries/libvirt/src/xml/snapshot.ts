import { parseXml } from "./document.ts";
import { attribute, find, findAll, textOf } from "./tree.ts";
import { present, required } from "./values.ts";

export interface SnapshotDescription {
  readonly name: string;
  readonly parent?: string;
  /** An external snapshot keeps disks or memory in files of its own, others keep all data in the disks' images. */
  readonly isExternal: boolean;
  /** Targets of the disks that the snapshot covers. */
  readonly disks: readonly string[];
  /** Targets of writable disks that the snapshot leaves out, but names in its definition. Absent: none. */
  readonly otherDisks?: readonly string[];
  /** Files that an external snapshot needs: images before and after the snapshot, and saved memory. */
  readonly files: readonly string[];
}

export function parseSnapshot(xml: string): SnapshotDescription {
  const snapshot = parseXml(xml);
  const covered = findAll(snapshot, "disks", "disk").filter((disk) =>
    ["internal", "external"].includes(attribute(disk, "snapshot") ?? ""),
  );
  const disks = covered.map((disk) => attribute(disk, "name") ?? "");
  const memory = attribute(find(snapshot, "memory"), "file");
  const isExternal = memory !== undefined || covered.some((disk) => attribute(disk, "snapshot") === "external");
  const before = findAll(snapshot, "domain", "devices", "disk").filter((disk) =>
    disks.includes(attribute(find(disk, "target"), "dev") ?? ""),
  );
  const images = [...covered, ...before].map((disk) => {
    const source = find(disk, "source");
    return attribute(source, "file") ?? attribute(source, "dev");
  });
  const otherDisks = findAll(snapshot, "domain", "devices", "disk")
    .filter(
      (disk) => !before.includes(disk) && attribute(disk, "device") !== "cdrom" && find(disk, "readonly") === undefined,
    )
    .flatMap((disk) => attribute(find(disk, "target"), "dev") ?? []);
  return {
    name: required(textOf(find(snapshot, "name")), "name of a <domainsnapshot>"),
    ...present("parent", textOf(find(snapshot, "parent", "name"))),
    isExternal,
    disks,
    ...(otherDisks.length === 0 ? {} : { otherDisks }),
    files: isExternal ? [...new Set([...images, memory])].filter((path) => path !== undefined) : [],
  };
}
