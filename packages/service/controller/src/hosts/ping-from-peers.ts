/**
 * Lets other hosts ping a host at its migration address, or in all networks that they share with it. An unanswered ping
 * is evidence only if the same ping was answered while the host was healthy.
 */
import { unknown } from "@trunkline/migration";
import { commandLine, listText, messageOf } from "@trunkline/model";
import type { HostName, HostNetwork, WitnessRoute } from "@trunkline/model";
import type { PingRoute } from "@trunkline/ports";
import { cardsBelow, cardsOf } from "../discovery/cards.ts";
import { lastNetworkOf, networkOfHost } from "../discovery/known-networks.ts";
import { sharedNetworks } from "../discovery/shared-networks.ts";
import { noShell } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { controllerLimits } from "../limits.ts";

export interface PeerPings {
  readonly host: HostName;
  /** The host's address in the inventory. Without one, the pings went to its addresses in `network`. */
  readonly address: string | undefined;
  readonly proposed?: string | undefined;
  readonly network: HostNetwork | undefined;
  readonly results: readonly PingResult[];
}

export interface PingResult extends WitnessRoute {
  /** A string is the reason why the ping could not be sent. */
  readonly isSeen: boolean | string;
}

export interface SignsOfLife {
  /** Messages that each prove that the host is alive. */
  readonly signs: readonly string[];
  /** Number of hosts whose pings would prove a silence. */
  readonly witnesses: number;
  /** Reason why there is no witness. Null if there is one. */
  readonly whyBlind: string | null;
}

export const migrationAddressOf = (world: InformedWorld, host: HostName): string | undefined =>
  world.inventory.hosts.find(({ name }) => name === host)?.migration?.address;

/** Returns the address that a migration from another host would choose, from the last readings. */
export function proposedAddressOf(world: InformedWorld, host: HostName): string | undefined {
  const own = lastNetworkOf(world, host);
  if (own === undefined || migrationAddressOf(world, host) !== undefined) return undefined;
  for (const { name } of world.inventory.hosts) {
    const other = name === host ? undefined : lastNetworkOf(world, name);
    const [best] = other === undefined ? [] : sharedNetworks(other, own);
    if (best !== undefined) return best.targetAddress;
  }
  return undefined;
}

export async function pingFromPeers(
  world: InformedWorld,
  host: HostName,
  others: readonly HostName[],
  signal: AbortSignal,
): Promise<PeerPings> {
  const address = migrationAddressOf(world, host);
  const network = lastNetworkOf(world, host);
  const results = await Promise.all(
    others.map(async (from) => {
      if (address !== undefined) return [await ping(world, from, { to: address }, signal)];
      return network === undefined ? [] : await pingShared(world, from, network, signal);
    }),
  );
  return { host, address, proposed: proposedAddressOf(world, host), network, results: results.flat() };
}

/** Pure. @param answered the pings that the host answered while it was healthy. */
export function judgePings(pings: PeerPings, answered: readonly WitnessRoute[]): SignsOfLife {
  const where = pings.address === undefined ? "through another network" : "in the migration network";
  const seeing = sendersOf(pings.results.filter(({ isSeen }) => isSeen === true));
  const signs = seeing.map((from) => `${from} reaches the host ${where}`);
  const isProven = (result: PingResult): boolean =>
    result.isSeen === true || answered.some(({ from, address }) => from === result.from && address === result.address);
  const sent = pings.results.filter(({ isSeen }) => typeof isSeen === "boolean");
  const proven = sent.filter(isProven);
  if (whyTooFew(pings, proven) === null) return { signs, witnesses: sendersOf(proven).length, whyBlind: null };
  const blind = sent.filter((result) => !isProven(result));
  return { signs, witnesses: 0, whyBlind: whyTooFew(pings, sent) ?? blindText(pings, blind) };
}

/** Names the hosts that got no answer at all from a healthy host. Null if there is none. Pure. */
export function blindWitnessesOf(pings: PeerPings): string | null {
  const seeing = sendersOf(pings.results.filter(({ isSeen }) => isSeen === true));
  const blind = pings.results.filter(({ from, isSeen }) => isSeen === false && !seeing.includes(from));
  return blind.length === 0 ? null : blindText(pings, blind);
}

/** Returns why a silence of these pings would not show that the host is cut off from all networks. */
function whyTooFew(
  { host, address, proposed, network, results }: PeerPings,
  counted: readonly PingResult[],
): string | null {
  const withFix = (why: string): string =>
    `${why}. Name its address in the migration network ${addressFix(host, proposed)}`;
  if (address === undefined && network === undefined) return withFix("the host's address is unknown");
  if (counted.length === 0) {
    const [failed] = results.flatMap(({ from, isSeen }) => (typeof isSeen === "string" ? [`${from}: ${isSeen}`] : []));
    return failed ?? "no other host shares a network with the host";
  }
  if (address !== undefined || network === undefined) return null;
  const tested = new Set(counted.map((result) => result.address));
  const checkedDevices = network.devices.filter(({ addresses }) => addresses.some((own) => tested.has(own.address)));
  // A single silent network may have failed on its own, while VMs still run in another VLAN of the same card.
  if (checkedDevices.length < 2)
    return withFix("the other hosts share only one network with the host, and this network may have failed");
  // VMs may still be reachable through a card without a tested address.
  const cards = cardsOf(network);
  const behind = new Set(checkedDevices.flatMap(({ name }) => cardsBelow(network, name)));
  const hidden = cards.length === 1 ? [] : cards.filter((card) => !behind.has(card));
  return hidden.length === 0
    ? null
    : withFix(`its VMs may still use the network card ${hidden.join(", ")}, which has no address to ping`);
}

function blindText({ host }: PeerPings, blind: readonly PingResult[]): string {
  const addresses = listText([...new Set(blind.map(({ address }) => address))], "or");
  return `${listText(sendersOf(blind))} got no answer from ${addresses} while ${host} was healthy. Repair that network and allow pings in it, or name the right address ${addressFix(host)}`;
}

const addressFix = (host: HostName, address = "IP"): string =>
  `with: ${commandLine`trunkline host set ${host} --migration-address ${address}`}, or as migration.address in an inventory file`;

const sendersOf = (results: readonly PingResult[]): readonly HostName[] => [
  ...new Set(results.map(({ from }) => from)),
];

async function pingShared(
  world: InformedWorld,
  from: HostName,
  network: HostNetwork,
  signal: AbortSignal,
): Promise<readonly PingResult[]> {
  const own = await networkOfHost(world, from, signal);
  if (!own.known) return [{ from, address: "", isSeen: own.why }];
  const shared = sharedNetworks(own.value, network).slice(0, controllerLimits.sharedNetworks);
  return await Promise.all(
    shared.map(
      async ({ sourceAddress, targetAddress }) =>
        await ping(world, from, { from: sourceAddress, to: targetAddress }, signal),
    ),
  );
}

async function ping(world: InformedWorld, from: HostName, route: PingRoute, signal: AbortSignal): Promise<PingResult> {
  try {
    const isAlive = (await world.packets(from)?.isAlive(route, signal)) ?? unknown(noShell);
    return { from, address: route.to, isSeen: isAlive.known ? isAlive.value : isAlive.why };
  } catch (error) {
    // The sending host may no longer be in the inventory.
    return { from, address: route.to, isSeen: messageOf(error) };
  }
}
