/**
 * Facts that were read from a host, each with its source or the reason why it is unknown. Nothing here was declared
 * by a person.
 */
import { z } from "zod";
import { hostNameText, record, timestamp } from "./record.ts";
import type { RecordOf } from "./record.ts";

export type Found<T> =
  | { readonly known: true; readonly value: T; readonly how: string }
  | { readonly known: false; readonly why: string };

const found = <S extends z.ZodType>(value: S) =>
  z.discriminatedUnion("known", [
    z.object({ known: z.literal(true), value, how: z.string().describe("Source of the value.") }),
    z.object({ known: z.literal(false), why: z.string() }),
  ]);

const texts = z.array(z.string());

const hostAddress = z.object({ address: z.string(), prefixLength: z.number() });
export interface HostAddress extends RecordOf<typeof hostAddress> {}

const device = z.object({
  name: z.string(),
  kind: z
    .string()
    .optional()
    .describe("`bridge`, `vlan`, `bond`, `veth`, `openvswitch` and others. Absent: a physical network card."),
  mtu: z.number(),
  isUp: z.boolean().describe("The device has a carrier, or its kind has no carrier."),
  mac: z.string().optional(),
  master: z.string().optional(),
  lower: z.string().optional(),
  vlan: z.number().optional(),
  speedBps: z
    .number()
    .optional()
    .describe("Negotiated speed. For a bond or bridge: speed of the fastest card, because a connection uses one card."),
  addresses: z.array(hostAddress),
});
export interface NetworkDevice extends RecordOf<typeof device> {}

const bridgePort = z.object({
  name: z.string(),
  untagged: z.number().optional().describe("VLAN of untagged frames, if the bridge is VLAN-aware."),
  tagged: z.array(z.number()).optional().describe("VLANs of tagged frames, if the bridge is VLAN-aware."),
});
export interface BridgePort extends RecordOf<typeof bridgePort> {}

const bridge = z.object({
  name: z.string(),
  kind: z.enum(["linux", "openvswitch"]),
  mtu: z.number(),
  isVlanAware: z.boolean(),
  ports: z.array(bridgePort),
  uplinks: texts,
});
export interface NetworkBridge extends RecordOf<typeof bridge> {}

const network = z.object({
  devices: z.array(device),
  bridges: z.array(bridge),
  defaultDevice: z.string().optional(),
});
export interface HostNetwork extends RecordOf<typeof network> {}

const switchPorts = z.object({ bridge: z.string(), ports: texts });
export interface SwitchPorts extends RecordOf<typeof switchPorts> {}

const neighbour = z.object({ port: z.string(), device: z.string(), devicePort: z.string() });
export interface HostNeighbour extends RecordOf<typeof neighbour> {}

const sharedMount = z.object({ folder: z.string(), source: z.string(), type: z.string() });
export interface SharedMount extends RecordOf<typeof sharedMount> {}

const guestSupport = z.object({ firmware: texts, tpm: texts, consoles: texts });
export interface GuestSupport extends RecordOf<typeof guestSupport> {}

const managementController = z.object({ kind: z.literal("ipmi"), address: z.string() });
export interface ManagementController extends RecordOf<typeof managementController> {}

export const hostProfileSchema = record("HostProfile", {
  name: hostNameText,
  foundAt: timestamp,
  user: found(z.string()),
  network: found(network),
  openVSwitch: found(z.array(switchPorts)),
  neighbours: found(z.array(neighbour)),
  sharedStorage: found(z.array(sharedMount)),
  guests: found(guestSupport),
  power: found(managementController),
});
export interface HostProfile extends RecordOf<typeof hostProfileSchema> {}

export const hostSystemSchema = record("HostSystem", {
  cpuModel: z.string().nullable().describe("Vendor and model, as libvirt names them. null: unknown."),
  bootedAt: timestamp.nullable().describe("Start of the operating system. null: unknown."),
  cockpitPort: z.number().nullable().describe("Port of Cockpit. null: no Cockpit with pages for VMs was found."),
});
export interface HostSystem extends RecordOf<typeof hostSystemSchema> {}
