import type { BridgeLinks } from "@trunkline/scheduler";
import type { HostName } from "@trunkline/model";
import { mayBeUplink } from "@trunkline/ports";
import type { HostLink, SwitchBridge, World } from "@trunkline/ports";
import { known } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { bridgesOf } from "../../network/host-bridges.ts";

/**
 * Reads which bridges of a host have lost all uplinks. Omits bridges without uplinks, and all bridges if every cable has
 * a link. undefined: unknown.
 */
export async function readBridgeLinks(
  world: Pick<World, "network" | "virtualSwitches" | "inventory">,
  host: HostName,
  signal: AbortSignal,
): Promise<readonly BridgeLinks[] | undefined> {
  const reader = world.network(host);
  if (reader === undefined) return undefined;
  const links = await reader.links(signal);
  if (!links.some((link) => !link.isUp && mayBeUplink(link))) return [];
  const device = world.virtualSwitches().find(({ name }) => name === host);
  const hasSwitch = links.some(({ kind }) => kind === "openvswitch");
  const switched: Known<readonly SwitchBridge[]> =
    device === undefined
      ? hasSwitch
        ? await reader.openVSwitchBridges(signal)
        : known([])
      : known(await device.readBridges(signal));
  return switched.known ? bridgeLinksOf(host, links, switched.value, world.inventory.links) : undefined;
}

export function bridgeLinksOf(
  host: HostName,
  links: readonly HostLink[],
  switched: readonly SwitchBridge[],
  cables: World["inventory"]["links"],
): readonly BridgeLinks[] {
  const byName = new Map(links.map((link) => [link.name, link]));
  const { bridges } = bridgesOf(host, known(switched), known(links), cables);
  return bridges.flatMap(({ name, make, uplinks = [] }) => {
    if (uplinks.length === 0) return [];
    const members =
      make === "linux"
        ? links.filter(({ master }) => master === name)
        : interfacesOf(switched, name).flatMap((port) => byName.get(port) ?? []);
    // A device that `ip` does not list may belong to a program that forwards frames itself, such as DPDK.
    const hasLink = uplinks.some((uplink) => byName.get(uplink.name)?.isUp !== false);
    return [{ name, hasLink, hasVms: members.some(({ kind }) => kind === "tun") }];
  });
}

function interfacesOf(switched: readonly SwitchBridge[], name: string): readonly string[] {
  const bridge = switched.find((candidate) => candidate.name === name);
  return bridge?.interfaces ?? bridge?.ports.map((port) => port.name) ?? [];
}
