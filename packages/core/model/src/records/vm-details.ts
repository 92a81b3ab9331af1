import { z } from "zod";
import { freeMemorySchema } from "./prediction.ts";
import { hostNameText, record, timestamp, vmIdText } from "./record.ts";
import type { RecordOf } from "./record.ts";
import { powerStateSchema } from "./vm.ts";

export const networkBackingSchema = z.object({
  kind: z.literal("network"),
  protocol: z.string(),
  name: z.string(),
  hosts: z.array(z.object({ name: z.string(), port: z.number().optional() })),
  hasSecret: z.boolean(),
  cephClient: z
    .object({
      user: z.string().optional(),
      secretUuid: z.string().optional(),
      secretUsage: z.string().optional(),
      configFile: z.string().optional(),
    })
    .optional()
    .describe("Only for RBD disks: their Ceph user, and libvirt's secret that has its key."),
});
export type NetworkBacking = RecordOf<typeof networkBackingSchema>;

export const diskBackingSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("file"), path: z.string() }),
  z.object({ kind: z.literal("block"), path: z.string() }),
  networkBackingSchema,
  z.object({ kind: z.literal("volume"), pool: z.string(), volume: z.string() }),
  z.object({ kind: z.literal("empty") }),
]);
export type DiskBacking = RecordOf<typeof diskBackingSchema>;

const disk = z.object({
  target: z.string().describe("Name of the disk in the guest, such as vda."),
  device: z.string(),
  backing: diskBackingSchema,
  backingChain: z
    .array(diskBackingSchema)
    .optional()
    .describe("Backing images, nearest first. Absent: none, or unknown."),
  format: z.string(),
  isReadOnly: z.boolean(),
  isShareable: z
    .boolean()
    .optional()
    .describe("Several VMs may write to the disk at the same time (libvirt's `<shareable/>`). Absent: no."),
  isEncrypted: z.boolean().optional().describe("The image or one of its backing images is encrypted. Absent: no."),
});
export interface VmDisk extends RecordOf<typeof disk> {}

const bytes = z.number().nullable().describe("Size in bytes. null: not reported, for example for a stopped VM.");
const sizedDisk = disk.extend({ capacityBytes: bytes, allocatedBytes: bytes });
export interface SizedDisk extends RecordOf<typeof sizedDisk> {}

const nic = z.object({
  mac: z.string(),
  port: z.string().optional(),
  bridge: z.string().optional(),
  network: z.string().optional(),
  portGroup: z.string().optional().describe("Port group of the libvirt network. It sets VLANs and limits."),
  device: z.string().optional(),
  isOpenVSwitch: z.boolean().optional(),
  hasFailover: z
    .boolean()
    .optional()
    .describe(
      "A passed-through card that QEMU unplugs before a migration, while a second NIC takes over (`<teaming>`).",
    ),
  isIsolated: z.boolean().optional().describe("The NIC reaches no other isolated port of its bridge."),
  isLinkDown: z.boolean().optional().describe("The link of the NIC is set to down, so the NIC carries no traffic."),
  vlans: z.array(z.number()).describe("VLANs of the NIC. Empty: untagged."),
  inheritsVlans: z
    .boolean()
    .optional()
    .describe("The VLANs come from the libvirt network, so each host chooses them again."),
  isTrunk: z.boolean(),
  mtu: z.number().optional(),
  kind: z.string(),
});
export interface VmNic extends RecordOf<typeof nic> {}

/** `vnc`: the screen. `serial`: the first serial port, as text. */
export const consoleKindSchema = z.enum(["vnc", "serial"]);
export type ConsoleKind = z.output<typeof consoleKindSchema>;

export const vmDetailsSchema = record("VmDetails", {
  id: vmIdText,
  name: z.string(),
  host: hostNameText,
  guestSystem: z
    .string()
    .nullable()
    .describe("Operating system, as reported by the guest agent or named in the VM's definition. null: unknown."),
  arch: z.string(),
  machine: z.string(),
  firmware: z.enum(["BIOS", "UEFI"]),
  cpuModel: z.string().nullable(),
  disks: z.array(sizedDisk),
  nics: z.array(nic),
  addresses: z
    .array(z.string())
    .describe("IP addresses known to the guest agent, the DHCP server or the host's ARP table."),
  isAutostarted: z
    .boolean()
    .nullable()
    .describe("The VM starts with its host. null: the VM has no stored definition, or the host did not report it."),
  consoles: z.array(consoleKindSchema),
  snapshotCount: z.number(),
  freeMemory: freeMemorySchema.optional(),
});
export interface VmDetails extends RecordOf<typeof vmDetailsSchema> {}

const startWarnings = z
  .array(z.string())
  .optional()
  .describe("Consequences of the start, such as too little memory for a failover.");

export const startPlanSchema = record("StartPlan", {
  vm: vmIdText,
  name: z.string(),
  host: hostNameText,
  definitionFrom: hostNameText
    .nullable()
    .describe("Host from which the VM's definition is copied. null: `host` has the definition."),
  why: z.string(),
  others: z.array(z.object({ host: hostNameText, why: z.string() })),
  warnings: startWarnings,
});
export interface StartPlan extends RecordOf<typeof startPlanSchema> {}

export const vmPowerActionSchema = z.enum(["start", "shutdown", "reboot", "reset", "suspend", "resume", "power-off"]);
export type VmPowerAction = z.output<typeof vmPowerActionSchema>;

export const vmPowerResultSchema = record("VmPowerResult", {
  vm: vmIdText,
  name: z.string(),
  host: hostNameText,
  action: vmPowerActionSchema,
  power: powerStateSchema.describe(
    "State immediately after the action. A guest that was asked to shut down is still running then.",
  ),
  why: z.string().optional().describe("For `start`: the reason for the choice of the host."),
  warnings: startWarnings,
});
export interface VmPowerResult extends RecordOf<typeof vmPowerResultSchema> {}

export const keptDefinitionEntrySchema = record("KeptDefinitionEntry", {
  vm: vmIdText,
  name: z.string(),
  host: hostNameText.describe("Host of the VM when the definition was read."),
  readAt: timestamp,
});
export interface KeptDefinitionEntry extends RecordOf<typeof keptDefinitionEntrySchema> {}

const uefiVariables = z.object({ path: z.string().describe("Path of the file on the host."), base64: z.string() });
export interface UefiVariables extends RecordOf<typeof uefiVariables> {}

export const keptDefinitionSchema = record("KeptDefinition", {
  ...keptDefinitionEntrySchema.shape,
  xml: z
    .string()
    .describe("Output of `virsh dumpxml --inactive` without passwords. `virsh define` accepts this definition."),
  isAutostarted: z.boolean(),
  uefiVariables: uefiVariables
    .nullable()
    .describe(
      "UEFI variables of the VM. null: the VM has none, or they could not be read. `lacks` then contains the reason.",
    ),
  lacks: z.array(z.string()).describe("Parts of the VM that exist only on its host."),
  replaced: z
    .array(z.object({ host: hostNameText, at: timestamp, xml: z.string() }))
    .optional()
    .describe(
      "Definitions on other hosts that were replaced when the VM was started there, newest first. Absent: none.",
    ),
});
/** The last definition of a VM that its host reported. If the host fails, another host starts the VM from it. */
export interface KeptDefinition extends RecordOf<typeof keptDefinitionSchema> {}
