/**
 * Root folders of Debian releases for hosts with a `release`. debootstrap creates them once for all labs of this
 * machine (host/release.sh). Hosts do not change them (host/system.sh).
 */
import { spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { LabError } from "../lab-error.ts";
import { RELEASE_BUILD_TIMEOUT_MS, RELEASE_PROGRESS_MS } from "../limits.ts";
import { tailOf } from "../process/daemon.ts";
import { runUnchecked, throwIfCancelled, toolEnvironment } from "../process/run.ts";
import { withLock } from "../state/lock.ts";

const SCRIPT = fileURLToPath(new URL("../../host/release.sh", import.meta.url));
const DEFAULT_FOLDER = "/var/cache/trunkline/releases";
const DEFAULT_MIRROR = "http://deb.debian.org/debian";

const PACKAGES = [
  "libvirt-daemon-system",
  "libvirt-daemon-driver-qemu",
  "libvirt-clients",
  "qemu-system-x86",
  "qemu-utils",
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
];

export function releaseRoot(release: string | undefined): string {
  const folder = process.env["TRUNKLINE_RELEASES"] ?? DEFAULT_FOLDER;
  return release === undefined || release === ownRelease() ? "/" : join(folder, release);
}

/** Builds missing releases. Each needs some minutes and 700 MB of disk space. */
export async function ensureReleases(context: LabContext): Promise<void> {
  const releases = new Set(
    context.plan.hosts.flatMap(({ system }) =>
      [system?.release, system?.upgrade].filter((release) => release !== undefined),
    ),
  );
  for (const release of releases) {
    const folder = releaseRoot(release);
    if (!existsSync(folder)) await withLock(folder, async () => build(context, release, folder));
  }
}

async function build({ log, signal }: LabContext, release: string, folder: string): Promise<void> {
  if (existsSync(folder)) return;
  const [unfinished, logFile] = [`${folder}.new`, `${folder}.log`];
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(dirname(folder), { recursive: true });
  log(`building Debian ${release} in ${folder}, once for all labs. This takes some minutes (log: ${logFile})`);
  const namespaces = ["--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const words = ["unshare", ...namespaces, "sh", SCRIPT, release, unfinished, await mirror(signal), ...PACKAGES];
  const started = performance.now();
  const progress = setInterval(() => {
    const minutes = ((performance.now() - started) / 60_000).toFixed(1);
    log(`${release}, ${minutes} min: ${tailOf(logFile).split("\n").at(-1)?.slice(0, 100) ?? ""}`);
  }, RELEASE_PROGRESS_MS);
  try {
    const exitCode = await runInto(logFile, words, signal);
    throwIfCancelled(signal);
    if (exitCode !== 0) throw failure(release, logFile, exitCode);
  } finally {
    clearInterval(progress);
  }
  renameSync(unfinished, folder);
  log(`Debian ${release} is ready`);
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

function failure(release: string, logFile: string, exitCode: number): LabError {
  const end = tailOf(logFile);
  return new LabError("lab.command", `Debian ${release} could not be built (exit code ${exitCode}):\n${end}`, {
    hint: `Read ${logFile}. Hosts without \`release\` use the system of this machine.`,
    details: { release, logFile },
  });
}

async function mirror(signal: AbortSignal | undefined): Promise<string> {
  const { stdout } = await runUnchecked(["apt-get", "indextargets", "--format", "$(REPO_URI)"], { signal });
  return stdout.split("\n").find((uri) => /\/debian\/?$/.test(uri)) ?? DEFAULT_MIRROR;
}

function ownRelease(): string | undefined {
  return /^VERSION_CODENAME=(.*)$/m.exec(readFileSync("/etc/os-release", "utf8"))?.[1];
}
