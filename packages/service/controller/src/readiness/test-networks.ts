/** Tests with packets which networks reach which hosts. This needs no switch login, and no VM has to send. */
import { commandLine, listText, remembered } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { Observation, TestedNetwork } from "@trunkline/migration";
import { switchPortOf } from "../facts/network/vlan-proof-neighbour.ts";
import { activeCablesOf, portsOf } from "../facts/network/vlan-proof-place.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { exchangeUntilKnown } from "./frame-passes.ts";
import type { FrameResults, Member } from "./frame-passes.ts";
import { untested } from "./network-end.ts";
import type { NetworkEnd, TestOutcome } from "./network-end.ts";

export interface NetworksToTest<Network extends TestedNetwork, Reading> {
  readonly networks: readonly Network[];
  readonly hosts: ReadonlyMap<HostName, Reading>;
  readonly endOf: (network: Network, host: HostName, reading: Reading) => NetworkEnd | TestOutcome;
  /** The hosts that take part in each network. Default: all. */
  readonly only?: ReadonlyMap<Network, readonly HostName[]>;
  /** Called as soon as the first frames between a host and the others are missing. */
  readonly onDoubt?: (host: HostName) => void;
}

type Finding = Omit<Observation, "testedAt">;
type Outcome = TestOutcome & Pick<Observation, "peers" | "isAlone"> & { readonly joined?: readonly HostName[] };

/** Returns what the hosts' readings and their frames show. The caller adds it to the record. */
export async function testNetworks<Network extends TestedNetwork, Reading>(
  world: InformedWorld,
  { networks, hosts, endOf, only, onDoubt }: NetworksToTest<Network, Reading>,
  signal: AbortSignal,
): Promise<readonly Observation[]> {
  const startedAt = world.clock.timestamp();
  const by = only === undefined ? "cluster" : "hosts";
  const read = networks.map((network) => {
    const taking = [...hosts].filter(([host]) => only?.get(network)?.includes(host) !== false);
    const ends = taking.map(([host, reading]) => [host, endOf(network, host, reading)] as const);
    return { network, ...readEnds(world, network, ends, by) };
  });
  const members = new Map(
    read.flatMap(({ network, small, large }) => [[network.id, small] as const, [largeId(network), large] as const]),
  );
  const results = await exchangeUntilKnown(world, members, signal, onDoubt);
  const ports = new Map<string, Promise<string>>();
  const portOf = async ({ host, uplinks }: Member): Promise<string> => {
    const cables = uplinks.flatMap(activeCablesOf);
    const cards = (cables.length > 0 ? cables : portsOf(uplinks)).join(", ");
    const find = async (): Promise<string> =>
      (await switchPortOf(world, host, uplinks, signal)) ?? `the switch port connected to ${cards} of ${host}`;
    return await remembered(ports, `${host} ${cards}`, find);
  };
  const tested = read.flatMap(({ network, small, large }) =>
    small.map(async (member): Promise<readonly Finding[]> => {
      const { host, uplinks } = member;
      const about = { network: network.id, host, by } as const;
      const wasKnown = (world.knowledge.networks.reach(network.id, host, ofHosts)?.state ?? "unknown") !== "unknown";
      const { joined = [], ...outcome } = outcomeOf(member, network.id, results, wasKnown);
      const further = outcome.isCertain === true ? "on the trunks that lead there" : "on the ports of the other hosts";
      if (outcome.state === "missing") {
        const vlan = uplinks[0]?.outerVlan ?? uplinks[0]?.sends ?? 0;
        const name = vlan === 0 ? `the VLAN of ${network.label}, untagged,` : `VLAN ${vlan}`;
        const loss = { ...about, ...outcome, fix: `allow ${name} on ${await portOf(member)}, and ${further}` };
        const message = `test frames pass between ${listText(joined)}`;
        return outcome.isAlone === true
          ? [loss]
          : [loss, { ...about, by: "hosts", state: "ok", peers: joined, message }];
      }
      const { mtu: bytes } = network;
      const isSized = outcome.state === "ok" && large.some((one) => one.host === host);
      const { state, peers, isCertain } = isSized ? outcomeOf(member, largeId(network), results, true) : outcome;
      const found = { ...about, ...outcome };
      if (!isSized || state === "unknown") return [found];
      if (state === "ok") return [{ ...found, peers, bytes }, found];
      const message = `packets of ${bytes} bytes do not pass between ${host} and ${listText(peers)}, although small ones do`;
      const fix = `set an MTU of ${bytes} bytes on ${await portOf(member)}, and on the other ports of the way`;
      return [found, { ...about, state, peers, bytes, isCertain, message, fix }];
    }),
  );
  const all = [...read.flatMap(({ findings }) => findings), ...(await Promise.all(tested)).flat()];
  signal.throwIfAborted();
  const endedAt = world.clock.timestamp();
  return all.map((one) => ({ ...one, testedAt: one.state === "ok" ? startedAt : endedAt }));
}

const largeId = ({ id }: TestedNetwork): string => `${id} in full size`;

/** Only the frames of hosts show whether an untagged network is in use. */
const ofHosts = { counts: ({ by }: Observation) => by !== "vm" && by !== "ports" };

interface Ends {
  /** Hosts that take part in the test with small frames. */
  readonly small: readonly Member[];
  /** Hosts whose own MTU is large enough for the test with full-sized frames. */
  readonly large: readonly Member[];
  readonly findings: readonly Finding[];
}

function readEnds(
  { knowledge }: InformedWorld,
  network: TestedNetwork,
  ends: readonly (readonly [HostName, NetworkEnd | TestOutcome])[],
  by: "cluster" | "hosts",
): Ends {
  const { id, mtu: bytes, users } = network;
  const [small, large, findings]: [Member[], Member[], Finding[]] = [[], [], []];
  for (const [host, end] of ends) {
    const about = { network: id, host, by: "host", peers: [], isCertain: true } as const;
    if ("state" in end) {
      findings.push({ ...about, ...end, by: end.state === "missing" ? "host" : by });
      continue;
    }
    const wasMissing = knowledge.networks.reach(id, host, ofHosts)?.state === "missing";
    const member = { ...end, vms: users.filter((user) => user.host === host).length, wasMissing };
    small.push(member);
    findings.push({ ...about, state: "ok", message: "" });
    if (bytes === undefined || end.mtu === undefined) continue;
    if (end.mtu >= bytes) {
      large.push({ ...member, frame: { ...end.frame, bytes } });
      findings.push({ ...about, bytes, state: "ok", message: "" });
      continue;
    }
    const message = `the bridge or an uplink of ${host} has an MTU of ${end.mtu} bytes, but a VM sends packets up to ${bytes} bytes`;
    const vm = users.find((user) => user.host !== host && user.vm.nics.some(({ mtu = 0 }) => mtu >= bytes))?.vm.name;
    const fix = vm && `a dry run prints the commands: ${commandLine`trunkline migrate ${vm} --to ${host} --dry-run`}`;
    findings.push({ ...about, bytes, state: "missing", message, fix });
  }
  return { small, large, findings };
}

function outcomeOf({ host, inlets, isTagged }: Member, id: string, results: FrameResults, wasKnown: boolean): Outcome {
  const failure = results.failures.get(host);
  if (failure !== undefined) return { ...untested(failure), peers: [] };
  const { groups = [], missing = [] } = results.groups.get(id) ?? {};
  const [main = []] = groups;
  const isCertain = main.length > 1;
  const others = main.filter((other) => other !== host);
  const between = `between ${host} and ${others.length > 1 ? `${others.length} other hosts` : listText(others)}`;
  if (missing.includes(host)) {
    const message = `test frames do not pass ${between}`;
    // Guests that tag all their frames need no untagged network.
    if (!isCertain && !isTagged && !wasKnown) return { state: "unknown", message: `untagged ${message}`, peers: [] };
    const joined = groups.find((hosts) => hosts.includes(host)) ?? [host];
    const peers = groups.flat().filter((other) => !joined.includes(other));
    return { state: "missing", message, peers, isCertain, joined, isAlone: joined.length === 1 };
  }
  if (groups.flat().length < 2) return { ...untested("no other host could take part"), peers: [] };
  if (!isCertain || !main.includes(host))
    return { state: "unknown", message: `no test frame has proven it on ${host}`, peers: [] };
  const works = (device: string): boolean =>
    inlets.some((inlet) => inlet.device === device && results.standbyInlets.has(inlet));
  const idle = inlets.find(({ device, isStandby }) => isStandby && !works(device));
  const remark = idle === undefined ? "" : `, but none arrived at the standby member ${idle.device} of its bond`;
  return { state: "ok", message: `test frames pass ${between}${remark}`, peers: others };
}
