/** Repeats a command that the login user may not run: first as root, then as the user of QEMU. */
import { neverRan } from "@trunkline/ports";

export const isDenied = (text: string): boolean => /permission denied/i.test(text);

export const asRoot = (command: readonly string[]): readonly string[] => ["sudo", "-n", ...command];

/**
 * An NFS server with `root_squash` treats root as a stranger, while QEMU's user may open the disks of its VMs.
 * @param rootStatus exit status of `asRoot`. Without a sudo, the login user may be root itself.
 */
export function asQemuUser(command: readonly string[], rootStatus: number): readonly string[] {
  const words = ["sh", "-c", qemuUserScript, "qemu-user", ...command];
  return neverRan.includes(rootStatus) ? words : asRoot(words);
}

/**
 * qemu.conf may name the user and the group, or give their numbers after a plus sign. The default user is libvirt-qemu
 * on Debian and Ubuntu, and qemu elsewhere. The script has no single quotes or line breaks, so that every login shell
 * passes it on unchanged.
 */
const qemuUserScript = [
  'setting() { sed -n "s/^[[:blank:]]*$1[[:blank:]]*=[[:blank:]]*\\"+*\\([^\\"]*\\)\\".*/\\1/p" /etc/libvirt/qemu.conf 2>/dev/null | tail -n 1; };',
  "user=$(setting user); group=$(setting group);",
  '[ -n "$user" ] || user=$(id -u libvirt-qemu 2>/dev/null) || user=qemu;',
  '[ -n "$group" ] || group=$(id -g "$user") || exit 126;',
  'exec setpriv --reuid "$user" --regid "$group" --init-groups -- "$@"',
].join(" ");
