/**
 * Root folders of Debian releases, for hosts with a `release` and for complete hosts. debootstrap creates them once for
 * all labs of this machine (host/release.sh). Hosts do not change them (host/system.sh).
 */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { LabError } from "../lab-error.ts";
import { RELEASE_BUILD_TIMEOUT_MS, RELEASE_PROGRESS_MS } from "../limits.ts";
import { tailOf } from "../process/daemon.ts";
import { runUnchecked, throwIfCancelled, toolEnvironment } from "../process/run.ts";
import { withLock } from "../state/lock.ts";
import type { Distribution } from "../topology/lab-plan.ts";

const SCRIPT = fileURLToPath(new URL("../../host/release.sh", import.meta.url));
const LAYER_SCRIPT = fileURLToPath(new URL("../../host/containers/layer.sh", import.meta.url));
const DEFAULT_FOLDER = "/var/cache/trunkline/releases";
const DEFAULT_MIRROR = "http://deb.debian.org/debian";

const PACKAGES = [
  "libvirt-daemon-system",
  "libvirt-daemon-driver-qemu",
  "libvirt-daemon-driver-storage-rbd",
  "libvirt-clients",
  "qemu-system-x86",
  "qemu-utils",
  "qemu-block-extra",
  "ceph-common",
  "ovmf",
  "swtpm",
  "swtpm-tools",
  "openssh-server",
  "netcat-openbsd",
  "iproute2",
  "iputils-ping",
  "iputils-arping",
  "ethtool",
  "tcpdump",
  "procps",
  "kmod",
  "python3",
];

/** A server as administrators install it, without a kernel. */
const COMPLETE_PACKAGES = [
  "systemd-sysv libpam-systemd udev dbus polkitd kmod procps sudo apparmor zstd e2fsprogs dmidecode python3",
  "iproute2 iputils-ping iputils-arping tcpdump ethtool netcat-openbsd openssh-server",
  "ifupdown ifenslave bridge-utils lldpd nftables nfs-common nfs-kernel-server",
  "libvirt-daemon-system libvirt-clients qemu-system-x86 qemu-utils ipxe ipxe-qemu",
  "initramfs-tools grub-pc",
].flatMap((line) => line.split(" "));

/** Additions to a complete host for a host that is `like` another distribution. */
const DISTRIBUTION_PACKAGES: Readonly<Record<Distribution, readonly string[]>> = {
  rhel: ["firewalld", "network-manager", "gawk"],
  ubuntu: ["rust-coreutils", "sudo-rs", "ufw", "netplan.io"],
};

export type BuildOptions = {
  readonly log?: ((line: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

export type CachedFolder = {
  /** Names the folder in messages. */
  readonly title: string;
  readonly folder: string;
  /** Returns the command that fills the given folder. It runs in new PID and mount namespaces. */
  readonly command: (unfinished: string) => Promise<readonly string[]> | readonly string[];
};

/** With `contents`, the name ends in their digest, so that a changed recipe gets a new folder. */
export function cachePath(name: string, ...contents: readonly string[]): string {
  const digest = createHash("sha256").update(contents.join("\n")).digest("hex").slice(0, 8);
  return join(process.env["TRUNKLINE_RELEASES"] ?? DEFAULT_FOLDER, contents.length === 0 ? name : `${name}-${digest}`);
}

export function releaseRoot(release: string | undefined): string {
  return release === undefined || release === ownRelease() ? "/" : cachePath(release, ...PACKAGES);
}

const completeRoot = (): string => cachePath("complete", ...COMPLETE_PACKAGES);
const layerFolder = (like: Distribution): string =>
  cachePath(`like-${like}`, ...COMPLETE_PACKAGES, ...DISTRIBUTION_PACKAGES[like]);

/** Returns the folders that make up the root folder of a host, the uppermost first. */
export const layersOf = (release: string | undefined, like: Distribution | undefined): readonly string[] =>
  like === undefined ? [releaseRoot(release)] : [join(layerFolder(like), "layer"), completeRoot()];

/** Builds missing releases. Each needs some minutes and 700 MB of disk space. */
export async function ensureReleases(context: LabContext): Promise<void> {
  const releases = new Set(
    context.plan.hosts.flatMap(({ system }) =>
      [system?.release, system?.upgrade].filter((release) => release !== undefined),
    ),
  );
  for (const release of releases) await ensureRoot(release, releaseRoot(release), PACKAGES, context);
  for (const like of new Set(context.plan.hosts.flatMap(({ system }) => system?.like ?? []))) {
    const root = await ensureCompleteRoot(context);
    const command = (into: string) => ["sh", LAYER_SCRIPT, root, into, ...DISTRIBUTION_PACKAGES[like]];
    await ensureCached({ title: `the programs of ${like}`, folder: layerFolder(like), command }, context);
  }
}

/**
 * Returns the root folder of complete hosts: Debian with systemd, ifupdown, apt and libvirt. Use it read-only. Its
 * /usr/sbin/policy-rc.d keeps packages from starting services.
 */
export async function ensureCompleteRoot(options: BuildOptions = {}, release = "trixie"): Promise<string> {
  const folder = release === "trixie" ? completeRoot() : cachePath(`complete-${release}`, ...COMPLETE_PACKAGES);
  return ensureRoot(release, folder, COMPLETE_PACKAGES, options);
}

/** Builds a Debian root folder with these packages, if it is missing. */
export async function ensureRoot(
  release: string,
  folder: string,
  packages: readonly string[],
  options: BuildOptions,
): Promise<string> {
  const command = async (into: string) => ["sh", SCRIPT, release, into, await mirror(options.signal), ...packages];
  return ensureCached({ title: `Debian ${release}`, folder, command }, options);
}

/** Builds the folder if it is missing, and returns its path. */
export async function ensureCached(cached: CachedFolder, options: BuildOptions): Promise<string> {
  if (!existsSync(cached.folder)) await withLock(cached.folder, async () => build(cached, options));
  return cached.folder;
}

async function build({ title, folder, command }: CachedFolder, { log, signal }: BuildOptions): Promise<void> {
  if (existsSync(folder)) return;
  const [unfinished, logFile] = [`${folder}.new`, `${folder}.log`];
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(dirname(folder), { recursive: true });
  log?.(`building ${title} in ${folder}, once for all labs. This takes some minutes (log: ${logFile})`);
  const namespaces = ["--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const words = ["unshare", ...namespaces, ...(await command(unfinished))];
  const started = performance.now();
  const progress = setInterval(() => {
    const minutes = ((performance.now() - started) / 60_000).toFixed(1);
    log?.(`${title}, ${minutes} min: ${tailOf(logFile).split("\n").at(-1)?.slice(0, 100) ?? ""}`);
  }, RELEASE_PROGRESS_MS);
  try {
    const exitCode = await runInto(logFile, words, signal);
    throwIfCancelled(signal);
    if (exitCode !== 0) throw failure(title, logFile, exitCode);
  } finally {
    clearInterval(progress);
  }
  renameSync(unfinished, folder);
  log?.(`${title} is ready`);
}

async function runInto(logFile: string, words: readonly string[], signal: AbortSignal | undefined): Promise<number> {
  const descriptor = openSync(logFile, "w", 0o644);
  const [file = "", ...argv] = words;
  const timeout = AbortSignal.timeout(RELEASE_BUILD_TIMEOUT_MS);
  const stop = signal === undefined ? timeout : AbortSignal.any([signal, timeout]);
  const child = spawn(file, argv, { stdio: ["ignore", descriptor, descriptor], env: toolEnvironment() });
  const kill = (): void => void child.kill("SIGKILL");
  stop.addEventListener("abort", kill, { once: true });
  try {
    return await new Promise<number>((resolve, reject) => {
      child.once("error", reject);
      child.once("exit", (code) => resolve(code ?? -1));
    });
  } finally {
    stop.removeEventListener("abort", kill);
    closeSync(descriptor);
  }
}

function failure(title: string, logFile: string, exitCode: number): LabError {
  const end = tailOf(logFile);
  return new LabError("lab.command", `${title} could not be built (exit code ${exitCode}):\n${end}`, {
    hint: `Read ${logFile}. Topologies such as two-hosts need no download, because they use the system of this machine.`,
    details: { logFile },
  });
}

async function mirror(signal: AbortSignal | undefined): Promise<string> {
  const { stdout } = await runUnchecked(["apt-get", "indextargets", "--format", "$(REPO_URI)"], { signal });
  return stdout.split("\n").find((uri) => /\/debian\/?$/.test(uri)) ?? DEFAULT_MIRROR;
}

function ownRelease(): string | undefined {
  return /^VERSION_CODENAME=(.*)$/m.exec(readFileSync("/etc/os-release", "utf8"))?.[1];
}
