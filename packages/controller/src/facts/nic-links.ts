/** Parses the network devices in `ip -j -d link show` (iproute2 4.14 and later). */
import { z } from "zod";
import { jsonList } from "./json-list.ts";

export interface HostLink {
  readonly name: string;
  readonly mtu: number;
  readonly mac?: string;
  readonly isUp: boolean;
  /** "bridge", "vlan", "bond", "tun", "veth", "openvswitch"…; absent for network cards. */
  readonly kind?: string;
  /** Bridge or bond of this port; "ovs-system" for Open vSwitch. */
  readonly master?: string;
  /** Device below a VLAN or macvtap device. */
  readonly lower?: string;
  readonly vlan?: number;
  readonly isVlanAware: boolean;
}

export const listLinks = ["ip", "-j", "-d", "link", "show"] as const;

const linkSchema = z.object({
  ifname: z.string().min(1),
  mtu: z.number().int(),
  address: z.string().optional(),
  flags: z.array(z.string()).default([]),
  master: z.string().optional(),
  link: z.string().optional(),
  linkinfo: z
    .object({
      info_kind: z.string().optional(),
      info_data: z.object({ id: z.unknown(), protocol: z.unknown(), vlan_filtering: z.unknown() }).partial().optional(),
    })
    .optional(),
});

export const parseLinks = (text: string): readonly HostLink[] | undefined => jsonList(text, linkSchema)?.map(linkOf);

function linkOf({ ifname, mtu, address, flags, master, link, linkinfo }: z.infer<typeof linkSchema>): HostLink {
  const kind = linkinfo?.info_kind;
  const data = linkinfo?.info_data;
  const vlan = kind === "vlan" && typeof data?.id === "number" ? data.id : undefined;
  return {
    name: ifname,
    mtu,
    isUp: flags.includes("UP") && !flags.includes("NO-CARRIER"),
    isVlanAware: kind === "bridge" && data?.vlan_filtering === 1,
    mac: address,
    kind,
    master,
    lower: link,
    vlan,
  };
}

/**
 * Returns the bridge ports that lead to switches, not to VMs or the host itself. veth ports, which containers and labs use, count only if there is no other
 * port.
 */
export function uplinksAmong(ports: readonly HostLink[]): readonly HostLink[] {
  const outward = ports.filter(mayBeUplink);
  const cables = outward.filter(({ kind }) => kind !== "veth");
  return cables.length === 0 ? outward : cables;
}

export const mayBeUplink = ({ kind }: HostLink): boolean => !inward.has(kind ?? "");

const inward: ReadonlySet<string> = new Set(["tun", "openvswitch", "dummy", "macvtap", "bridge"]);
