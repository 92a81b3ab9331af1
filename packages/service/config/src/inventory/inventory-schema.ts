import { z } from "zod";
import { ipAddress, networkName } from "@trunkline/api";
import { vmManagers } from "@trunkline/migration";
import { packageManagers } from "@trunkline/model";
import { fixedShareBps, rateStepBps } from "@trunkline/scheduler";
import { hostDestination } from "./host-destination.ts";
import { powerSchema, servesSchema } from "./power-schema.ts";

const nameText = z.string().min(1).max(64);
const name = nameText.regex(/^[\w.-]+$/, "letters, digits, dot, dash and underscore");
/** Also allows IP addresses, because a host without a name is named by its address. */
const nameOfHost = nameText.regex(/^(?:[\w.-]+|[\dA-Fa-f:.]+)$/, "letters, digits, dot, dash and underscore");
const portRef = z.strictObject({ device: nameOfHost, port: z.string().min(1) });
const vlan = z.int().min(1).max(4094);
const command = z.array(z.string()).min(1);
const switchAccess = {
  bridge: z.string().min(1),
  ovsdb: z.string().min(1),
  control: z.string().min(1).optional(),
  openflow: z.string().min(1).optional(),
};

/** Number of parallel migrations. The minimum is 1, because migrations would wait forever with 0. */
const moves = z.int().min(1).max(1000);

const migrationInterface = {
  address: ipAddress,
  vlan: vlan.optional(),
  port: z.string().optional(),
  rateBps: z.number().positive().optional(),
};

const folder = z
  .string()
  .regex(/^(?:\/(?!\.\.?(?:\/|$))[^/]+)+$/, "an absolute folder such as /srv/vms, without a slash at its end");

/** Each own name must lead back to one common name. */
const ownNames = (text: z.ZodString) =>
  z
    .record(text, text)
    .refine(
      (names) => new Set(Object.values(names)).size === Object.keys(names).length,
      "two common names have the same name on this host",
    )
    .optional();

export const hostSchema = z.strictObject({
  name: nameOfHost,
  uri: z
    .string()
    .refine(leadsToLibvirt, "a libvirt URI such as qemu+ssh://root@host/system")
    .describe("Libvirt URI, or an address for ssh. Default: connect to the name of the host by ssh.")
    .optional(),
  peerUri: z.string().optional(),
  memoryMiB: z.int().positive().optional(),
  cpuThreads: z.int().positive().optional(),
  cpuSpeed: z.number().min(0.1).max(10).optional(),
  domain: z.string().min(1).max(63).optional(),
  names: z
    .strictObject({ networks: ownNames(networkName), storage: ownNames(folder) })
    .describe("The host's own names for networks and folders, by the names that the other hosts use.")
    .optional(),
  migration: z
    .strictObject({
      ...migrationInterface,
      address: ipAddress.optional(),
      also: z.array(z.strictObject(migrationInterface)).max(7).optional(),
      connections: z.int().min(1).max(32).optional(),
      maxDowntimeMs: z.int().min(1).max(600_000).optional(),
      queue: z.boolean().optional(),
      postCopy: z.enum(["never", "asked", "allowed"]).optional(),
      tls: z.enum(["off", "opportunistic", "required", "certificates"]).optional(),
      certificateName: z.string().min(1).optional(),
    })
    .refine(({ address, also }) => address !== undefined || also === undefined, {
      error: "also lists further networks, so it needs the address in the first one",
      path: ["also"],
    })
    .optional(),
  virtualSwitch: z.strictObject(switchAccess).optional(),
  shell: command.optional(),
  moveBudget: z.strictObject({ in: moves.optional(), out: moves.optional() }).optional(),
  power: powerSchema.optional(),
  serves: servesSchema.optional(),
  software: z
    .union([z.enum([...packageManagers, "none"]), z.strictObject({ run: command })], {
      error: `expected ${packageManagers.join(", ")}, none, or { run: [COMMAND] }`,
    })
    .describe(
      "Package manager for host updates. Default: that of the distribution. `none`: no updates. `run`: a command that updates an image-based system.",
    )
    .optional(),
});

const linkSchema = z.strictObject({
  a: portRef,
  b: portRef,
  capacityBps: z.number().positive().optional(),
  moveBudget: z
    .strictObject({ moves: moves.optional(), rateBps: z.number().positive().optional() })
    .refine(
      (budget) => (fixedShareBps(budget) ?? rateStepBps) >= rateStepBps,
      `the bandwidth for each migration must be at least 1 MiB/s (${rateStepBps} bit/s), the minimum of libvirt`,
    )
    .optional(),
});

const parts = {
  switches: z.array(z.strictObject({ name, ...switchAccess })).default([]),
  links: z.array(linkSchema).default([]),
  probes: z
    .array(z.strictObject({ name, shell: command, attachedTo: portRef.optional(), vlan: vlan.optional() }))
    .default([]),
  services: z
    .array(
      z.strictObject({
        vm: name,
        address: ipAddress,
        echoPort: z.int().min(1).max(65535),
        statusPort: z.int().min(1).max(65535).optional(),
      }),
    )
    .default([]),
  fabric: z.string().min(1).optional(),
  manageVmsOf: z
    .array(z.enum(vmManagers))
    .optional()
    .describe("Other management systems whose VMs Trunkline may restart, balance and migrate for power saving."),
  evpn: z
    .array(
      z.strictObject({
        name,
        shell: command,
        platform: z.enum(["eos", "nx-os", "junos"], "must be eos, nx-os or junos; leave it out for FRR").optional(),
        vtySocket: z.string().min(1).optional(),
      }),
    )
    .optional(),
};

const listOfHosts = "a list of hosts, such as [kvm1, root@kvm2]";

export const inventorySchema = z.strictObject({
  hosts: z.array(hostSchema, listOfHosts).min(1, listOfHosts),
  ...parts,
});

/** The hosts of Proxmox VE and vSphere come from their manager, so the inventory may describe only their network. */
export const networkInventorySchema = z.strictObject({ hosts: z.array(hostSchema).default([]), ...parts });

const destination = z.string().min(1).describe("Address for ssh, such as kvm1 or root@kvm2.");

/** Schema of the file, in which hosts can also be ssh destinations. */
export const writtenInventory = z.strictObject({
  hosts: z
    .array(z.union([destination, hostSchema]))
    .min(1)
    .optional()
    .describe("May be omitted if `links` or `fabric` describe the network of a manager's cluster."),
  ...parts,
});

/**
 * Returns the schema for editors, stored in docs/inventory.schema.json. References between parts are checked only by
 * Trunkline.
 */
export function inventoryJsonSchema(): string {
  const { $schema, ...rest } = z.toJSONSchema(writtenInventory, { io: "input" });
  return `${JSON.stringify({ $schema, title: "Inventory of Trunkline", ...rest }, null, 2)}\n`;
}

/** True for a libvirt URI or an ssh destination. Only Trunkline checks this, because JSON Schema has no rule for it. */
function leadsToLibvirt(text: string): boolean {
  if (/^qemu(\+(unix|tcp|tls|ssh))?:\/\//.test(text)) return true;
  try {
    return hostDestination(text) !== undefined;
  } catch {
    return false;
  }
}
