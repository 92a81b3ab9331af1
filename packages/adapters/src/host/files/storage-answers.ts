/**
 * Tests whether the storage of an image answers. The scripts end in time even if their reader cannot be killed, and have
 * no single quotes or line breaks, so that every login shell passes them on unchanged.
 */
import type { Known } from "@trunkline/migration";
import { knownOr, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runAllowed } from "../../shell/privileges.ts";

const limits = {
  answerS: 10,
  /** Additional time for the list of processes and the connection to the host. */
  shellMs: 4_000,
} as const;

export async function storageAnswers(shell: HostShell, location: string, signal: AbortSignal): Promise<Known<boolean>> {
  return await unknownOnError(async () => {
    const command = ["sh", "-c", location.startsWith("/") ? pathScript : iscsiScript, "storage-test", location];
    const answer = await runAllowed(shell, command, signal, limits.answerS * 1_000 + limits.shellMs);
    const result = answer.stdout.trim();
    return knownOr(result === "answers" || result === "silent" ? result === "answers" : undefined, answer);
  });
}

const readWords = "of=/dev/null bs=4096 count=1 iflag=direct";

/**
 * A process that waits for a block device cannot be killed. So no second reader starts while one has waited for ten
 * seconds or more. `stat -f` always asks the server of a network file system, also if the file is empty.
 */
const pathScript = [
  `timeout 2 ps -eo etimes=,args= 2>/dev/null | grep -E "^ *[0-9]{2,} dd " | grep -qF " dd if=$1 ${readWords}" && { echo silent; exit; };`,
  `timeout -s KILL ${limits.answerS} sh -c "stat -fL \\"\\$0\\"; test -r \\"\\$0\\" || exit 3; exec dd if=\\"\\$0\\" ${readWords}" "$1" >/dev/null 2>&1;`,
  'case $? in 0|1) echo answers;; 124|137) echo silent;; 3) echo "$1: Permission denied, or no such file" >&2; exit 1;; *) exit 127;; esac',
].join(" ");

/** QEMU waits for a target that refuses connections, too. A refused login is an answer. */
const iscsiScript = [
  `error=$(timeout -s KILL ${limits.answerS} qemu-img info -U -f raw "$1" 2>&1 >/dev/null);`,
  'case "$?:$error" in 124:*|137:*|*"socket error"*|*reconnect*) echo silent;; 0:*|*"log in"*) echo answers;; *) echo "$error" >&2; exit 1;; esac',
].join(" ");
