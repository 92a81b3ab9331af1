import { unknown } from "@trunkline/migration";
import type { Known, MoveFacts, ImageIdentity, Virtiofsd } from "@trunkline/migration";
import type { VmDescription, VmSharedFolder } from "@trunkline/model";
import type { HostFiles } from "@trunkline/ports";
import { identifyFiles } from "./identify-files.ts";
import { compare } from "./disk-place.ts";

/** Writes no test file, because the guest would see it. */
export async function compareFolders(
  source: HostFiles | undefined,
  target: HostFiles | undefined,
  { needs }: VmDescription,
  signal: AbortSignal,
): Promise<NonNullable<MoveFacts["sharedFolders"]>> {
  const paths = (needs?.sharedFolders ?? []).flatMap(({ path }) => path ?? []);
  if (paths.length === 0) return [];
  const [there, here] = await Promise.all([identifyFiles(source, paths, signal), identifyFiles(target, paths, signal)]);
  return paths.map((path, at) => {
    const [from, to] = [there[at], here[at]];
    const notKnown: ImageIdentity = {
      kind: "unknown",
      why: "the file system does not show whether the hosts share the folder",
    };
    return { path, found: from === undefined || to === undefined ? notKnown : (compare(from, to) ?? notKnown) };
  });
}

/** Returns the virtiofsd that libvirt started, else the usual paths (Debian, Fedora, Arch; QEMU before 8.0). */
export function virtiofsdPaths({ needs }: VmDescription): readonly string[] {
  const served = (needs?.sharedFolders ?? []).filter(({ path }) => path !== undefined);
  if (served.length === 0) return [];
  // Runs only programs with this name, whatever the definition contains.
  const named = served.flatMap(({ binary = "" }: VmSharedFolder) => (binary.endsWith("/virtiofsd") ? [binary] : []));
  const usual = ["/usr/libexec/virtiofsd", "/usr/lib/virtiofsd", "/usr/lib/qemu/virtiofsd"];
  return [...new Set(named.length === served.length ? named : [...named, ...usual])];
}

/** Prefers a virtiofsd that cannot migrate, because all of them must migrate. */
export const decisiveVirtiofsd = (all: readonly Known<Virtiofsd>[]): Known<Virtiofsd> =>
  all.find((one) => one.known && !one.value.canMigrate) ??
  all.find((one) => one.known) ??
  all[0] ??
  unknown("the host was not queried");
