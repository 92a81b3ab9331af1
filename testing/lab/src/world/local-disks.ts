/**
 * Local disks are files on one host, in a folder with the same path on every host (world/hypervisor.ts). libvirt
 * manages the folder as storage pool "images", like virt-install(1) does.
 */
import { closeSync, existsSync, ftruncateSync, mkdirSync, openSync } from "node:fs";
import { dirname, join } from "node:path";
import type { LabContext } from "../context.ts";
import type { HostPlan, VmPlan } from "../topology/lab-plan.ts";
import { ensureFolderPool } from "./folder-pool.ts";

const FOLDER = "/var/lib/libvirt/images";
const MIB = 1024 * 1024;

/** Path of the disk image in the mount namespace of the host. */
export const localDiskPath = (vm: VmPlan): string => `${FOLDER}/${vm.name}.raw`;

/** Path of the same disk image outside the lab. */
export const localDiskFile = (host: HostPlan, vm: VmPlan): string =>
  join(host.node.folder, "lib", "images", `${vm.name}.raw`);

export function ensureLocalDisk(host: HostPlan, vm: VmPlan): void {
  const file = localDiskFile(host, vm);
  if (existsSync(file)) return;
  mkdirSync(dirname(file), { recursive: true });
  const descriptor = openSync(file, "wx", 0o600);
  ftruncateSync(descriptor, vm.diskMiB * MIB);
  closeSync(descriptor);
}

export async function ensurePool({ plan, signal }: LabContext, host: HostPlan): Promise<void> {
  if (!plan.vms.some(({ disk }) => disk === "local")) return;
  mkdirSync(join(host.node.folder, "lib", "images"), { recursive: true });
  await ensureFolderPool(host, FOLDER, signal);
}
