/** Converts the peers of sampled VMs into flows. Both VMs of a pair see their traffic, and the flow has the mean. */
import { remembered } from "@trunkline/model";
import type { Rates } from "@trunkline/model";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Endpoint, Flow, MeasuredPeer, MeasuredVm } from "../fabric.ts";

export interface MeasuredFlows {
  readonly flows: readonly Flow[];
  /** The ends that are no VMs. */
  readonly outsiders: readonly Endpoint[];
  /** For each sampled VM: the steady traffic through gateways that are not at a single known device. */
  readonly toGateway: ReadonlyMap<string, Rates>;
}

export const noRates: Rates = { sentBps: 0, receivedBps: 0 };

export const addedRates = (one: Rates, other: Rates): Rates => ({
  sentBps: one.sentBps + other.sentBps,
  receivedBps: one.receivedBps + other.receivedBps,
});

interface View {
  readonly now: Rates;
  readonly steady: Rates;
  readonly isRouted: boolean;
}

export function measuredFlows(
  index: FabricIndex,
  vms: readonly MeasuredVm[],
  segmentAt: (vlan: number, device: string) => string,
): MeasuredFlows {
  const views = new Map(vms.map(({ name }) => [name, new Map<string, View>()]));
  const outsiders = new Map<string, Endpoint>();
  const toGateway = new Map<string, Rates>();
  for (const { name: vm, host, nics, peers } of vms) {
    if (peers === undefined) continue;
    const own = remembered(views, vm, () => new Map<string, View>());
    let rest = noRates;
    for (const peer of peers) {
      if (isDescribedPeer(index, vm, peer)) continue;
      const { kind, device, steady } = peer;
      const name = endpointOfPeer(index, peer);
      if (name === undefined && kind === "routed") rest = addedRates(rest, steady);
      if (name === undefined || (kind === "vm" && !views.has(name))) continue;
      if (kind !== "vm" && device !== undefined) {
        const vlan = kind === "routed" ? undefined : nics?.find(({ mac }) => mac === peer.nic)?.vlan;
        const ownNics = vlan === undefined ? [] : [{ segment: segmentAt(vlan, host), addresses: [] }];
        outsiders.set(name, { name, kind: kind === "routed" ? "external" : "server", device, nics: ownNics });
      }
      const known = own.get(name);
      own.set(name, {
        now: known === undefined ? peer : addedRates(known.now, peer),
        steady: known === undefined ? steady : addedRates(known.steady, steady),
        isRouted: kind !== "neighbour" && peer.nextHop !== undefined,
      });
    }
    toGateway.set(vm, rest);
  }
  const flows: Flow[] = [];
  for (const [from, own] of views)
    for (const [to, view] of own) {
      const back = views.get(to)?.get(from);
      if (back === undefined || from < to) flows.push(flowOf(from, to, view, back));
    }
  return { flows, outsiders: [...outsiders.values()], toGateway };
}

function flowOf(from: string, to: string, { now, steady, isRouted }: View, back: View | undefined): Flow {
  const { sentBps: rateBps, receivedBps: reverseRateBps } = meanOf(now, back?.now);
  const measured = { steady: meanOf(steady, back?.steady), isRouted: isRouted || back?.isRouted === true };
  return { name: `${from} with ${to}`, from, to, rateBps, reverseRateBps, measured };
}

const meanOf = (own: Rates, back: Rates | undefined): Rates =>
  back === undefined
    ? own
    : { sentBps: (own.sentBps + back.receivedBps) / 2, receivedBps: (own.receivedBps + back.sentBps) / 2 };

const addressTables = memoTable<ReadonlyMap<string, string>>("endpoints by address");

/** All addresses behind one router share an endpoint. Returns undefined if the peer's place is unknown. */
export function endpointOfPeer(index: FabricIndex, { kind, name, device }: MeasuredPeer): string | undefined {
  if (kind === "vm") return name;
  const byAddress = index.remember(addressTables, "", () => {
    const others = index.fabric.endpoints.filter((endpoint) => endpoint.kind !== "vm");
    return new Map(
      others.flatMap((one) =>
        one.nics.flatMap(({ addresses }) => addresses.map((text) => [text.split("/")[0] ?? "", one.name])),
      ),
    );
  });
  if (byAddress.has(name) || device === undefined) return byAddress.get(name);
  return kind === "routed" ? `beyond-${device}` : name === "" ? undefined : name;
}

const partnerTables = memoTable<ReadonlyMap<string, ReadonlySet<string>>>("partners in described flows");

/** True if the document has a flow for this pair. A flow with an external endpoint stands for all routed strangers. */
export function isDescribedPeer(index: FabricIndex, vm: string, peer: MeasuredPeer): boolean {
  const partners = index
    .remember(partnerTables, "", () => {
      const table = new Map<string, Set<string>>();
      for (const { from, to } of index.fabric.flows.filter(({ measured }) => measured === undefined)) {
        remembered(table, from, () => new Set()).add(to);
        remembered(table, to, () => new Set()).add(from);
      }
      return table;
    })
    .get(vm);
  if (partners === undefined) return false;
  if (partners.has(endpointOfPeer(index, peer) ?? "")) return true;
  return peer.kind === "routed" && [...partners].some((name) => index.endpoint(name)?.kind === "external");
}
