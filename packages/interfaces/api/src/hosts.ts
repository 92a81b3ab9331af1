import { z } from "zod";
import { hostEntrySchema } from "@trunkline/model/records";
import { limits } from "./limits.ts";
import { ipAddress, networkName, newHostName, plainText, storagePlace } from "./names.ts";

export const quarantineBody = z.strictObject({
  reason: plainText(limits.reasonChars).nullable().describe("Reason for the quarantine. null: ends the quarantine."),
});

export const hostListSchema = z.object({ items: z.array(hostEntrySchema) });

const text = plainText(limits.uriChars);
const memoryMiBMax = 1_073_741_824;
const cpuThreadsMax = 65_536;
const budget = z.int().min(0).max(1_000);

export const newHostSchema = z.strictObject({
  name: newHostName.optional().describe("Name of the host in Trunkline. Default: its hostname."),
  uri: text
    .regex(/^qemu(\+(unix|tcp|tls|ssh))?:\/\//, "a libvirt URI such as qemu+ssh://root@host/system")
    .describe("Address of libvirt for the controller."),
  peerUri: text.optional().describe("Address of libvirt for other hosts. Required only for peer-to-peer migrations."),
  memoryMiB: z
    .int()
    .min(1)
    .max(memoryMiBMax)
    .optional()
    .describe("Memory for all VMs together. Default: the memory that libvirt reports."),
  cpuThreads: z.int().min(1).max(cpuThreadsMax).optional().describe("Processor threads for all VMs together."),
  migration: z
    .strictObject({
      address: ipAddress,
      vlan: z.int().min(1).max(4094).optional(),
      port: text.optional(),
      rateBps: z.int().min(1).max(limits.rateBpsMax).optional(),
    })
    .optional()
    .describe("The host's interface in the migration network."),
  virtualSwitch: z
    .strictObject({
      bridge: text,
      ovsdb: text,
      control: text.optional(),
      openflow: text.optional(),
    })
    .optional(),
  shell: z
    .array(text)
    .min(1)
    .max(limits.commandWords)
    .optional()
    .describe(
      "Command prefix that runs a command on the host. The controller runs this prefix, so the role admin is required.",
    ),
  moveBudget: z
    .strictObject({ in: budget.optional(), out: budget.optional() })
    .optional()
    .describe("Maximum number of parallel migrations to and from the host."),
});

export const migrationAddressBody = z.strictObject({ address: text.describe("An IP address that the host has.") });

const hostSetting = (max: number, what: string) =>
  z.int().min(0).max(max).optional().describe(`${what} 0: as the cluster. Absent: unchanged.`);

export const migrationSettingsBody = z.strictObject({
  connections: hostSetting(
    limits.connectionsMax,
    "TCP connections for each migration. With several, a failed migration can crash the VM before QEMU 11.0.",
  ),
  maxDowntimeMs: hostSetting(limits.downtimeMsMax, "Longest pause of a guest."),
  concurrent: hostSetting(64, "Concurrent migrations from the host, and to it."),
  peerUri: text
    .or(z.literal(""))
    .optional()
    .describe("Address of libvirt for other hosts. Empty: none. Absent: unchanged."),
  memoryMiB: z
    .int()
    .min(0)
    .max(memoryMiBMax)
    .optional()
    .describe("Memory for all VMs together. 0: all. Absent: unchanged."),
  cpuThreads: z
    .int()
    .min(0)
    .max(cpuThreadsMax)
    .optional()
    .describe("Processor threads for all VMs together. 0: all. Absent: unchanged."),
});

const nameChanges = (name: z.ZodString) =>
  z
    .array(
      z.strictObject({
        common: name.describe("The name on the other hosts."),
        own: name.nullable().describe("The name on this host. null: forgets it."),
      }),
    )
    .max(limits.renames)
    .default([]);

export const hostNamesBody = z.strictObject({
  networks: nameChanges(networkName).describe("Bridges, libvirt networks or `NETWORK/PORTGROUP`."),
  storage: nameChanges(storagePlace).describe("Folders. The name of a storage pool stands for its folder."),
});
