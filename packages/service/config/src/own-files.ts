/**
 * Creates files in the state folder. If root creates a file, the folder's owner becomes its owner, so that the service
 * can open it.
 */
import { chmodSync, existsSync, lchownSync, mkdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

/**
 * Creates a folder and its parents, accessible only to their owner. Node's `recursive` option loops forever if the
 * kernel returns ENOENT, as in /proc.
 */
export function makeFolder(path: string): void {
  if (existsSync(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeFolder(parent);
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return;
    throw error;
  }
  giveToFolderOwner(path);
}

export function giveToFolderOwner(path: string): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(dirname(path));
  // Does not follow links. Otherwise the folder's owner could take over any file.
  lchownSync(path, uid, gid);
}

/** Writes a file atomically. Only the folder's owner can read it. */
export function writeOwn(path: string, content: string): void {
  makeFolder(dirname(path));
  const fresh = `${path}.new`;
  rmSync(fresh, { force: true });
  writeFileSync(fresh, content, { mode: 0o600, flag: "wx" });
  // The umask can reduce the mode given above.
  chmodSync(fresh, 0o600);
  giveToFolderOwner(fresh);
  renameSync(fresh, path);
}
