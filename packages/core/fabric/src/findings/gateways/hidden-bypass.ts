/** Checks whether unknown cables may be a second path beside described links. */
import { memoTable } from "../../fabric-index.ts";
import type { FabricIndex } from "../../fabric-index.ts";
import { bridgeTable } from "../../layer-two/bridges.ts";
import { unknownCablesOf } from "../../layer-two/hidden-links.ts";
import { carries, endName } from "../../ports.ts";
import type { FabricEnd } from "../../ports.ts";
import { carryingLinks } from "../carry-graph.ts";

const carrying = memoTable<ReadonlySet<string>>("IDs of the links that carry a segment");

/** Returns a sentence about two ports, one on each side of the links, whose unknown cables may carry the segment. */
export function hiddenBypass(index: FabricIndex, segment: string, links: readonly string[]): string | undefined {
  if (!hasUnknownCables(index)) return undefined;
  const used = index.remember(carrying, segment, () => new Set(carryingLinks(index, segment)));
  const link = index.link(links.find((id) => used.has(id)) ?? "");
  if (link === undefined) return undefined;
  const firstOpenPort = (start: string): FabricEnd | undefined => {
    const reached = new Set([start]);
    // Iterating over a Set includes entries that are added during the loop.
    for (const device of reached) {
      const vlan = index.vlanOf(segment, device);
      const open = unknownCablesOf(index, device).find((end) => {
        const vlans = index.port(end)?.vlans;
        return vlan !== undefined && vlans !== undefined && carries(vlans, vlan) !== "no";
      });
      if (open !== undefined) return open;
      if (device !== start && bridgeTable(index).bridgeOf(device)?.isForwarding !== true) continue;
      for (const { id, far } of index.linksOf(device)) if (used.has(id) && !links.includes(id)) reached.add(far.device);
    }
    return undefined;
  };
  // The side of a host is searched first, because it is small and usually has no unknown cable.
  const [first, second] = index.device(link.b.device)?.kind === "host" ? [link.b, link.a] : [link.a, link.b];
  const near = firstOpenPort(first.device);
  const far = near === undefined ? undefined : firstOpenPort(second.device);
  if (near === undefined || far === undefined) return undefined;
  return `the unknown cables of ${[near, far].map(endName).sort().join(" and ")} may be a second path`;
}

const unknownCableFlags = memoTable<boolean>("whether the fabric has unknown cables");

const hasUnknownCables = (index: FabricIndex): boolean =>
  index.remember(unknownCableFlags, "", () =>
    index.fabric.devices.some(({ name }) => unknownCablesOf(index, name).length > 0),
  );
