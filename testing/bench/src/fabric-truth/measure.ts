/** Sends traffic between two endpoints of a lab, and measures the frames that it causes on each link. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Lab, VlanCounter } from "@trunkline/lab";
import type { Pair } from "./cases.ts";
import { directionKey } from "./expectation.ts";
import type { Frames } from "./expectation.ts";

export interface Measured {
  readonly sent: number;
  readonly received: number;
  readonly frames: Frames;
}

/** Sent before the measurement, so that address resolution and MAC learning are complete. */
const warmUpPackets = 3;

export type Background = ReadonlyMap<string, number>;

/** Limits the measurement to links between switches or routers, and to tenant VLANs. */
export interface Scope {
  readonly links: ReadonlySet<string>;
  readonly vlans: ReadonlySet<number>;
}

export async function backgroundOf(lab: Lab, scope: Scope, windowMs: number, signal: AbortSignal): Promise<Background> {
  const began = performance.now();
  const before = await arrivals(lab);
  await sleep(windowMs, undefined, { signal });
  const grown = growth(lab, before, await arrivals(lab), scope);
  const elapsedMs = performance.now() - began;
  return new Map([...grown].map(([key, frames]) => [key, frames / elapsedMs]));
}

export async function* measurePairs(
  lab: Lab,
  pairs: readonly Pair[],
  { count, intervalMs, scope, background }: MeasureOptions,
): AsyncGenerator<readonly [Pair, Measured]> {
  const ping = async ({ from, to }: Pair, packets: number): Promise<Pick<Measured, "sent" | "received">> => {
    const traffic = { kind: "ping", to: to.address, count: packets, intervalMs } as const;
    const sent =
      from.kind === "vm" ? await lab.sendFromVm(from.name, traffic) : await lab.sendFromClient(traffic, from.name);
    return sent ?? { sent: 0, received: 0 };
  };
  const bySender = Map.groupBy(pairs, ({ from }) => from.name);
  const warmUps = [...bySender.values()].map(async (own) => {
    for (const pair of own) await ping(pair, warmUpPackets);
  });
  await Promise.all(warmUps);
  let [beganMs, before] = [performance.now(), await arrivals(lab)];
  for (const pair of pairs) {
    const { sent, received } = await ping(pair, count);
    const after = await arrivals(lab);
    const elapsedMs = performance.now() - beganMs;
    const frames = new Map(
      [...growth(lab, before, after, scope)].map(([key, all]) => [
        key,
        Math.max(0, all - (background.get(key) ?? 0) * elapsedMs),
      ]),
    );
    [beganMs, before] = [performance.now(), after];
    yield [pair, { sent, received, frames }];
  }
}

export interface MeasureOptions {
  readonly count: number;
  readonly intervalMs: number;
  readonly scope: Scope;
  readonly background: Background;
}

/**
 * Returns received frames per link end and VLAN. Routers have no VLAN counters, but each of their links carries a
 * single VLAN.
 */
async function arrivals(lab: Lab): Promise<readonly VlanCounter[]> {
  const [byVlan, byCable] = await Promise.all([lab.vlanCounters(), lab.linkCounters()]);
  const bridged = new Set(lab.plan.bridges.map(({ node }) => node.name));
  const atRouters = byCable.flatMap(({ link, a, b }) =>
    [a, b]
      .filter(({ device }) => !bridged.has(device))
      .flatMap(({ device, port, received }): readonly VlanCounter[] => {
        const vlanId = vlanOfCable(lab, device, port);
        return vlanId === undefined ? [] : [{ link, device, port, vlanId, received }];
      }),
  );
  return [...byVlan, ...atRouters];
}

function vlanOfCable(lab: Lab, device: string, port: string): number | undefined {
  for (const { a, b } of lab.plan.cables)
    for (const [near, far] of [
      [a, b],
      [b, a],
    ] as const)
      if (near.node.name === device && near.port === port)
        for (const { vlans } of [near, far]) if (vlans?.kind === "access") return vlans.vlanId;
  return undefined;
}

function growth(
  lab: Lab,
  before: readonly VlanCounter[],
  after: readonly VlanCounter[],
  { links, vlans }: Scope,
): Frames {
  const keyOf = ({ link, device, vlanId }: VlanCounter): string =>
    directionKey(link, otherEnd(lab, link, device), device, vlanId);
  const first = new Map(before.map((counter) => [keyOf(counter), counter.received.packets]));
  return new Map(
    after
      .filter(({ link, vlanId }) => links.has(link) && vlans.has(vlanId))
      .map((counter) => [keyOf(counter), counter.received.packets - (first.get(keyOf(counter)) ?? 0)]),
  );
}

function otherEnd(lab: Lab, link: string, device: string): string {
  const ends = lab.plan.cables.map(({ a, b }) => [a, b] as const);
  const found = ends.find(([a, b]) => {
    const names = [`${a.node.name}/${a.port}`, `${b.node.name}/${b.port}`];
    return link === names.toSorted().join("--");
  });
  const [a, b] = found ?? [];
  return (a?.node.name === device ? b?.node.name : a?.node.name) ?? "?";
}
