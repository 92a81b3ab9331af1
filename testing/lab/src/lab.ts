/** Access to a running lab: VM placement, commands inside its machines, and failure injection for tests. */
import { statSync, readFileSync } from "node:fs";
import type { Inventory } from "@trunkline/model";
import { openCompleteLab } from "./complete/complete-lab.ts";
import { openContainerLab } from "./containers/container-lab.ts";
import type { LabContext } from "./context.ts";
import { ZEBRA } from "./evpn/routing-daemons.ts";
import { imageOf } from "./guest-image/build.ts";
import { readDiskRecords } from "./guest/disk-records.ts";
import type { DiskRecords } from "./guest/disk-records.ts";
import { clientCommandOf, createDomain, hostOf, askingClientCommand, placementOf } from "./guest/guests.ts";
import { askGuest, hangGuest, loadGuest } from "./guest/status.ts";
import type { GuestLoad, GuestStatus } from "./guest/status.ts";
import { storedDomainXml } from "./guest/stored-domain-xml.ts";
import { createStored, moveStored, readStoredRecords } from "./guest/stored-guests.ts";
import { writeInventory } from "./inventory.ts";
import { LabError } from "./lab-error.ts";
import { KILL_TIMEOUT_MS, MIGRATION_TIMEOUT_MS } from "./limits.ts";
import { cableOf, labNetwork } from "./network.ts";
import type { LabNetwork } from "./network.ts";
import { openPlan } from "./plan.ts";
import { labPower } from "./power/lab-power.ts";
import type { LabPower } from "./power/lab-power.ts";
import { commandLine, identify, isAlive, signalProcess } from "./process/identity.ts";
import { run } from "./process/run.ts";
import { waitFor } from "./process/wait.ts";
import { labStatus } from "./status.ts";
import type { LabOptions, LabStatus } from "./lab-status.ts";
import type { HostPlan, LabPlan, SanTargetPlan, VmPlan } from "./topology/lab-plan.ts";
import { domainXmlOf } from "./world/domain-xml.ts";
import { chosenEmulator } from "./world/emulator.ts";
import { ensureLibvirtd, keeperPid, livingLibvirtd } from "./world/hypervisor.ts";
import { LabLeases } from "./world/leases.ts";
import { localDiskFile } from "./world/local-disks.ts";
import { setLink } from "./world/links.ts";
import { inNamespace, namespacePids } from "./world/namespaces.ts";
import { issueCertificate } from "./world/pki.ts";
import { showTargets } from "./world/san.ts";
import { labSoftware } from "./world/software.ts";
import type { LabSoftware } from "./world/software.ts";
import { inSystem, systemsOf, withoutReboot } from "./world/system.ts";
import type { SanSession } from "./world/tgt-show.ts";

/** Console lines in which a guest reports damage (guest/guest.c and guest/patrol.h). */
const damageReport = /^LAB-GUEST: (damaged .*|no memory .*)$/;

function damageReportsOf(vm: VmPlan): readonly string[] {
  return readFileSync(vm.console, "utf8")
    .split(/\r?\n/)
    .flatMap((line) => damageReport.exec(line)?.[1] ?? []);
}

/** Unit of st_blocks (stat(2)). */
const BLOCK_BYTES = 512;

export type Lab = {
  readonly name: string;
  readonly plan: LabPlan;
  readonly status: () => Promise<LabStatus>;
  readonly inventory: () => Inventory;

  /** Command prefix that runs a command in the host's namespaces. */
  readonly hostCommand: (host: string) => readonly string[];
  /** Command prefix for any machine of the lab, with the environment of a root login. */
  readonly machineCommand: (machine: string) => readonly string[];
  readonly clientCommand: (client?: string) => readonly string[];

  readonly libvirtdPid: (host: string) => number | undefined;
  /** Sends SIGKILL and waits for the exit. Guests keep running. */
  readonly killLibvirtd: (host: string) => Promise<void>;
  readonly startLibvirtd: (host: string) => Promise<void>;
  readonly qemuPids: (host: string, vm: string) => Promise<readonly number[]>;
  /** Returns the processes of a program that Trunkline runs on the host for a migration of the VM. */
  readonly programPids: (
    host: string,
    vm: string,
    program?: "relay" | "guard" | "hand-over",
  ) => Promise<readonly number[]>;
  /** Takes down one end of a cable. The other end loses its carrier. */
  readonly linkDown: (device: string, port: string) => Promise<void>;
  readonly linkUp: (device: string, port: string) => Promise<void>;

  /**
   * Returns undefined if the guest does not answer. With `verify`, the guest first reads back its disk. `from` is the
   * client that sends the request.
   */
  readonly guestStatus: (
    vm: string,
    options?: { readonly verify?: boolean; readonly from?: string },
  ) => Promise<GuestStatus | undefined>;
  readonly guestErrors: (vm: string) => readonly string[];
  readonly loadGuest: (vm: string, load: GuestLoad) => Promise<GuestStatus | undefined>;
  readonly hangGuest: (vm: string) => Promise<void>;
  /**
   * Replaces the TLS certificate for the host's migration streams. The name may be wrong and the certificate may be
   * expired, for tests.
   */
  readonly issueCertificate: (
    host: string,
    certificate: { readonly name: string; readonly days: number },
  ) => Promise<void>;
  /** @param host required for VMs with a local disk. */
  readonly readDiskRecords: (vm: string, host?: string) => DiskRecords;
  readonly localDiskBytes: (vm: string, host: string) => number | undefined;
  readonly domainXml: (vm: string) => string;
  /** Starts the VM. The caller must make sure that it runs on no other host. */
  readonly startVm: (vm: string, host: string) => Promise<void>;
  /** Live-migrates the VM with virsh. Does not update host routes. */
  readonly migrateVm: (vm: string, host: string) => Promise<void>;
  readonly sanSessions: (vm: string) => Promise<readonly SanSession[]>;
  /** Gives every host a lease of a stand-in for sanlock. */
  readonly simulateLeases: () => LabLeases;
} & LabNetwork &
  LabPower &
  LabSoftware;

export function openLab(name: string, options: LabOptions = {}): Lab {
  const { plan, state } = openPlan(name, options.root);
  const context: LabContext = { plan, state, log: () => undefined, signal: options.signal };
  const domainXml = (name: string) => {
    const [vm, emulator] = [vmOf(plan, name), chosenEmulator(plan, state.state.acceleration)];
    return vm.disk === "shared"
      ? storedDomainXml(plan, vm, emulator)
      : domainXmlOf(plan, vm, emulator, imageOf(plan.folder));
  };
  const link = async (device: string, port: string, direction: "up" | "down") => {
    const { a, b } = cableOf(plan, device, port);
    const end = a.node.name === device && a.port === port ? a : b;
    await setLink(end.node.namespace, end.device, direction);
  };
  return {
    ...labNetwork(context, (vm) => vmOf(plan, vm)),
    ...labPower(context),
    ...labSoftware((host) => hostOf(plan, host).node),
    name,
    plan,
    simulateLeases: () => new LabLeases(plan, labPower(context)),
    status: () => labStatus(name, options),
    inventory: () => writeInventory(plan, state),
    hostCommand: (host) => {
      const keeper = String(keeperPid(context, hostOf(plan, host)));
      return [...withoutReboot, "nsenter", "-t", keeper, "-n", "-m", "--"];
    },
    machineCommand: (machine) => machineCommand(context, machine),
    clientCommand: (client) => clientCommandOf(plan, client),
    libvirtdPid: (host) => livingLibvirtd(hostOf(plan, host)),
    killLibvirtd: (host) => killLibvirtd(plan, host),
    startLibvirtd: async (host) => ensureLibvirtd(context, hostOf(plan, host)),
    qemuPids: async (host, vm) => {
      const pids = await namespacePids(hostOf(plan, host).node.namespace);
      return pids.filter((pid) => isQemuOf(pid, vm));
    },
    programPids: async (host, vm, program) => {
      const pids = await namespacePids(hostOf(plan, host).node.namespace);
      return pids.filter((pid) => isProgramOf(pid, vm, program));
    },
    linkDown: (device, port) => link(device, port, "down"),
    linkUp: (device, port) => link(device, port, "up"),
    guestStatus: async (vm, query = {}) =>
      askGuest(askingClientCommand(plan, vmOf(plan, vm), query.from), vmOf(plan, vm), {
        ...query,
        signal: options.signal,
      }),
    guestErrors: (vm) => damageReportsOf(vmOf(plan, vm)),
    loadGuest: async (vm, load) =>
      loadGuest(askingClientCommand(plan, vmOf(plan, vm)), vmOf(plan, vm), load, options.signal),
    hangGuest: async (vm) => hangGuest(askingClientCommand(plan, vmOf(plan, vm)), vmOf(plan, vm), options.signal),
    issueCertificate: async (host, certificate) => issueCertificate(context, hostOf(plan, host), certificate),
    readDiskRecords: (vmName, host) => {
      const vm = vmOf(plan, vmName);
      if (vm.disk === "shared") return readStoredRecords(plan, vm);
      return readDiskRecords(host === undefined ? targetOf(vm).file : localDiskFile(hostOf(plan, host), vm));
    },
    localDiskBytes: (vm, host) => {
      const found = statSync(localDiskFile(hostOf(plan, host), vmOf(plan, vm)), { throwIfNoEntry: false });
      return found === undefined ? undefined : found.blocks * BLOCK_BYTES;
    },
    domainXml,
    startVm: async (vm, host) => startVm(context, vmOf(plan, vm), hostOf(plan, host)),
    migrateVm: async (vm, host) => migrateVm(context, vmOf(plan, vm), hostOf(plan, host)),
    sanSessions: async (vm) => {
      const { iqn } = targetOf(vmOf(plan, vm));
      const targets = plan.san === undefined ? [] : await showTargets(plan.san, options.signal);
      return targets.find((target) => target.iqn === iqn)?.sessions ?? [];
    },
  };
}

export function labMachines(name: string, options: LabOptions = {}): readonly string[] {
  const lab = openCompleteLab(name, options) ?? openContainerLab(name, options);
  return lab?.machines ?? openPlan(name, options.root).plan.nodes.map((node) => node.name);
}

/** Returns the prefix that runs a command on a machine of a lab of any kind. */
export function labMachineCommand(name: string, machine: string): readonly string[] {
  return (openCompleteLab(name) ?? openContainerLab(name) ?? openLab(name)).machineCommand(machine);
}

function machineCommand(context: LabContext, name: string): readonly string[] {
  const { plan } = context;
  const system = systemsOf(plan).find(({ node }) => node.name === name);
  if (system !== undefined) return inSystem(context, system);
  const host = plan.hosts.find(({ node }) => node.name === name);
  if (host !== undefined) {
    return [...withoutReboot, "nsenter", "-t", String(keeperPid(context, host)), "--net", "--mount", "--uts", "--"];
  }
  // vtysh looks for FRR's sockets in the mount namespace of zebra.
  const zebra = plan.speakers.some(({ node }) => node.name === name) ? context.state.process(name, ZEBRA) : undefined;
  if (zebra !== undefined && isAlive(zebra)) return ["nsenter", "-t", String(zebra.pid), "--net", "--mount", "--"];
  const node = plan.nodes.find((candidate) => candidate.name === name);
  if (node !== undefined) return inNamespace(node.namespace, []);
  throw new LabError("lab.not-found", `The lab ${plan.lab} has no machine "${name}"`, {
    hint: `Its machines are ${plan.nodes.map((candidate) => candidate.name).join(", ")}.`,
  });
}

export function labInventory(name: string, options: LabOptions = {}): Inventory {
  return openLab(name, options).inventory();
}

async function migrateVm({ plan, state, signal }: LabContext, vm: VmPlan, target: HostPlan): Promise<void> {
  const source = (await placementOf(plan, signal)).get(vm.name);
  if (source === undefined) {
    throw new LabError("lab.not-found", `${vm.name} runs on no host of the lab ${plan.lab}`, {
      hint: "Start it with `trunkline lab up`.",
    });
  }
  if (source === target.node.name) return;
  if (target.bridge === undefined) {
    await moveStored(hostOf(plan, source), vm, target, signal);
    return;
  }
  const enter = ["nsenter", "-t", String(keeperPid({ state }, hostOf(plan, source))), "-n", "-m", "--"];
  const peer = `qemu+tcp://${target.managementAddress}/system`;
  const migrate = ["virsh", "-c", "qemu:///system", "migrate", "--live", "--p2p", vm.name, peer];
  await run([...enter, ...migrate], { signal, timeoutMs: MIGRATION_TIMEOUT_MS });
}

async function startVm(context: LabContext, vm: VmPlan, host: HostPlan): Promise<void> {
  const { plan, state, signal } = context;
  const parts = { emulator: chosenEmulator(plan, state.state.acceleration), image: imageOf(plan.folder) };
  if (vm.disk === "shared") await createStored(context, host, vm, parts);
  else await createDomain(host, vm, domainXmlOf(plan, vm, parts.emulator, parts.image), signal);
}

async function killLibvirtd(plan: LabPlan, host: string): Promise<void> {
  const pid = livingLibvirtd(hostOf(plan, host));
  const identity = pid === undefined ? undefined : identify(pid);
  if (identity === undefined) return;
  signalProcess(identity, "SIGKILL");
  const gone = await waitFor(() => (isAlive(identity) ? undefined : true), { timeoutMs: KILL_TIMEOUT_MS });
  if (gone === true) return;
  throw new LabError("lab.left-over", `libvirtd of ${host} (process ${identity.pid}) does not end`, {
    hint: `\`cat /proc/${identity.pid}/stack\` shows what it is waiting for.`,
  });
}

/**
 * libvirt starts QEMU with `-name guest=NAME,…`. Checks the program too, because wrapper scripts have the same
 * arguments.
 */
function isQemuOf(pid: number, vm: string): boolean {
  const words = commandLine(pid);
  const name = words[words.indexOf("-name") + 1];
  return words[0]?.includes("qemu-system") === true && name?.split(",").includes(`guest=${vm}`) === true;
}

function isProgramOf(pid: number, vm: string, program = ""): boolean {
  const words = commandLine(pid);
  return words[0] === "python3" && words.some((word) => word.startsWith(`trunkline-${program}`)) && words.includes(vm);
}

function targetOf({ name, target }: VmPlan): SanTargetPlan {
  if (target !== undefined) return target;
  throw new LabError("lab.not-found", `${name} has no disk on a SAN`, {
    hint: "Let the guest verify its disk instead.",
  });
}

function vmOf(plan: LabPlan, name: string): VmPlan {
  const vm = plan.vms.find((candidate) => candidate.name === name);
  if (vm !== undefined) return vm;
  throw new LabError("lab.not-found", `The lab ${plan.lab} has no VM "${name}"`, {
    hint: `Its VMs are ${plan.vms.map((candidate) => candidate.name).join(", ")}.`,
  });
}
