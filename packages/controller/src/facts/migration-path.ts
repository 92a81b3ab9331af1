import { known, unknown } from "@trunkline/migration";
import type { Known, MigrationNetworkFacts } from "@trunkline/migration";
import type { Fabric } from "@trunkline/fabric";
import { messageOf } from "@trunkline/model";
import type { HostName, Inventory, MigrationInterface, MoveRequest } from "@trunkline/model";
import type { HostShell, World } from "@trunkline/ports";
import { networkOfHost } from "../hosts/discovery/known-networks.ts";
import { sharedNetworks } from "../hosts/discovery/shared-networks.ts";
import { complaintOf, neverRan, noShell, sharedLimits } from "@trunkline/ports";
import { controllerLimits } from "../limits.ts";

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
  const [source, target] = [from, to].map((name) => feetOf(world.inventory, name));
  if (target?.length === 0) return await findPath(world, [from, to], source?.[0], signal);
  const pairs = (target ?? []).flatMap((migrationInterface, at) => {
    const own = source?.find(({ vlan }) => vlan !== undefined && vlan === migrationInterface.vlan) ?? source?.[at];
    // Without an interface in the target's network, a host may still reach it by routing. Then only the first network is tested.
    return own === undefined && at > 0 ? [] : [{ own, migrationInterface }];
  });
  const paths = await Promise.all(
    pairs.map(async ({ own, migrationInterface }) => await tryPath(world, [from, to], own, migrationInterface, signal)),
  );
  const users = (path: MigrationNetworkFacts): number =>
    alongside.filter((move) => move.target === to && addressOf(move, target) === path.targetAddress).length;
  const open = paths.filter(({ reaches }) => reaches.known && reaches.value);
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
  const shared = sharedNetworks(source.value, target.value);
  const wanted = shared.filter(({ sourceAddress }) => sourceAddress === declared?.address);
  const paths = await Promise.all(
    (wanted.length === 0 ? shared : wanted).slice(0, controllerLimits.sharedNetworks).map(async (network) => {
      const [own, migrationInterface] = [{ address: network.sourceAddress }, { address: network.targetAddress }];
      const path = await tryPath(world, [from, to], own, migrationInterface, signal);
      return { ...path, isFound: true, ...(network.speedBps === undefined ? {} : { rateBps: network.speedBps }) };
    }),
  );
  const open = paths.filter(({ reaches }) => reaches.known && reaches.value);
  const whole = open.find(({ lostBytes }) => lostBytes === undefined);
  if (whole === undefined) return open[0] ?? paths[0] ?? noPath(declared, "the hosts share no network");
  const { targetAddress, lostBytes } = open[0] ?? whole;
  return lostBytes === undefined || targetAddress === undefined
    ? whole
    : { ...whole, avoided: { targetAddress, lostBytes } };
}

const noPath = (source: MigrationInterface | undefined, why: string): MigrationNetworkFacts => ({
  sourceAddress: source?.address,
  targetAddress: undefined,
  vlan: undefined,
  reaches: unknown(why),
});

const feetOf = ({ hosts }: Inventory, name: HostName): readonly MigrationInterface[] => {
  const migration = hosts.find((host) => host.name === name)?.migration;
  return migration === undefined ? [] : [migration, ...(migration.also ?? [])];
};

const addressOf = ({ plan }: MoveRequest, feet: readonly MigrationInterface[] = []): string | undefined =>
  plan?.targetAddress ?? feet[0]?.address;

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
  const footOf = (name: string): MigrationInterface | undefined =>
    others.find((other) => other.name === name)?.migrationInterface;
  return {
    inventory: {
      ...inventory,
      hosts: inventory.hosts.map((host) => {
        const migrationInterface = footOf(host.name);
        return migrationInterface === undefined ? host : { ...host, migration: migrationInterface };
      }),
    },
    document: document && {
      ...document,
      devices: document.devices.map((device) => {
        const { migration: _main, ...rest } = device;
        return footOf(device.name) === undefined ? device : rest;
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
  const bind = own === undefined ? [] : ["-I", own.address];
  const ping = ["ping", "-n", "-q", ...threePings, ...bind, migrationInterface.address];
  const [{ reaches, stdout }, lostBytes] = await Promise.all([
    ask(shell, ping, signal),
    lostSize(world, from, shell, own?.address, migrationInterface.address, signal),
  ]);
  const isLossy = lostBytes !== undefined && reaches.known && reaches.value;
  const found = { ...path, reaches, ...(isLossy ? { lostBytes } : {}) };
  const roundTripMs = reaches.known && reaches.value ? roundTripOf(stdout) : undefined;
  if (roundTripMs === undefined) return found;
  if (roundTripMs < nearMs) return { ...found, roundTripMs };
  const windowBytes = await windowOf(shell, world.shell(to), signal);
  return { ...found, roundTripMs, windowBytes };
}

/** @returns the packet size that the source sends but the network silently drops. If a router reports that packets are too long, TCP adapts (RFC 1191). */
async function lostSize(
  world: World,
  from: HostName,
  shell: HostShell,
  own: string | undefined,
  target: string,
  signal: AbortSignal,
): Promise<number | undefined> {
  const network = await networkOfHost(world, from, signal);
  if (!network.known || own === undefined) return undefined;
  const mtu = network.value.devices.find(({ addresses }) => addresses.some(({ address }) => address === own))?.mtu;
  // Every network carries Ethernet's standard size. Larger packets must be enabled on each switch.
  if (mtu === undefined || mtu <= 1500) return undefined;
  const headers = target.includes(":") ? 48 : 28;
  const size = ["-M", "do", "-s", String(mtu - headers)];
  const ping = ["ping", "-n", ...threePings, ...size, "-I", own, target];
  const { reaches, stdout, stderr } = await ask(shell, ping, signal);
  if (!reaches.known || reaches.value) return undefined;
  const isTold = /too long|too big|frag needed|invalid option|unrecognized option|usage/i.test(stdout + stderr);
  return isTold ? undefined : mtu;
}

async function ask(
  shell: HostShell,
  command: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly reaches: Known<boolean>; readonly stdout: string; readonly stderr: string }> {
  try {
    const { status, stdout, stderr } = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
    return {
      reaches: neverRan.includes(status) ? unknown(complaintOf({ status, stderr })) : known(status === 0),
      stdout,
      stderr,
    };
  } catch (error) {
    return { reaches: unknown(messageOf(error)), stdout: "", stderr: "" };
  }
}

/**
 * Returns the shortest round trip, because a busy host may delay the others.
 *
 * Formats: `rtt min/avg/max/mdev = 0.042/0.053/0.070/0.011 ms` (iputils), `round-trip min/avg/max = …` (busybox).
 */
export function roundTripOf(stdout: string): number | undefined {
  const found = /min\/avg\/max[^=]*= *([\d.]+)\//.exec(stdout)?.[1];
  return found === undefined ? undefined : Number(found);
}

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
  const [sent, received] = await Promise.all([
    ask(source, ["cat", "/proc/sys/net/ipv4/tcp_wmem"], signal),
    ask(target, ["cat", "/proc/sys/net/ipv4/tcp_rmem"], signal),
  ]);
  const [sender, receiver] = [sent, received].map(({ stdout }) => Number(stdout.trim().split(/\s+/)[2] ?? Number.NaN));
  const windowBytes = Math.min(sender ?? Number.NaN, (receiver ?? Number.NaN) / 2);
  return Number.isFinite(windowBytes) && windowBytes > 0 ? windowBytes : undefined;
}

/** With -A, the next packet follows the answer at once. */
const threePings = ["-c", "3", "-A", "-i", "0.2", "-W", "1"] as const;

/** Below this round-trip time the usual window of 3 MiB carries more than 25 Gbit/s, so it need not be read. */
const nearMs = 1;
