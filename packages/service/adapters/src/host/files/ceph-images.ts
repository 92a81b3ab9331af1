/**
 * Asks Ceph with qemu-img and with Ceph's tools. The key stays on the host and off the command line. The scripts have no
 * single quotes or line breaks, so that every login shell passes them on unchanged.
 */
import { z } from "zod";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { NetworkBacking } from "@trunkline/model";
import type { CephAccess, CephImageIdentity, CephImageUse, CephImages, CephPoolSpace } from "@trunkline/ports";
import { errorOutputOf, hasTimedOut, linesIn, neverRan, notFound, unknownOnError } from "../../shell/commands.ts";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { runAllowed } from "../../shell/privileges.ts";
import { jsonIn } from "./image-contents.ts";

const limits = {
  /** Timeout of a question in seconds. Ceph's own timeout for silent monitors is 300 s. */
  questionS: 10,
  /** Timeout in seconds for the deletion of an image, which removes each of its objects. */
  removalS: 200,
  /** Additional time for virsh and the connection to the host. */
  shellMs: 3_000,
} as const;

export function cephImages(shell: HostShell): CephImages {
  const ask = async <Found>(
    image: NetworkBacking,
    commands: string,
    signal: AbortSignal,
    read: (answer: ShellResult) => Found | undefined,
  ): Promise<Known<Found>> =>
    await unknownOnError(async () => {
      const answer = await runTools(shell, image, commands, limits.questionS, signal);
      const found = read(answer);
      return found === undefined ? unknown(failureOf(answer, limits.questionS)) : known(found);
    });
  const change = async (image: NetworkBacking, commands: string, seconds: number, signal: AbortSignal) => {
    const answer = await runTools(shell, image, commands, seconds, signal).catch((cause: unknown) => {
      throw new TrunklineError("host.unreachable", `no answer about ${image.name}: ${messageOf(cause)}`, { cause });
    });
    if (answer.status === 0) return;
    const isOpen = hasTimedOut(answer.status) || answer.status === connectionLost;
    throw new TrunklineError(
      isOpen ? "host.unreachable" : "host.failed",
      `${image.name}: ${failureOf(answer, seconds)}`,
      {
        hint: "Check the state of the Ceph cluster and the rights of its user.",
      },
    );
  };
  return {
    openCephImage: async (image, signal) => await unknownOnError(async () => await open(shell, image, signal)),
    identifyCephImage: async (image, signal) =>
      await ask(image, 'ceph fsid && rbd info --format json -- "$1"', signal, identityIn),
    cephImageUse: async (image, signal) => {
      // Without --all, Ceph hides deleted snapshots that clones still need.
      const commands = ["snap ls --all", "status", "lock ls"].map(
        (question) => `rbd ${question} --format json -- "$1"`,
      );
      return await ask(image, commands.join(" && "), signal, useIn);
    },
    cephPoolSpaces: async (cluster, signal) =>
      await ask(cluster, "ceph fsid && ceph df detail --format json", signal, spacesIn),
    cephImageNames: async (pool, signal) =>
      await ask(pool, 'rbd ls --format json -- "$1"', signal, (answer) => documentsIn(answer, names)?.[0]),
    createCephImage: async (image, capacityBytes, signal) =>
      await change(image, `rbd create --size ${capacityBytes}B -- "$1"`, limits.questionS, signal),
    removeCephImage: async (image, signal) =>
      await change(image, 'rbd rm --no-progress -- "$1"', limits.removalS, signal),
  };
}

/** Exit status of ssh after its own failures. */
const connectionLost = 255;

/** Sets `uuid` from the UUID ($1) or the usage ($2) of libvirt's secret. */
const findSecret =
  'export LC_ALL=C; uuid=$1; [ -z "$2" ] || uuid=$(virsh -q -c qemu:///system secret-list | while read -r id usage; do [ "$usage" = "ceph $2" ] && echo "$id"; done);';
const readKey = 'virsh -q -c qemu:///system secret-get-value "$uuid"';

/**
 * Further arguments: user, configuration file, monitors, timeout, commands, image. libvirt does not reveal private
 * secrets; the tools then use the host's keyring. `ceph` fails without any configuration file.
 */
const toolScript = [
  "command -v ceph >/dev/null && command -v rbd >/dev/null || exit 127;",
  findSecret,
  `key=; [ -z "$uuid" ] || key=$(${readKey} 2>/dev/null);`,
  'unset CEPH_CONF; if [ -n "$4" ]; then export CEPH_CONF="$4"; elif [ -n "$5" ] && [ ! -r /etc/ceph/ceph.conf ]; then export CEPH_CONF=/dev/null; fi;',
  'export CEPH_ARGS="${3:+--id $3}${5:+ -m $5}${key:+ --key=$key --keyring=/dev/null}";',
  'exec timeout "$6" sh -c "$7" ceph-tools "$8"',
].join(" ");

async function runTools(
  shell: HostShell,
  { name, hosts, cephClient = {} }: NetworkBacking,
  commands: string,
  seconds: number,
  signal: AbortSignal,
): Promise<ShellResult> {
  const { user = "", secretUuid = "", secretUsage = "", configFile = "" } = cephClient;
  const monitors = hosts.map(({ name: host, port }) => {
    const address = host.includes(":") && !host.startsWith("[") ? `[${host}]` : host;
    return port === undefined ? address : `${address}:${port}`;
  });
  if ([user, ...monitors].some((word) => /^-|\s/.test(word)))
    return { status: 1, stdout: "", stderr: "Ceph's tools would take the name of the user or a monitor for an option" };
  const words = [secretUuid, secretUsage, user, configFile, monitors.join(","), String(seconds), commands, name];
  const command = ["sh", "-c", toolScript, "ceph-tools", ...words];
  return await runAllowed(shell, command, signal, seconds * 1_000 + limits.shellMs);
}

function failureOf(answer: ShellResult, seconds: number): string {
  if (answer.status === notFound) return "the host lacks the programs ceph and rbd (package ceph-common)";
  if (hasTimedOut(answer.status)) return `Ceph did not answer within ${seconds} s`;
  return answer.status === 0 ? "Ceph did not report the requested data" : errorOutputOf(answer);
}

/** Exit status of `openScript` if libvirt does not return the key. */
const withoutKey = 3;

/** Further argument: the image as QEMU's JSON. */
const openScript = [
  findSecret,
  `[ -n "$1$2" ] || exec timeout ${limits.questionS} qemu-img info -U "$3";`,
  `key=$(${readKey}) || exit ${withoutKey};`,
  `printf %s "$key" | timeout ${limits.questionS} qemu-img info -U --object secret,id=key,format=base64,file=/dev/stdin "$3"`,
].join(" ");

async function open(shell: HostShell, image: NetworkBacking, signal: AbortSignal): Promise<Known<CephAccess>> {
  const { secretUuid = "", secretUsage = "" } = image.cephClient ?? {};
  const hasKey = secretUuid !== "" || secretUsage !== "";
  if (image.hasSecret && !hasKey) return unknown("the stored description of the disk does not name its secret");
  const command = ["sh", "-c", openScript, "ceph-open", secretUuid, secretUsage, qemuNameOf(image, hasKey)];
  const answer = await shell.run(command, { timeoutMs: limits.questionS * 1_000 + limits.shellMs, signal });
  if (answer.status === 0) {
    const bytes = /^virtual size: .*\((\d+) bytes\)$/m.exec(answer.stdout)?.[1];
    return known({ kind: "opens", capacityBytes: bytes === undefined ? undefined : Number(bytes) });
  }
  if (hasTimedOut(answer.status))
    return known({ kind: "silent", why: `Ceph did not answer within ${limits.questionS} s` });
  const why = errorOutputOf(answer).replace(/^qemu-img: Could not open 'json:.*?\}': /, "");
  if (answer.status === withoutKey)
    return why.includes("does not have a value")
      ? known({ kind: "refused", why: "libvirt's secret with the key for Ceph has no value" })
      : unknown(`libvirt did not return the key for Ceph: ${why}`);
  // Without a secret, QEMU's user may read a keyring that the login user may not.
  if (neverRan.includes(answer.status) || (!hasKey && why.startsWith("error connecting"))) return unknown(why);
  const isWrongKey = /^error connecting: (?:Permission denied|Operation not permitted)/.test(why);
  return known({ kind: "refused", why: isWrongKey ? `Ceph rejects the key in libvirt's secret (${why})` : why });
}

/** See BlockdevOptionsRbd in QEMU's qapi/block-core.json. Port 0 makes Ceph try both of its default ports. */
function qemuNameOf({ name, hosts, cephClient: { user, configFile } = {} }: NetworkBacking, hasKey: boolean): string {
  const [pool, ...rest] = name.split("/");
  const file = {
    driver: "rbd",
    pool,
    namespace: rest.length > 1 ? rest[0] : undefined,
    image: rest.at(-1),
    conf: configFile,
    user,
    ...(hosts.length === 0 ? {} : { server: hosts.map((host) => ({ host: host.name, port: String(host.port ?? 0) })) }),
    ...(hasKey ? { "key-secret": "key", "auth-client-required": ["cephx", "none"] } : {}),
  };
  return `json:${JSON.stringify({ driver: "raw", file })}`;
}

const info = z.tuple([z.object({ id: z.string().min(1), modify_timestamp: z.string().optional() })]);
const use = z.tuple([
  z.array(z.object({ name: z.string() })),
  z.object({ watchers: z.array(z.object({ address: z.string(), client: z.number() })) }),
  z.array(z.object({ locker: z.string() })),
]);
const poolStats = z.object({ stored: z.number(), max_avail: z.number(), quota_bytes: z.number().default(0) });
const usage = z.tuple([z.object({ pools: z.array(z.object({ name: z.string(), stats: poolStats })) })]);
const names = z.tuple([z.array(z.string())]);

/** Ceph's tools print each JSON document as one line. */
function documentsIn<Documents>({ status, stdout }: ShellResult, schema: z.ZodType<Documents>): Documents | undefined {
  const lines = linesIn(stdout).filter((line) => /^[[{]/.test(line));
  return status === 0 ? schema.safeParse(lines.map(jsonIn)).data : undefined;
}

const fsidIn = ({ stdout }: ShellResult): string | undefined =>
  /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/m.exec(stdout)?.[0];

function identityIn(answer: ShellResult): CephImageIdentity | null | undefined {
  const fsid = fsidIn(answer);
  if (fsid === undefined) return undefined;
  if (answer.status !== 0 && /error opening (?:image|pool) .*\(2\) No such file/.test(answer.stderr)) return null;
  const [image] = documentsIn(answer, info) ?? [];
  return image && { fsid, imageId: image.id, modifiedAt: image.modify_timestamp };
}

function spacesIn(answer: ShellResult): ReadonlyMap<string, CephPoolSpace> | undefined {
  const fsid = fsidIn(answer);
  const pools = documentsIn(answer, usage)?.[0].pools;
  if (fsid === undefined || pools === undefined) return undefined;
  return new Map(
    pools.map(({ name, stats }) => {
      const quotaLeft = stats.quota_bytes > 0 ? Math.max(0, stats.quota_bytes - stats.stored) : Infinity;
      return [name, { fsid, usedBytes: stats.stored, freeBytes: Math.min(stats.max_avail, quotaLeft) }];
    }),
  );
}

function useIn(answer: ShellResult): CephImageUse | undefined {
  const documents = documentsIn(answer, use);
  if (documents === undefined) return undefined;
  const [snapshots, { watchers }, locks] = documents;
  return {
    snapshots: snapshots.map(({ name }) => name),
    watchers: watchers.map(({ address }) => address),
    hasStaleLock: locks.some(({ locker }) => !watchers.some(({ client }) => locker === `client.${client}`)),
  };
}
