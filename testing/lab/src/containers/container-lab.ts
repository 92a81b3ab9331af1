/**
 * Hosts as containers with Debian 13: systemd, sudo, libvirt and a real package manager, at the speed of the machine
 * (host/containers/run.sh). They share the machine's kernel. docs/contributors/lab.md describes them.
 */
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { LabError } from "../lab-error.ts";
import type { LabOptions, LabStatus } from "../lab-status.ts";
import { CONTAINER_TIMEOUT_MS } from "../limits.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { run, runUnchecked } from "../process/run.ts";
import { forEachInParallel } from "../process/wait.ts";
import { labFolder } from "../state/lab-folder.ts";
import { StateFile } from "../state/state-file.ts";
import { throughAdmin } from "../world/admin-machine.ts";
import { ensureNamespace, inNamespace } from "../world/namespaces.ts";
import { cachePath, ensureCached, ensureCompleteRoot } from "../world/releases.ts";
import { writeRepository } from "./apt-repository.ts";
import type { DebianPackage } from "./apt-repository.ts";
import { cgroupOf } from "./cgroups.ts";
import { ADMIN_ADDRESS, containerTopologies, filesOf, hostsFile, siteAgent, vmAddressOf, vmXml } from "./topologies.ts";
import type { Container, ContainerTopology } from "./topologies.ts";

const SCRIPTS = fileURLToPath(new URL("../../host/containers/", import.meta.url));
const LAUNCHER = fileURLToPath(new URL("../../../../trunkline", import.meta.url));

/** Returns undefined if there is no such lab, or if it has another kind of topology. */
export function openContainerLab(name: string, options: LabOptions = {}): ContainerLab | undefined {
  const state = StateFile.open(labFolder(options.root, name));
  const topology = state === undefined ? undefined : containerTopologies.get(state.state.topologyText);
  if (state === undefined || topology === undefined) return undefined;
  return new ContainerLab(topology, { state, log: () => undefined, signal: options.signal });
}

export class ContainerLab {
  readonly #topology: ContainerTopology;
  readonly #context: Omit<LabContext, "plan">;
  readonly #namespace: string;

  constructor(topology: ContainerTopology, context: Omit<LabContext, "plan">) {
    this.#topology = topology;
    this.#context = context;
    [this.#namespace = ""] = context.state.state.namespaces;
  }

  get machines(): readonly string[] {
    return ["adm", ...this.#topology.hosts.map(({ name }) => name)];
  }

  /** Starts the containers that do not run, and the VMs that no host has. */
  async up(): Promise<void> {
    const { hosts, vms } = this.#topology;
    const root = await ensureCompleteRoot(this.#context);
    await this.#ensureAdmin();
    await forEachInParallel(hosts, async (host) => this.#ensureContainer(host, root));
    await this.#ensureFirstUpdate();
    const defined = await Promise.all(hosts.map(async ({ name }) => this.on(name, "virsh list --all --name")));
    for (const vm of vms.filter(({ name }) => !defined.join("\n").split("\n").includes(name))) {
      this.#context.log(`${vm.host}: starting ${vm.name}`);
      await this.on(vm.host, `echo '${vmXml(vm)}' >/run/vm.xml; virsh 'define /run/vm.xml; start ${vm.name}'`);
    }
  }

  /** Returns the prefix that runs a command as root on the machine. */
  machineCommand(machine: string): readonly string[] {
    if (!this.machines.includes(machine)) {
      throw new LabError("lab.not-found", `The lab ${this.#context.state.state.name} has no machine "${machine}"`, {
        hint: `Its machines are ${this.machines.join(", ")}.`,
      });
    }
    return throughAdmin(this.#namespace, this.#file("adm"), machine);
  }

  /** Runs a shell script as root, up to its first error. Returns its output. */
  async on(machine: string, script: string): Promise<string> {
    const options = { signal: this.#context.signal, timeoutMs: CONTAINER_TIMEOUT_MS };
    return (await run([...this.machineCommand(machine), "sh", "-ec", script], options)).trim();
  }

  /** Replaces the packages of the hosts' apt repository. */
  async offer(packages: readonly DebianPackage[]): Promise<void> {
    await writeRepository(this.#file("repository"), packages);
  }

  /** Ends all processes of a host at once, like a loss of power. The host then boots again. */
  async reset(host: string): Promise<void> {
    await run(["sh", "-c", 'echo 1 >"$0"', join(this.#cgroupOf(host), "cgroup.kill")]);
  }

  async status(): Promise<LabStatus> {
    const hosts = await Promise.all(
      this.#topology.hosts.map(async ({ name }) => ({ name, vms: await this.#vmsOf(name) })),
    );
    return {
      topology: this.#context.state.state.topology,
      hosts: hosts.map(({ name, vms }) => ({
        name,
        libvirtUri: `qemu+ssh://admin@${name}/system`,
        state: vms === undefined ? "down" : "up",
        power: existsSync(this.#file(name, "init.pid")) ? "on" : "off",
      })),
      switches: [],
      snmp: [],
      clients: [{ name: "adm", address: ADMIN_ADDRESS, ssh: true }],
      vms: this.#topology.vms.map((vm) => {
        const host = hosts.find(({ vms }) => vms?.includes(vm.name))?.name ?? null;
        return { name: vm.name, host, state: host === null ? "absent" : "running", ip: vmAddressOf(vm) };
      }),
    };
  }

  async #vmsOf(host: string): Promise<readonly string[] | undefined> {
    const list = [...this.machineCommand(host), "virsh", "list", "--state-running", "--name"];
    const { exitCode, stdout } = await runUnchecked(list, {
      signal: this.#context.signal,
      timeoutMs: CONTAINER_TIMEOUT_MS,
    });
    return exitCode === 0 ? stdout.split("\n") : undefined;
  }

  /** The administrator's machine is also the switch and the server of the repository. */
  async #ensureAdmin(): Promise<void> {
    const { signal } = this.#context;
    const home = this.#file("adm");
    await ensureNamespace({ bridges: [] }, this.#namespace, signal);
    const ip = ["ip", "-n", this.#namespace];
    for (const [bridge, address] of Object.entries({ mgmt: ADMIN_ADDRESS, vms: vmAddressOf({ number: 9 }) })) {
      if ((await runUnchecked([...ip, "link", "show", bridge], { signal })).exitCode !== 0)
        await run([...ip, "link", "add", bridge, "up", "type", "bridge"], { signal });
      await run([...ip, "address", "replace", `${address}/24`, "dev", bridge], { signal });
    }
    if (!existsSync(join(home, "trunkline"))) {
      mkdirSync(home, { recursive: true });
      if (!existsSync(join(home, "key")))
        await run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", join(home, "key")], { signal });
      const settings = [
        `IdentityFile ${home}/key`,
        `UserKnownHostsFile ${home}/known_hosts`,
        "StrictHostKeyChecking accept-new",
        "LogLevel ERROR",
        "ConnectTimeout 20",
        "ServerAliveInterval 20",
      ];
      writeFileSync(join(home, "ssh_config"), `${settings.join("\n")}\n`);
      writeFileSync(join(home, "hosts"), hostsFile(this.#topology));
      await this.offer([siteAgent("1")]);
      symlinkSync(LAUNCHER, join(home, "trunkline"));
    }
    const url = `http://${ADMIN_ADDRESS}/Release`;
    await ensureDaemon(this.#context, {
      node: "adm",
      role: "repository",
      command: inNamespace(this.#namespace, [
        "busybox",
        "httpd",
        "-f",
        "-p",
        `${ADMIN_ADDRESS}:80`,
        "-h",
        this.#file("repository"),
      ]),
      logFile: this.#file("repository.log"),
      isReady: async () =>
        (await runUnchecked(inNamespace(this.#namespace, ["busybox", "wget", "-Y", "off", "-qO-", url]), { signal }))
          .exitCode === 0,
    });
  }

  async #ensureContainer(host: Container, root: string): Promise<void> {
    const { name } = host;
    const folder = this.#file(name);
    const lower = [...(await this.#layersOf(host, root)), root].join(":");
    if (!existsSync(join(folder, "changes/.lab-container"))) {
      const files = {
        ...filesOf(host, this.#topology),
        "etc/machine-id": `${randomUUID().replaceAll("-", "")}\n`,
        "root/.ssh/authorized_keys": readFileSync(this.#file("adm/key.pub"), "utf8"),
        "root/first-boot.sh": readFileSync(join(SCRIPTS, "first-boot.sh"), "utf8"),
      };
      for (const [path, text] of Object.entries(files)) {
        mkdirSync(dirname(join(folder, "changes", path)), { recursive: true });
        writeFileSync(join(folder, "changes", path), text);
      }
      await run(["chmod", "-R", "go=rX", join(folder, "changes")]);
    }
    // Unlike `ip netns exec`, nsenter keeps the machine's control groups in /sys.
    const command = ["nsenter", `--net=/run/netns/${this.#namespace}`, "sh", join(SCRIPTS, "run.sh")];
    await ensureDaemon(this.#context, {
      node: name,
      role: "container",
      command: [...command, folder, lower, this.#cgroupOf(name)],
      logFile: this.#file(`${name}.log`),
      timeoutMs: CONTAINER_TIMEOUT_MS,
      isReady: async () => existsSync(join(folder, "init.pid")) && (await this.#vmsOf(name)) !== undefined,
    });
  }

  async #layersOf({ manager, packages }: Container, root: string): Promise<readonly string[]> {
    if (packages.length === 0) return [];
    const script = join(SCRIPTS, "layer.sh");
    const folder = cachePath(`container-${manager}`, root, readFileSync(script, "utf8"), ...packages);
    const command = (into: string) => ["sh", script, root, into, ...packages];
    return [join(await ensureCached({ title: `the layer with ${manager}`, folder, command }, this.#context), "layer")];
  }

  /** A new lab has one waiting update on each host with apt. */
  async #ensureFirstUpdate(): Promise<void> {
    if (existsSync(this.#file("repository/site-agent_2_all.deb"))) return;
    const hosts = this.#topology.hosts.filter(({ manager }) => manager === "apt");
    await forEachInParallel(hosts, async ({ name }) => {
      await this.on(name, "apt-get update; DEBIAN_FRONTEND=noninteractive apt-get -y install site-agent");
    });
    await this.offer([siteAgent("2")]);
  }

  #cgroupOf(host: string): string {
    const parent = cgroupOf(this.#context.state.state.name);
    if (parent !== undefined) return join(parent, host);
    throw new LabError("lab.tool-missing", "Containers need cgroup v2, which this machine has not mounted", {
      hint: "Mount it: mkdir /sys/fs/cgroup/unified && mount -t cgroup2 cgroup2 /sys/fs/cgroup/unified",
    });
  }

  #file(...names: readonly string[]): string {
    return join(this.#context.state.folder, ...names);
  }
}
