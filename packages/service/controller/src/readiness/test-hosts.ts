/** Tests whether each host is ready for the VMs of the cluster. The controller and `doctor` both ask here. */
import { doPortsLack, migrationNetworkId, usedNetworks } from "@trunkline/migration";
import type { HostReadiness, NetworkTest, PlacedVm } from "@trunkline/migration";
import { grouped } from "@trunkline/model";
import type { HostFacts, HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import type { OtherMigration } from "../facts/network/migration-ports.ts";
import { withKnowledge } from "../knowledge/knowledge.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { fabricNow } from "../network/fabric-now.ts";
import { networkingOf } from "../network/host-bridges.ts";
import { readFabric } from "../network/read-fabric.ts";
import { readLinuxHosts } from "../network/read-hosts.ts";
import { VmDescriptions } from "../network/vm-descriptions.ts";
import { checkHost, testMigrationNetwork } from "./host-checks.ts";
import { testNetworks } from "./test-networks.ts";

export interface HostsToTest {
  /** The hosts that answer. */
  readonly hosts: readonly HostName[];
  readonly vms: readonly PlacedVm[];
  readonly migrations: () => readonly OtherMigration[];
}

/** Adds the results to the world's knowledge. */
export async function testHosts(
  world: InformedWorld,
  { hosts, vms, migrations }: HostsToTest,
  signal: AbortSignal,
): Promise<void> {
  const { knowledge, inventory } = world;
  const down = new Set(inventory.hosts.flatMap(({ name }) => (hosts.includes(name) ? [] : [name])));
  const [reading, document] = await Promise.all([readFabric(world, signal, { down }), tryRead(world.fabricDocument())]);
  const networkings = new Map(
    await Promise.all(hosts.map(async (host) => [host, await networkingOf(world, host, reading, signal)] as const)),
  );
  const fabric = fabricNow({
    document: document.known ? document.value : undefined,
    inventory,
    reading,
    placements: new Map(vms.map(({ vm, host }) => [vm.name, host])),
    vms: vms.map(({ vm }) => vm),
    hosts: await readLinuxHosts(world, hosts, reading, signal),
  });
  const { bridges } = knowledge;
  const networks = usedNetworks(vms, bridges, inventory);
  const cluster = { world, fabric, reading, networkings, networks, vms, migrations };
  const [cells, checked] = await Promise.all([
    testNetworks(world, networks, networkings, signal),
    Promise.all(
      hosts.map(async (host) => ({
        host,
        path: await testMigrationNetwork(cluster, host, signal),
        checks: await checkHost(cluster, host, signal),
      })),
    ),
  ]);
  signal.throwIfAborted();
  const testedAt = world.clock.timestamp();
  const cellsOf = grouped(cells, ({ host }) => host);
  for (const { host, path, checks } of checked) {
    const outcomes = (cellsOf.get(host) ?? []).map(
      ({ network, outcome }) =>
        [network.id, { ...outcome, doPortsLack: doPortsLack({ fabric, bridges, network, host }) }] as const,
    );
    const tests = [...outcomes, [migrationNetworkId, path] as const].map(
      ([id, outcome]) => [id, unlessInDoubt({ ...outcome, testedAt }, knowledge.networkTest(host, id))] as const,
    );
    const isInDoubt = (rule: string): boolean =>
      checks.some((check) => check.rule === rule && check.severity === "unknown");
    const held =
      knowledge.readiness.get(host)?.checks.filter(({ severity, rule }) => severity === "block" && isInDoubt(rule)) ??
      [];
    knowledge.recordReadiness(host, { testedAt, networks: Object.fromEntries(tests), checks: [...checks, ...held] });
  }
}

/** Tests the hosts without a controller. A paused VM counts as a migration that arrives. */
export async function testHostsOnce(
  given: World,
  observed: readonly Pick<HostFacts, "host" | "vms">[],
  signal: AbortSignal,
): Promise<ReadonlyMap<HostName, LabelledReadiness>> {
  const world = withKnowledge(given);
  const all = observed.flatMap(({ vms }) => vms.map((vm) => ({ ...vm, isLastSeen: false })));
  const { placed: vms } = await new VmDescriptions(world).read({ vms: all }, signal);
  const migrations = () => all.flatMap(({ power, host }) => (power === "paused" ? [{ target: host }] : []));
  await testHosts(world, { hosts: observed.map(({ host }) => host).toSorted(), vms, migrations }, signal);
  const { readiness, bridges } = world.knowledge;
  const labels = new Map(usedNetworks(vms, bridges, world.inventory).map(({ id, label }) => [id, label]));
  return new Map([...readiness].map(([host, found]) => [host, { ...found, labels }]));
}

export interface LabelledReadiness extends HostReadiness {
  /** The networks of VMs, by their ID. */
  readonly labels: ReadonlyMap<string, string>;
}

/** A missing network stays missing until a test proves something else. */
function unlessInDoubt(test: NetworkTest, before: NetworkTest | undefined): NetworkTest {
  if (before?.state !== "missing" || test.state === "ok") return test;
  return test.state === "unknown" ? before : { ...test, isCertain: test.isCertain === true || before.isCertain };
}
