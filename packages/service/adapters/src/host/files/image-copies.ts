/**
 * Copies images with qemu-img in a background job (image-job.sh), and between hosts through qemu-nbd. The state of a job
 * is in a folder below /run, which a restart of the host empties. The scripts here have no single quotes or line breaks,
 * so that every login shell passes them on unchanged.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known, MappedData } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { ImageCopies, ImageCopyOrder, ImageCopySource, ImageCopyState } from "@trunkline/ports";
import { errorOutputOf, knownOr, linesIn, requireSuccess, unknownOnError } from "../../shell/commands.ts";
import { forReading } from "../../shell/host-shell.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { qemuUserScript, runAllowed, scriptAsRoot } from "../../shell/privileges.ts";
import { imageJobScript, imageMapScript } from "./image-scripts.ts";

const limits = {
  /** Time in seconds for the processes of a job to end. */
  endS: 8,
  /** Time to read the tables of an image. A request for checks ends after 240 s. */
  mapMs: 60_000,
} as const;

const jobsFolder = "/run/trunkline-image-copies";

/** Keeps root's access to local files, because the other image may be a device or a file of root. */
const asQemuUser = qemuUserScript("--inh-caps +dac_override", "--ambient-caps +dac_override");

export function imageCopies(shell: HostShell): ImageCopies {
  const run = async (
    script: string,
    words: readonly string[],
    signal: AbortSignal,
    input?: string,
  ): Promise<ShellResult> =>
    await shell.run(scriptAsRoot("image-copy", `export LC_ALL=C; ${script}`, ...words), {
      timeoutMs: sharedLimits.shellMs,
      signal,
      input,
    });
  const hint = "Check that the storage of both images answers.";
  return {
    canCopyImage: async ({ source, isEncrypted = false }, signal) =>
      await unknownOnError<true>(async () => {
        const program = source === undefined ? "qemu-nbd" : "qemu-img";
        const image = source === undefined ? [] : [source.from.path, ...sourceWords(source)];
        const answer = await run(testScript, [asQemuUser, program, isEncrypted ? "tls" : "", ...image], signal);
        return knownOr(answer.status === 0 || undefined, answer);
      }),
    startImageCopy: async (order, signal) => {
      const input = `${"key" in order ? order.key : ""}\n${imageJobScript}`;
      const { path } = order.role === "receive" ? order.to : order.from;
      await requireSuccess(`copy ${path}`, run(startScript, [order.id, ...jobWords(order)], signal, input), hint);
    },
    imageCopy: async (id, signal) =>
      await unknownOnError(async () => {
        const answer = await run(stateScript, [id], signal);
        const state = answer.status === 0 ? stateIn(answer.stdout) : undefined;
        return state === undefined ? unknown(errorOutputOf(answer)) : known(state);
      }),
    endImageCopy: async (id, signal) =>
      await requireSuccess("end the copy of the image", run(endScript, [id], signal), hint),
  };
}

export async function readMappedData(
  shell: HostShell,
  source: ImageCopySource,
  signal: AbortSignal,
): Promise<Known<MappedData>> {
  return await unknownOnError(async () => {
    const command = ["sh", "-c", 'exec sh -c "$(cat)" image-map "$@"', "image-map", ...sourceWords(source)];
    const answer = await runAllowed(forReading(shell), command, signal, limits.mapMs, imageMapScript);
    const [, bytes, ownBytes, holeBytes] = /^mapped (\d+) (\d+) (\d+)$/m.exec(answer.stdout) ?? [];
    const mapped = { bytes: Number(bytes), ownBytes: Number(ownBytes), holeBytes: Number(holeBytes) };
    return knownOr(bytes === undefined ? undefined : mapped, answer);
  });
}

/** The method `file` reads every format as raw bytes. QEMU never guesses a format. */
function sourceWords({ from: { path, format }, method, slice }: ImageCopySource): readonly string[] {
  if (slice === undefined) return ["-f", method === "file" ? "raw" : format, path];
  const file = { driver: "raw", offset: slice.offsetBytes, size: slice.bytes, file: { filename: path } };
  return [`json:${JSON.stringify({ driver: format, file })}`];
}

/** The arguments of image-job.sh. */
function jobWords(order: ImageCopyOrder): readonly string[] {
  const lease = order.leaseMs === undefined ? "" : String(Math.ceil(order.leaseMs / 1_000));
  const job = [asQemuUser, order.role, lease];
  if (order.role === "hold") return [...job, order.from.path, "", ""];
  if (order.role === "copy") {
    const { from, to, method } = order;
    const target = method === "file" ? ["-O", "raw"] : [...existingWords(order), "-O", to.format];
    const convert = [...rateWords(order), ...target, ...sourceWords(order), to.path];
    return [...job, from.path, to.path, method === "file" ? "same" : "", ...convert];
  }
  const { id, address, fileBytes } = order;
  const bytes = fileBytes === undefined ? "" : String(fileBytes);
  const keys = (end: string): readonly string[] => [
    "--object",
    `tls-creds-psk,id=tls,endpoint=${end},dir=${jobsFolder}/${id}`,
  ];
  if (order.role === "receive") {
    const { to, ports } = order;
    const tls = [...keys("server"), "--tls-creds", "tls"];
    // qemu-nbd ignores a failed flush, and Linux reports it only once. So only the job flushes.
    const format = ["--cache=unsafe", "--format", fileBytes === undefined ? to.format : "raw"];
    return [...job, "", to.path, bytes, address, String(ports.from), String(ports.to), ...tls, ...format];
  }
  const server = `driver=nbd,server.type=inet,server.host=${address},server.port=${order.port},server.keep-alive=on`;
  // -W keeps several writes on their way, so that the round trip does not limit the rate.
  const target = ["-W", ...existingWords(order), "--target-image-opts"];
  const convert = [...keys("client"), ...rateWords(order), ...target, ...sourceWords(order)];
  return [...job, order.from.path, "", bytes, ...convert, `${server},tls-creds=tls`];
}

/** qemu-img writes the empty parts too, unless it knows that the new image has no former content. */
const existingWords = ({ isZeroed }: { readonly isZeroed: boolean }): readonly string[] =>
  isZeroed ? ["-n", "--target-is-zero"] : ["-n"];

const rateWords = ({ rateBps }: { readonly rateBps?: number | undefined }): readonly string[] =>
  rateBps === undefined ? [] : ["-r", String(Math.max(1, Math.round(rateBps / 8)))];

/** Arguments: `asQemuUser`, the program that copies, `tls` or nothing, and the path and words of an old image. */
const testScript = [
  'qemu_user=$1; copier=$2; tls=$3; shift 3; fail() { echo "$1" >&2; exit 1; };',
  'for program in $copier qemu-io flock setsid; do command -v $program >/dev/null || fail "the host lacks the program $program"; done;',
  '[ -z "$tls" ] || qemu-io --object help | grep -q tls-creds-psk || fail "its QEMU has no TLS with pre-shared keys";',
  '[ $# = 0 ] && exit; old=$1; shift; test -w "$old" && exec qemu-img info -U "$@";',
  'exec sh -c "$qemu_user" qemu-user qemu-img info -U "$@"',
].join(" ");

/**
 * Reads a line with the key, and then the job. All processes of a job inherit the lock of the file `alive`. Folders of
 * ended jobs are removed after a day.
 */
const startScript = [
  `umask 077; mkdir -p ${jobsFolder} && cd ${jobsFolder} || exit;`,
  'for ended in $(find . -name end -mtime +0); do rm -rf "${ended%/end}"; done;',
  'mkdir "$1" && cd "$1" && mkfifo input && exec 9>alive && flock 9 || exit;',
  'read -r key; job=$(cat); shift; [ -z "$key" ] || echo "qemu:$key" >keys.psk;',
  'setsid sh -c "$job" trunkline-image-copy "$@" </dev/null >/dev/null 2>error &',
].join(" ");

const stateScript = [
  `cd "${jobsFolder}/$1" 2>/dev/null || { echo none; exit; }; touch asked;`,
  "if flock -sn alive true; then echo none; [ -e end ] || head -c 1000 error;",
  "elif [ -e ready ] && [ ! -e end ]; then echo ready;",
  "else echo running; sed s/^/port=/ port; tail -c 40 progress; fi 2>/dev/null; exit 0",
].join(" ");

/** The folder stays, so that a delayed order cannot start the job afterwards. */
const endScript = [
  `umask 077; mkdir -p "${jobsFolder}/$1" && cd "${jobsFolder}/$1" && : >end || exit; rm -f keys.psk;`,
  `timeout ${limits.endS} flock -s alive true || { echo "its processes still run" >&2; exit 1; }`,
].join(" ");

function stateIn(text: string): ImageCopyState | undefined {
  const [kind, ...rest] = linesIn(text);
  if (kind === "ready") return { kind };
  const error = rest.length === 0 ? undefined : rest.join("; ");
  // The messages are from QEMU's util/qemu-sockets.c. Behind NAT, a host does not have its migration address itself.
  const isUnconnected = /Failed to connect|Cannot assign requested address/.test(error ?? "");
  if (kind === "none") return { kind, error, ...(isUnconnected ? { isUnconnected } : {}) };
  const percent = [...text.matchAll(/\((\d+\.\d+)\/100%\)/g)].at(-1)?.[1] ?? "0";
  const port = /^port=(\d+)$/m.exec(text)?.[1];
  if (kind !== "running") return undefined;
  return { kind, ratio: Number(percent) / 100, ...(port === undefined ? {} : { port: Number(port) }) };
}
