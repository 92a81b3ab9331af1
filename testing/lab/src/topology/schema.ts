/**
 * Schemas for the parts of a topology. Each part is validated separately, so that all errors are found at once.
 * check.ts validates references between the parts.
 */
import { z } from "zod";
import { INTERFACE_NAME_BYTES, VLAN_ID_MAX } from "../limits.ts";
import {
  address,
  bgpSchema,
  filtersSchema,
  interconnectSchema,
  interfaceSchema,
  lispSchema,
  nodeName,
  routeSchema,
  subnet,
  subnet6,
  hyphenatedName,
} from "./routing-schema.ts";
import type { GatewaySpec, HostRoutesSpec, RouterSpec } from "./routing-schema.ts";

const interfaceName = z
  .string()
  .regex(/^[a-z][a-z0-9-]*$/, "must be lower-case letters, digits and hyphens")
  .max(INTERFACE_NAME_BYTES, `must have at most ${INTERFACE_NAME_BYTES} characters, the kernel's limit`);
const site = z.string().optional();
export const DEFAULT_SEGMENT = "tenant";

export const siteSchema = hyphenatedName;

export const vlanSchema = z.strictObject({ id: z.int().min(1).max(VLAN_ID_MAX), subnet, subnet6: subnet6.optional() });

const release = z.string().regex(/^[a-z]{3,20}$/, "must be the name of a Debian release, such as trixie");

const network = z
  .enum(["open-vswitch", "linux-bridges"], "must be open-vswitch or linux-bridges")
  .default("open-vswitch");

export const hostSchema = (hasSan: boolean) =>
  z.strictObject({
    name: nodeName,
    site,
    network,
    /** VLANs by bridge name. VLANs without a bridge end at the port itself. */
    bridges: z.record(interfaceName, z.string()).default({}),
    ssh: z.boolean().default(false),
    /** The default is the machine's own system. */
    release: release.optional(),
    /** Release that the host's simulated package manager installs. The host has it after a reboot. */
    upgrade: release.optional(),
    /** Debian 13 with the programs and defaults of this distribution. It replaces `release` and `upgrade`. */
    like: z.enum(["rhel", "ubuntu"]).optional(),
    memoryMiB: z.int().min(64),
    /**
     * Processor threads of the host in the inventory. Without this value, each host would report all processors of the
     * machine.
     */
    cpuThreads: z.int().min(1).optional(),
    addresses: z.strictObject({
      management: address,
      migration: address,
      storage: hasSan ? address : address.optional(),
    }),
    moveBudget: z.strictObject({ in: z.int().min(1).optional(), out: z.int().min(1).optional() }).optional(),
    bmc: z.boolean().default(false),
  });

export const switchSchema = z.strictObject({
  name: nodeName,
  site,
  /**
   * Leaf switches ("evpn", "lisp") have Linux bridges, are the gateways of their segments, and have routed ports for
   * `interfaces`. EVPN connects the bridges of all leaves. With LISP, packets are routed to the site of the VM.
   */
  network: z
    .enum(["open-vswitch", "linux-bridges", "evpn", "lisp"], "must be open-vswitch, linux-bridges, evpn or lisp")
    .default("open-vswitch"),
  bgp: bgpSchema.optional(),
  lisp: lispSchema.optional(),
  mlag: hyphenatedName.optional(),
  interfaces: z.array(interfaceSchema).default([]),
  routes: z.array(routeSchema).default([]),
});

export const isLeafSwitch = ({ network }: Pick<SwitchSpec, "network">): boolean =>
  network === "evpn" || network === "lisp";

export const sanSchema = z.strictObject({ name: nodeName, address });

export const clientSchema = z.strictObject({
  name: nodeName,
  address,
  segment: z.string().default(DEFAULT_SEGMENT),
  gateway: z.string().optional(),
  /** Interfaces in further VLANs. The client's links must then name their VLAN, like those of a router. */
  interfaces: z.array(interfaceSchema).default([]),
  /** An administrator machine with SSH keys for all hosts that allow logins. */
  ssh: z.boolean().default(false),
});

/** True for clients in several VLANs. Such a client does not forward frames between them. */
export const isInSeveral = ({ interfaces }: { readonly interfaces: readonly unknown[] }): boolean =>
  interfaces.length > 0;

const endSchema = z.strictObject({
  device: z.string(),
  port: interfaceName,
  trunk: z.array(z.string()).min(1).optional(),
  access: z.string().optional(),
});
export const linkSchema = z.strictObject({
  a: endSchema,
  b: endSchema,
  kind: z.enum(["wire", "peer-link", "dci"], "must be wire, peer-link or dci").default("wire"),
  dci: interconnectSchema.optional(),
  filters: filtersSchema.optional(),
  capacityBps: z.number().min(1_000_000, "must be at least 1 Mbit/s, in bits per second").optional(),
  /** Delay per direction. */
  latencyMs: z.number().min(0.1, "must be 0.1 to 500").max(500, "must be 0.1 to 500").optional(),
  moveBudget: z
    .strictObject({ moves: z.int().min(1).optional(), rateBps: z.number().positive().optional() })
    .optional(),
});

export const vmSchema = z.strictObject({
  name: hyphenatedName,
  host: z.string(),
  memoryMiB: z.int().min(96, "must be at least 96, or the guest's kernel does not boot"),
  vcpus: z.int().min(1).max(8).default(1),
  address,
  ipv6Only: z.boolean().default(false),
  segment: z.string().default(DEFAULT_SEGMENT),
  gateway: z.string().optional(),
  mac: z.string().regex(/^52:54:00(:[0-9a-f]{2}){3}$/, "must be a lower-case MAC address that begins with 52:54:00"),
  diskMiB: z.int().min(1).max(65_536).default(256),
  disk: z.enum(["san", "local", "shared"]).default("san"),
  autostart: z.boolean().default(false),
  agent: z.boolean().default(false),
  shell: z.boolean().default(false),
  patrol: z
    .strictObject({
      bufferMiB: z.int().min(0).default(32),
      rateMiBps: z.int().min(0).default(8),
    })
    .default({ bufferMiB: 32, rateMiBps: 8 }),
  recordsPerSecond: z.int().min(0).max(1000).default(20),
});

export const VLAN_ROLES = ["management", "migration", "storage"] as const;

export type VlanSpec = z.output<typeof vlanSchema>;
export type HostSpec = z.output<ReturnType<typeof hostSchema>>;
export type SwitchSpec = z.output<typeof switchSchema>;
export type SanSpec = z.output<typeof sanSchema>;
export type ClientSpec = z.output<typeof clientSchema>;
export type LinkSpec = z.output<typeof linkSchema>;
export type LinkEndSpec = LinkSpec["a"];
export type VmSpec = z.output<typeof vmSchema>;

export type Topology = {
  readonly name: string;
  readonly sites: readonly string[];
  readonly vlans: Readonly<Record<string, VlanSpec>>;
  readonly hosts: readonly HostSpec[];
  readonly switches: readonly SwitchSpec[];
  readonly routers: readonly RouterSpec[];
  /** Undefined if all VMs have disks in the hosts' shared folder. */
  readonly san: SanSpec | undefined;
  readonly clients: readonly ClientSpec[];
  readonly links: readonly LinkSpec[];
  readonly gateways: readonly GatewaySpec[];
  readonly hostRoutes: readonly HostRoutesSpec[];
  readonly vms: readonly VmSpec[];
};
