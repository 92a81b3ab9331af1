/** Fabric extenders and the I/O modules of UCS chassis. They switch nothing themselves, so all their traffic uses their uplinks. */
import type { FabricEnd, FabricIndex } from "@trunkline/fabric";
import type { ReportSources } from "../data/sources.ts";

export interface Extender {
  readonly device: string;
  readonly number: number;
  readonly uplinks: readonly string[];
  /** Null if the configuration lacks the speed of an uplink. */
  readonly capacityBps: number | null;
  readonly hosts: readonly string[];
  /** The sum of the known speeds of the hosts' cables. */
  readonly hostCapacityBps: number;
}

/** The ports of extender 101 are Ethernet101/1/1 and so on. */
export const isPortOf = ({ device, number }: Pick<Extender, "device" | "number">, end: FabricEnd): boolean =>
  end.device === device && /^Ethernet(\d+)\/\d+\/\d+$/.exec(end.port)?.[1] === String(number);

export function extendersOf(index: FabricIndex, { switches }: ReportSources): readonly Extender[] {
  return [...(switches?.configs ?? [])].flatMap(([device, { interfaces }]) => {
    const cables = [...interfaces.values()].filter(
      ({ name, isShutDown }) => name.startsWith("Ethernet") && isShutDown !== true,
    );
    return [
      ...Map.groupBy(cables, ({ extender, parent = "" }) => extender ?? interfaces.get(parent)?.extender),
    ].flatMap(([number, uplinks]) => {
      if (number === undefined) return [];
      const links = index.linksOf(device).filter(({ near }) => isPortOf({ device, number }, near));
      const capacityBps = uplinks.reduce((sum, { speedBps = Number.NaN }) => sum + speedBps, 0);
      return [
        {
          device,
          number,
          uplinks: uplinks.map(({ name }) => name),
          capacityBps: Number.isNaN(capacityBps) ? null : capacityBps,
          hosts: [...new Set(links.map(({ far }) => far.device))],
          hostCapacityBps: links.reduce((sum, link) => sum + (link.capacityBps ?? 0), 0),
        },
      ];
    });
  });
}
