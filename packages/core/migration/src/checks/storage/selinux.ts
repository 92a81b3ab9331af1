/** SELinux confines QEMU, but not the login user who tests the disks. So a disk that opens may still be denied to the VM. */
import { commandLine } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { Known } from "../known.ts";

/** An image on a file system whose SELinux boolean is off. */
export interface SelinuxDenial {
  readonly path: string;
  readonly fileSystem: string;
  readonly boolean: string;
}

/** Returns the boolean that lets QEMU use a type of file system (virt.te of Red Hat's policy). */
export function selinuxBooleanFor(fileSystem: string): string | undefined {
  if (/^nfs4?$/.test(fileSystem)) return "virt_use_nfs";
  if (/^(?:cifs|smb\d?)$/.test(fileSystem)) return "virt_use_samba";
  return /^fuse(?:blk)?(?:\.|$)/.test(fileSystem) ? "virt_use_fusefs" : undefined;
}

/** @param denials undefined if the host was not asked. */
export function selinuxChecks(
  host: string,
  denials: Known<readonly SelinuxDenial[]> | undefined,
): readonly CheckResult[] {
  const rule = "selinux";
  if (denials === undefined) return [];
  if (!denials.known) {
    const message = `it is unknown whether SELinux on ${host} lets QEMU open the disks: ${denials.why}`;
    return [{ rule, severity: "unknown", subject: host, message, fix: `on ${host}: getsebool -a` }];
  }
  return [...Map.groupBy(denials.value, ({ boolean }) => boolean).values()].flatMap((same) =>
    same.slice(0, 1).map(({ path, fileSystem, boolean }) => ({
      rule,
      severity: "block",
      subject: `${host}/${boolean}`,
      message: `SELinux on ${host} forbids QEMU to open files on ${fileSystem}, such as ${path}`,
      fix: `on ${host}: ${commandLine`setsebool -P ${boolean} on`}`,
    })),
  );
}
