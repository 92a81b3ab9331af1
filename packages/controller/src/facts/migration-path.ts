import { known, unknown } from "@trunkline/migration";
import type { Known, MigrationNetworkFacts } from "@trunkline/migration";
import type { Fabric } from "@trunkline/fabric";
import { messageOf } from "@trunkline/model";
import type { HostName, Inventory, MigrationInterface, MoveRequest } from "@trunkline/model";
import type { HostShell, World } from "@trunkline/ports";
import { networkOfHost } from "../discovery/known-networks.ts";
import { sharedNetworks } from "../discovery/shared-networks.ts";
import { askShell, errorOutputOf, noShell, runNetworkTool, sharedLimits } from "@trunkline/ports";
import { controllerLimits } from "../limits.ts";
import { firstPortOf, isPortOpen } from "./migration-port.ts";
import { tryRead } from "../concurrency/try-read.ts";

/**
 * Chooses among the networks that both hosts share and packets can cross: the one with the fewest running moves to the target, else the first in the
 * inventory.
 */
export async function chooseMigrationPath(
  world: World,
  from: HostName,
  to: HostName,
  alongside: readonly MoveRequest[],
  signal: AbortSignal,
): Promise<MigrationNetworkFacts> {
  const [source, target] = [from, to].map((name) => migrationInterfacesOf(world.inventory, name));
  if (target?.length === 0) return await findPath(world, [from, to], source?.[0], signal);
  const pairs = (target ?? []).flatMap((migrationInterface, at) => {
    const own = source?.find(({ vlan }) => vlan !== undefined && vlan === migrationInterface.vlan) ?? source?.[at];
    // Without an interface in the target's network, a host may still reach it by routing. Then only the first network is tested.
    return own === undefined && at > 0 ? [] : [{ own, migrationInterface }];
  });
  const pinged = await Promise.all(
    pairs.map(async ({ own, migrationInterface }) => await tryPath(world, [from, to], own, migrationInterface, signal)),
  );
  const paths = await withTcpTests(world, [from, to], pinged, signal);
  const users = (path: MigrationNetworkFacts): number =>
    alongside.filter((move) => move.target === to && addressOf(move, target) === path.targetAddress).length;
  const open = paths.filter(isReached);
  const [best = paths[0]] = open.toSorted((a, b) => users(a) - users(b));
  return best ?? noPath(source?.[0], "the target has no migration address in the inventory");
}

async function findPath(
  world: World,
  [from, to]: readonly [HostName, HostName],
  declared: MigrationInterface | undefined,
  signal: AbortSignal,
): Promise<MigrationNetworkFacts> {
  const [source, target] = await Promise.all([from, to].map(async (host) => await networkOfHost(world, host, signal)));
  if (source?.known !== true || target?.known !== true)
    return noPath(declared, [source, target].flatMap((one) => (one?.known === false ? one.why : []))[0] ?? "");
  const vlan = world.inventory.hosts.find(({ name }) => name === to)?.migration?.vlan;
  const shared = sharedNetworks(source.value, target.value);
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
  const paths = await withTcpTests(world, [from, to], pinged, signal);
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
  world: World,
  [from, to]: readonly [HostName, HostName],
  paths: readonly MigrationNetworkFacts[],
  signal: AbortSignal,
): Promise<readonly MigrationNetworkFacts[]> {
  const first = paths.findIndex(isReached);
  if (first === 0 || world.shell(from) === undefined) return paths;
  const port = await tryRead(firstPortOf(world.shell(to), signal));
  if (!port.known) return paths;
  return await Promise.all(
    paths.map(async (path, at) => {
      const { targetAddress, reaches } = path;
      if (targetAddress === undefined || (first > 0 && at >= first)) return path;
      const isOpen = await isPortOpen(world.shell(from), targetAddress, port.value, signal, first > 0);
      if (!isOpen.known) return path;
      const pingFailure = reaches.known ? "ping gets no answer" : `ping failed (${reaches.why})`;
      return { ...path, reaches: isOpen, isPortOpen: isOpen, pingFailure };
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
  { plan }: MoveRequest,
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
  world: World,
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
  const shell = world.shell(from);
  if (shell === undefined) return { ...path, reaches: unknown(noShell) };
  const { address } = migrationInterface;
  const destination = [...(own === undefined ? [] : ["-I", own.address]), address];
  const mtu = await jumboMtuOf(world, from, own?.address, signal);
  const [{ reaches, stdout }, isLossy] = await Promise.all([
    ping(shell, ["-q", ...pings(3), ...destination], signal),
    mtu !== undefined && losesPackets(shell, mtu, destination, signal),
  ]);
  if (!reaches.known || !reaches.value)
    return { ...path, reaches, ...(mtu === undefined ? {} : { untestedBytes: mtu }) };
  const found = { ...path, reaches, ...(isLossy ? { lostBytes: mtu } : {}) };
  const delay = await delayOf(shell, stdout, destination, signal);
  if (delay === undefined) return found;
  if (delay.roundTripMs < nearMs) return { ...found, ...delay };
  return { ...found, ...delay, windowBytes: await windowOf(shell, world.shell(to), signal) };
}

/** Every network carries Ethernet's standard size. Larger packets must be enabled on each switch. */
async function jumboMtuOf(
  world: World,
  host: HostName,
  own: string | undefined,
  signal: AbortSignal,
): Promise<number | undefined> {
  const network = await networkOfHost(world, host, signal);
  if (!network.known || own === undefined) return undefined;
  const mtu = network.value.devices.find(({ addresses }) => addresses.some(({ address }) => address === own))?.mtu;
  return mtu !== undefined && mtu > 1500 ? mtu : undefined;
}

/** True if the network silently drops packets of this size. If a router reports that packets are too long, TCP adapts (RFC 1191). */
async function losesPackets(
  shell: HostShell,
  mtu: number,
  destination: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const headers = destination.at(-1)?.includes(":") === true ? 48 : 28;
  const size = ["-M", "do", "-s", String(mtu - headers)];
  const { reaches, stdout, stderr } = await ping(shell, [...pings(3), ...size, ...destination], signal);
  const isReported = /too long|too big|frag needed|invalid option|unrecognized option|usage/i.test(stdout + stderr);
  return reaches.known && !reaches.value && !isReported;
}

/** Measures again if a busy host may explain the delay. Distance delays all packets equally, but load does not. */
async function delayOf(
  shell: HostShell,
  stdout: string,
  destination: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly roundTripMs: number; readonly longestRoundTripMs?: number } | undefined> {
  const firstMs = roundTripOf(stdout);
  if (firstMs === undefined) return undefined;
  if (firstMs < loadDelay.fromMs || firstMs > loadDelay.toMs) return { roundTripMs: firstMs };
  const again = await ping(shell, ["-q", ...pings(loadDelay.pings), ...destination], signal);
  const roundTripMs = Math.min(firstMs, roundTripOf(again.stdout) ?? firstMs);
  const [, meanMs, longestMs] = roundTripsOf(again.stdout);
  return meanMs !== undefined && meanMs >= loadDelay.meanRatio * roundTripMs
    ? { roundTripMs, longestRoundTripMs: longestMs }
    : { roundTripMs };
}

/** Status 1 means that no answer came. With any other failure, ping could not test the network (ping(8)). */
async function ping(
  shell: HostShell,
  words: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly reaches: Known<boolean>; readonly stdout: string; readonly stderr: string }> {
  try {
    const options = { timeoutMs: sharedLimits.shellMs, signal };
    const { status, stdout, stderr } = await runNetworkTool(shell, ["ping", "-n", ...words], options);
    // BusyBox ends with status 1 on all errors, but then prints no statistics.
    const isLost = (status === 1 && (stderr === "" || stdout.includes("transmitted"))) || /unreachable/i.test(stderr);
    const reaches = status === 0 || isLost ? known(status === 0) : unknown(errorOutputOf({ status, stderr }));
    return { reaches, stdout, stderr };
  } catch (error) {
    return { reaches: unknown(messageOf(error)), stdout: "", stderr: "" };
  }
}

/**
 * Returns the shortest round trip, because a busy host may delay the others.
 *
 * Formats: `rtt min/avg/max/mdev = 0.042/0.053/0.070/0.011 ms` (iputils), `round-trip min/avg/max = …` (busybox).
 */
export const roundTripOf = (stdout: string): number | undefined => roundTripsOf(stdout)[0];

const roundTripsOf = (stdout: string): readonly number[] =>
  /min\/avg\/max[^=]*= *([\d./]+)/.exec(stdout)?.[1]?.split("/").map(Number) ?? [];

/**
 * Returns the smaller of the maximum TCP windows of sender and receiver. Linux uses half of the receive buffer for itself (ip-sysctl: tcp_wmem, tcp_rmem,
 * tcp_adv_win_scale).
 */
async function windowOf(
  source: HostShell,
  target: HostShell | undefined,
  signal: AbortSignal,
): Promise<number | undefined> {
  if (target === undefined) return undefined;
  const largest = async (shell: HostShell, setting: string): Promise<number> => {
    const file = ["cat", `/proc/sys/net/ipv4/${setting}`];
    const bytes = await askShell(shell, file, signal, ({ stdout }) => stdout.trim().split(/\s+/)[2]);
    return bytes.known ? Number(bytes.value) : Number.NaN;
  };
  const [sender, receiver] = await Promise.all([largest(source, "tcp_wmem"), largest(target, "tcp_rmem")]);
  const windowBytes = Math.min(sender, receiver / 2);
  return Number.isFinite(windowBytes) && windowBytes > 0 ? windowBytes : undefined;
}

/** With -A, the next packet follows the answer at once. */
const pings = (count: number): readonly string[] => ["-c", String(count), "-A", "-i", "0.2", "-W", "1"];

/** Round-trip times that may be caused by load, the number of further pings, and the ratio of mean to minimum that shows load. */
const loadDelay = { fromMs: 10, toMs: 50, pings: 10, meanRatio: 1.5 } as const;

/** Below this round-trip time the usual window of 3 MiB carries more than 25 Gbit/s, so it need not be read. */
const nearMs = 1;
