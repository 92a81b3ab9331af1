/** Three-tier applications in racks below one core switch, and the fabric that sampling would give for them. */
import { emptyFabric } from "@trunkline/fabric";
import type { Device, Fabric, Link, MeasuredPeer } from "@trunkline/fabric";
import type { Snapshot } from "@trunkline/model";
import type { SeededRandom } from "@trunkline/simulator";

export interface Talk {
  readonly from: number;
  readonly to: number;
  readonly forwardBps: number;
  readonly reverseBps: number;
}

/** The rates of the demonstration cluster: what one VM exchanges with the whole next tier. */
const tiers = [
  { forwardBps: 90e6, reverseBps: 210e6 },
  { forwardBps: 140e6, reverseBps: 420e6 },
] as const;

/** Groups consecutive VMs into applications of 2 to 4 web servers, 2 or 3 application servers and 1 or 2 databases. */
export function applicationTalks(vms: number, random: SeededRandom): readonly Talk[] {
  const talks: Talk[] = [];
  let next = 0;
  const take = (least: number, most: number): readonly number[] =>
    Array.from({ length: least + Math.floor(random.next() * (most - least + 1)) }, () => (next += 1) - 1).filter(
      (vm) => vm < vms,
    );
  for (let application = 0; application < vms; application += 1) {
    if (next >= vms) break;
    const members = [take(2, 4), take(2, 3), take(1, 2)];
    const size = 2 ** (2 * random.next() - 1);
    for (const [tier, { forwardBps, reverseBps }] of tiers.entries()) {
      const [clients = [], servers = []] = members.slice(tier);
      const share = size / servers.length;
      for (const from of clients)
        for (const to of servers)
          talks.push({ from, to, forwardBps: share * forwardBps, reverseBps: share * reverseBps });
    }
  }
  return talks;
}

/** Adds flows of up to 4 Mbit/s between random VMs, such as monitoring, until there are `count` pairs. */
export function withBackground(
  talks: readonly Talk[],
  vms: number,
  count: number,
  random: SeededRandom,
): readonly Talk[] {
  const pairs = new Map(talks.map((talk) => [talk.from * vms + talk.to, talk]));
  while (pairs.size < count) {
    const [from, to] = [Math.floor(random.next() * vms), Math.floor(random.next() * vms)];
    const bps = 2e6 * random.next();
    if (from < to && !pairs.has(from * vms + to))
      pairs.set(from * vms + to, { from, to, forwardBps: bps, reverseBps: bps });
  }
  return [...pairs.values()];
}

const vlans = { kind: "trunk", trunks: [10] } as const;
const hostBps = 10e9;
/** The hosts of a rack together have four times the capacity of its uplink. */
const oversubscription = 4;

export function sampledFabric({ hosts, vms }: Snapshot, talks: readonly Talk[], hostsPerRack: number): Fabric {
  const rackOf = (host: number): string => `rack-${Math.floor(host / hostsPerRack)}`;
  const racks = [...new Set(hosts.map((_, host) => rackOf(host)))];
  const cable = (device: string, above: string, capacityBps: number): Link => ({
    a: { device, port: "up" },
    b: { device: above, port: device },
    capacityBps,
  });
  const links = [
    ...hosts.map(({ name }, host) => cable(name, rackOf(host), hostBps)),
    ...racks.map((rack) => cable(rack, "core", (hostBps * hostsPerRack) / oversubscription)),
  ];
  const ends = Map.groupBy(
    links.flatMap(({ a, b }) => [a, b]),
    ({ device }) => device,
  );
  const devices = [...ends].map(([name, own]): Device => ({
    name,
    kind: name.startsWith("host") ? "host" : "switch",
    ports: own.map(({ port }) => ({ name: port, vlans })),
  }));
  const peers = vms.map((): MeasuredPeer[] => []);
  const note = (vm: number, peer: number, sentBps: number, receivedBps: number): void =>
    void peers[vm]?.push({
      kind: "vm",
      name: vms[peer]?.name ?? "",
      nic: "",
      sentBps,
      receivedBps,
      steady: { sentBps, receivedBps },
    });
  for (const { from, to, forwardBps, reverseBps } of talks) {
    note(from, to, forwardBps, reverseBps);
    note(to, from, reverseBps, forwardBps);
  }
  const measured = vms.map(({ name, host }, vm) => ({
    name,
    host,
    rates: null,
    nics: [{ mac: "", vlan: 10 }],
    peers: peers[vm],
  }));
  return { ...emptyFabric, devices, links, measured: { vms: measured, gateways: [], cards: [] } };
}
