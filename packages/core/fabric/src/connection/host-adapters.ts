/** The hosts' own adapters for migrations, storage and management, with the device that each must reach. */
import type { FabricIndex } from "../fabric-index.ts";
import type { DeviceInterface } from "../fabric.ts";
import { domainOfSegment } from "../layer-two/vlan-domain.ts";
import { byRank, vlanParts } from "./vlan-parts.ts";

export interface HostAdapter extends DeviceInterface {
  readonly host: string;
  readonly isMigration: boolean;
  readonly peer: string | undefined;
}

/**
 * Clusters often use the same VLAN number for separate networks. So an adapter must reach the other hosts of its
 * cluster, and the rest of the VLAN only if a gateway or a server is there. Migrations need neither.
 */
export function hostAdapters(index: FabricIndex, cluster: readonly string[]): readonly HostAdapter[] {
  const adapters = cluster.flatMap((host) => {
    const { interfaces = [], migration } = index.device(host) ?? {};
    const own = interfaces.map((one) => ({
      ...one,
      host,
      isMigration: one.address.split("/")[0] === migration?.address,
    }));
    return migration === undefined || own.some(({ isMigration }) => isMigration)
      ? own
      : [...own, { ...migration, host, isMigration: true }];
  });
  const isRouted = new Set(adapters.flatMap(({ isMigration, segment }) => (isMigration ? [segment] : []))).size > 1;
  return [...Map.groupBy(adapters, ({ segment }) => segment)].flatMap(([segment, own]) => {
    const { main, possiblePart } = vlanParts(index, domainOfSegment(index, segment));
    const [best] = own.map(({ host }) => possiblePart(host)).sort(byRank);
    const hasServices = main?.hasGateway === true || main?.hasOutsider === true;
    return own.map((adapter) => {
      const isLocal = best?.isAttached === true && (!hasServices || (adapter.isMigration && !isRouted));
      // If no described link carries the VLAN, it may have a network of its own.
      return { ...adapter, peer: isLocal ? best.anchor : main?.isAttached === true ? main.anchor : adapter.host };
    });
  });
}
