/** Reads the identity of an RBD image with Ceph's tools. The key stays on the host and off the command line. */
import { known, unknown } from "@trunkline/migration";
import type { HostFiles } from "@trunkline/ports";
import { errorOutputOf, hasTimedOut, notFound, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runAllowed } from "../../shell/privileges.ts";

const limits = {
  /** Timeout in seconds for each of the two tools. Ceph's own timeout for silent monitors is 300 s. */
  cephToolS: 10,
} as const;

/**
 * Arguments: image, user, UUID and usage of libvirt's secret, configuration file. libvirt does not reveal private
 * secrets; the tools then use the host's keyring. The script has no single quotes or line breaks, so that every login
 * shell passes it on unchanged.
 */
const script = [
  "command -v ceph >/dev/null && command -v rbd >/dev/null || exit 127;",
  'unset CEPH_CONF; [ -z "$5" ] || export CEPH_CONF="$5"; uuid=$3; key=;',
  '[ -z "$4" ] || uuid=$(virsh -q -c qemu:///system secret-list | while read -r id usage; do [ "$usage" = "ceph $4" ] && echo "$id"; done);',
  '[ -z "$uuid" ] || key=$(virsh -q -c qemu:///system secret-get-value "$uuid" 2>/dev/null);',
  'export CEPH_ARGS="${2:+--id $2}${key:+ --key=$key --keyring=/dev/null}";',
  `timeout ${limits.cephToolS} ceph fsid && timeout ${limits.cephToolS} rbd info "$1" --format json`,
].join(" ");

export const cephImages =
  (shell: HostShell): HostFiles["identifyCephImage"] =>
  async ({ name, cephClient = {} }, signal) =>
    await unknownOnError<{ readonly fsid: string; readonly imageId: string } | null>(async () => {
      const { user = "", secretUuid = "", secretUsage = "", configFile = "" } = cephClient;
      if (name.startsWith("-") || /^-|\s/.test(user))
        return unknown("Ceph's tools would take the name of the image or of its user for an option");
      const command = ["sh", "-c", script, "ceph-image", name, user, secretUuid, secretUsage, configFile];
      const answer = await runAllowed(shell, command, signal, (2 * limits.cephToolS + 2) * 1_000);
      if (answer.status === notFound) return unknown("the host lacks the programs ceph and rbd (package ceph-common)");
      if (hasTimedOut(answer.status)) return unknown(`Ceph did not answer within ${limits.cephToolS} s`);
      const fsid = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/m.exec(answer.stdout)?.[0];
      if (fsid !== undefined && answer.status !== 0 && answer.stderr.includes("(2) No such file or directory"))
        return known(null);
      if (answer.status !== 0) return unknown(errorOutputOf(answer));
      // The image's own ID comes before that of its parent.
      const imageId = /"id":\s*"([\da-f]+)"/.exec(answer.stdout)?.[1];
      return fsid === undefined || imageId === undefined
        ? unknown("Ceph did not report the IDs of the cluster and the image")
        : known({ fsid, imageId });
    });
