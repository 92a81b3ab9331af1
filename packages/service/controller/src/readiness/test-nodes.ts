/** Runs the packet test of networks on the nodes of Proxmox VE. */
import { networksOfNodeNic, nodeNetworks, unknown } from "@trunkline/migration";
import type { NodeNetwork } from "@trunkline/migration";
import type { HostName, ManagedHost, ManagedVm, ManagerReading } from "@trunkline/model";
import { tryRead } from "../concurrency/try-read.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { nodeEnd } from "./node-end.ts";
import { testNetworks } from "./test-networks.ts";
import { withoutLogin } from "../knowledge/tested-clusters.ts";
import type { TestedCluster } from "../knowledge/tested-clusters.ts";

const limits = {
  /** Further nodes in the test before a migration. They show on which side a fault lies. */
  witnesses: 2,
} as const;

/** Tests the networks of all running guests on all nodes. */
export async function testNodes(world: InformedWorld, cluster: TestedCluster, signal: AbortSignal): Promise<void> {
  const { hosts } = cluster.reading;
  const networks = nodeNetworks(cluster.reading);
  await testOn(world, cluster, { networks, hosts, isWhole: true }, signal);
  const used = new Set(networks.map(({ id }) => id));
  for (const { name } of hosts) world.knowledge.networks.forgetUnused(name, used, world.clock.timestamp());
}

const firstTests = new WeakMap<ManagerReading, Promise<void>>();

/** For plans, which use the record. It is empty in a command without a controller. */
export async function testNodesOnce(world: InformedWorld, cluster: TestedCluster, signal: AbortSignal): Promise<void> {
  const { reading } = cluster;
  const isTested = ({ id }: NodeNetwork): boolean =>
    reading.hosts.every(({ name }) => world.knowledge.networks.reach(id, name) !== undefined);
  const test = async (): Promise<void> => {
    if (!nodeNetworks(reading).every(isTested)) await testNodes(world, cluster, signal);
  };
  const testing = firstTests.get(reading) ?? test();
  firstTests.set(reading, testing);
  await testing.catch((error: unknown) => {
    firstTests.delete(reading);
    // Another plan has begun this test, and was cancelled. The networks then stay unknown.
    if (signal.aborted) throw error;
  });
}

/** Tests the networks of guests that are about to move. */
export async function testNodesFor(
  world: InformedWorld,
  cluster: TestedCluster,
  { guests, target }: { readonly guests: readonly ManagedVm[]; readonly target: HostName },
  signal: AbortSignal,
): Promise<void> {
  const { reading, logins } = cluster;
  const ids = new Set(
    guests.flatMap(({ nics }) => nics.flatMap((nic) => networksOfNodeNic(reading, nic))).map(({ id }) => id),
  );
  const networks = nodeNetworks(reading).filter(({ id }) => ids.has(id));
  if (networks.length === 0) return;
  const ends = new Set([target, ...guests.map(({ host }) => host)]);
  const witnesses = reading.hosts.filter(({ name }) => !ends.has(name) && logins.statusOf(name).state === "works");
  const hosts = [...reading.hosts.filter(({ name }) => ends.has(name)), ...witnesses.slice(0, limits.witnesses)];
  await testOn(world, cluster, { networks, hosts, isWhole: false }, signal);
}

interface NodesToTest {
  readonly networks: readonly NodeNetwork[];
  readonly hosts: readonly ManagedHost[];
  readonly isWhole: boolean;
}

async function testOn(
  world: InformedWorld,
  { logins }: TestedCluster,
  { networks, hosts: nodes, isWhole }: NodesToTest,
  signal: AbortSignal,
): Promise<void> {
  const names = nodes.map(({ name }) => name);
  await logins.verify(names, "later", signal);
  const read = nodes.map(async (node) => {
    const reader = world.network(node.name);
    const links = reader === undefined ? unknown(withoutLogin(node.name)) : await tryRead(reader.links(signal));
    return [node.name, { node, links }] as const;
  });
  const found = await testNetworks(
    world,
    {
      networks,
      hosts: new Map(await Promise.all(read)),
      endOf: (network, _, { node, links }) => nodeEnd(network, node, links),
      ...(!isWhole && { only: new Map(networks.map((network) => [network, names])) }),
    },
    signal,
  );
  world.knowledge.networks.add(found);
}
