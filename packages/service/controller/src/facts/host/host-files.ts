import { known, unknown } from "@trunkline/migration";
import type { HostPathFound, Known } from "@trunkline/migration";
import type { HostPath } from "@trunkline/model";
import type { HostResources } from "@trunkline/ports";

type Paths = HostResources["paths"];

/** Returns the paths of which at least one must exist. */
export function pathsFor({ path, kind }: HostPath): readonly string[] {
  const folder = path.slice(0, Math.max(1, path.lastIndexOf("/")));
  // QEMU opens PATH.in and PATH.out if they exist (qemu(1), -chardev pipe).
  const paths = kind === "created-file" ? [folder] : kind === "named-pipe" ? [`${path}.in`, path] : [path];
  return paths.filter((one) => one.startsWith("/"));
}

/**
 * True if the file must have the same size on both hosts. QEMU requires this of firmware, which is part of the guest's
 * memory.
 */
export const needsSize = ({ role }: HostPath): boolean => role === "firmware";

export function findPath(file: HostPath, source: Paths, target: Paths): HostPathFound {
  const found = pathsFor(file).map((path) => exists(target, path));
  const first = found.find((one) => one.known && one.value) ?? found.find((one) => !one.known) ?? found[0];
  const sourceBytes = needsSize(file) ? sizeOf(source, file.path) : undefined;
  const targetBytes = needsSize(file) ? sizeOf(target, file.path) : undefined;
  const areKnown = sourceBytes !== undefined && targetBytes !== undefined;
  return {
    ...file,
    isThere: first ?? unknown("the path is not absolute"),
    ...(areKnown ? { sourceBytes, targetBytes } : {}),
  };
}

function exists(paths: Paths, path: string): Known<boolean> {
  const status = paths.get(path) ?? unknown("the host was not queried");
  return status.known ? known(status.value.exists) : status;
}

function sizeOf(paths: Paths, path: string): number | undefined {
  const status = paths.get(path);
  return status?.known === true && status.value.exists ? status.value.bytes : undefined;
}
