/**
 * VMs with a shared disk and a persistent definition, created by virt-install(1). Without virt-install, the lab defines
 * them with equivalent XML, and creates the same storage pool.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { LabContext } from "../context.ts";
import type { GuestImage } from "../guest-image/build.ts";
import { MIGRATION_TIMEOUT_MS } from "../limits.ts";
import { run, runUnchecked } from "../process/run.ts";
import type { HostPlan, LabPlan, VmPlan } from "../topology/lab-plan.ts";
import type { Emulator } from "../world/emulator.ts";
import { ensureFolderPool } from "../world/folder-pool.ts";
import { libvirtUri, virsh } from "../world/hypervisor.ts";
import { inSystem, sharedFolder } from "../world/system.ts";
import { readDiskRecords } from "./disk-records.ts";
import type { DiskRecords } from "./disk-records.ts";
import { guestOptions } from "./options.ts";
import { storedDomainXml } from "./stored-domain-xml.ts";
import { bridgeOf, diskOf, INITRAMFS, KERNEL, SHARED } from "./stored-places.ts";

export type GuestParts = { readonly image: GuestImage; readonly emulator: Emulator };

/** Defines and starts the VM. The caller must make sure that it runs on no other host. Keeps an existing disk. */
export async function createStored(
  context: LabContext,
  host: HostPlan,
  vm: VmPlan,
  { image, emulator }: GuestParts,
): Promise<void> {
  const { plan, signal } = context;
  if (host.system === undefined) throw new Error(`${host.node.name} shares no folder`);
  const externalPath = (path: string) => join(sharedFolder(plan), basename(path));
  if (!existsSync(externalPath(KERNEL))) copyFileSync(image.kernel, externalPath(KERNEL));
  if (!existsSync(externalPath(INITRAMFS))) copyFileSync(image.initramfs, externalPath(INITRAMFS));
  const inHost = inSystem(context, host.system);
  if ((await runUnchecked([...inHost, "which", "virt-install"], { signal })).exitCode === 0) {
    await run([...inHost, ...virtInstall(plan, host, vm, emulator)], { signal });
    return;
  }
  await ensureFolderPool(host, SHARED, signal);
  const create = ["qemu-img", "create", "-q", "-f", "qcow2", diskOf(vm), `${vm.diskMiB}M`];
  if (!existsSync(externalPath(diskOf(vm)))) await run([...inHost, ...create], { signal });
  mkdirSync(dirname(vm.definition), { recursive: true });
  writeFileSync(vm.definition, storedDomainXml(plan, vm, emulator));
  await run(virsh(host, ["define", vm.definition]), { signal });
  if (vm.autostart) await run(virsh(host, ["autostart", vm.name]), { signal });
  await startStored(host, vm, signal);
}

export async function startStored(host: HostPlan, vm: VmPlan, signal: AbortSignal | undefined): Promise<void> {
  await run(virsh(host, ["start", vm.name]), { signal });
}

/** Reads a raw copy of the image, which the VM may be using. */
export function readStoredRecords(plan: LabPlan, vm: VmPlan): DiskRecords {
  const [image, copy] = [join(sharedFolder(plan), basename(diskOf(vm))), join(plan.folder, `${vm.name}.raw`)];
  try {
    execFileSync("qemu-img", ["convert", "--force-share", "-f", "qcow2", "-O", "raw", image, copy]);
    return readDiskRecords(copy);
  } finally {
    rmSync(copy, { force: true });
  }
}

/** Migrates with virsh from outside the lab, because these hosts cannot connect to each other's libvirt. */
export async function moveStored(
  source: HostPlan,
  vm: VmPlan,
  target: HostPlan,
  signal: AbortSignal | undefined,
): Promise<void> {
  const stream = ["--migrateuri", `tcp://${target.migrationAddress}`];
  const migrate = ["migrate", "--live", "--persistent", "--undefinesource", vm.name, libvirtUri(target), ...stream];
  await run(virsh(source, migrate), { signal, timeoutMs: MIGRATION_TIMEOUT_MS });
}

function virtInstall(plan: LabPlan, host: HostPlan, vm: VmPlan, { domainType }: Emulator): readonly string[] {
  const options = {
    connect: "qemu:///system",
    name: vm.name,
    uuid: vm.uuid,
    "virt-type": domainType,
    memory: String(vm.memoryMiB),
    vcpus: String(vm.vcpus),
    osinfo: "linux2022",
    disk: `path=${diskOf(vm)},size=${vm.diskMiB / 1024},format=qcow2,bus=virtio`,
    network: `bridge=${bridgeOf(plan, host.node.name, vm)},model=virtio,mac=${vm.mac}`,
    graphics: "vnc",
    boot: `kernel=${KERNEL},initrd=${INITRAMFS},kernel_args=${guestOptions(vm).join(" ")}`,
  };
  const words = Object.entries(options).flatMap(([option, value]) => [`--${option}`, value]);
  return ["virt-install", ...words, "--import", "--noautoconsole", "--quiet", ...(vm.autostart ? ["--autostart"] : [])];
}
