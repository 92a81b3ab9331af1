/** Schema of a device and its ports. fabric.ts documents the fields. */
import { z } from "zod";
import { entry, list, oneOrMany, orUnknown, table } from "./entry.ts";
import { notA } from "./issue-text.ts";
import {
  address,
  addressWithPrefix,
  flag,
  mac,
  name,
  oneOf,
  portName,
  rate,
  subnet,
  text,
  tri,
  whole,
} from "./scalars.ts";
import { networkVlanItem, vlanItem, vlanItems } from "./vlan-list.ts";

/** Valid MTU: from the minimum of IPv4 (RFC 791) to the maximum of its 16-bit length field. */
export const mtu = whole("MTU in bytes", 68, 65_535);

const trunk = z.union([z.literal("all"), vlanItems], {
  error: ({ input }) => notA(input, "list of VLANs", "Write all, or a list such as [10, 100-199, web]."),
});

const port = entry("port", {
  name: portName,
  trunk: trunk.optional(),
  native: vlanItem.optional(),
  nativeTagged: flag.optional(),
  access: vlanItem.optional(),
  unread: text.optional(),
  mtu: orUnknown("MTU in bytes", mtu).optional(),
  enabled: flag.optional(),
  lag: name.optional(),
  lagInterface: portName.optional(),
  bridge: text.optional(),
  routed: flag.optional(),
  cable: oneOf("state of a cable", ["unknown"]).optional(),
  hints: entry("set of hints", {
    description: text.optional(),
    lagDescription: text.optional(),
    neighbour: entry("neighbour", {
      device: text,
      port: text.optional(),
      source: oneOf("source of a neighbour", ["cdp", "lldp", "csv"]),
    }).optional(),
    macs: list("MAC addresses", mac).optional(),
  }).optional(),
  knowledge: oneOf("source of a setting", ["config", "observed", "assumed"]).optional(),
});

/**
 * Priority of a bridge: 16 bits (IEEE 802.1D-2004, 9.2.5). Switches with a tree per VLAN accept only multiples of 4096.
 */
const bridgePriority = whole("bridge priority", 0, 65_535);

const treeMode = oneOf("mode of spanning tree", ["off", "rstp", "rpvst", "mst"]);

const wholeTree = entry("spanning tree", {
  mode: treeMode,
  priority: bridgePriority.optional(),
  priorityByVlan: table("priorities by VLAN", bridgePriority).optional(),
  instances: list(
    "MST instances",
    entry("MST instance", {
      // An MST instance ID has 12 bits. 0 is the common tree, 4095 is reserved (IEEE 802.1Q-2018, 13.8).
      id: whole("MST instance", 0, 4094),
      vlans: vlanItems,
      priority: bridgePriority.optional(),
    }),
  ).optional(),
  mac: mac.optional(),
  costMethod: oneOf("method of path costs", ["short", "long"]).optional(),
});

const spanningTree = z.union([treeMode.transform((mode): z.output<typeof wholeTree> => ({ mode })), wholeTree], {
  error: ({ input }) =>
    notA(input, "spanning tree", "Write off, rstp, rpvst or mst, or a mapping such as { mode: rstp, priority: 4096 }."),
});

export const trafficClass = oneOf("traffic class", ["migration", "vm", "storage", "management"]);

/** Values of a port group's policy are compared as text. */
const policyValue = z.union([text, z.boolean(), z.number()]).transform(String);

export const device = entry("device", {
  name,
  kind: oneOf("kind of device", ["host", "switch", "router", "firewall", "load-balancer", "external"]),
  site: name.optional(),
  platform: oneOf("platform", [
    "open-vswitch",
    "linux-bridge",
    "ios",
    "nx-os",
    "eos",
    "junos",
    "aos-cx",
    "cumulus",
    "nvue",
    "proxmox",
    "esxi",
  ]).optional(),
  bridge: text.optional(),
  ovsdb: text.optional(),
  complete: flag.optional(),
  unread: text.optional(),
  vlans: vlanItems.optional(),
  mlag: name.optional(),
  spanningTree: spanningTree.optional(),
  ports: list("ports", port).optional(),
  interfaces: list(
    "interfaces",
    entry("interface", {
      segment: name,
      address: addressWithPrefix,
      mac: mac.optional(),
      network: name.optional(),
      mtu: mtu.optional(),
    }),
  ).optional(),
  routes: list(
    "routes",
    entry("route", { prefix: subnet, via: address, metric: whole("metric", 0, 4_294_967_295).optional() }),
  ).optional(),
  discards: list("discard routes", entry("discard route", { prefix: subnet, vrf: name.optional() })).optional(),
  vtep: entry("tunnel endpoint", {
    address,
    irb: oneOf("routing mode between segments", ["asymmetric", "symmetric"]).optional(),
    vlans: vlanItems.optional(),
    islands: list("islands", entry("island", { name, vlans: vlanItems })).optional(),
  }).optional(),
  migration: entry("migration interface", { segment: name, address }).optional(),
  networks: list(
    "networks",
    entry("network", {
      name,
      vlan: networkVlanItem,
      bridge: text.optional(),
      uplinks: entry("choice of uplinks", {
        active: oneOrMany("ports", portName),
        standby: oneOrMany("ports", portName).optional(),
      }).optional(),
      policy: table("settings", policyValue).optional(),
    }),
  ).optional(),
  announces: tri.optional(),
  shaping: list(
    "traffic classes",
    entry("traffic class", {
      class: trafficClass,
      reservation: rate.optional(),
      shares: z
        .number({ error: ({ input }) => notA(input, "weight", "Use a number above 0.") })
        .positive({ error: ({ input }) => notA(input, "weight", "Use a number above 0.") })
        .optional(),
      limit: rate.optional(),
    }),
  ).optional(),
});

export type DevicePart = z.output<typeof device>;
export type PortPart = z.output<typeof port>;
