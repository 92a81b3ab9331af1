import { unknown } from "@trunkline/migration";
import type { MigrationNetworkFacts } from "@trunkline/migration";
import type { Fabric } from "@trunkline/fabric";
import type { HostName, Inventory, MigrationInterface } from "@trunkline/model";
import type { HostPackets, PingRoute } from "@trunkline/ports";
import { networkOfHost } from "../../discovery/known-networks.ts";
import { sharedNetworks } from "../../discovery/shared-networks.ts";
import { noShell } from "@trunkline/ports";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { controllerLimits } from "../../limits.ts";
import { migrationPortTest } from "./migration-ports.ts";
import type { OtherMigration } from "./migration-ports.ts";

/** Tests the port if the target answers ping. Otherwise the choice of the path has tested it. */
export async function testMigrationPath(
  world: InformedWorld,
  [from, to]: readonly [HostName, HostName],
  alongside: readonly OtherMigration[],
  signal: AbortSignal,
): Promise<MigrationNetworkFacts> {
  const [path, testPort] = await Promise.all([
    chooseMigrationPath(world, from, to, alongside, signal),
    migrationPortTest(world, [from, to], alongside, signal),
  ]);
  const { targetAddress } = path;
  if (targetAddress === undefined) return path;
  const [port, isOwn] = await Promise.all([
    isReached(path) && path.isPortOpen === undefined ? testPort(targetAddress, "long") : undefined,
    path.isFound === true ? undefined : world.diagnostics(to)?.hasAddress(targetAddress, signal),
  ]);
  return { ...path, ...port, ...(isOwn?.known === true && !isOwn.value && { isBehindNat: true }) };
}

/**
 * Chooses among the networks that both hosts share and packets can cross: the one with the fewest running moves to the target, else the first in the
 * inventory.
 */
export async function chooseMigrationPath(
  world: InformedWorld,
  from: HostName,
  to: HostName,
  alongside: readonly OtherMigration[],
  signal: AbortSignal,
): Promise<MigrationNetworkFacts> {
  const [source, target] = [from, to].map((name) => migrationInterfacesOf(world.inventory, name));
  if (target?.length === 0) return await findPath(world, [from, to], source?.[0], alongside, signal);
  const pairs = (target ?? []).flatMap((migrationInterface, at) => {
    const own = source?.find(({ vlan }) => vlan !== undefined && vlan === migrationInterface.vlan) ?? source?.[at];
    // Without an interface in the target's network, a host may still reach it by routing. Then only the first network is tested.
    return own === undefined && at > 0 ? [] : [{ own, migrationInterface }];
  });
  const pinged = await Promise.all(
    pairs.map(async ({ own, migrationInterface }) => await tryPath(world, [from, to], own, migrationInterface, signal)),
  );
  const paths = await withTcpTests(world, [from, to], pinged, alongside, signal);
  const users = (path: MigrationNetworkFacts): number =>
    alongside.filter((move) => move.target === to && addressOf(move, target) === path.targetAddress).length;
  const open = paths.filter(isReached);
  const [best = paths[0]] = open.toSorted((a, b) => users(a) - users(b));
  return best ?? noPath(source?.[0], "the target has no migration address in the inventory");
}

async function findPath(
  world: InformedWorld,
  [from, to]: readonly [HostName, HostName],
  declared: MigrationInterface | undefined,
  alongside: readonly OtherMigration[],
  signal: AbortSignal,
): Promise<MigrationNetworkFacts> {
  const [source, target, ports] = await Promise.all([
    networkOfHost(world, from, signal),
    networkOfHost(world, to, signal),
    world.system(to)?.migrationPorts(signal),
  ]);
  const shared = source.known && target.known ? sharedNetworks(source.value, target.value) : [];
  const address = ports?.known === true ? (ports.value.host ?? ports.value.listenAddress) : undefined;
  if (address !== undefined) {
    const network = shared.find(({ targetAddress }) => targetAddress === address);
    const path = await tryPath(world, [from, to], network && { address: network.sourceAddress }, { address }, signal);
    const [tested = path] = await withTcpTests(world, [from, to], [path], alongside, signal);
    return { ...tested, isConfigured: true, rateBps: network?.speedBps };
  }
  if (!source.known || !target.known)
    return noPath(declared, [source, target].flatMap((one) => (one.known ? [] : one.why))[0] ?? "");
  const vlan = world.inventory.hosts.find(({ name }) => name === to)?.migration?.vlan;
  const wanted = shared.filter(({ sourceAddress }) => sourceAddress === declared?.address);
  const pinged = await Promise.all(
    (wanted.length === 0 ? shared : wanted).slice(0, controllerLimits.sharedNetworks).map(async (network) => {
      const [own, migrationInterface] = [
        { address: network.sourceAddress },
        { address: network.targetAddress, ...(vlan !== undefined && { vlan }) },
      ];
      const path = await tryPath(world, [from, to], own, migrationInterface, signal);
      return { ...path, isFound: true, ...(network.speedBps === undefined ? {} : { rateBps: network.speedBps }) };
    }),
  );
  const paths = await withTcpTests(world, [from, to], pinged, alongside, signal);
  const open = paths.filter(isReached);
  const whole = open.find(({ lostBytes }) => lostBytes === undefined);
  if (whole === undefined) return open[0] ?? paths[0] ?? noPath(declared, "the hosts share no network");
  const { targetAddress, lostBytes } = open[0] ?? whole;
  return lostBytes === undefined || targetAddress === undefined
    ? whole
    : { ...whole, avoided: { targetAddress, lostBytes } };
}

const isReached = ({ reaches }: MigrationNetworkFacts): boolean => reaches.known && reaches.value;

/**
 * Memory is sent by TCP, so a connection decides where ping fails: a firewall may drop ICMP, or the user may not ping. Skips
 * the networks after the first one that answers ping, because a network that is down costs a timeout.
 */
async function withTcpTests(
  world: InformedWorld,
  [from, to]: readonly [HostName, HostName],
  paths: readonly MigrationNetworkFacts[],
  alongside: readonly OtherMigration[],
  signal: AbortSignal,
): Promise<readonly MigrationNetworkFacts[]> {
  const first = paths.findIndex(isReached);
  if (first === 0) return paths;
  const testPort = await migrationPortTest(world, [from, to], alongside, signal);
  return await Promise.all(
    paths.map(async (path, at) => {
      const { targetAddress, reaches } = path;
      if (targetAddress === undefined || (first > 0 && at >= first)) return path;
      const tested = await testPort(targetAddress, first > 0 ? "brief" : "long");
      if (!tested.isPortOpen.known) return path;
      const pingFailure = reaches.known ? "ping gets no answer" : `ping failed (${reaches.why})`;
      return { ...path, ...tested, reaches: tested.isPortOpen, pingFailure };
    }),
  );
}

const noPath = (source: MigrationInterface | undefined, why: string): MigrationNetworkFacts => ({
  sourceAddress: source?.address,
  targetAddress: undefined,
  vlan: undefined,
  reaches: unknown(why),
});

const migrationInterfacesOf = ({ hosts }: Inventory, name: HostName): readonly MigrationInterface[] => {
  const migration = hosts.find((host) => host.name === name)?.migration;
  return migration?.address === undefined
    ? []
    : [{ ...migration, address: migration.address }, ...(migration.also ?? [])];
};

const addressOf = (
  { plan }: OtherMigration,
  migrationInterfaces: readonly MigrationInterface[] = [],
): string | undefined => plan?.targetAddress ?? migrationInterfaces[0]?.address;

export function overNetwork(
  document: Fabric | undefined,
  inventory: Inventory,
  { sourceAddress, targetAddress }: MigrationNetworkFacts,
): { readonly document: Fabric | undefined; readonly inventory: Inventory } {
  const others = inventory.hosts.flatMap(({ name, migration }) => {
    const migrationInterface = migration?.also?.find(
      ({ address }) => address === sourceAddress || address === targetAddress,
    );
    return migrationInterface === undefined ? [] : [{ name, migrationInterface }];
  });
  if (others.length === 0) return { document, inventory };
  const migrationInterfaceOf = (name: string): MigrationInterface | undefined =>
    others.find((other) => other.name === name)?.migrationInterface;
  return {
    inventory: {
      ...inventory,
      hosts: inventory.hosts.map((host) => {
        const migrationInterface = migrationInterfaceOf(host.name);
        return migrationInterface === undefined ? host : { ...host, migration: migrationInterface };
      }),
    },
    document: document && {
      ...document,
      devices: document.devices.map((device) => {
        const { migration: _main, ...rest } = device;
        return migrationInterfaceOf(device.name) === undefined ? device : rest;
      }),
    },
  };
}

async function tryPath(
  world: InformedWorld,
  [from, to]: readonly [HostName, HostName],
  own: MigrationInterface | undefined,
  migrationInterface: MigrationInterface,
  signal: AbortSignal,
): Promise<MigrationNetworkFacts> {
  const path = {
    sourceAddress: own?.address,
    targetAddress: migrationInterface.address,
    vlan: migrationInterface.vlan,
  };
  const packets = world.packets(from);
  if (packets === undefined) return { ...path, reaches: unknown(noShell) };
  const route = { from: own?.address, to: migrationInterface.address };
  const mtu = await jumboMtuOf(world, from, own?.address, signal);
  const [{ reaches, shortestMs }, drops] = await Promise.all([
    packets.ping(route, firstPings, signal),
    mtu === undefined ? undefined : packets.dropsSilently(route, mtu, signal),
  ]);
  if (!reaches.known || !reaches.value)
    return { ...path, reaches, ...(mtu === undefined ? {} : { untestedBytes: mtu }) };
  const found = { ...path, reaches, ...(drops?.known === true && drops.value ? { lostBytes: mtu } : {}) };
  if (shortestMs === undefined) return found;
  const delay = await delayOf(packets, shortestMs, route, signal);
  if (delay.roundTripMs < nearMs) return { ...found, ...delay };
  return { ...found, ...delay, windowBytes: await windowOf(world, [from, to], signal) };
}

/** Every network carries Ethernet's standard size. Larger packets must be enabled on each switch. */
async function jumboMtuOf(
  world: InformedWorld,
  host: HostName,
  own: string | undefined,
  signal: AbortSignal,
): Promise<number | undefined> {
  const network = await networkOfHost(world, host, signal);
  if (!network.known || own === undefined) return undefined;
  const mtu = network.value.devices.find(({ addresses }) => addresses.some(({ address }) => address === own))?.mtu;
  return mtu !== undefined && mtu > 1500 ? mtu : undefined;
}

/** Measures again if a busy host may explain the delay. Distance delays all packets equally, but load does not. */
async function delayOf(
  packets: HostPackets,
  firstMs: number,
  route: PingRoute,
  signal: AbortSignal,
): Promise<{ readonly roundTripMs: number; readonly longestRoundTripMs?: number }> {
  if (firstMs < loadDelay.fromMs || firstMs > loadDelay.toMs) return { roundTripMs: firstMs };
  const { shortestMs = firstMs, meanMs, longestMs } = await packets.ping(route, loadDelay.pings, signal);
  const roundTripMs = Math.min(firstMs, shortestMs);
  return meanMs !== undefined && meanMs >= loadDelay.meanRatio * roundTripMs
    ? { roundTripMs, longestRoundTripMs: longestMs }
    : { roundTripMs };
}

/** Returns the smaller of the maximum TCP windows of sender and receiver. */
async function windowOf(
  world: InformedWorld,
  [from, to]: readonly [HostName, HostName],
  signal: AbortSignal,
): Promise<number | undefined> {
  const [source, target] = [world.network(from), world.network(to)];
  if (source === undefined || target === undefined) return undefined;
  const [sender, receiver] = await Promise.all([
    source.maxTcpWindowBytes("sender", signal),
    target.maxTcpWindowBytes("receiver", signal),
  ]);
  return sender.known && receiver.known ? Math.min(sender.value, receiver.value) : undefined;
}

/** The shortest round trip of these pings counts, because a busy host may delay the others. */
const firstPings = 3;

/** Round-trip times that may be caused by load, the number of further pings, and the ratio of mean to minimum that shows load. */
const loadDelay = { fromMs: 10, toMs: 50, pings: 10, meanRatio: 1.5 } as const;

/** Below this round-trip time the usual window of 3 MiB carries more than 25 Gbit/s, so it need not be read. */
const nearMs = 1;
