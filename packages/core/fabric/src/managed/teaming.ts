/**
 * Compares the teaming of ESXi port groups with the switch ports. IP hash needs one static channel, and the other
 * policies need none (vSphere Networking, "Route Based on IP Hash").
 */
import { listText } from "@trunkline/model";
import type { ManagedHost, ManagedNetwork } from "@trunkline/model";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { bridgeName } from "../findings/carry-graph.ts";
import { endName } from "../ports.ts";

export interface Teaming {
  readonly host: string;
  readonly network: string;
  readonly isDistributed: boolean;
  /** Undefined: the setting is unknown, or a LAG replaces it. */
  readonly usesIpHash: boolean | undefined;
  readonly notifiesSwitches: boolean | undefined;
  readonly activeUplinks: readonly string[];
}

interface TeamingFault {
  readonly subjects: readonly string[];
  readonly message: string;
  readonly advice: string;
}

/** Returns undefined for a switch port that was not read. `unknown`: it may be in a channel of any mode. */
type ChannelAt = (cable: LinkView) => { readonly channelMode?: string | undefined } | undefined;

export const managedTeaming = (
  { name: host }: ManagedHost,
  { name, kind, usesIpHash, notifiesSwitches, active }: ManagedNetwork,
): Teaming => ({
  host,
  network: name,
  isDistributed: kind === "distributed-port-group",
  usesIpHash,
  notifiesSwitches,
  activeUplinks: active,
});

/** @param groups port groups of one host with the same policy and uplinks. */
export function channelFault(
  index: FabricIndex,
  groups: readonly Teaming[],
  channelAt: ChannelAt,
): TeamingFault | undefined {
  const [first] = groups;
  if (first?.usesIpHash === undefined) return undefined;
  const { host, usesIpHash, isDistributed, activeUplinks } = first;
  const cables = index
    .linksOf(host)
    .filter(
      (cable) =>
        activeUplinks.includes(cable.near.port) &&
        channelAt(cable) !== undefined &&
        cable.nearPort?.isEnabled !== false &&
        cable.farPort?.isEnabled !== false,
    );
  if (cables.length < 2) return undefined;
  const channels = new Set(
    cables.map(({ id, far, farPort }) => `${bridgeName(index, far.device)}/${farPort?.lag ?? id}`),
  );
  const modes = cables.map((cable) => channelAt(cable)?.channelMode);
  const ports = cables.map(({ far }) => endName(far));
  const found = (fault: string, advice: string): TeamingFault => ({
    subjects: [...ports, host],
    message: `${host} ${usesIpHash ? "uses" : "does not use"} IP hash for ${listText(groups.map(({ network }) => network))}, but ${listText(ports)} ${fault}: some connections fail`,
    advice,
  });
  if (usesIpHash && channels.size > 1)
    return found(
      "do not form one port-channel",
      "route by the originating port, or put the ports into one static port-channel",
    );
  if (!isDistributed && modes.some((mode) => mode === "active" || mode === "passive"))
    return found("use LACP, which a standard switch lacks", "use a static port-channel with IP hash, or neither");
  if (usesIpHash || channels.size === cables.length || !modes.some((mode) => mode === "on" || mode === "unknown"))
    return undefined;
  return found(
    `form a ${modes.includes("on") ? "static " : ""}port-channel`,
    "use IP hash, or dissolve the port-channel",
  );
}

export const notifyFault = (network: string, hosts: readonly string[]): TeamingFault => ({
  subjects: [network, ...hosts],
  message: `Notify Switches is off for port group "${network}" on ${listText(hosts)}: a VM that migrates there is unreachable until it sends a frame`,
  advice: "turn Notify Switches on, unless these VMs use Microsoft's load balancing in unicast mode",
});
