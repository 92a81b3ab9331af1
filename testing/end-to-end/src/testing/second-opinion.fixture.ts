/**
 * Independent sources for comparisons with the output of Trunkline: virsh, the processes of this machine, and the journal.
 * Also defines small guests that start and migrate quickly.
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Lab } from "@trunkline/lab";
import { readHistories } from "./move-history.fixture.ts";

const run = promisify(execFile);
/** Timeout for virsh on a busy machine, where libvirtd may be probing its emulators. */
const toolMs = 60_000;

export async function virsh(lab: Lab, host: string, ...args: readonly string[]): Promise<string> {
  return (await run("virsh", ["-c", uriOf(lab, host), ...args], { timeout: toolMs })).stdout.trim();
}

export function uriOf(lab: Lab, host: string): string {
  const uri = lab.inventory().hosts.find((candidate) => candidate.name === host)?.uri;
  if (uri === undefined) throw new Error(`the lab has no host ${host}`);
  return uri;
}

export const hostsOf = (lab: Lab): readonly string[] => lab.plan.hosts.map((host) => host.node.name);

/** The host of the VM according to virsh, and the other host. */
export async function placesOf(lab: Lab, vm: string): Promise<{ source: string; target: string }> {
  const hosts = hostsOf(lab);
  const lists = await Promise.all(hosts.map(async (host) => await virsh(lab, host, "list", "--name")));
  const source = hosts.find((_, index) => lists[index]?.split("\n").includes(vm) === true);
  const target = hosts.find((host) => host !== source);
  if (source === undefined || target === undefined) throw new Error(`the VM ${vm} does not run on any host of the lab`);
  return { source, target };
}

/** The host of the VM according to virsh, and two other hosts. */
export async function placesFor(lab: Lab, vm: string): Promise<[string, string, string]> {
  const hosts = hostsOf(lab);
  const lists = await Promise.all(hosts.map(async (host) => await virsh(lab, host, "list", "--name")));
  const source = hosts.find((_, index) => lists[index]?.split("\n").includes(vm) === true);
  const [target = "", nextTarget = ""] = hosts.filter((host) => host !== source);
  if (source === undefined) throw new Error(`the VM ${vm} does not run on any host of the lab`);
  return [source, target, nextTarget];
}

/**
 * Reads the state of the lab until two consecutive results are equal. After a restart of libvirtd or the end of a
 * migration, the state may still change.
 *
 * @throws Error if the state keeps changing, with the changed lines.
 */
export async function stableLabState(lab: Lab, stateFolder: string): Promise<readonly string[]> {
  let lines = await labState(lab, stateFolder);
  let changed: readonly string[] = [];
  for (let attempt = 0; attempt < 10; attempt += 1) {
    const again = await labState(lab, stateFolder);
    changed = differences(lines, again);
    if (changed.length === 0) return lines;
    lines = again;
  }
  throw new Error(`the state of the lab keeps changing: ${changed.join("; ")}`);
}

/** Lines that are only in one of two states, such as "gone: ..." and "new: ...". */
export function differences(before: readonly string[], after: readonly string[]): readonly string[] {
  return [
    ...before.filter((line) => !after.includes(line)).map((line) => `gone: ${line}`),
    ...after.filter((line) => !before.includes(line)).map((line) => `new: ${line}`),
  ];
}

/**
 * Everything that a refused migration must not change, in one line each: the domains of every host that answers, their
 * processes, and the journal.
 */
export async function labState(lab: Lab, stateFolder: string): Promise<readonly string[]> {
  const hosts = hostsOf(lab).filter((host) => lab.libvirtdPid(host) !== undefined);
  const domains = await Promise.all(
    hosts.map(async (host) => {
      const names = (await virsh(lab, host, "list", "--all", "--name")).split("\n").filter((name) => name !== "");
      return await Promise.all(
        names.toSorted().map(async (name) => ({
          host,
          name,
          uuid: await virsh(lab, host, "domuuid", name),
          state: await virsh(lab, host, "domstate", "--reason", name),
          persistent: /^Persistent:\s+(\w+)$/m.exec(await virsh(lab, host, "dominfo", name))?.[1],
          processes: await lab.qemuPids(host, name),
        })),
      );
    }),
  );
  return [...domains.flat(), ...(await recordedIn(stateFolder))].map((line) => JSON.stringify(line));
}

/** Migrations that have started. The journal also contains refused ones, and ones whose VM was already on the target. */
async function recordedIn(stateFolder: string): Promise<readonly unknown[]> {
  if (!existsSync(join(stateFolder, "journal.db"))) return [];
  const begun = (await readHistories(stateFolder)).filter(({ transitions }) =>
    transitions.some(({ event }) => event?.kind === "start"),
  );
  return begun.map(({ request, state, transitions }) => ({
    id: request.id,
    phase: state.phase,
    transitions: transitions.length,
  }));
}

/** Runs the printed fix of a check: "on HOST: COMMAND" on this host, and any other command on this machine. */
export async function applyFix(lab: Lab, fix: string | undefined): Promise<void> {
  const [, host, command] = /^on (\w+): (.+)$/.exec(fix ?? "") ?? [];
  const place = host === undefined ? [] : lab.hostCommand(host);
  const [file, ...args] = [...place, "sh", "-c", command ?? fix ?? "false"];
  await run(file, args, { timeout: toolMs });
}

export interface SmallGuest {
  readonly name: string;
  readonly uuid?: string;
  readonly memoryMiB?: number;
  readonly cpu?: string;
  readonly mac?: string;
  readonly bridge?: string;
  /** Path of a CD image on the host. */
  readonly cd?: string;
  /** Path of a qcow2 image on the host. */
  readonly disk?: string;
}

/** A guest with firmware but without an operating system, which idles. docs/contributors/lab.md explains why it uses the lab's emulator. */
export function smallGuestXml(lab: Lab, guest: SmallGuest): string {
  const [vm1] = lab.plan.vms;
  const [, type, emulator] =
    /<domain type="(\w+)">.*<emulator>(.*)<\/emulator>/s.exec(lab.domainXml(vm1?.name ?? "")) ?? [];
  const nic =
    guest.mac === undefined
      ? ""
      : `<interface type="bridge"><mac address="${guest.mac}"/><source bridge="${guest.bridge ?? "br0"}"/>
         <virtualport type="openvswitch"/><model type="virtio"/></interface>`;
  const cd =
    guest.cd === undefined
      ? ""
      : `<disk type="file" device="cdrom"><driver name="qemu" type="raw"/><source file="${guest.cd}"/>
         <target dev="sda" bus="sata"/><readonly/></disk>`;
  const disk =
    guest.disk === undefined
      ? ""
      : `<disk type="file" device="disk"><driver name="qemu" type="qcow2"/><source file="${guest.disk}"/>
         <target dev="vda" bus="virtio"/></disk>`;
  return `<domain type="${type}">
    <name>${guest.name}</name>${guest.uuid === undefined ? "" : `<uuid>${guest.uuid}</uuid>`}
    <memory unit="MiB">${guest.memoryMiB ?? 32}</memory>
    <vcpu>1</vcpu>
    <os><type arch="x86_64" machine="q35">hvm</type></os>
    <features><acpi/></features>
    ${guest.cpu ?? ""}
    <devices>
      <emulator>${emulator}</emulator>${cd}${disk}${nic}
      <controller type="usb" model="none"/><memballoon model="none"/>
    </devices>
  </domain>`;
}
