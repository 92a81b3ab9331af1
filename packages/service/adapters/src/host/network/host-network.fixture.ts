/** Output of iproute2 on typical hosts, in the format of ip/ipaddress.c and bridge/vlan.c. */
import type { HostNetwork } from "@trunkline/model";
import { parseHostNetwork } from "./host-network.ts";

interface LinkChange {
  readonly kind?: string;
  readonly data?: Readonly<Record<string, unknown>>;
  readonly master?: string;
  readonly link?: string;
  readonly mtu?: number;
  /** The MAC address. */
  readonly address?: string;
  readonly flags?: readonly string[];
  readonly addresses?: readonly (string | { readonly text: string; readonly [mark: string]: unknown })[];
}

export function device(ifname: string, change: LinkChange = {}) {
  const { kind, data, addresses = [], flags = ["UP", "LOWER_UP"], mtu = 1500, ...rest } = change;
  return {
    ifname,
    mtu,
    flags,
    address: "52:54:00:12:34:56",
    ...rest,
    ...(kind === undefined ? {} : { linkinfo: { info_kind: kind, info_data: data } }),
    addr_info: addresses.map((one) => {
      const { text, ...marks } = typeof one === "string" ? { text: one } : one;
      const [local, length] = text.split("/");
      return { local, prefixlen: Number(length), scope: "global", ...marks };
    }),
  };
}

export function networkOf(
  devices: readonly object[],
  speeds: Readonly<Record<string, number>> = {},
  more = {},
): HostNetwork {
  const lines = Object.entries(speeds).map(([name, mbps]) => `/sys/class/net/${name}/speed:${mbps}\n`);
  const answers = { addresses: JSON.stringify(devices), speeds: lines.join(""), vlans: "", routes: "", ...more };
  const network = parseHostNetwork(answers);
  if (network === undefined) throw new Error("the network of the host cannot be parsed");
  return network;
}
