/** Shows planned migrations on the map: the links that carry the memory, and the VMs' traffic before and after. */
import { ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { EmphasisContext } from "./highlight-layer.tsx";
import { copiesOf, linksOfHost, missingNetworks, trafficOf } from "./highlights.ts";
import type { Copy, Highlight } from "./highlights.ts";
import { TopologyContext, useTopologyData } from "./topology-data.ts";
import { TopologyMap } from "./topology-map.tsx";

interface PlanPictureProps {
  readonly moves: readonly Copy[];
  /** The network fault at the target that blocks the migration. */
  readonly fault?: string | undefined;
}

export function PlanPicture({ moves, fault }: PlanPictureProps) {
  const [isAfter, setAfter] = useState(true);
  // Callers make a new list at each rendering.
  const key = JSON.stringify(moves.map(({ name, source, target, note }) => [name, source, target, note]));
  const hosts = useMemo(() => moves.flatMap(({ source, target }) => [source, target]), [key]);
  const { data } = useTopologyData({ isSummary: true, hosts });
  const targets = new Map(isAfter ? moves.map(({ name, target }) => [name, target]) : []);
  const highlights = useMemo((): readonly Highlight[] => {
    if (data === undefined) return [];
    const { index, placement } = data;
    const vms = moves.map(({ name }) => name);
    const flows = index.fabric.flows.filter(({ from, to }) => vms.includes(from) || vms.includes(to));
    if (!isAfter) return [{ kind: "copy", links: [], vms }, ...trafficOf(index, flows, placement)];
    if (fault === undefined)
      return [...copiesOf(index, moves), ...trafficOf(index, flows, new Map([...placement, ...targets]))];
    const gaps = missingNetworks(index, data.matrix);
    return moves.map(({ target }) => ({
      kind: "missing",
      links: [...linksOfHost(index, target), ...gaps.flatMap((gap) => (gap.devices?.[0] === target ? gap.links : []))],
      label: { lines: [fault], device: target },
      vms,
      devices: [target],
    }));
  }, [data?.index, data?.placement, data?.matrix, key, isAfter, fault]);
  if (data === undefined || data.layout.devices.length === 0) return null;
  const vmsOf = Map.groupBy([...data.vmsOf.values()].flat(), ({ name, host }): string => targets.get(name) ?? host);
  const texts = highlights.flatMap(({ label }) => label?.lines ?? []);
  return (
    <div className="tl-picture">
      <ToggleGroup isCompact aria-label="Time of the map">
        <ToggleGroupItem text="Before" isSelected={!isAfter} onChange={() => setAfter(false)} />
        <ToggleGroupItem text="After" isSelected={isAfter} onChange={() => setAfter(true)} />
      </ToggleGroup>
      <div role="img" aria-label={[`Map ${isAfter ? "after" : "before"} the migration`, ...texts].join("; ")}>
        <TopologyContext value={{ ...data, vmsOf, moves: [] }}>
          <EmphasisContext value={{ highlights }}>
            <TopologyMap isPicture />
          </EmphasisContext>
        </TopologyContext>
      </div>
    </div>
  );
}
