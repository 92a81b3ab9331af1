/** Compares how the firewalls of source and target filter the bridged packets of a NIC. */
import { untaggedVlan } from "@trunkline/fabric";
import type { CheckResult, VmNic } from "@trunkline/model";
import { dropsAll, dropsUsually, filtersFor, passesAllOf } from "../../firewall/filters.ts";
import type { Filter } from "../../firewall/filters.ts";
import type { AddressFamily, BridgeFirewall, FirewallChain, PacketKind } from "../../firewall/rules.ts";
import { passBridgeFix } from "./host-fixes.ts";
import { lostConnections, mayFilterAccept } from "./network-filters.ts";
import type { BridgeFacts } from "./network-filters.ts";
import { bridgeOfNic } from "./nic-facts.ts";
import type { BridgePath, HostBridge } from "./nic-facts.ts";

interface Traffic {
  readonly family: AddressFamily;
  /** A VLAN that the guest tags itself. */
  readonly guestTag?: number | undefined;
}

interface Flow extends Pick<PacketKind, "protocol" | "state"> {
  readonly isToGuest: boolean;
}

/** Returns the filters of one host for a flow. */
type Side = (traffic: Traffic, flow: Flow) => readonly Filter[];

export function bridgeFirewall(facts: BridgeFacts, nic: VmNic, path: BridgePath): readonly CheckResult[] {
  const { vm, source, target } = facts;
  const { targetFirewall, sourceFirewall } = path;
  const bridge = bridgeOfNic(nic, facts.targetNetworking);
  if (targetFirewall === undefined || bridge === undefined) return [];
  const about = { rule: "bridge-firewall", subject: `${target}/${bridge.name}` } as const;
  const doubt = (why: string): CheckResult => ({
    ...about,
    severity: "unknown",
    message: `it is unknown whether the firewall of ${target} passes the packets of ${bridge.name}: ${why}`,
    fix: `on ${target}: sudo nft list ruleset`,
  });
  if (!targetFirewall.known) return [doubt(targetFirewall.why)];
  const { port = unnamedPort } = nic;
  const nextPort = /^vnet\d+$/.test(port) ? unnamedPort : port;
  const sourceBridge = bridgeOfNic(nic, facts.sourceNetworking);
  // A hook script may have set a VLAN that the definition does not name.
  const ofPort = sourceBridge?.nicVlans?.[port];
  const vlan = (ofPort === sourceBridge?.defaultVlan ? undefined : ofPort) ?? nic.vlans[0];
  const onTarget = sideOf(targetFirewall.value, bridge, nextPort, vlan);
  const onSourceAt = (name: string): Side =>
    sourceFirewall?.known === true && sourceBridge?.make === "linux"
      ? sideOf(sourceFirewall.value, sourceBridge, name, vlan)
      : () => [];
  // libvirt adds the rules of a network filter for the new port. `network-filter` compares them.
  const hasFilter = vm.needs?.references?.some(({ kind }) => kind === "network-filter") === true;
  const onSource = onSourceAt(hasFilter ? nextPort : port);
  const isCompared = sourceFirewall !== undefined;
  const guest = facts.guestTraffic?.find(({ mac }) => mac === nic.mac);
  const tags = guest?.vlans.known === true ? guest.vlans.value.map(({ vlan }) => vlan) : [];
  const unlike =
    sourceFirewall?.known === false ? `; the rules of ${source} are unknown` : `, unlike that of ${source}`;

  const judge = (traffic: Traffic): readonly CheckResult[] => {
    if (cutBy(onSource, traffic) !== undefined) return [];
    const cut = cutBy(onTarget, traffic);
    const filter = cut ?? (isCompared ? stricterFilter(onTarget, onSource, traffic) : undefined);
    if (filter === undefined) return [];
    const { family, guestTag } = traffic;
    const packets = `${familyNames[family]} traffic of ${vm.name} on ${bridge.name}${guestTag === undefined ? "" : ` in VLAN ${guestTag}`}`;
    const isByPort = isCompared && stricterFilter(onTarget, onSourceAt(nextPort), traffic) === undefined;
    const comparison = isByPort ? `, unless a hook script adds rules like those for ${port} on ${source}` : unlike;
    const isUsed = path.families.includes(family) || guest?.families.includes(family) === true;
    const isProven = cut !== undefined && isCompared && isUsed && !isByPort && !mayFilterAccept(facts);
    const message = `the firewall of ${target} drops ${cut === undefined ? "some" : "the"} ${packets} (${chainText(filter.chain)})${isCompared ? comparison : ""}`;
    return [
      {
        ...about,
        severity: isProven ? "block" : "warn",
        message,
        fix: passBridgeFix(target, bridge.name, filter.chain, path.tools),
      },
    ];
  };
  const untagged = families.flatMap((family) => judge({ family }));
  const tagged = tags.flatMap((guestTag) => families.flatMap((family) => judge({ family, guestTag })).slice(0, 1));
  const isTracked = tracksConnections(onTarget, targetFirewall.value);
  const found = [...untagged, ...tagged, ...(isTracked ? [lostConnections(facts, about.subject, "the firewall")] : [])];
  const { whyIncomplete } = targetFirewall.value;
  return whyIncomplete === undefined || found.some(({ severity }) => severity === "block")
    ? found
    : [...found, doubt(whyIncomplete)];
}

/** libvirt numbers the port on the target. This name matches `vnet*`, but no rule for the port of another VM. */
const unnamedPort = "vnet?";

const families = ["ipv4", "ipv6"] as const;
const familyNames = { ipv4: "IPv4", ipv6: "IPv6" } as const;
const directions = [true, false];
const transports = ["tcp", "udp"] as const;

function sideOf(
  firewall: BridgeFirewall,
  { name, uplinks = [], defaultVlan }: HostBridge,
  port: string,
  nicVlan: number | undefined,
): Side {
  return ({ family: ip, guestTag }, { protocol, state, isToGuest }) => {
    const family = protocol === "arp" ? "arp" : ip;
    const byUplink = uplinks.map(({ name: uplink, vlans }) => {
      // The hooks see a frame as it arrives and as it leaves, not with the tag that it has inside a VLAN-aware bridge.
      const untagged =
        defaultVlan === undefined || (vlans !== undefined && untaggedVlan(vlans) === (nicVlan ?? defaultVlan))
          ? { etherType: family, vlan: "" }
          : { etherType: undefined, vlan: undefined };
      const tagging = guestTag === undefined ? untagged : { etherType: "vlan", vlan: String(guestTag) };
      const [inPort, outPort] = isToGuest ? [uplink, port] : [port, uplink];
      return filtersFor(firewall, {
        bridge: name,
        inPort,
        outPort,
        family,
        protocol,
        state,
        ...tagging,
        arrivesUntagged: !isToGuest && guestTag === undefined,
      });
    });
    // A closed uplink proves nothing while another one is open.
    return byUplink.find((filters) => !filters.some(dropsAll)) ?? byUplink[0] ?? [];
  };
}

/** ARP, or the neighbour discovery of IPv6. */
const resolutionOf = ({ family }: Traffic): readonly Flow[] =>
  directions.map((isToGuest) => ({ isToGuest, protocol: family === "ipv4" ? "arp" : "icmp", state: "untracked" }));

/** The flows of a connection in each direction, by TCP and by UDP. */
const connections: readonly (readonly Flow[])[] = transports.flatMap((protocol) =>
  directions.map((isToGuest): readonly Flow[] => [
    { protocol, isToGuest, state: "new" },
    { protocol, isToGuest: !isToGuest, state: "established" },
  ]),
);

/** Returns a filter that is responsible if no connection can work. An answer to ping is no connection. */
function cutBy(side: Side, traffic: Traffic): Filter | undefined {
  const closed = (flows: readonly Flow[]): Filter | undefined =>
    flows.flatMap((flow) => side(traffic, flow)).find(dropsAll);
  const filters = connections.map(closed);
  return filters.includes(undefined) ? closed(resolutionOf(traffic)) : filters[0];
}

function stricterFilter(onTarget: Side, onSource: Side, traffic: Traffic): Filter | undefined {
  const pings = directions.map((isToGuest): Flow => ({ isToGuest, protocol: "icmp", state: "new" }));
  return [...connections.flat(), ...resolutionOf(traffic), ...pings].flatMap((flow) =>
    onTarget(traffic, flow).filter((filter) => !onSource(traffic, flow).some((other) => passesAllOf(filter, other))),
  )[0];
}

/** True if the packets of an open connection pass only while the host knows this connection. */
function tracksConnections(side: Side, { adoptsConnections }: BridgeFirewall): boolean {
  const isDropped = (family: AddressFamily, isToGuest: boolean, state: Flow["state"]): boolean =>
    side({ family }, { protocol: "tcp", isToGuest, state }).some(dropsUsually);
  const unseen = adoptsConnections ? "new" : "invalid";
  return families
    .filter((family) => cutBy(side, { family }) === undefined)
    .some((family) =>
      directions.some((way) => isDropped(family, way, unseen) && !isDropped(family, way, "established")),
    );
}

const chainText = ({ program, table, name }: FirewallChain): string => `${program}, table ${table}, chain ${name}`;
