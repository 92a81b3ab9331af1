/** Tests with packets which networks reach which hosts. This needs no switch login, and no VM has to send. */
import type { UsedNetwork } from "@trunkline/migration";
import { listText, remembered } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { switchPortOf } from "../facts/network/vlan-proof-neighbour.ts";
import { activeCablesOf, portsOf } from "../facts/network/vlan-proof-place.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { NetworkingReading } from "../network/host-bridges.ts";
import { exchangeUntilKnown } from "./frame-passes.ts";
import type { FrameResults, Member } from "./frame-passes.ts";
import { networkEnd, untested } from "./network-end.ts";
import type { TestOutcome } from "./network-end.ts";

export interface TestedCell {
  readonly host: HostName;
  readonly network: UsedNetwork;
  readonly outcome: TestOutcome;
}

/** @param only the hosts that take part in each network. Default: all. */
export async function testNetworks(
  world: InformedWorld,
  networks: readonly UsedNetwork[],
  hosts: ReadonlyMap<HostName, NetworkingReading>,
  signal: AbortSignal,
  only?: ReadonlyMap<UsedNetwork, readonly HostName[]>,
): Promise<readonly TestedCell[]> {
  const cells: TestedCell[] = [];
  const stateOf = (host: HostName, id: string) => world.knowledge.networkTest(host, id)?.state ?? "unknown";
  const members = new Map<string, Member[]>(networks.map(({ id }) => [id, []]));
  for (const network of networks)
    for (const [host, networking] of hosts) {
      if (only?.get(network)?.includes(host) === false) continue;
      const end = networkEnd(network, host, networking);
      const vms = network.users.filter((user) => user.host === host).length;
      if ("state" in end) cells.push({ host, network, outcome: end });
      else members.get(network.id)?.push({ ...end, vms, wasMissing: stateOf(host, network.id) === "missing" });
    }
  const results = await exchangeUntilKnown(world, members, signal);
  const ports = new Map<string, Promise<string | undefined>>();
  const fixFor = async ({ host, uplinks }: Member, label: string): Promise<string> => {
    const cables = uplinks.flatMap(activeCablesOf);
    const cards = (cables.length > 0 ? cables : portsOf(uplinks)).join(", ");
    const port = await remembered(
      ports,
      `${host} ${cards}`,
      async () => await switchPortOf(world, host, uplinks, signal),
    );
    const vlan = uplinks[0]?.outerVlan ?? uplinks[0]?.sends ?? 0;
    return `allow ${vlan === 0 ? `the VLAN of ${label}, untagged,` : `VLAN ${vlan}`} on ${port ?? `the switch port connected to ${cards} of ${host}`}`;
  };
  const tested = networks.flatMap((network) =>
    (members.get(network.id) ?? []).map(async (member): Promise<TestedCell> => {
      const { host } = member;
      const outcome = outcomeOf(member, network.id, results, stateOf(host, network.id) !== "unknown");
      if (outcome.state !== "missing") return { host, network, outcome };
      const further = outcome.isCertain === true ? "on the trunks that lead there" : "on the ports of the other hosts";
      return { host, network, outcome: { ...outcome, fix: `${await fixFor(member, network.label)}, and ${further}` } };
    }),
  );
  return [...cells, ...(await Promise.all(tested))];
}

function outcomeOf(
  { host, inlets, isTagged }: Member,
  id: string,
  results: FrameResults,
  wasKnown: boolean,
): TestOutcome {
  const failure = results.failures.get(host);
  if (failure !== undefined) return untested(failure);
  const { groups = [], missing = [] } = results.groups.get(id) ?? {};
  const [main = []] = groups;
  const isCertain = main.length > 1;
  const group = groups.find((hosts) => hosts.includes(host))?.[0];
  const others = main.filter((other) => other !== host);
  const between = `between ${host} and ${others.length > 1 ? `${others.length} other hosts` : listText(others)}`;
  if (missing.includes(host)) {
    const message = `test frames do not pass ${between}`;
    // Guests that tag all their frames need no untagged network.
    if (!isCertain && !isTagged && !wasKnown) return { state: "unknown", message: `untagged ${message}` };
    return { state: "missing", message, group, isCertain };
  }
  if (groups.flat().length < 2) return untested("no other host could take part");
  if (!isCertain || !main.includes(host))
    return { state: "unknown", message: `no test frame has proven it on ${host}` };
  const works = (device: string): boolean =>
    inlets.some((inlet) => inlet.device === device && results.standbyInlets.has(inlet));
  const idle = inlets.find(({ device, isStandby }) => isStandby && !works(device));
  const remark = idle === undefined ? "" : `, but none arrived at the standby member ${idle.device} of its bond`;
  return { state: "ok", message: `test frames pass ${between}${remark}`, group };
}
