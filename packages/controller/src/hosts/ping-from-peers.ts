/**
 * Lets other hosts ping a silent host at its migration address, or in all networks that they share with it. A ping that
 * could not be sent proves nothing.
 */
import { unknown } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { HostName, HostNetwork } from "@trunkline/model";
import type { PingRoute, World } from "@trunkline/ports";
import { cardsBelow, cardsOf } from "../discovery/cards.ts";
import { lastNetworkOf, networkOfHost } from "../discovery/known-networks.ts";
import { sharedNetworks } from "../discovery/shared-networks.ts";
import { noShell } from "@trunkline/ports";
import { controllerLimits } from "../limits.ts";

export interface PeerPings {
  /** Messages that each prove that the host is alive. */
  readonly signs: readonly string[];
  /** Number of hosts whose pings would prove a silence, whether answered or not. */
  readonly witnesses: number;
  /** Reason why there is no witness. Null if there is one. */
  readonly whyBlind: string | null;
}

interface PingResult {
  readonly from: HostName;
  readonly address: string;
  /** A string is the reason why the ping could not be sent. */
  readonly isSeen: boolean | string;
}

export async function pingFromPeers(
  world: World,
  host: HostName,
  others: readonly HostName[],
  signal: AbortSignal,
): Promise<PeerPings> {
  const address = world.inventory.hosts.find(({ name }) => name === host)?.migration?.address;
  if (address !== undefined) {
    const pings = await Promise.all(others.map(async (from) => await ping(world, from, { to: address }, signal)));
    return judged(pings, "in the migration network");
  }
  const network = lastNetworkOf(world, host);
  if (network === undefined) return blind("the host's address is unknown");
  const pings = await Promise.all(others.map(async (from) => await pingShared(world, from, network, signal)));
  const result = judged(pings.flat(), "through another network");
  if (result.witnesses === 0) return result;
  const tested = new Set(pings.flat().flatMap(({ address, isSeen }) => (typeof isSeen === "boolean" ? [address] : [])));
  const checkedDevices = network.devices.filter(({ addresses }) =>
    addresses.some(({ address }) => tested.has(address)),
  );
  // A single silent network may have failed on its own, while VMs still run in another VLAN of the same card.
  if (checkedDevices.length < 2)
    return blind(
      "the other hosts share only one network with the host, and this network may have failed",
      result.signs,
    );
  // VMs may still be reachable through a card without a tested address.
  const cards = cardsOf(network);
  const behind = new Set(checkedDevices.flatMap(({ name }) => cardsBelow(network, name)));
  const hidden = cards.length === 1 ? [] : cards.filter((card) => !behind.has(card));
  return hidden.length === 0
    ? result
    : blind(`no address behind the network card ${hidden.join(", ")} could be checked`, result.signs);
}

function judged(pings: readonly PingResult[], where: string): PeerPings {
  const able = pings.filter(({ isSeen }) => typeof isSeen === "boolean");
  const [failed] = pings.flatMap(({ from, isSeen }) => (typeof isSeen === "string" ? [`${from}: ${isSeen}`] : []));
  const seeing = new Set(pings.flatMap(({ from, isSeen }) => (isSeen === true ? [from] : [])));
  return {
    signs: [...seeing].map((from) => `${from} reaches the host ${where}`),
    witnesses: new Set(able.map(({ from }) => from)).size,
    whyBlind: able.length > 0 ? null : (failed ?? "no other host shares a network with the host"),
  };
}

const blind = (why: string, signs: readonly string[] = []): PeerPings => ({
  signs,
  witnesses: 0,
  whyBlind: `${why}. Name its address in the migration network with: trunkline host set HOST --migration-address IP, or as migration.address in an inventory file`,
});

async function pingShared(
  world: World,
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

async function ping(world: World, from: HostName, route: PingRoute, signal: AbortSignal): Promise<PingResult> {
  try {
    const isAlive = (await world.packets(from)?.isAlive(route, signal)) ?? unknown(noShell);
    return { from, address: route.to, isSeen: isAlive.known ? isAlive.value : isAlive.why };
  } catch (error) {
    // The host that sends the ping may have been removed from the inventory meanwhile.
    return { from, address: route.to, isSeen: messageOf(error) };
  }
}
