/**
 * Nodes with their own operating system: root folder, users, software and SSH (host/system.sh). Changes affect only
 * this node, so tests can break its shell, disk space or libvirt.
 */
import { createHash } from "node:crypto";
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { isAlive } from "../process/identity.ts";
import { run, runUnchecked } from "../process/run.ts";
import type { LabPlan, SystemPlan } from "../topology/lab-plan.ts";
import { inNamespace, inBuildNamespace } from "./namespaces.ts";
import { layersOf } from "./releases.ts";
import { prepareSoftware, releaseOf } from "./software.ts";

const SCRIPT = fileURLToPath(new URL("../../host/system.sh", import.meta.url));
const CHECKOUT = fileURLToPath(new URL("../../../../", import.meta.url)).replace(/\/$/, "");
/** Folder to mount in clients. In an npm installation it also contains the dependencies. */
const CLIENT_FOLDER = /^.*?\/node_modules(?=\/)/.exec(CHECKOUT)?.[0] ?? CHECKOUT;
const DOMAIN = "example.org";

/** The hosts see this folder as /srv/vms. */
export const sharedFolder = (plan: Pick<LabPlan, "folder">): string => join(plan.folder, "shared");

export const systemsOf = (plan: LabPlan): readonly SystemPlan[] =>
  [...plan.hosts, ...plan.clients].flatMap(({ system }) => system ?? []);

export async function prepareSystems(context: LabContext): Promise<void> {
  const { plan } = context;
  const systems = systemsOf(plan);
  if (systems.length === 0) return;
  for (const folder of ["host", "shared", "keys"]) mkdirSync(join(plan.folder, folder), { recursive: true });
  if (plan.hosts.some(({ system, controller }) => system !== undefined && controller !== undefined))
    await mountShared(context);
  for (const { node, ssh } of systems) if (ssh !== "none") await ensureKey(context, node.name);
  for (const system of systems) {
    writeFiles(plan, system);
    if (system.ssh !== "client") await prepareSoftware(system);
  }
}

/**
 * Hosts with their own boot ID seem to have different kernels. On a local file system, equal paths would then be
 * different files for them. An overlay looks like a cluster file system.
 */
async function mountShared({ plan, signal }: LabContext): Promise<void> {
  const shared = sharedFolder(plan);
  if ((await runUnchecked(["mountpoint", "-q", shared], { signal })).exitCode === 0) return;
  const [lower, upper, work] = ["lower", "upper", "work"].map((name) => join(plan.folder, "shared-files", name));
  for (const folder of [lower, upper, work]) mkdirSync(folder ?? "", { recursive: true });
  const options = `lowerdir=${lower},upperdir=${upper},workdir=${work}`;
  await run(["mount", "-t", "overlay", "-o", options, "lab", shared], { signal });
}

/** Call this after the lab's processes have ended. */
export async function unmountShared(plan: Pick<LabPlan, "folder">): Promise<void> {
  const shared = sharedFolder(plan);
  if ((await runUnchecked(["mountpoint", "-q", shared])).exitCode === 0) await run(["umount", "-l", shared]);
}

export async function ensureSystem(context: LabContext, system: SystemPlan): Promise<void> {
  const { node, ssh } = system;
  const { plan, state } = context;
  // Mount the checkout directly: changed files may appear in their old version through the overlay.
  const mounted = ssh === "client" ? [CLIENT_FOLDER, ...nodeFolder()] : [];
  const words = [plan.folder, node.name, layersOf(releaseOf(system), system.like).join(":"), ssh, ...mounted];
  for (const folder of ["own", "run"]) mkdirSync(join(node.folder, folder), { recursive: true });
  await ensureDaemon(context, {
    node: node.name,
    role: "keeper",
    command: inNamespace(node.namespace, ["unshare", "--mount", "--uts", "sh", SCRIPT, ...words]),
    logFile: join(node.folder, "keeper.log"),
    // Until the script has ended in `sleep`, the machine's root may still cover the new one.
    isReady: async () => {
      const keeper = `/proc/${state.process(node.name, "keeper")?.pid ?? 0}`;
      return existsSync(`${keeper}/root/.lab-system`) && readFileSync(`${keeper}/comm`, "utf8") === "sleep\n";
    },
  });
  if (ssh === "server") await ensureSshd(context, { node, ssh });
}

export function inSystem({ state }: Pick<LabContext, "state">, { node }: Pick<SystemPlan, "node">): readonly string[] {
  const keeper = state.process(node.name, "keeper");
  if (keeper === undefined) throw new Error(`${node.name} has no keeper`);
  const environment = ["HOME=/root", "USER=root", "LOGNAME=root", "LANG=C.UTF-8", `PATH=${PATH}`];
  const terminal = process.env["TERM"] === undefined ? [] : [`TERM=${process.env["TERM"]}`];
  const enter = [...withoutReboot, "nsenter", "-t", String(keeper.pid), "--net", "--mount", "--uts", "--"];
  return [...enter, "env", "-i", "-C", "/root", ...environment, ...terminal];
}

/** reboot(2) would affect the machine. Without this capability, processes of the lab cannot call it (capabilities(7)). */
export const withoutReboot = ["setpriv", "--bounding-set=-sys_boot", "--inh-caps=-sys_boot"];

/**
 * Command prefix that also works after the host has rebooted. Its marker file is checked, because the kernel may have
 * reused the PID for a process of the machine.
 */
export const enterSystem = ({ node }: Pick<SystemPlan, "node">): readonly string[] => [
  "sh",
  "-c",
  `pid=$(cat "$0" 2>/dev/null) && [ -e "/proc/$pid" ] || { echo "No route to host" >&2; exit 255; }
exec ${withoutReboot.join(" ")} nsenter -t "$pid" -n -m -- sh -c '[ -e /.lab-system ] || exit 255; exec "$@"' lab "$@"`,
  join(node.folder, "keeper.pid"),
];

const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

async function ensureSshd(context: LabContext, system: SystemPlan): Promise<void> {
  const { node } = system;
  const pidFile = join(node.folder, "run/sshd.pid");
  const known = context.state.process(node.name, "sshd");
  if (known === undefined || !isAlive(known)) rmSync(pidFile, { force: true });
  await ensureDaemon(context, {
    node: node.name,
    role: "sshd",
    // sshd must be started with its absolute path.
    command: [...inSystem(context, system), "/usr/sbin/sshd", "-D", "-e"],
    logFile: join(node.folder, "sshd.log"),
    isReady: async () => existsSync(pidFile),
  });
}

async function ensureKey({ plan, signal }: LabContext, name: string): Promise<void> {
  const file = join(plan.folder, "keys", name);
  if (existsSync(`${file}.pub`)) return;
  rmSync(file, { force: true });
  await run(inBuildNamespace(plan, ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", `root@${name}`, "-f", file]), {
    signal,
  });
}

function writeFiles(plan: LabPlan, { node, ssh }: SystemPlan): void {
  const folder = join(node.folder, "files");
  const key = (name: string) => readFileSync(join(plan.folder, "keys", name), "utf8");
  const write = (path: string, text: string, mode = 0o644) => {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
    writeFileSync(file, text, { mode });
  };
  const systems = plan.hosts.filter(({ system }) => system !== undefined);
  const servers = systems.filter(({ system }) => system?.ssh === "server");
  const names = systems.map((host) => `${host.managementAddress} ${host.node.name} ${host.node.name}.${DOMAIN}`);
  write("etc/hosts", `127.0.0.1 localhost\n${names.join("\n")}\n`);
  write("etc/hostname", `${node.name}\n`);
  write("etc/machine-id", `${createHash("sha256").update(node.namespace).digest("hex").slice(0, 32)}\n`);
  mkdirSync(join(folder, "root/.ssh"), { recursive: true });
  for (const path of ["root", "root/.ssh"]) chmodSync(join(folder, path), 0o700);
  if (ssh === "server") {
    const administrators = systemsOf(plan).filter((system) => system.ssh === "client");
    const keys = administrators.map((system) => key(`${system.node.name}.pub`));
    write("root/.ssh/authorized_keys", keys.join(""), 0o600);
    write("etc/ssh/ssh_host_ed25519_key", key(node.name), 0o600);
    write("etc/ssh/ssh_host_ed25519_key.pub", key(`${node.name}.pub`));
    write("etc/ssh/sshd_config", SSHD_CONFIGURATION);
  }
  if (ssh === "client") {
    write("root/.ssh/id_ed25519", key(node.name), 0o600);
    write("root/.ssh/id_ed25519.pub", key(`${node.name}.pub`));
    const known = servers.map(({ node: { name }, managementAddress }) => {
      const [type = "", text = ""] = key(`${name}.pub`).split(" ");
      return `${name},${name}.${DOMAIN},${managementAddress} ${type} ${text}\n`;
    });
    write("root/.ssh/known_hosts", known.join(""), 0o600);
    link(join(folder, "usr/local/bin/trunkline"), join(CHECKOUT, "trunkline"));
    for (const programs of nodeFolder()) link(join(folder, "usr/local/bin/node"), join(programs, "bin/node"));
  }
}

/** sshd runs without PAM, which would need services of the machine. Logins need a key. */
const SSHD_CONFIGURATION = `HostKey /etc/ssh/ssh_host_ed25519_key
PermitRootLogin prohibit-password
PasswordAuthentication no
UsePAM no
PidFile /run/sshd.pid
Subsystem sftp internal-sftp
`;

function nodeFolder(): readonly string[] {
  const folder = dirname(dirname(process.execPath));
  return ["/usr", "/usr/local", CHECKOUT].includes(folder) ? [] : [folder];
}

function link(path: string, target: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  rmSync(path, { force: true });
  symlinkSync(target, path);
}
