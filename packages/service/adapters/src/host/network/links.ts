/** Parses the network devices in `ip -j -d link show` (iproute2 4.14 and later). */
import { z } from "zod";
import { bridgePortVlans } from "@trunkline/fabric";
import type { PortVlans } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { HostLink } from "@trunkline/ports";
import { jsonList } from "./json-list.ts";

export const listLinks = ["ip", "-j", "-d", "link", "show"] as const;
export const listPortVlans = ["bridge", "-j", "vlan", "show"] as const;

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
      info_data: z
        .object({
          id: z.unknown(),
          protocol: z.unknown(),
          vlan_protocol: z.unknown(),
          vlan_filtering: z.unknown(),
          vlan_default_pvid: z.unknown(),
          stp_state: z.unknown(),
          forward_delay: z.unknown(),
        })
        .partial()
        .optional(),
      info_slave_data: z
        .object({ state: z.unknown(), perm_hwaddr: z.string(), isolated: z.unknown() })
        .partial()
        .optional(),
    })
    .optional(),
});

export const parseLinks = (text: string): readonly HostLink[] | undefined => jsonList(text, linkSchema)?.map(linkOf);

function linkOf({ ifname, mtu, address, flags, master, link, linkinfo }: z.infer<typeof linkSchema>): HostLink {
  const kind = linkinfo?.info_kind;
  const data = linkinfo?.info_data;
  const vlan = kind === "vlan" && typeof data?.id === "number" ? data.id : undefined;
  const isVlanAware = kind === "bridge" && data?.vlan_filtering === 1;
  const defaultVlan = typeof data?.vlan_default_pvid === "number" ? data.vlan_default_pvid : 1;
  const protocol = isVlanAware ? data.vlan_protocol : data?.protocol;
  return {
    name: ifname,
    mtu,
    isUp: flags.includes("UP") && !flags.includes("NO-CARRIER"),
    isVlanAware,
    mac: address,
    kind,
    master,
    lower: link,
    vlan,
    ...defined({
      permanentMac: linkinfo?.info_slave_data?.perm_hwaddr,
      defaultVlan: isVlanAware ? defaultVlan : undefined,
      isStandby: linkinfo?.info_slave_data?.state === "BACKUP" ? (true as const) : undefined,
      isBlocked: linkinfo?.info_slave_data?.state === "blocking" ? (true as const) : undefined,
      isIsolated: linkinfo?.info_slave_data?.isolated === true ? (true as const) : undefined,
      isOpening: ["listening", "learning"].includes(String(linkinfo?.info_slave_data?.state))
        ? (true as const)
        : undefined,
      // A port listens and then learns, each for the forward delay. `ip` prints it in hundredths of a second.
      portDelayMs:
        data?.stp_state === 1 && typeof data.forward_delay === "number" ? 2 * data.forward_delay * 10 : undefined,
      hasServiceTags: protocol === "802.1ad" ? (true as const) : undefined,
    }),
  };
}

const portVlansSchema = z.object({
  ifname: z.string(),
  vlans: z.array(
    z.object({ vlan: z.number().int(), vlanEnd: z.number().int().optional(), flags: z.array(z.string()).default([]) }),
  ),
});

/** Parses `bridge -j vlan show`, which omits ports without any VLAN. */
export function parsePortVlans(text: string): ReadonlyMap<string, PortVlans> | undefined {
  const ports = jsonList(text, portVlansSchema);
  return ports && new Map(ports.map(({ ifname, vlans }) => [ifname, portVlansOf(vlans)]));
}

function portVlansOf(entries: z.infer<typeof portVlansSchema>["vlans"]): PortVlans {
  const numbers = ({ vlan, vlanEnd = vlan }: (typeof entries)[number]): readonly number[] =>
    Array.from({ length: vlanEnd - vlan + 1 }, (_, at) => vlan + at);
  const native = entries.find(({ flags }) => flags.includes("PVID"))?.vlan;
  const untagged = entries.filter(({ flags }) => flags.includes("Egress Untagged")).flatMap(numbers);
  return bridgePortVlans(entries.flatMap(numbers), untagged, native);
}

/** Adds the VLANs to VLAN-aware bridges and their ports. @param lists undefined if they could not be read. */
export function withPortVlans(
  links: readonly HostLink[],
  lists: ReadonlyMap<string, PortVlans> | undefined,
): readonly HostLink[] {
  const aware = new Set(links.filter(({ isVlanAware }) => isVlanAware).map(({ name }) => name));
  const vlansOf = (name: string): PortVlans =>
    lists === undefined
      ? { kind: "unknown", why: `${listPortVlans.join(" ")} failed on the host` }
      : (lists.get(name) ?? { kind: "trunk", trunks: [] });
  return links.map((link) =>
    link.isVlanAware || aware.has(link.master ?? "") ? { ...link, portVlans: vlansOf(link.name) } : link,
  );
}
