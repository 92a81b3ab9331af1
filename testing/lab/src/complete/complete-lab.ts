/**
 * A lab of complete hosts: QEMU guests with Debian's kernel, which has the bonds, 802.1Q, NFS and AppArmor that the
 * machine's kernel may lack. All processes run in one network namespace, which is also the administrator's machine.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LabContext } from "../context.ts";
import { STATUS_PORT, readStatus } from "../guest/status.ts";
import type { GuestStatus } from "../guest/status.ts";
import { buildGuestImage } from "../guest-image/build.ts";
import { LabError } from "../lab-error.ts";
import { COMPLETE_TIMEOUT_MS, KILL_TIMEOUT_MS } from "../limits.ts";
import { ensureDaemon } from "../process/daemon.ts";
import { isAlive, signalProcess } from "../process/identity.ts";
import { run, runUnchecked } from "../process/run.ts";
import { awaitAll, waitFor } from "../process/wait.ts";
import { labFolder } from "../state/lab-folder.ts";
import { StateFile } from "../state/state-file.ts";
import type { LabOptions, LabStatus } from "../lab-status.ts";
import { throughAdmin } from "../world/admin-machine.ts";
import { ensureNamespace, inNamespace } from "../world/namespaces.ts";
import { cachePath, ensureCached, ensureCompleteRoot } from "../world/releases.ts";
import { ADMIN_ADDRESS, ADMIN_DEVICE, addressOf, completeTopologies, kvmXml, qemuCommand, vmXml } from "./machines.ts";
import type { CompleteHost, CompleteMachine, CompleteTopology, CompleteVm } from "./machines.ts";

const IMAGE_FILES = fileURLToPath(new URL("../../host/complete/", import.meta.url));
const LAUNCHER = fileURLToPath(new URL("../../../../trunkline", import.meta.url));

export const completeNamespace = (lab: string): string => `tl-${lab}-adm`;

/** Returns undefined if there is no such lab, or if it has another kind of topology. */
export function openCompleteLab(name: string, options: LabOptions = {}): CompleteLab | undefined {
  const state = StateFile.open(labFolder(options.root, name));
  const topology = state === undefined ? undefined : completeTopologies.get(state.state.topologyText);
  if (state === undefined || topology === undefined) return undefined;
  return new CompleteLab(topology, { state, log: () => undefined, signal: options.signal });
}

export class CompleteLab {
  readonly topology: CompleteTopology;
  readonly #context: Omit<LabContext, "plan">;
  readonly #namespace: string;

  constructor(topology: CompleteTopology, context: Omit<LabContext, "plan">) {
    this.topology = topology;
    this.#context = context;
    this.#namespace = completeNamespace(context.state.state.name);
  }

  get machines(): readonly string[] {
    return ["adm", "sw", ...this.topology.hosts];
  }

  /** Starts the machines that do not run, and the VMs that no host has. */
  async up(): Promise<void> {
    const { hosts, vms } = this.topology;
    const image = await this.#ensureImage();
    await this.#ensureAdmin(image);
    await awaitAll((["sw", ...hosts] as const).map(async (machine) => this.#ensureMachine(machine, image)));
    const defined = await Promise.all(hosts.map(async (host) => this.on(host, "virsh list --all --name")));
    const names = defined.flatMap((text) => text.split("\n"));
    if (this.topology.kvm !== undefined && vms.length > 0) await this.#shareGuestImage();
    for (const vm of vms) if (!names.includes(vm.name)) await this.startVm(vm, hosts[0] ?? "kvm1");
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
  async on(machine: CompleteMachine | "adm", script: string): Promise<string> {
    const options = { signal: this.#context.signal, timeoutMs: COMPLETE_TIMEOUT_MS };
    return (await run([...this.machineCommand(machine), "sh", "-ec", script], options)).trim();
  }

  async startVm(vm: CompleteVm, host: CompleteHost): Promise<void> {
    this.#context.log(`${host}: starting ${vm.name}`);
    // The file server does not trust root.
    const asQemu = "setpriv --reuid libvirt-qemu --regid libvirt-qemu --clear-groups";
    await this.on(
      host,
      `(umask 077; ${asQemu} qemu-img create -f qcow2 /srv/vms/${vm.name}.qcow2 64M)
echo '${this.topology.kvm === undefined ? vmXml(vm) : kvmXml(vm)}' >/run/${vm.name}.xml
virsh 'define /run/${vm.name}.xml; start ${vm.name}'`,
    );
  }

  /**
   * Sends a request to a KVM guest, such as `status` or `verify`.
   * @returns undefined if the guest is silent for this time.
   */
  async askGuest(vm: CompleteVm, request: string, silenceS: number): Promise<GuestStatus | undefined> {
    const addresses = vm.nics.slice(0, 1).map((nic) => addressOf(vm, nic));
    const netcat = ["busybox", "nc", "-w", String(silenceS), ...addresses, String(STATUS_PORT)];
    const options = { input: `${request}\n`, signal: this.#context.signal, timeoutMs: COMPLETE_TIMEOUT_MS };
    const { stdout } = await runUnchecked(inNamespace(this.#namespace, netcat), options);
    const console = `/var/log/libvirt/qemu/${vm.name}.console on its host`;
    return stdout.trim() === "" ? undefined : readStatus({ name: vm.name, console }, stdout);
  }

  /** The next `up` boots the host again. */
  async cutPower(host: CompleteHost): Promise<void> {
    const qemu = this.#context.state.process(host, "qemu");
    if (qemu !== undefined) signalProcess(qemu, "SIGKILL");
    await waitFor(async () => (this.#isOn(host) ? undefined : true), { timeoutMs: KILL_TIMEOUT_MS });
  }

  async status(): Promise<LabStatus> {
    const hosts = await Promise.all(this.topology.hosts.map(async (name) => ({ name, vms: await this.#vmsOf(name) })));
    return {
      topology: this.#context.state.state.topology,
      hosts: hosts.map(({ name, vms }) => ({
        name,
        libvirtUri: `qemu+ssh://admin@${name}/system`,
        state: vms === undefined ? "down" : "up",
        power: this.#isOn(name) ? "on" : "off",
      })),
      switches: [{ name: "sw", state: this.#isOn("sw") ? "up" : "down" }],
      snmp: [],
      clients: [{ name: "adm", address: ADMIN_ADDRESS, ssh: true }],
      vms: this.topology.vms.map((vm) => {
        const host = hosts.find(({ vms }) => vms?.includes(vm.name))?.name ?? null;
        const ip = vm.nics.map((nic) => addressOf(vm, nic))[0] ?? null;
        return { name: vm.name, host, state: host === null ? "absent" : "running", ip };
      }),
    };
  }

  async #vmsOf(host: CompleteHost): Promise<readonly string[] | undefined> {
    if (!this.#isOn(host)) return undefined;
    const list = [...this.machineCommand(host), "virsh", "list", "--state-running", "--name"];
    const { exitCode, stdout } = await runUnchecked(list, { signal: this.#context.signal });
    return exitCode === 0 ? stdout.split("\n") : undefined;
  }

  async #shareGuestImage(): Promise<void> {
    if ((await this.on("sw", "ls /srv/export")).includes("initramfs.cpio")) return;
    const { kernel, initramfs } = await buildGuestImage(this.#context, this.#namespace);
    const paths = [kernel, initramfs].map((path) => `'${path}'`).join(" ");
    await this.on(
      "adm",
      `scp -q ${paths} root@sw:/srv/export; ssh root@sw chmod 644 '/srv/export/vmlinuz /srv/export/*.cpio'`,
    );
  }

  async #ensureImage(): Promise<string> {
    const root = await ensureCompleteRoot(this.#context, this.topology.release);
    const recipe = ["image.sh", "init.sh", "interfaces"].map((name) => readFileSync(join(IMAGE_FILES, name), "utf8"));
    const folder = cachePath("complete-disk", root, ...recipe);
    const command = (into: string) => ["bash", join(IMAGE_FILES, "image.sh"), root, into];
    return ensureCached({ title: "the disk of complete hosts", folder, command }, this.#context);
  }

  async #ensureAdmin(image: string): Promise<void> {
    const { signal } = this.#context;
    const home = this.#file("adm");
    await ensureNamespace({ bridges: [] }, this.#namespace, signal);
    const ip = ["ip", "-n", this.#namespace];
    if ((await runUnchecked([...ip, "link", "show", ADMIN_DEVICE], { signal })).exitCode !== 0)
      await run([...ip, "tuntap", "add", ADMIN_DEVICE, "mode", "tap"], { signal });
    const input = `address replace ${ADMIN_ADDRESS}/24 dev ${ADMIN_DEVICE}
link set ${ADMIN_DEVICE} up
route replace 10.91.0.0/16 via 10.91.10.254
`;
    await run([...ip, "-batch", "-"], { signal, input });
    if (existsSync(join(home, "trunkline"))) return;
    mkdirSync(home, { recursive: true });
    writeFileSync(join(home, "hosts"), readFileSync(join(image, "hosts")));
    writeFileSync(join(home, "ssh_config"), sshConfiguration(image, home));
    symlinkSync(LAUNCHER, join(home, "trunkline"));
  }

  async #ensureMachine(machine: CompleteMachine, image: string): Promise<void> {
    const [disk, console] = [this.#file(`${machine}.qcow2`), this.#file(`${machine}.console`)];
    if (!existsSync(disk))
      await run(["qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", join(image, "disk"), disk], this.#context);
    if (!this.#isOn(machine)) rmSync(console, { force: true });
    await ensureDaemon(this.#context, {
      node: machine,
      role: "qemu",
      command: inNamespace(this.#namespace, qemuCommand(machine, this.topology, { image, disk, console })),
      logFile: this.#file(`${machine}.log`),
      ownLogFile: console,
      timeoutMs: COMPLETE_TIMEOUT_MS,
      isReady: async () =>
        existsSync(console) && readFileSync(console, "utf8").includes("LAB-READY") && (await this.#answers(machine)),
    });
  }

  /** True if the machine answers. A host may have booted before all members of its LACP bond forward frames. */
  async #answers(machine: CompleteMachine): Promise<boolean> {
    const options = { signal: this.#context.signal, timeoutMs: COMPLETE_TIMEOUT_MS };
    return (await runUnchecked([...this.machineCommand(machine), "true"], options)).exitCode === 0;
  }

  #isOn(machine: CompleteMachine): boolean {
    const qemu = this.#context.state.process(machine, "qemu");
    return qemu !== undefined && isAlive(qemu);
  }

  #file(name: string): string {
    return join(this.#context.state.folder, name);
  }
}

/** A login to an emulated guest takes about a second, so the commands of a user share one connection. */
const sshConfiguration = (image: string, home: string): string => `IdentityFile ${join(image, "key")}
IdentitiesOnly yes
UserKnownHostsFile ${join(image, "known_hosts")}
KexAlgorithms curve25519-sha256
ControlMaster auto
ControlPath ${home}/%r@%n
ControlPersist 600
ServerAliveInterval 20
`;
