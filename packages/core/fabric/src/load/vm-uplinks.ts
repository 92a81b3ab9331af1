/** The load that the hypervisor's counters of a VM put on the uplinks of its host. */
import type { Rates } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import type { MeasuredVm } from "../fabric.ts";
import { addedRates, noRates } from "../measured/measured-flows.ts";
import { cardsOfHost } from "../measured/with-traffic.ts";
import { linkTable } from "./link-table.ts";

/** Traffic below this rate is treated as none. */
export const noticeableBps = 1e6;

/** Returns the load by link direction. Assumes that the uplinks for VMs share the traffic evenly. */
export function onUplinks(index: FabricIndex, host: string, rates: Rates): readonly (readonly [number, number])[] {
  const unused = cardsOfHost(index, host).flatMap(({ port, carriesVms }) => (carriesVms ? [] : [port]));
  const uplinks = index.linksOf(host).filter(({ link, near }) => link.isUp !== false && !unused.includes(near.port));
  const { numberOf } = linkTable(index);
  return uplinks.flatMap(({ id, far }) => {
    const [out, into] = [numberOf(id, host), numberOf(id, far.device)];
    if (out === undefined || into === undefined) return [];
    return [[out, rates.sentBps / uplinks.length] as const, [into, rates.receivedBps / uplinks.length] as const];
  });
}

/** The VM's counters without the measured traffic that is bridged to VMs on the same host. */
export function leavingRates(
  { name, rates, peers = [] }: MeasuredVm,
  hostOf: (vm: string) => string | undefined,
): Rates {
  const local = peers
    .filter((peer) => peer.kind === "vm" && peer.nextHop === undefined && hostOf(peer.name) === hostOf(name))
    .reduce<Rates>(addedRates, noRates);
  return {
    sentBps: Math.max(0, (rates?.sentBps ?? 0) - local.sentBps),
    receivedBps: Math.max(0, (rates?.receivedBps ?? 0) - local.receivedBps),
  };
}
