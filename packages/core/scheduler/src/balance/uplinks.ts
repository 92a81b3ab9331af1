/** Capacity and traffic of the uplinks of hosts. Pure. */
import type { HostName, NetworkLink, VmObservation } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";

export interface Traffic {
  readonly txBps: number;
  readonly rxBps: number;
}

export function trafficOf(vms: readonly VmObservation[]): Traffic {
  return { txBps: sumOf(vms, ({ txBps }) => txBps ?? 0), rxBps: sumOf(vms, ({ rxBps }) => rxBps ?? 0) };
}

export interface Uplinks {
  readonly capacityBps: number | null;
  readonly carried: Traffic;
}

export function linksByHost(links: readonly NetworkLink[]): ReadonlyMap<string, readonly NetworkLink[]> {
  const ends = links.flatMap((link) =>
    [...new Set([link.a.device, link.b.device])].map((device) => ({ device, link })),
  );
  return new Map(
    [...Map.groupBy(ends, ({ device }) => device)].map(([device, own]) => [device, own.map(({ link }) => link)]),
  );
}

export function uplinksOf(ownLinks: readonly NetworkLink[], host: HostName): Uplinks {
  const isWhole = ownLinks.length > 0 && ownLinks.every(({ capacityBps }) => capacityBps !== undefined);
  const measured = ownLinks.flatMap(({ a, measured }) =>
    measured === undefined
      ? []
      : a.device === host
        ? { txBps: measured.fromABps ?? 0, rxBps: measured.fromBBps ?? 0 }
        : { txBps: measured.fromBBps ?? 0, rxBps: measured.fromABps ?? 0 },
  );
  return {
    capacityBps: isWhole ? sumOf(ownLinks, ({ capacityBps }) => capacityBps ?? 0) : null,
    carried: { txBps: sumOf(measured, ({ txBps }) => txBps), rxBps: sumOf(measured, ({ rxBps }) => rxBps) },
  };
}

/** Uplink traffic beyond that of the VMs belongs to the host itself, for example storage and backups. */
export function withOwnTraffic(staying: Traffic, moved: Traffic, { carried }: Uplinks): Traffic {
  const most = (measured: number, ofVms: number, fixed: number): number =>
    fixed + Math.max(0, measured - ofVms - fixed);
  return {
    txBps: most(carried.txBps, moved.txBps, staying.txBps),
    rxBps: most(carried.rxBps, moved.rxBps, staying.rxBps),
  };
}

/** Maximum use of a host's uplinks after a move, as in the network-aware placement of vSphere since 6.5. */
export const maxUplinkRatio = 0.8;
