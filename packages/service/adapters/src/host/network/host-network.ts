import { z } from "zod";
import { listed } from "@trunkline/fabric";
import type { PortVlans } from "@trunkline/fabric";
import { TrunklineError } from "@trunkline/model";
import type { BridgePort, HostAddress, HostNetwork, NetworkBridge, NetworkDevice } from "@trunkline/model";
import { sharedLimits, uplinksAmong } from "@trunkline/ports";
import type { HostLink } from "@trunkline/ports";
import { inSystemPath, lastLine } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { jsonList } from "./json-list.ts";
import { listPortVlans, parseLinks, parsePortVlans } from "./links.ts";

export interface NetworkAnswers {
  /** Output of `ip -j -d address show`. */
  readonly addresses: string;
  /** Lines of the form `/sys/class/net/NAME/speed:MBIT/S`. */
  readonly speeds: string;
  /** Output of `bridge -j vlan show`. */
  readonly vlans: string;
  /** Output of `ip -j route show default`. */
  readonly routes: string;
}

/** @throws host.failed if `ip` does not list devices as JSON, host.unreachable if no command can be run. */
export async function readHostNetwork(shell: HostShell, signal: AbortSignal): Promise<HostNetwork> {
  const ask = async (...command: readonly string[]) =>
    await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
  const [addresses, speeds, vlans, routes] = await Promise.all([
    ask("ip", "-j", "-d", "address", "show"),
    // Reading the speed of a device without a carrier is an error, hence `true`.
    ask("sh", "-c", "grep -H . /sys/class/net/*/speed 2>/dev/null; true"),
    ask(...inSystemPath(listPortVlans)),
    ask("ip", "-j", "route", "show", "default"),
  ]);
  const network = parseHostNetwork({
    addresses: addresses.stdout,
    speeds: speeds.stdout,
    vlans: vlans.stdout,
    routes: routes.stdout,
  });
  if (network !== undefined) return network;
  const why = lastLine(addresses.stderr);
  throw new TrunklineError("host.failed", why === "" ? "the host's ip command does not support JSON output" : why);
}

export function parseHostNetwork({ addresses, speeds, vlans, routes }: NetworkAnswers): HostNetwork | undefined {
  const links = parseLinks(addresses);
  if (links === undefined) return undefined;
  const lasting = addressesIn(addresses);
  const speedOf = speedsOf(links, speeds);
  const portVlans = parsePortVlans(vlans);
  const [path] = listIn(routes, z.object({ dev: z.string() }));
  return {
    devices: links.map((link): NetworkDevice => {
      const { name, kind, mtu, isUp, mac, master, lower, vlan } = link;
      const addresses = lasting.get(name) ?? [];
      return { name, mtu, isUp, mac, kind, master, lower, vlan, speedBps: speedOf(name), addresses };
    }),
    bridges: links.filter(({ kind }) => kind === "bridge").map((bridge) => bridgeOf(bridge, links, portVlans)),
    defaultDevice: path?.dev,
  };
}

function bridgeOf(
  { name, mtu, isVlanAware }: HostLink,
  links: readonly HostLink[],
  vlans: ReadonlyMap<string, PortVlans> | undefined,
): NetworkBridge {
  const ports = links.filter(({ master }) => master === name);
  return {
    name,
    kind: "linux",
    mtu,
    isVlanAware,
    ports: ports.map((port) => bridgePortOf(port.name, isVlanAware ? vlans?.get(port.name) : undefined)),
    uplinks: uplinksAmong(ports).map((port) => port.name),
  };
}

const addressSchema = z.object({
  ifname: z.string(),
  addr_info: z.array(
    z.object({
      local: z.string().optional(),
      prefixlen: z.number().int().optional(),
      scope: z.string().optional(),
      secondary: z.boolean().optional(),
      temporary: z.boolean().optional(),
      deprecated: z.boolean().optional(),
      tentative: z.boolean().optional(),
    }),
  ),
});

/** Omits IPv6 temporary addresses and secondary ones, which keepalived moves between hosts. */
function addressesIn(text: string): ReadonlyMap<string, readonly HostAddress[]> {
  return new Map(
    listIn(text, addressSchema).map(({ ifname, addr_info: found }) => [
      ifname,
      found.flatMap(({ local, prefixlen, scope, ...marks }): readonly HostAddress[] => {
        const isLasting = scope === "global" && !Object.values(marks).includes(true);
        return isLasting && local !== undefined && prefixlen !== undefined
          ? [{ address: local, prefixLength: prefixlen }]
          : [];
      }),
    ]),
  );
}

/** The kernel reports no speed, or a wrong one, for bridges, bonds and VLANs. Uses their fastest card instead. */
function speedsOf(links: readonly HostLink[], text: string): (name: string) => number | undefined {
  const reported = new Map(
    [...text.matchAll(/^\/sys\/class\/net\/([^/]+)\/speed:(\d+)$/gm)].map(([, name = "", mbps]) => [
      name,
      Number(mbps) * 1_000_000,
    ]),
  );
  const speedOf = (name: string, depth: number): number | undefined => {
    const link = links.find((candidate) => candidate.name === name);
    if (link === undefined || depth > deepest) return undefined;
    const members = links.filter(({ master }) => master === name);
    const below =
      link.kind === "vlan" && link.lower !== undefined
        ? [link.lower]
        : link.kind === "bridge"
          ? uplinksAmong(members).map((port) => port.name)
          : members.map((port) => port.name);
    if (below.length === 0) return link.kind === "bridge" ? undefined : reported.get(name);
    const speeds = below.flatMap((one) => speedOf(one, depth + 1) ?? []);
    return speeds.length === 0 ? undefined : Math.max(...speeds);
  };
  return (name) => speedOf(name, 0);
}

/** Maximum depth of stacked devices. The deepest usual stack is bridge, VLAN, bridge, VLAN, bond, card. */
const deepest = 8;

function bridgePortOf(name: string, vlans: PortVlans | undefined): BridgePort {
  if (vlans?.kind !== "trunk") return { name };
  const untagged = new Set(vlans.untagged);
  return { name, untagged: vlans.native, tagged: listed(vlans.trunks).filter((vlan) => !untagged.has(vlan)) };
}

const listIn = <T>(text: string, schema: z.ZodType<T>): readonly T[] => jsonList(text, schema) ?? [];
