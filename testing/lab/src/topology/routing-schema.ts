/**
 * Schemas for routed interfaces, gateways, filters and sites. Names are the same as in packages/core/fabric. Load balancers
 * are missing, because a lab cannot build them.
 */
import { z } from "zod";
import { VLAN_ID_MAX } from "../limits.ts";

/** No hyphens: namespaces are called tl-LAB-NODE, and their names must be unambiguous. */
export const nodeName = z
  .string()
  .regex(/^[a-z][a-z0-9]{0,11}$/, "must be 1 to 12 lower-case letters or digits, a letter first");
export const hyphenatedName = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,30}$/, "must be 1 to 31 lower-case letters, digits or hyphens");
export const address = z.ipv4("must be an IPv4 address");
export const subnet = z.cidrv4("must be an IPv4 subnet such as 10.77.5.0/24");

/** Must end in ::, because addresses are this prefix with a number (ipv6.ts). */
export const subnet6 = z
  .cidrv6("must be an IPv6 subnet such as fd00:10:77:5::/64")
  .regex(/::\/64$/, "must end in ::/64, as in fd00:10:77:5::/64");

export const interfaceSchema = z.strictObject({ segment: z.string(), address });
export const routeSchema = z.strictObject({ prefix: subnet, via: address, metric: z.int().min(0).optional() });

/** Largest AS number of four bytes. Private numbers start at 64512 (RFC 6996). */
const AS_MAX = 4_294_967_294;
/** Participation in an EVPN fabric. `loopback` is the tunnel endpoint and router ID. */
export const bgpSchema = z.strictObject({ as: z.int().min(1).max(AS_MAX), loopback: address });

/** Participation in LISP. `locator` is one of the device's own addresses. Exactly one device is the map-server. */
export const lispSchema = z.strictObject({ locator: address, mapServer: z.boolean().default(false) });

export const routerSchema = z.strictObject({
  name: nodeName,
  site: z.string().optional(),
  bgp: bgpSchema.optional(),
  lisp: lispSchema.optional(),
  interfaces: z.array(interfaceSchema).min(1),
  routes: z.array(routeSchema).default([]),
});

const yesOrNo = z.enum(["yes", "no"], 'must be "yes" or "no"');
export const filtersSchema = z.strictObject({
  hello: yesOrNo.optional(),
  virtualMac: yesOrNo.optional(),
  gatewayArp: yesOrNo.optional(),
  gateways: z.array(z.string()).min(1).optional(),
});

/** VNIs have 24 bits (RFC 7348, 5). */
const VNI_MAX = 0xff_ffff;
/** Values below 1550 are too small for full-size VM frames. They are allowed to demonstrate this fault. */
const UNDERLAY_MTU_MIN = 1280;
export const interconnectSchema = z.strictObject({
  vni: z
    .int()
    .min(1)
    .max(VNI_MAX)
    .default(VLAN_ID_MAX + 2),
  underlayMtu: z.int().min(UNDERLAY_MTU_MIN).max(9000).default(1600),
});

const memberSchema = z.strictObject({
  device: z.string(),
  priority: z.int().min(1).max(254).optional(),
  preempts: z.boolean().optional(),
  weight: z.int().min(1).max(254).optional(),
});
const gatewayCommon = { name: hyphenatedName, segment: z.string(), address, intendedActive: z.string().optional() };
const members = z.array(memberSchema).min(1);
const groupUpTo = (max: number) => z.int().min(1, `must be 1 to ${max}`).max(max, `must be 1 to ${max}`);
const password = z
  .string()
  .regex(/^[!-~]{1,8}$/, "must be 1 to 8 printable characters without spaces")
  .optional();

/** Hello and hold times of the gateway protocols. The defaults are those of Cisco routers. */
const helloTimes = {
  helloMs: z.int().min(50).max(255_000).default(3000),
  holdMs: z.int().min(100).max(255_000).default(10_000),
};

export const gatewaySchema = z.discriminatedUnion(
  "kind",
  [
    // VRRP version 3 sends times in hundredths of a second, with twelve bits (RFC 9568, 5.2.7).
    z.strictObject({
      kind: z.literal("vrrp"),
      ...gatewayCommon,
      members,
      group: groupUpTo(255),
      helloMs: z.int().min(10).max(40_950).multipleOf(10).default(1000),
    }),
    z.strictObject({
      kind: z.literal("hsrp"),
      ...gatewayCommon,
      members,
      version: z.union([z.literal(1), z.literal(2)], "must be 1 or 2").default(1),
      group: groupUpTo(4095),
      ...helloTimes,
      password,
      authentication: z.enum(["text", "md5"], "must be text or md5").default("text"),
    }),
    z.strictObject({
      kind: z.literal("glbp"),
      ...gatewayCommon,
      members,
      group: groupUpTo(1023),
      ...helloTimes,
      balancing: z
        .enum(["round-robin", "host-dependent", "weighted"], "must be round-robin, host-dependent or weighted")
        .default("round-robin"),
      forwarderDelayMs: z.int().min(0).max(3_600_000).default(30_000),
      redirectMs: z.int().min(1000).max(3_600_000).multipleOf(1000).default(600_000),
      timeoutMs: z.int().min(2000).max(64_800_000).multipleOf(1000).default(14_400_000),
    }),
    z.strictObject({
      kind: z.enum(["mlag", "anycast"]),
      ...gatewayCommon,
      members,
      mac: z.string().regex(/^[0-9a-f][02468ace](:[0-9a-f]{2}){5}$/, "must be a lower-case unicast MAC address"),
    }),
    z.strictObject({ kind: z.literal("static"), ...gatewayCommon, members: members.max(1) }),
  ],
  "kind must be vrrp, hsrp, glbp, mlag, anycast or static",
);

export const hostRoutesSchema = z.strictObject({
  segment: z.string(),
  mode: z.enum(
    ["prefix", "route-injection", "vmto", "lisp-across"],
    "must be prefix, route-injection, vmto or lisp-across",
  ),
  ingress: z.array(z.strictObject({ site: z.string(), metric: z.int().min(0).optional() })).min(1),
});

export type InterfaceSpec = z.output<typeof interfaceSchema>;
export type RouteSpec = z.output<typeof routeSchema>;
export type RouterSpec = z.output<typeof routerSchema>;
export type FiltersSpec = z.output<typeof filtersSchema>;
export type GatewaySpec = z.output<typeof gatewaySchema>;
export type HostRoutesSpec = z.output<typeof hostRoutesSchema>;
