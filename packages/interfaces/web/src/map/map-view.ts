/** View of the map, stored in the address: layer with its parameters, open device, map or lists. */
import { createContext, useContext, useMemo } from "react";
import { useSearch } from "../data/use-address.ts";
import { gatewayMarks, pathMarks, segmentNamed, unnamedVlanMarks, vlanMarks } from "./layers.ts";
import type { LayerMarks } from "./layers.ts";
import type { TopologyData } from "./topology-data.ts";

export const layers = [
  ["now", "Now"],
  ["load", "Load"],
  ["vlan", "VLAN"],
  ["gateway", "Gateways"],
  ["path", "Path"],
] as const;

export type LayerName = (typeof layers)[number][0];

type Field =
  | "layer"
  | "segment"
  | "from"
  | "to"
  | "vm"
  | "target"
  | "at"
  | "view"
  | "time"
  | "problem"
  | "sort"
  | "order";

export interface MapView {
  readonly layer: LayerName;
  /** Time of a replay in milliseconds since 1970. undefined: current state. */
  readonly time: number | undefined;
  readonly get: (field: Field) => string;
  readonly set: (fields: Partial<Readonly<Record<Field, string>>>) => void;
}

export function useMapView(): MapView {
  const [params, changeSearch] = useSearch();
  return useMemo(() => {
    const get = (field: Field): string => params.get(field) ?? "";
    const time = Date.parse(get("time"));
    return {
      time: Number.isNaN(time) ? undefined : time,
      layer: layers.find(([name]) => name === get("layer"))?.[0] ?? "now",
      get,
      set: changeSearch,
    };
  }, [params, changeSearch]);
}

const noSegment = "Select a segment, or enter a VLAN number from 1 to 4094.";

/** Returns undefined for the layers without marks. */
export function useMarks({ index, placement }: TopologyData, { layer, get }: MapView): LayerMarks | undefined {
  const segment = get("segment") || (index.fabric.segments[0]?.name ?? "");
  const [from, to, vm, target] = (["from", "to", "vm", "target"] as const).map(get) as [string, string, string, string];
  return useMemo(() => {
    if (layer === "now" || layer === "load") return undefined;
    if (layer !== "path") {
      const named = segmentNamed(index, segment);
      if (named === undefined) return { links: new Map(), devices: new Map(), lines: [noSegment] };
      if (typeof named === "number") return unnamedVlanMarks(index, named);
      return layer === "vlan" ? vlanMarks(index, named) : gatewayMarks(index, named);
    }
    const isMove = index.endpoint(vm) !== undefined && index.device(target) !== undefined;
    return pathMarks(index, { from, to, placement, ...(isMove ? { move: { endpoint: vm, target } } : {}) });
  }, [index, placement, layer, segment, from, to, vm, target]);
}

/** The first click on the map selects the source of a path, the second one its destination. */
export function selectEnd({ get, set }: Pick<MapView, "get" | "set">, name: string): void {
  const isDestination = get("from") !== "" && get("to") === "" && get("from") !== name;
  set(isDestination ? { to: name } : { from: name, to: "" });
}

export const MarksContext = createContext<LayerMarks | undefined>(undefined);
export const useLayerMarks = (): LayerMarks | undefined => useContext(MarksContext);
