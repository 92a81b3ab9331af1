import { commandLine } from "@trunkline/model";
import type { SharedMount } from "@trunkline/model";
import type { ShellResult } from "@trunkline/ports";
import { lastLine } from "@trunkline/ports";

export function problemOf(command: readonly string[], { status, stderr }: ShellResult): string {
  const [program, ...rest] = command[0] === "sudo" ? command.slice(command.indexOf("--") + 1) : command;
  if (
    command[0] === "sudo" &&
    /password is required|not allowed|not in the sudoers|sudo: not found|not found/i.test(stderr)
  )
    return `${program} requires root, and this user cannot run it with sudo without a password. Test this with: sudo ${commandLine([program ?? "", ...rest])}`;
  const text = lastLine(stderr);
  return text === "" ? `${program} failed with exit code ${status}` : text;
}

export const linesIn = (text: string): readonly string[] => text.split("\n").filter((line) => line !== "");

/** File systems that several hosts can mount at once, as in libvirt's virFileIsSharedFS (virfile.c). */
const sharedTypes =
  /^(nfs4?|smb3?|cifs|ceph|fuse\.(ceph|glusterfs|sshfs|mfs)|glusterfs|gfs2?|ocfs2|afs|gpfs|beegfs|lustre|prl_fs)$/;

/** Parses /proc/self/mounts. Blanks in names are written as `\040`, see proc(5). */
export function mountsIn(text: string): readonly SharedMount[] {
  const plain = (word = ""): string =>
    word.replaceAll(/\\(\d{3})/g, (_, digits: string) => String.fromCodePoint(Number.parseInt(digits, 8)));
  return text.split("\n").flatMap((line) => {
    const [source, folder, type = ""] = line.split(" ");
    return sharedTypes.test(type) ? [{ folder: plain(folder), source: plain(source), type }] : [];
  });
}
