/** Sends several questions in one command, because sshd limits parallel logins and sessions. */
import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import { errorOutputOf, neverRan } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { asQemuUser, asRoot, isDenied } from "../../shell/privileges.ts";
import { incomplete } from "../../shell/sections.ts";

/**
 * An absolute path returns the size of the file or folder, `virtiofsd:PATH` the version and capabilities of that program, `listening` the TCP and UDP sockets,
 * `vsock` the vsock addresses of all QEMU processes. resources.ts reads `memory` and `room`.
 */
export type HostQuestion =
  | "addresses"
  | "listening"
  | "vsock"
  | "memory"
  | "room"
  | `virtiofsd:${string}`
  | `/${string}`;

export interface HostAnswer {
  readonly status: number;
  readonly text: string;
}

export const problemIn = ({ status, text }: HostAnswer): string => errorOutputOf({ status, stderr: text });

export type HostAnswers = ReadonlyMap<HostQuestion, Known<HostAnswer>>;

/** Contains no single quotes or line breaks, so that every login shell passes it on unchanged. */
const script = [
  'PATH="$PATH:/usr/sbin:/sbin"; export PATH;',
  'for q; do printf "? %s\\n" "$q"; { case "$q" in',
  '/*) stat -L -c %s -- "$q";;',
  "addresses) ip -o addr show;;",
  "listening) ss -lntuH;;",
  // On hosts without ZFS the second file is missing, but the first is still printed.
  "memory) cat /proc/meminfo /proc/spl/kstat/zfs/arcstats;;",
  'room) for d in /etc/libvirt/qemu /var/lib/libvirt/qemu /var/log/libvirt/qemu; do stat -f -c "%S %f %c %d %n" $d || continue;',
  // Only root can test for writing, which also finds an immutable folder. Other users see a read-only mount.
  'if [ "$(id -u)" = 0 ]; then ! env test -w $d; else findmnt -n -o OPTIONS -T $d | tail -n 1 | grep -q "^ro,"; fi && echo "read-only $d"; done;;',
  // Without permission to see other users' processes (proc(5), hidepid) the list would be incomplete.
  'vsock) cat /proc/1/cmdline >/dev/null && { cat /proc/[0-9]*/cmdline 2>/dev/null | tr "\\0" "\\n" | grep -o "guest-cid[^,}]*"; true; };;',
  'virtiofsd:*) "${q#*:}" --version && { "${q#*:}" --print-capabilities; true; };;',
  'esac; } 2>&1; printf "\\n= %s\\n" "$?"; done',
].join(" ");

/** The questions are appended as arguments. */
const questionCommand: readonly string[] = ["env", "LC_ALL=C", "sh", "-c", script, "trunkline"];

export async function askHost(
  shell: HostShell,
  questions: readonly HostQuestion[],
  signal: AbortSignal,
): Promise<HostAnswers> {
  const all = (answer: Known<HostAnswer>): HostAnswers => new Map(questions.map((question) => [question, answer]));
  if (questions.length === 0) return new Map();
  const options = { timeoutMs: sharedLimits.shellMs, signal };
  try {
    const result = await shell.run([...questionCommand, ...questions], options);
    if (neverRan.includes(result.status)) return all(unknown(errorOutputOf(result)));
    const merged = new Map(answersIn(result));
    const denied = (): readonly string[] => questions.filter((question) => isDenied(merged.get(question)?.text ?? ""));
    const retry = async (command: readonly string[]): Promise<number> => {
      const again = await shell.run(command, options);
      if (again.status === 0) for (const [question, answer] of answersIn(again)) merged.set(question, answer);
      return again.status;
    };
    if (denied().length > 0) {
      const status = await retry(asRoot([...questionCommand, ...denied()]));
      const paths = denied().filter((question) => question.startsWith("/"));
      if (paths.length > 0 && (status === 0 || neverRan.includes(status)))
        await retry(asQemuUser([...questionCommand, ...paths], status));
    }
    return new Map(
      questions.map((question) => {
        const answer = merged.get(question);
        return [question, answer === undefined ? unknown(incomplete) : known(answer)];
      }),
    );
  } catch (error) {
    return all(unknown(whyUnknown(error)));
  }
}

function answersIn({ stdout }: ShellResult): ReadonlyMap<HostQuestion, HostAnswer> {
  const blocks = stdout.matchAll(/^\? (.*)\n([^]*?)\n= (\d+)$/gm);
  return new Map(
    [...blocks].map(([, question = "", text = "", status]) => [
      question as HostQuestion,
      { status: Number(status), text: text.trim() },
    ]),
  );
}
