import { z } from "zod";
import { hostNameText, moveIdText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";

const bytes = (meaning: string) => z.number().nullable().describe(`${meaning} null: unknown.`);

export const storagePoolSchema = record("StoragePool", {
  id: z.string().describe("Host and name of the pool, such as `kvm1/images`."),
  name: z.string().describe("The same on all hosts of the pool."),
  type: z.string().describe("libvirt's type of the pool, such as `dir`, `netfs` or `logical`."),
  path: z.string().nullable(),
  hosts: z.array(hostNameText).describe("Hosts with this storage. The ID contains the first one."),
  isActive: z.boolean(),
  capacityBytes: bytes("Size of the file system or volume group."),
  freeBytes: bytes("Free space."),
  promisedBytes: bytes("Space that the disks of VMs may still take if they fill up."),
  provisionedBytes: z.number().optional().describe("Total size of the disks in the pool, as their guests see them."),
  growthBytesPerDay: bytes("Median growth per day in the last week, known after three days."),
  fullAt: timestamp.nullable().describe("Time at which the pool is full at this growth. null: not foreseeable."),
  sharesSpaceWith: z.array(z.string()).describe("IDs of other pools on the same file system or volume group."),
  diskCount: z.number().describe("Number of VM disks in the pool."),
});
export interface StoragePool extends RecordOf<typeof storagePoolSchema> {}

const imageUser = z.object({ vm: vmIdText, vmName: z.string(), host: hostNameText });

export const diskUseSchema = record("DiskUse", {
  ...imageUser.shape,
  target: z.string().describe("Name of the disk in the guest, such as vda."),
  device: z.string().describe("`disk`, `cdrom`, `lun` or `floppy`."),
  path: z.string().nullable().describe("Path of the image on the host, or name of the network disk."),
  pool: z.string().nullable().describe("ID of the storage pool. null: the image is in no pool."),
  format: z.string(),
  capacityBytes: bytes("Size that the guest sees."),
  heldBytes: bytes("Space that the image takes, without its backing images."),
  snapshots: z.number().nullable().describe("Number of the VM's snapshots. null: unknown."),
  checkpoints: z.number().nullable().describe("Number of the VM's checkpoints. null: unknown."),
  usedBy: z.array(imageUser).describe("Other VMs that use the same image, running or not."),
});
export interface DiskUse extends RecordOf<typeof diskUseSchema> {}

const silentHost = z.object({ host: hostNameText, why: z.string(), isInStandby: z.literal(true).optional() });
export interface SilentHost extends RecordOf<typeof silentHost> {}
const silent = z.array(silentHost).describe("Hosts that did not answer. Their pools and disks are missing.");
const readAt = timestamp.optional().describe("Time of the oldest reading of a host.");

export const storagePoolListSchema = z.object({ items: z.array(storagePoolSchema), silent, readAt });
export interface StoragePoolList extends RecordOf<typeof storagePoolListSchema> {}
export const diskUseListSchema = z.object({ items: z.array(diskUseSchema), silent, readAt });
export interface DiskUseList extends RecordOf<typeof diskUseListSchema> {}

export const leftoverStatusSchema = record("LeftoverStatus", {
  id: z.string(),
  host: hostNameText,
  path: z.string(),
  vm: vmIdText,
  vmName: z.string(),
  replacedBy: z.object({ host: hostNameText, path: z.string() }).describe("Image that the VM uses instead."),
  leftAt: timestamp,
  bytes: z.number().describe("Space that the file took when the VM left it."),
  why: z.array(z.string()).describe("Reasons to keep the file. Empty: all hosts confirm that it is unused."),
});
/** A file that a disk move or migration left behind, and whether it is still needed. */
export interface LeftoverStatus extends RecordOf<typeof leftoverStatusSchema> {}

const storageMove = z.object({
  ...imageUser.shape,
  target: z.string().describe("Name of the disk in the guest."),
  from: z.string().describe("ID of the storage pool."),
  to: z.string().describe("ID of the new storage pool."),
  toName: z.string().describe("Name of the new storage pool."),
  bytes: z.number().describe("Space that the disk takes."),
});
export interface StorageMove extends RecordOf<typeof storageMove> {}
const stayingDisk = z.object({ ...imageUser.shape, target: z.string(), why: z.string() });
export interface StayingDisk extends RecordOf<typeof stayingDisk> {}

export const storagePlanSchema = record("StoragePlan", {
  moves: z.array(storageMove).describe("Disk moves in their order."),
  stays: z.array(stayingDisk).describe("Disks that should move but cannot."),
  problems: z.array(z.string()).describe("Pools that stay too full, and hosts that could not be read."),
  requested: z.array(moveIdText).describe("IDs of the requested disk moves. Empty: nothing was changed."),
  task: z.string().optional().describe("ID of the task that contains the disk moves. Absent: nothing was changed."),
  removesOld: z
    .boolean()
    .describe("Unused old files are removed after the moves. Otherwise, the moves free no space until they are."),
});
export interface StoragePlan extends RecordOf<typeof storagePlanSchema> {}
