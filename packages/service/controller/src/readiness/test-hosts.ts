/** Tests whether each host is ready for the VMs of the cluster. The controller and `doctor` both ask here. */
import { migrationNetworkId, portsObservation, usedNetworks } from "@trunkline/migration";
import type { HostChecks, NetworkTest, Observation, PlacedVm, UsedNetwork } from "@trunkline/migration";
import { timestampAfter } from "@trunkline/model";
import type { HostFacts, HostName, MigrationSettings, VmId } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import type { OtherMigration } from "../facts/network/migration-ports.ts";
import { withKnowledge } from "../knowledge/knowledge.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { fabricNow } from "../network/fabric-now.ts";
import { networkingOf } from "../network/host-bridges.ts";
import { recordPorts } from "../network/network-matrix.ts";
import { readFabric } from "../network/read-fabric.ts";
import { readLinuxHosts } from "../network/read-hosts.ts";
import { VmDescriptions } from "../network/vm-descriptions.ts";
import { checkHost, sampleImages, testMigrationNetwork } from "./host-checks.ts";
import { testNetworks } from "./test-networks.ts";
import { testWithVm } from "./test-with-vm.ts";
import type { ReadHost, VmTest } from "./test-with-vm.ts";
import { networkEnd } from "./network-end.ts";

const limits = {
  /** VMs that send packets after one test, where the frames of the hosts could not disprove a loss. */
  speakers: 4,
  /** Time for which the tests of a network are kept after its last running VM has gone. */
  unusedMs: 60 * 60_000,
} as const;

export interface HostsToTest {
  /** The hosts that answer. */
  readonly hosts: readonly HostName[];
  readonly vms: readonly PlacedVm[];
  readonly migrations: () => readonly (OtherMigration & { readonly vm: VmId })[];
  readonly settings?: Pick<MigrationSettings, "tls"> | undefined;
}

/** Adds the results to the world's knowledge. */
export async function testHosts(
  world: InformedWorld,
  { hosts, vms, migrations, settings = {} }: HostsToTest,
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
  const cluster = {
    world,
    fabric,
    reading,
    networkings,
    networks,
    images: sampleImages(vms, inventory),
    migrations,
    settings,
  };
  const startedAt = world.clock.timestamp();
  const ports = networks.flatMap((network) =>
    hosts.map((host) => portsObservation({ fabric, bridges, network, host }, startedAt)),
  );
  recordPorts(knowledge, ports, reading.silent);
  const [found, checked] = await Promise.all([
    testNetworks(world, { networks, hosts: networkings, endOf: networkEnd }, signal),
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
  const keyOf = ({ host, network }: Observation): string => `${host} ${network}`;
  const lacking = new Set(ports.filter(({ state }) => state === "missing").map(keyOf));
  const used = new Set([migrationNetworkId, ...networks.map(({ id }) => id)]);
  for (const { host, checks } of checked) {
    const isInDoubt = (rule: string): boolean =>
      checks.some((check) => check.rule === rule && check.severity === "unknown");
    const before = knowledge.hostChecks.get(host)?.checks ?? [];
    const held = before.filter(({ severity, rule }) => severity === "block" && isInDoubt(rule));
    knowledge.recordHostChecks(host, { testedAt, checks: [...checks, ...held] });
    knowledge.networks.forgetUnused(host, used, timestampAfter(testedAt, -limits.unusedMs));
  }
  const ofPaths = { network: migrationNetworkId, by: "cluster", peers: [], testedAt } as const;
  knowledge.networks.add([
    ...found.map((one) => ({ ...one, doPortsLack: lacking.has(keyOf(one)) })),
    ...checked.map(({ host, path }) => ({ ...path, ...ofPaths, host })),
  ]);
  const read: ReadHost = async (host) => await networkingOf(world, host, reading, signal);
  const tests = openLosses(world, { hosts, migrations }, networks, found).slice(0, limits.speakers);
  await Promise.all(tests.map(async (test) => await testWithVm(world, { ...test, read }, signal)));
}

/** Returns the losses that the frames of the hosts have neither confirmed nor disproved, with a VM that can test them. */
function openLosses(
  { knowledge }: InformedWorld,
  { hosts, migrations }: Omit<HostsToTest, "vms">,
  networks: readonly UsedNetwork[],
  found: readonly Observation[],
): readonly Omit<VmTest, "read">[] {
  const confirmed = found.filter(({ state, bytes }) => state === "missing" && bytes === undefined);
  // An announcement must not cross the VM's own switch-over.
  const canSend = ({ vm, host }: PlacedVm): boolean =>
    hosts.includes(host) && !migrations().some((move) => move.vm === vm.id);
  return networks.flatMap((network) =>
    hosts.flatMap((host) => {
      const loss = knowledge.networks.reach(network.id, host, { counts: ({ by }) => by !== "ports" });
      if (loss?.state !== "missing" || confirmed.some((one) => one.host === host && one.network === network.id))
        return [];
      const users = network.users.filter((user) => user.host !== host && canSend(user));
      const user = users.find((one) => loss.peers.includes(one.host)) ?? users[0];
      return user === undefined ? [] : [{ network, user, host }];
    }),
  );
}

/** Tests the hosts without a controller. A paused VM counts as a migration that arrives. */
export async function testHostsOnce(
  given: World,
  observed: readonly Pick<HostFacts, "host" | "vms">[],
  signal: AbortSignal,
  settings?: HostsToTest["settings"],
): Promise<ReadonlyMap<HostName, LabelledReadiness>> {
  const world = withKnowledge(given);
  const all = observed.flatMap(({ vms }) => vms.map((vm) => ({ ...vm, isLastSeen: false })));
  const { placed: vms } = await new VmDescriptions(world).read({ vms: all }, signal);
  const migrations = () => all.flatMap(({ id, power, host }) => (power === "paused" ? [{ vm: id, target: host }] : []));
  await testHosts(world, { hosts: observed.map(({ host }) => host).toSorted(), vms, migrations, settings }, signal);
  const { hostChecks, bridges, networks: record } = world.knowledge;
  const used = usedNetworks(vms, bridges, world.inventory);
  const labels = new Map(used.map(({ id, label }) => [id, label]));
  const networksAt = (host: HostName): LabelledReadiness["networks"] =>
    Object.fromEntries(
      [...used, { id: migrationNetworkId, mtu: undefined }].flatMap(({ id, mtu: bytes }) => {
        const found = record.reach(id, host, { bytes });
        return found === undefined ? [] : [[id, found]];
      }),
    );
  return new Map([...hostChecks].map(([host, found]) => [host, { ...found, labels, networks: networksAt(host) }]));
}

export interface LabelledReadiness extends HostChecks {
  /** By the ID of the network. */
  readonly networks: Readonly<Record<string, NetworkTest>>;
  /** The networks of VMs, by their ID. */
  readonly labels: ReadonlyMap<string, string>;
}
