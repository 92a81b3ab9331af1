/**
 * Tests whether the storage of an image answers. The scripts end in time even if their reader cannot be killed, and have
 * no single quotes or line breaks, so that every login shell passes them on unchanged.
 */
import type { Known } from "@trunkline/migration";
import { knownOr, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { storageErrors } from "../../shell/missing-path.ts";
import { runAllowed } from "../../shell/privileges.ts";

const limits = {
  answerS: 10,
  /** Additional time for the list of processes and the connection to the host. */
  shellMs: 4_000,
} as const;

export async function storageAnswers(
  shell: HostShell,
  location: string,
  signal: AbortSignal,
  how?: "without error",
): Promise<Known<boolean>> {
  return await unknownOnError(async () => {
    const command = ["sh", "-c", scriptFor(location), "storage-test", location, readScript];
    const answer = await runAllowed(shell, command, signal, limits.answerS * 1_000 + limits.shellMs);
    const results: Readonly<Record<string, boolean>> = { answers: true, fails: how === undefined, silent: false };
    return knownOr(results[answer.stdout.trim()], answer);
  });
}

function scriptFor(location: string): string {
  if (location.startsWith("/")) return pathScript;
  if (location.startsWith("nbd+unix:")) return nbdSocketScript;
  return location.startsWith("nbd:") ? nbdScript : uriScript;
}

const ddWords = "of=/dev/null bs=4096 count=1 iflag=direct";

/**
 * `stat -f` always asks the server of a network file system, also if the file is empty. The dd of uutils cannot read
 * past the cache, because its buffer is not aligned, so qemu-io is the second reader.
 */
const readScript = [
  `errors=$({ stat -fL "$0" && { dd if="$0" ${ddWords} || { [ -f "$0" ] && [ ! -s "$0" ]; } ||`,
  'qemu-io -rUn -f raw -c "read 0 512" "$0"; }; } 2>&1); status=$?;',
  `echo "$errors" | grep -qE "${storageErrors}" && exit 4; test -r "$0" || exit 3; [ $status = 0 ] || exit 5`,
].join(" ");

/** A process that waits for a block device cannot be killed. So no second reader starts while one has waited for ten seconds or more. */
const pathScript = [
  'grep -qsxE "dd|qemu-io" /proc/[0-9]*/comm &&',
  'timeout 2 ps -eo etimes=,args= 2>/dev/null | grep -E "^ *[0-9]{2,} (dd|qemu-io) " | sed "s/^ *[0-9]* //" |',
  `grep -qxF -e "dd if=$1 ${ddWords}" -e "qemu-io -rUn -f raw -c read 0 512 $1" && { echo silent; exit; };`,
  `timeout -s KILL ${limits.answerS} sh -c "$2" "$1" >/dev/null 2>&1;`,
  'case $? in 0) echo answers;; 4) echo fails;; 124|137) echo silent;; 3) echo "$1: Permission denied, or no such file" >&2; exit 1;;',
  '5) echo "$1 cannot be read without the cache" >&2; exit 1;; *) exit 127;; esac',
].join(" ");

/** QEMU waits for a target that refuses connections, too. A refused login is an answer. */
const uriScript = [
  `error=$(timeout -s KILL ${limits.answerS} qemu-img info -U -f raw "$1" 2>&1 >/dev/null);`,
  'case "$?:$error" in 124:*|137:*|*"socket error"*|*reconnect*) echo silent;; *LOGICAL_UNIT_NOT*) echo fails;; 0:*|*"log in"*) echo answers;; *) echo "$error" >&2; exit 1;; esac',
].join(" ");

/**
 * An NBD server may serve only one client, so a second one could wait in vain. Every request gets a reply, so the server
 * is silent if the host has sent data since its last reply (ss(8): lastsnd, lastrcv and lastack, in milliseconds). If the
 * request followed that reply within one clock tick, only its delayed acknowledgement shows the order.
 */
const nbdScript = [
  'sockets=$(ss -HOtni state established dst "${1#nbd://}") || exit; [ -n "$sockets" ] || { echo fails; exit; };',
  'echo "$sockets" | { while read -r _ queued fields; do sent=0 received=0 acked=0;',
  "for field in $fields; do case $field in lastsnd:*) sent=${field#*:};; lastrcv:*) received=${field#*:};; lastack:*) acked=${field#*:};; esac; done;",
  `[ $((received >= ${limits.answerS * 1_000} && (queued > 0 || sent < received || (received - acked > 20 && received - acked < 900)))) = 0 ] || { echo silent; exit; };`,
  "done; echo answers; }",
].join(" ");

/** The server of a Unix socket is silent if the same requests stay in its receive queue. */
const nbdSocketScript = [
  `for second in $(seq ${limits.answerS}); do sockets=$(ss -Hxn state established src "\${1#nbd+unix:}") || exit;`,
  'waiting=$(echo "$sockets" | grep -E "^[a-z_]+ +[1-9]") && [ "${before:-$waiting}" = "$waiting" ] || { echo answers; exit; };',
  "before=$waiting; sleep 1; done; echo silent",
].join(" ");
