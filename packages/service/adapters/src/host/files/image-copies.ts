/**
 * Copies images with qemu-img in a background job. The job holds QEMU's own image locks through qemu-io, so a start of
 * the VM fails with "Failed to get lock". Its state is in a folder below /run, which a restart of the host empties.
 * The scripts have no single quotes or line breaks, so that every login shell passes them on unchanged.
 */
import { known, unknown } from "@trunkline/migration";
import { TrunklineError, messageOf } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { ImageCopies, ImageCopyOrder, ImageCopySource, ImageCopyState } from "@trunkline/ports";
import { errorOutputOf, knownOr, linesIn, unknownOnError } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { qemuUserScript, scriptAsRoot } from "../../shell/privileges.ts";

const limits = {
  /** Interval in seconds at which a job checks its locks and looks for the order to end. */
  pollS: 0.2,
  /** Time in seconds for the processes of a job to end. */
  endS: 8,
} as const;

const jobsFolder = "/run/trunkline-image-copies";

/** Keeps root's access to local files, because the other image may be a device or a file of root. */
const asQemuUser = qemuUserScript("--inh-caps +dac_override", "--ambient-caps +dac_override");

export function imageCopies(shell: HostShell): ImageCopies {
  const run = async (script: string, words: readonly string[], signal: AbortSignal): Promise<ShellResult> =>
    await shell.run(scriptAsRoot("image-copy", `export LC_ALL=C; ${script}`, ...words), {
      timeoutMs: sharedLimits.shellMs,
      signal,
    });
  const change = async (doing: string, script: string, words: readonly string[], signal: AbortSignal) => {
    const answer = await run(script, words, signal).catch((cause: unknown) => {
      throw new TrunklineError("host.unreachable", `could not ${doing}: ${messageOf(cause)}`, { cause });
    });
    if (answer.status !== 0)
      throw new TrunklineError("host.failed", `could not ${doing}: ${errorOutputOf(answer)}`, {
        hint: "Check that the storage of both images answers.",
      });
  };
  return {
    measureImageCopy: async (source, signal) =>
      await unknownOnError(async () => {
        const { path } = source.from;
        const answer = await run(measureScript, [asQemuUser, path, path, ...sourceWords(source)], signal);
        const bytes = /"required": (\d+)/.exec(answer.stdout)?.[1];
        return knownOr(bytes === undefined ? undefined : Number(bytes), answer);
      }),
    startImageCopy: async (order, signal) => {
      const { id, from, to, method } = order;
      const words = [id, jobScript, asQemuUser, from.path, to.path, method, ...convertWords(order)];
      await change(`copy ${from.path}`, startScript, words, signal);
    },
    imageCopy: async (id, signal) =>
      await unknownOnError(async () => {
        const answer = await run(stateScript, [id], signal);
        const state = answer.status === 0 ? stateIn(answer.stdout) : undefined;
        return state === undefined ? unknown(errorOutputOf(answer)) : known(state);
      }),
    endImageCopy: async (id, signal) => await change("end the copy of the image", endScript, [id], signal),
  };
}

/** The method `file` reads every format as raw bytes. QEMU never guesses a format. */
function sourceWords({ from: { path, format }, method, slice }: ImageCopySource): readonly string[] {
  if (slice === undefined) return ["-f", method === "file" ? "raw" : format, path];
  const file = { driver: "raw", offset: slice.offsetBytes, size: slice.bytes, file: { filename: path } };
  return [`json:${JSON.stringify({ driver: format, file })}`];
}

/** qemu-img skips zeros, unless the target is a device, which may contain old data. */
function convertWords(order: ImageCopyOrder): readonly string[] {
  const { to, method, rateBps } = order;
  const existing = ["-n", ...(to.kind === "file" ? ["--target-is-zero"] : []), "-O", to.format];
  return [
    ...(rateBps === undefined ? [] : ["-r", String(Math.max(1, Math.round(rateBps / 8)))]),
    ...(method === "file" ? ["-O", "raw"] : existing),
    ...sourceWords(order),
    to.path,
  ];
}

/**
 * Takes three arguments: `asQemuUser`, the old and the new image. Defines `as`, which runs a command as a user who
 * may write to both. On NFS with root_squash, this is the user of QEMU.
 */
const chooseUser = [
  "qemu_user=$1; old=$2; new=$3; shift 3;",
  'fail() { echo "$1" >&2; exit 1; };',
  'as() { "$@"; };',
  'test -w "$old" -a -w "$new" || as() { sh -c "$qemu_user" qemu-user "$@"; };',
].join(" ");

const measureScript = [
  chooseUser,
  'for program in qemu-img qemu-io flock setsid; do command -v $program >/dev/null || fail "the host lacks the program $program"; done;',
  'as qemu-img measure -U --output=json -O qcow2 "$@"',
].join(" ");

/** All processes of a job inherit the lock of the file `alive`. Folders of ended jobs are removed after a day. */
const startScript = [
  `umask 077; mkdir -p ${jobsFolder} && cd ${jobsFolder} || exit;`,
  'for ended in $(find . -name end -mtime +0); do rm -rf "${ended%/end}"; done;',
  'mkdir "$1" && cd "$1" && mkfifo input && exec 9>alive && flock 9 || exit;',
  "job=$2; shift 2;",
  'setsid sh -c "$job" trunkline-image-copy "$@" </dev/null >/dev/null 2>error &',
].join(" ");

/**
 * qemu-io prints its prompt when it has the lock, and ends when the job closes the pipe `input`. The comparison of the
 * old file's size and time finds writers that ignore locks. qemu-img rounds a file up to whole sectors, which `truncate`
 * undoes.
 */
const jobScript = [
  'trap "kill 0" EXIT; [ ! -e end ] || exit;',
  chooseUser,
  "method=$1; shift; exec 3<>input; holders=;",
  `pause() { sleep ${limits.pollS}; [ ! -e end ] || exit; for pid in $holders; do kill -0 $pid 2>/dev/null || fail "an image could not be locked"; done; };`,
  'lock() { (exec 3>&-; as qemu-io -f raw "$1" <input >"$2") & holders="$holders $!"; until [ -s "$2" ]; do pause; done; };',
  'version() { as find -L "$old" -type f -exec stat -Lc "%i %s %y" {} +; };',
  'unchanged() { [ "$(version)" = "$before" ] || fail "another program has changed $old"; };',
  'cut_end() { [ "$method" != file ] || as truncate -s "$(as stat -Lc %s "$old")" "$new"; };',
  'lock "$old" old-lock; before=$(version);',
  '(exec 3>&-; as qemu-img convert -p -U "$@" >progress && cut_end && as sync "$new" && { as sync "${new%/*}" 2>/dev/null || sync; }) & copy=$!;',
  "while kill -0 $copy 2>/dev/null; do pause; done; wait $copy || exit;",
  'lock "$new" new-lock; unchanged; : >ready;',
  "while :; do pause; unchanged; done",
].join(" ");

const stateScript = [
  `cd "${jobsFolder}/$1" 2>/dev/null || { echo none; exit; };`,
  "if flock -sn alive true; then echo none; [ -e end ] || head -c 1000 error;",
  "elif [ -e ready ] && [ ! -e end ]; then echo ready;",
  "else echo running; tail -c 40 progress; fi 2>/dev/null; exit 0",
].join(" ");

/** The folder stays, so that a delayed order cannot start the job afterwards. */
const endScript = [
  `umask 077; mkdir -p "${jobsFolder}/$1" && cd "${jobsFolder}/$1" && : >end || exit;`,
  `timeout ${limits.endS} flock -s alive true || { echo "its processes still run" >&2; exit 1; }`,
].join(" ");

function stateIn(text: string): ImageCopyState | undefined {
  const [kind, ...rest] = linesIn(text);
  if (kind === "ready") return { kind };
  if (kind === "none") return { kind, error: rest.length === 0 ? undefined : rest.join("; ") };
  const percent = [...text.matchAll(/\((\d+\.\d+)\/100%\)/g)].at(-1)?.[1] ?? "0";
  return kind === "running" ? { kind, ratio: Number(percent) / 100 } : undefined;
}
