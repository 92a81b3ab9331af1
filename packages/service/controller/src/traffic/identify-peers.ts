/** Decides who is behind the addresses in the sample of a NIC. Pure. */
import { addedRates, noRates } from "@trunkline/fabric";
import type { PeerIdentity } from "@trunkline/model";
import type { SampledFlow } from "@trunkline/ports";
import { peerKey, totalBps } from "./history.ts";
import type { PeerSample } from "./history.ts";

const limits = {
  ownAddresses: 8,
  /** Addresses outside the cluster that a sample lists for one NIC. The others are summed up. */
  outsidePeers: 6,
  /** An outside address below this share of the NIC's traffic is not listed. */
  outsideShare: 0.02,
  routersPerNic: 4,
} as const;

/** The lookups of one NIC. They return a VM only if it is the only one whose sample agrees. */
export interface Directory {
  readonly vmWithMac: (mac: string) => string | undefined;
  readonly vmWithAddress: (address: string) => string | undefined;
  readonly isOfVm: (mac: string) => boolean;
  /** True if the MAC address is known to route packets for this IP address. */
  readonly isRouter: (mac: string, address: string) => boolean;
}

/** The addresses that the guest uses. Omits those of packets that it only forwards. */
export function ownAddresses(flows: readonly SampledFlow[]): readonly string[] {
  const forwarded = new Set(
    flows.flatMap(({ isSent, wasRouted, ownAddress }) => (isSent && wasRouted ? [ownAddress] : [])),
  );
  const seen = flows
    .filter(({ isSent }) => isSent || forwarded.size === 0)
    .toSorted((one, other) => other.bps - one.bps);
  return [...new Set(seen.map(({ ownAddress }) => ownAddress))]
    .filter((address) => address !== "" && !forwarded.has(address))
    .slice(0, limits.ownAddresses);
}

export interface UsedRouter {
  readonly mac: string;
  readonly family: 4 | 6;
  /** Routed answers came from an address behind it. */
  readonly isAnswered?: boolean;
}

/** Returns the destinations of routed frames, the busiest first. A VM that routes is a peer like any other. */
export function routersOf(flows: readonly SampledFlow[], directory: Directory): readonly UsedRouter[] {
  const remote = new Set(
    flows.flatMap(({ isSent, wasRouted, peerAddress }) => (!isSent && wasRouted ? [peerAddress] : [])),
  );
  const isRouted = ({ peerMac, ownAddress, peerAddress }: SampledFlow): boolean =>
    directory.isRouter(peerMac, peerAddress) ||
    (peerAddress !== "" &&
      (remote.has(peerAddress) ||
        directory.vmWithAddress(peerAddress) !== undefined ||
        firstPart(ownAddress) !== firstPart(peerAddress)));
  const sent = flows
    .filter(({ isSent, peerMac }) => isSent && !isMulticast(peerMac) && !directory.isOfVm(peerMac))
    .toSorted((one, other) => other.bps - one.bps);
  // A server with many small clients has only sums. Its largest one is the answer to the routed requests.
  const answers = remote.has("") ? sent.find(({ peerAddress }) => peerAddress === "") : undefined;
  const routed = sent.filter((flow) => isRouted(flow) || (flow === answers && flow === sent[0]));
  return [...Map.groupBy(routed, ({ peerMac }) => peerMac)].slice(0, limits.routersPerNic).map(([mac, own]) => ({
    mac,
    family: own[0]?.peerAddress.includes(":") === true ? 6 : 4,
    isAnswered: own.some(({ peerAddress }) => remote.has(peerAddress)),
  }));
}

/** No IPv4 subnet is larger than a /8. IPv6 neighbours may mix prefixes, so they all count as near. */
const firstPart = (address: string): string | undefined => (address.includes(":") ? undefined : address.split(".")[0]);

export const isMulticast = (mac: string): boolean => Number.parseInt(mac.slice(0, 2), 16) % 2 === 1;

export function peersInSample(nic: string, flows: readonly SampledFlow[], directory: Directory): readonly PeerSample[] {
  const routers = routersOf(flows, directory).map(({ mac }) => mac);
  const gateways = new Map(
    flows.flatMap(({ isSent, peerMac, peerAddress }) =>
      isSent && routers.includes(peerMac) ? [[peerAddress, peerMac]] : [],
    ),
  );
  const identityOf = ({ isSent, peerMac, peerAddress, wasRouted }: SampledFlow): PeerIdentity => {
    const neighbour = directory.vmWithMac(peerMac);
    if (neighbour !== undefined) return { kind: "vm", name: neighbour, nic };
    if (isMulticast(peerMac) || directory.isOfVm(peerMac)) return { kind: "neighbour", name: "", nic };
    const vm = directory.vmWithAddress(peerAddress);
    const isAnswer = !isSent && (wasRouted || (peerAddress !== "" && gateways.has(peerAddress)));
    if (vm === undefined && !isAnswer && !routers.includes(peerMac))
      return { kind: "neighbour", name: peerAddress, nic, nextHop: peerMac };
    // Routers answer from their own MAC address, not from that of the gateway.
    const nextHop = gateways.get(peerAddress) ?? routers[0] ?? peerMac;
    return { kind: vm === undefined ? "routed" : "vm", name: vm ?? peerAddress, nic, nextHop };
  };
  const peers = summed(
    flows.map((flow) => ({
      ...identityOf(flow),
      sentBps: flow.isSent ? flow.bps : 0,
      receivedBps: flow.isSent ? 0 : flow.bps,
    })),
  ).filter(({ kind, name }) => kind !== "vm" || name !== directory.vmWithMac(nic));
  const leastBps = limits.outsideShare * totalBps(peers.reduce(addedRates, noRates));
  const listed = peers.filter((peer) => peer.kind !== "vm" && totalBps(peer) >= leastBps).slice(0, limits.outsidePeers);
  return summed(peers.map((peer) => (peer.kind === "vm" || listed.includes(peer) ? peer : { ...peer, name: "" })));
}

/** The largest first. */
const summed = (peers: readonly PeerSample[]): readonly PeerSample[] =>
  [...Map.groupBy(peers, peerKey).values()]
    .map((same) => same.reduce((sum, peer) => ({ ...sum, ...addedRates(sum, peer) })))
    .toSorted((one, other) => totalBps(other) - totalBps(one));
