/**
 * Switches a root process to the owner of the state folder. PostgreSQL identifies socket clients by the user of the
 * process, and its client reads passwords from that user's home.
 */
import { existsSync, statSync } from "node:fs";
import { userInfo } from "node:os";

/** @param folder state folder. Nothing changes if root owns the folder or the process does not run as root. */
export function actAsOwnerOf(folder: string): void {
  if (process.getuid?.() !== 0 || !existsSync(folder)) return;
  const { uid, gid } = statSync(folder);
  if (uid === 0) return;
  process.setgroups?.([gid]);
  process.setgid?.(gid);
  process.setuid?.(uid);
  const { username, homedir } = userInfo();
  Object.assign(process.env, { USER: username, HOME: homedir });
}
