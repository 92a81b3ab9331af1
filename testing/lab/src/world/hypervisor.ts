/**
 * Runs libvirtd for a host in a mount namespace with private folders. A keeper process holds the namespace, so that it
 * survives a crash of libvirtd.
 *
 * libvirtd runs under a child subreaper (host/reaper.c). Debian's tini is no replacement, because it would exit with
 * libvirtd and leave QEMU processes without a parent.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { LabContext } from "../context.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { run, runUnchecked } from "../process/run.ts";
import type { BridgePlan, HostPlan, LabPlan } from "../topology/lab-plan.ts";
import type { Emulator } from "./emulator.ts";
import { reaperPath } from "./emulator.ts";
import { inNamespace, isInNamespace } from "./namespaces.ts";
import { STREAM_CERTIFICATES } from "./pki.ts";
import { ensureSystem, inSystem, withoutReboot } from "./system.ts";
import { LIBVIRTD_PREFIX } from "./system-programs.ts";

const PRIVATE_FOLDERS = {
  run: "/run",
  lib: "/var/lib/libvirt",
  etc: "/etc/libvirt",
  log: "/var/log/libvirt",
  cache: "/var/cache/libvirt",
} as const;

/**
 * $1 is the host's folder, $2 its name. The host has the machine's root folder, but must not update or reboot the
 * machine. /etc/hosts is mounted last, because `isPrepared` checks it.
 */
const KEEPER_SCRIPT = `
set -e
hostname "$2"
mount --make-rprivate /
${Object.entries(PRIVATE_FOLDERS)
  .map(([own, system]) => `mount --bind "$1/${own}" ${system}`)
  .join("\n")}
for program in apt-get dpkg dnf zypper apk reboot systemctl; do
  path=$(command -v "$program") && mount --bind /bin/false "$path"
done
mount --bind "$1/hosts" /etc/hosts
exec sleep infinity
`;

export function libvirtUri(host: HostPlan): string {
  return `qemu+unix:///system?socket=${host.libvirtSocket}`;
}

export function virsh(host: HostPlan, command: readonly string[]): readonly string[] {
  return ["virsh", "-c", libvirtUri(host), "--quiet", ...command];
}

export async function ensureKeeper(context: LabContext, host: HostPlan): Promise<void> {
  const { folder, name, namespace } = host.node;
  prepareFolders(context.plan, host);
  if (host.system !== undefined) {
    await ensureSystem(context, host.system);
    return;
  }
  await ensureDaemon(context, {
    node: name,
    role: "keeper",
    command: inNamespace(namespace, ["unshare", "--mount", "--uts", "sh", "-c", KEEPER_SCRIPT, "keeper", folder, name]),
    logFile: join(folder, "keeper.log"),
    isReady: async () => isPrepared(context, host),
  });
}

/** Starts libvirtd if it is not running. It finds QEMU processes that survived the last libvirtd. */
export async function ensureLibvirtd(context: LabContext, host: HostPlan): Promise<void> {
  if (livingLibvirtd(host) === undefined) {
    // The recorded process is the reaper, which runs until the last guest has ended.
    context.state.forgetProcess(host.node.name, "libvirtd");
  }
  await ensureDaemon(context, {
    node: host.node.name,
    role: "libvirtd",
    command: [...libvirtdCommand(context, host), "--pid-file", "/run/libvirtd.pid"],
    logFile: join(host.node.folder, "libvirtd.out"),
    ownLogFile: join(host.node.folder, "log/libvirtd.log"),
    isReady: async () =>
      livingLibvirtd(host) !== undefined &&
      (await runUnchecked(virsh(host, ["list", "--name"]), { signal: context.signal })).exitCode === 0,
  });
}

function libvirtdCommand(context: LabContext, host: HostPlan): readonly string[] {
  const enter = ["nsenter", "-t", String(keeperPid(context, host)), "--net", "--mount", "--uts", "--"];
  if (host.system === undefined) return [...withoutReboot, ...enter, reaperPath(context.plan), "libvirtd", "--listen"];
  return [...inSystem(context, host.system), ...LIBVIRTD_PREFIX, "libvirtd", ...listening(host)];
}

/** libvirt on hosts with Linux bridges accepts only its socket and SSH, like a default installation. */
const listening = ({ bridge }: HostPlan): readonly string[] => (bridge === undefined ? [] : ["--listen"]);

/** Makes libvirtd probe the emulator now. This takes 5 seconds and would otherwise delay the first migration. */
export async function warmCapabilities(context: LabContext, host: HostPlan, emulator: Emulator): Promise<void> {
  const query = ["domcapabilities", "--emulatorbin", emulator.path, "--virttype", emulator.domainType];
  await run(virsh(host, [...query, "--machine", "q35"]), { signal: context.signal });
}

/** Copies the capability cache, because all hosts of a release have the same emulators. */
export function shareCapabilities(from: HostPlan, to: HostPlan): void {
  const cache = (host: HostPlan) => join(host.node.folder, "cache/qemu/capabilities");
  if (!existsSync(cache(from)) || existsSync(cache(to))) return;
  cpSync(cache(from), cache(to), { recursive: true, preserveTimestamps: true });
}

export function keeperPid(context: Pick<LabContext, "state">, host: HostPlan): number {
  const keeper = context.state.process(host.node.name, "keeper");
  if (keeper === undefined) throw new Error(`the host ${host.node.name} has no keeper`);
  return keeper.pid;
}

export function livingLibvirtd(host: HostPlan): number | undefined {
  try {
    const pid = Number(readFileSync(join(host.node.folder, "run/libvirtd.pid"), "utf8"));
    const isOurs = pid > 0 && isInNamespace(pid, host.node.namespace);
    return isOurs && readFileSync(`/proc/${pid}/comm`, "utf8").trim() === "libvirtd" ? pid : undefined;
  } catch {
    return undefined;
  }
}

function isPrepared(context: LabContext, host: HostPlan): boolean {
  const hostsFile = statSync(`/proc/${keeperPid(context, host)}/root/etc/hosts`, { throwIfNoEntry: false });
  return hostsFile !== undefined && hostsFile.ino === statSync(join(host.node.folder, "hosts")).ino;
}

function prepareFolders(plan: LabPlan, host: HostPlan): void {
  const { folder } = host.node;
  for (const own of Object.keys(PRIVATE_FOLDERS)) mkdirSync(join(folder, own), { recursive: true });
  // Programs that open a serial console create a lock file here (/var/lock is a link to /run/lock).
  mkdirSync(join(folder, "run/lock"), { recursive: true });
  const names = plan.hosts.map((other) => `${other.managementAddress} ${other.node.name}`);
  writeFileSync(join(folder, "hosts"), `127.0.0.1 localhost\n${names.join("\n")}\n`);
  if (host.bridge !== undefined) shareSwitch(host, host.bridge);
  writeFileSync(join(folder, "etc/libvirtd.conf"), libvirtdConfiguration(host));
  writeFileSync(join(folder, "etc/qemu.conf"), qemuConfiguration(host));
}

/** libvirt expects the database socket of Open vSwitch at a fixed path. */
function shareSwitch({ node, system }: HostPlan, { databaseSocket }: BridgePlan): void {
  mkdirSync(join(node.folder, "run/openvswitch"), { recursive: true });
  if (system !== undefined) {
    // host/system.sh mounts the switch's folder at this path. A link would point outside the host's root folder.
    mkdirSync(dirname(databaseSocket), { recursive: true });
    return;
  }
  const socketLink = join(node.folder, "run/openvswitch/db.sock");
  if (existsSync(socketLink)) return;
  rmSync(socketLink, { force: true });
  symlinkSync(databaseSocket, socketLink);
}

/** Needs no authentication: the socket is in the lab's folder (mode 0700), and the TCP port in its namespaces. */
function libvirtdConfiguration(host: HostPlan): string {
  const listens =
    host.bridge === undefined
      ? ""
      : `listen_tls = 0
listen_tcp = 1
listen_addr = "${host.managementAddress}"
tcp_port = "16509"
auth_tcp = "none"
`;
  const group = host.system === undefined ? "" : 'unix_sock_group = "libvirt"\nunix_sock_rw_perms = "0770"\n';
  return `${listens}${group}auth_unix_ro = "none"
auth_unix_rw = "none"
host_uuid = "${host.uuid}"
log_outputs = "2:file:/var/log/libvirt/libvirtd.log"
`;
}

/** Disables control groups, private device folders and huge pages, which affect the machine outside the lab. */
function qemuConfiguration(host: HostPlan): string {
  // Hosts that can reboot share an overlay (world/system.ts), which an administrator would have to declare.
  const shared =
    host.system === undefined || host.controller === undefined ? "" : 'shared_filesystems = [ "/srv/vms" ]\n';
  return `user = "root"
group = "root"
security_driver = "none"
cgroup_controllers = [ ]
namespaces = [ ]
hugetlbfs_mount = [ ]
stdio_handler = "file"
${host.bridge === undefined ? "" : `migration_host = "${host.migrationAddress}"\n`}migrate_tls_x509_cert_dir = "${STREAM_CERTIFICATES}"
migrate_tls_x509_verify = 1
${shared}`;
}
