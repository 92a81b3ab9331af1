/**
 * Counts frames by VLAN on links between switches. Cable counters do not distinguish VM traffic from storage and
 * migration traffic.
 *
 * Each port and VLAN has an OpenFlow rule that forwards normally and counts. The first call creates the rules. Filters
 * have a higher priority, so dropped frames are not counted here.
 */
import type { LabContext } from "../context.ts";
import { run } from "../process/run.ts";
import type { BridgePlan, CableEnd } from "../topology/lab-plan.ts";
import type { Counter } from "./counters.ts";
import { idOf } from "./counters.ts";
import { managementSocket } from "./filters.ts";

export type VlanCounter = {
  readonly link: string;
  readonly device: string;
  readonly port: string;
  readonly vlanId: number;
  readonly received: Counter;
  /** Counters without broadcasts and multicasts, such as gateway hellos and ARP requests. */
  readonly unicast?: Counter;
};

/** "tlvlan" in ASCII. */
const COOKIE = "0x746c766c616e";
const PRIORITY = 10;
const NONE: Counter = { packets: 0, bytes: 0 };
/** The multicast bit of a MAC address (IEEE 802.3, 3.2.3). Multicast frames have separate rules. */
const MULTICAST = "dl_dst=01:00:00:00:00:00/01:00:00:00:00:00";

export async function readVlanCounters(context: LabContext): Promise<readonly VlanCounter[]> {
  const { bridges, cables } = context.plan;
  const counted = await Promise.all(
    bridges.map(async (bridge) => {
      const ends = cables.flatMap((cable) =>
        [cable.a, cable.b].filter((end) => end.node === bridge.node).map((end) => ({ link: idOf(cable), end })),
      );
      const counters = await countersOf(
        bridge,
        ends.map(({ end }) => end),
        context.signal,
      );
      return ends.flatMap(({ link, end }) =>
        vlansOf(end).map((vlanId): VlanCounter => {
          const match = matchOf(end, vlanId);
          const [unicast, others] = [match, multicastOf(match)].map((one) => counters.get(one) ?? NONE);
          return {
            link,
            device: end.node.name,
            port: end.port,
            vlanId,
            received: sumOf(unicast ?? NONE, others ?? NONE),
            unicast: unicast ?? NONE,
          };
        }),
      );
    }),
  );
  return counted.flat();
}

async function countersOf(
  bridge: BridgePlan,
  ends: readonly CableEnd[],
  signal: AbortSignal | undefined,
): Promise<ReadonlyMap<string, Counter>> {
  const socket = `unix:${managementSocket(bridge)}`;
  // Wait until the datapath's counters have reached the rules.
  await run(["ovs-appctl", "-t", bridge.controlSocket, "revalidator/wait"], { signal });
  const ofctl = ["ovs-ofctl", "-O", "OpenFlow14"];
  const dump = [...ofctl, "--names", "dump-flows", socket, `cookie=${COOKIE}/-1`];
  const counters = parseFlows(await run(dump, { signal }));
  const matches = ends.flatMap((end) => vlansOf(end).map((vlanId) => matchOf(end, vlanId)));
  const rules = [
    ...matches.map((match) => ({ match, priority: PRIORITY })),
    ...matches.map((match) => ({ match: multicastOf(match), priority: PRIORITY + 1 })),
  ].filter(({ match }) => !counters.has(match));
  if (rules.length > 0) {
    const lines = rules.map(
      ({ match, priority }) => `add cookie=${COOKIE},priority=${priority},${match},actions=NORMAL`,
    );
    await run([...ofctl, "--bundle", "add-flows", socket, "-"], { input: `${lines.join("\n")}\n`, signal });
  }
  return counters;
}

/** Frames on access ports have no VLAN tag. */
function matchOf({ port, vlans }: CableEnd, vlanId: number): string {
  return vlans?.kind === "access" ? `in_port=${port}` : `in_port=${port},dl_vlan=${vlanId}`;
}

const multicastOf = (match: string): string => `${match},${MULTICAST}`;

const sumOf = (one: Counter, other: Counter): Counter => ({
  packets: one.packets + other.packets,
  bytes: one.bytes + other.bytes,
});

function vlansOf({ vlans }: CableEnd): readonly number[] {
  if (vlans === undefined) return [];
  return vlans.kind === "access" ? [vlans.vlanId] : vlans.vlanIds;
}

/** Parses lines such as ` cookie=…, n_packets=3, n_bytes=180, priority=10,in_port="up0",dl_vlan=110 actions=NORMAL`. */
export function parseFlows(text: string): ReadonlyMap<string, Counter> {
  return new Map(
    text.split("\n").flatMap((line) => {
      const packets = /n_packets=(\d+)/.exec(line)?.[1];
      const bytes = /n_bytes=(\d+)/.exec(line)?.[1];
      const port = /in_port="?([^",\s]+)"?/.exec(line)?.[1];
      if (packets === undefined || bytes === undefined || port === undefined) return [];
      const vlan = /dl_vlan=(\d+)/.exec(line)?.[1];
      const match = vlan === undefined ? `in_port=${port}` : `in_port=${port},dl_vlan=${vlan}`;
      const counter = { packets: Number(packets), bytes: Number(bytes) };
      return [[line.includes(MULTICAST) ? multicastOf(match) : match, counter] as const];
    }),
  );
}
