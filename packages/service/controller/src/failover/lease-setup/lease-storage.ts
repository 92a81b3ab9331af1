/** Decides whether a host can keep its lease on a file or block device. Pure. */
import { commandLine } from "@trunkline/model";
import type { LeaseStorage } from "@trunkline/ports";

const leaseBytes = 2 ** 20;
const sharedFileSystems = /^(?:nfs4?|ceph|gfs2|ocfs2|fuse\.(?:glusterfs|ceph).*)$/;

/** @param others hosts that already have a lease. */
export function storageObstacle(storage: LeaseStorage, path: string, others: readonly string[]): string | undefined {
  const { kind, fileSystem, content, bytes = leaseBytes, user } = storage;
  if (kind === "no-folder") return `the folder of ${path} does not exist, or root cannot enter the folders above it`;
  if (kind === "folder") return `${path} is a folder; name a file in it`;
  if (kind === "absent" && path.startsWith("/dev/")) return `${path} does not exist`;
  if (kind !== "block" && !sharedFileSystems.test(fileSystem))
    return `${path} is on ${fileSystem}, which other hosts do not share`;
  if (bytes < leaseBytes) return `${path} is smaller than 1 MiB`;
  if (content === "data") return `${path} contains other data`;
  const denial = selinuxDenial(storage) ?? (kind === "absent" ? undefined : accessDenial(storage, path));
  if (denial !== undefined) return denial;
  // Without the user sanlock, an unreadable file is examined again after the installation.
  if (content === "unreadable") return user === undefined ? undefined : `${path} cannot be read`;
  if (others.length > 0 && content !== "lease")
    return `${path} has no leases, so it is not the storage that ${others.join(", ")} use`;
  return kind === "absent" ? creationDenial(storage, path) : undefined;
}

/**
 * Explains that SELinux denies sanlock access to the storage. The SELinux booleans that allow it are off by default
 * (selinux-policy, `sanlock.te`).
 */
function selinuxDenial({ kind, fileSystem, forbidden }: LeaseStorage): string | undefined {
  const name = fileSystem.startsWith("nfs")
    ? "sanlock_use_nfs"
    : fileSystem.startsWith("fuse")
      ? "sanlock_use_fusefs"
      : "";
  if (kind === "block" || !forbidden.includes(name)) return undefined;
  return `SELinux forbids sanlock to use files on ${fileSystem}. Run on the host: ${commandLine`setsebool -P ${name} on`}`;
}

function accessDenial({ kind, user, owner, mode, canSanlockWrite }: LeaseStorage, path: string): string | undefined {
  if (user === undefined || canSanlockWrite) return undefined;
  const fix =
    kind === "block"
      ? "Give the device the group disk and the mode 660, and make sanlock a member of this group"
      : `The file needs the owner ${user} and the mode 660. With root_squash, change it on the NFS server. ${sameIds}`;
  return `the user sanlock (${user}) cannot read and write ${path}, which has the owner ${owner} and the mode ${mode}. ${fix}`;
}

function creationDenial(storage: LeaseStorage, path: string): string | undefined {
  const { fileSystem, user, owner, mode, canSanlockWrite, canRootWrite } = storage;
  const isNfs = fileSystem.startsWith("nfs");
  // root_squash turns root into nobody, who can write to a folder of nobody but cannot give a file to sanlock.
  const canRootCreate = canRootWrite && !(isNfs && owner.startsWith("65534:"));
  if (canRootCreate || (user === undefined ? mode.endsWith("7") : canSanlockWrite)) return undefined;
  const cause = isNfs ? "the NFS export has root_squash or is read-only" : "root cannot write there";
  const ids = user === undefined ? "sanlock (install the package sanlock to create this user)" : `sanlock (${user})`;
  return `${path} cannot be created, because ${cause}, and its folder has the owner ${owner} and the mode ${mode}. On the file server, create an empty file with the mode 660 and the owner ${ids}. ${sameIds}`;
}

const sameIds = "The user sanlock needs the same IDs on all hosts";
