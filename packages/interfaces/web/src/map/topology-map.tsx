/**
 * Map of the network. Only visible elements are rendered. Large clusters show racks until the user zooms in. Arrow keys move between
 * devices, Enter opens a device, Escape closes it.
 */
import "@xyflow/react/dist/base.css";
import "./topology.css";
import {
  Controls,
  ReactFlow,
  ReactFlowProvider,
  useReactFlow,
  useViewportStore,
  Handle,
  Position,
} from "@xyflow/react";
import type { Node, NodeProps } from "@xyflow/react";
import { useCallback, useContext, useEffect, useMemo, useRef, memo } from "react";
import type { KeyboardEvent } from "react";
import { limits } from "../limits.ts";
import { useIsNarrow } from "../show/narrow.ts";
import { DeviceCard } from "./device-card.tsx";
import { lineBetween } from "./geometry.ts";
import { boundsOf, centre, neighbourOf } from "./layout.ts";
import type { Box, Direction, MapLayout, Rack } from "./layout.ts";
import { LinkEdge } from "./link-edge.tsx";
import { useLayerMarks, useMapView } from "./map-view.ts";
import { useTopology } from "./topology-data.ts";
import { percent, plural } from "../show/units.ts";
import type { DrawnLink } from "./drawing.ts";
import { EmphasisContext, HighlightLayer } from "./highlight-layer.tsx";
import { hostSummary } from "./host-summary.ts";

/** Frame around the hosts of a leaf switch. If the map is zoomed out, the frame shows a summary of its hosts. */
type RackNode = Node<{ readonly rack: Rack; readonly isFar: boolean; readonly open: () => void }, "rack">;
type SiteNode = Node<{ readonly name: string }, "site">;

const handles = (
  <>
    <Handle type="target" position={Position.Top} isConnectable={false} />
    <Handle type="source" position={Position.Bottom} isConnectable={false} />
  </>
);

const RackFrame = memo(function RackFrame({ data: { rack, isFar, open } }: NodeProps<RackNode>) {
  const { hosts, drawing } = useTopology();
  if (!isFar)
    return (
      <div className="tl-rack" aria-hidden="true">
        {handles}
      </div>
    );
  const found = rack.hosts.flatMap((name) => hosts.get(name) ?? []).map((host) => hostSummary(host));
  const busy = found.flatMap(({ cpuRatio }) => cpuRatio ?? []);
  const mean = busy.length === 0 ? null : busy.reduce((sum, ratio) => sum + ratio, 0) / busy.length;
  const silent = found.filter(({ hasProblem }) => hasProblem).length;
  return (
    <>
      {handles}
      <button
        type="button"
        className="tl-rack tl-rack--far"
        data-trouble={silent > 0 ? "yes" : undefined}
        onClick={open}
      >
        <strong>{drawing.texts.get(rack.name)?.title ?? (rack.name || "No switch")}</strong>
        <span>{plural(rack.hosts.length, "host")}</span>
        <span>CPU {percent(mean)}</span>
        {silent > 0 && <span>{silent} unreachable</span>}
      </button>
    </>
  );
});

const SiteFrame = memo(function SiteFrame({ data: { name } }: NodeProps<SiteNode>) {
  return (
    <div className="tl-site" aria-hidden="true">
      Site {name}
    </div>
  );
});

const nodeTypes = { device: DeviceCard, rack: RackFrame, site: SiteFrame };
const edgeTypes = { link: LinkEdge };
const keys: Readonly<Record<string, Direction>> = {
  ArrowLeft: "left",
  ArrowRight: "right",
  ArrowUp: "up",
  ArrowDown: "down",
};
/** Minimum zoom at which the names of hosts are readable. */
const nearZoom = 0.45;
/** Until the map knows its size, it renders no hosts of a large cluster. */
const farAway = { x: 0, y: 0, zoom: 0.03 } as const;
const markOrder = ["on", "before", "after", "both", "unknown", "half"];
const rackId = (name: string): string => `rack ${name}`;

interface MapProps {
  /** A picture does not react to mouse or keyboard. */
  readonly isPicture?: boolean;
}

export function TopologyMap(props: MapProps) {
  return (
    <ReactFlowProvider>
      <Canvas {...props} />
    </ReactFlowProvider>
  );
}

/** Room around the devices, for labels and curves. */
const margin = { around: 12, below: 80, belowSite: 40, belowDense: 130 } as const;

function Canvas({ isPicture = false }: MapProps) {
  const { drawing, layout } = useTopology();
  const { selected = [] } = useContext(EmphasisContext);
  const { get, set } = useMapView();
  const flow = useReactFlow();
  const isNarrow = useIsNarrow();
  const isNear = useViewportStore(({ transform: [, , zoom] }) => zoom >= nearZoom);
  const isFar = !isNear && layout.racks.reduce((sum, { hosts }) => sum + hosts.length, 0) > limits.hostsZoomedOut;
  const open = useCallback(
    (box: Box) => void flow.fitBounds({ ...box, height: Math.min(box.height, box.width) }),
    [flow],
  );
  const nodes = useMemo(() => nodesOf(layout, isFar, open), [layout, isFar, open]);
  const linkEnds = useMemo(() => placesOf(layout, isFar || drawing.isDense), [layout, isFar, drawing]);
  const links = useMemo(() => linkEdges(drawing.links, linkEnds), [drawing, linkEnds]);
  const lines = useMemo(() => new Map(links.map(({ id, data }) => [id, data.line])), [links]);
  const marks = useLayerMarks();
  // The links of all hosts of a rack coincide. The link with the most important mark stands for all.
  const edges = useMemo(() => {
    const rank = (id: string): number => markOrder.indexOf(marks?.links.get(id) ?? "");
    const toRacks = links
      .filter(({ isToRack }) => isToRack && drawing.isDense)
      .toSorted((one, other) => rank(one.id) - rank(other.id));
    return [
      ...links.filter(({ isToRack }) => !isToRack),
      ...new Map(toRacks.map((one) => [`${one.source} ${one.target}`, one])).values(),
    ];
  }, [links, drawing, marks]);

  // The map fits into its frame until the user moves it. A large map zooms to the selected problem.
  const isMoved = useRef(false);
  const near =
    layout.devices.length > limits.hostsZoomedOut ? layout.devices.filter(({ name }) => selected.includes(name)) : [];
  const box = boundsOf(near.length > 0 ? { devices: near, racks: [], sites: [] } : layout);
  const below = drawing.isDense ? margin.belowDense : layout.sites.length > 0 ? margin.belowSite : margin.below;
  const { x, y } = centre({ ...box, height: box.height + below });
  const [width, height] = [box.width + 2 * margin.around, box.height + 2 * margin.around + below];
  const frameWidth = useViewportStore((state) => (flow.viewportInitialized ? state.width : 0));
  const frameHeight = useViewportStore((state) => state.height);
  useEffect(() => {
    isMoved.current = false;
  }, [x, y, width, height]);
  useEffect(() => {
    if (isMoved.current || frameWidth === 0) return;
    const zoom = Math.min(1, frameWidth / width, frameHeight / height);
    void flow.setViewport({ x: frameWidth / 2 - x * zoom, y: frameHeight / 2 - y * zoom, zoom });
  }, [flow, x, y, width, height, frameWidth, frameHeight]);

  const walk = (event: KeyboardEvent<HTMLDivElement>): void => {
    const direction = keys[event.key];
    const name = event.target instanceof HTMLElement ? event.target.dataset["device"] : undefined;
    if (event.key === "Escape" && get("at") !== "") set({ at: "" });
    if (direction === undefined || name === undefined) return;
    event.preventDefault();
    const next = neighbourOf(layout.devices, name, direction);
    if (next === undefined) return;
    const { currentTarget } = event;
    const focus = (): boolean => {
      const found = currentTarget.querySelector<HTMLElement>(`[data-device="${CSS.escape(next.name)}"]`);
      found?.focus({ preventScroll: true });
      return found !== null;
    };
    // Devices outside of the view are not rendered, so the map moves there first.
    if (isVisible(currentTarget, flow.flowToScreenPosition(centre(next))) && focus()) return;
    void flow.setCenter(centre(next).x, centre(next).y, { zoom: flow.getZoom() });
    requestAnimationFrame(() => requestAnimationFrame(focus));
  };

  return (
    <div
      className="tl-map"
      role="group"
      aria-label="Network map"
      onKeyDown={walk}
      inert={isPicture}
      data-dense={drawing.isDense}
      style={isNarrow ? { width: "100%", height: "auto", maxHeight: height, aspectRatio: width / height } : {}}
    >
      <ReactFlow
        nodes={nodes}
        edges={edges}
        nodeTypes={nodeTypes}
        edgeTypes={edgeTypes}
        // The wheel and a finger scroll the page.
        zoomOnScroll={false}
        preventScrolling={false}
        panOnDrag={!isNarrow}
        onMoveStart={(event) => {
          if (event !== null) isMoved.current = true;
        }}
        minZoom={0.03}
        maxZoom={2}
        onlyRenderVisibleElements
        defaultViewport={farAway}
        nodesDraggable={false}
        nodesConnectable={false}
        nodesFocusable={false}
        edgesFocusable={false}
        elementsSelectable={false}
        deleteKeyCode={null}
        disableKeyboardA11y
        proOptions={{ hideAttribution: true }}
      >
        <HighlightLayer lines={lines} places={linkEnds} />
      </ReactFlow>
      {!isPicture && !isNarrow && <Controls showInteractive={false} orientation="horizontal" />}
    </div>
  );
}

function isVisible(element: HTMLElement, { x, y }: { readonly x: number; readonly y: number }): boolean {
  const { left, right, top, bottom } = element.getBoundingClientRect();
  return x > left && x < right && y > top && y < bottom;
}

function nodesOf({ devices, racks, sites }: MapLayout, isFar: boolean, open: (box: Box) => void): Node[] {
  const at = ({ x, y, width, height }: Box) => ({ position: { x, y }, width, height });
  return [
    ...sites.map((site): Node => ({
      id: `site ${site.name}`,
      type: "site",
      data: { name: site.name },
      ...at(site),
      zIndex: -2,
    })),
    ...racks.map((rack): Node => ({
      id: rackId(rack.name),
      type: "rack",
      data: { rack, isFar, open: () => open(rack) },
      ...at(rack),
      zIndex: -1,
    })),
    ...devices
      .filter(({ tier }) => !isFar || tier !== "host")
      .map((placed): Node => ({ id: placed.name, type: "device", data: { placed }, ...at(placed), zIndex: 1 })),
  ];
}

type Place = Box & { readonly id: string };

/** If the map is zoomed out, hosts are at the position of their rack. */
function placesOf({ devices, racks }: MapLayout, isFar: boolean): ReadonlyMap<string, Place> {
  const places = new Map<string, Place>(devices.map((device) => [device.name, { ...device, id: device.name }]));
  if (isFar)
    for (const rack of racks) for (const host of rack.hosts) places.set(host, { ...rack, id: rackId(rack.name) });
  return places;
}

function linkEdges(links: readonly DrawnLink[], placeOf: ReadonlyMap<string, Place>) {
  const between = new Map<string, string[]>();
  const pairOf = (a: string, b: string): string => [a, b].toSorted().join("\u0000");
  for (const link of links) {
    const pair = pairOf(link.a.device, link.b.device);
    between.set(pair, [...(between.get(pair) ?? []), link.id]);
  }
  return links.flatMap((link) => {
    const [from, to] = [placeOf.get(link.a.device), placeOf.get(link.b.device)];
    if (from === undefined || to === undefined) return [];
    const { id, isUnknown = false } = link;
    const isToRack = from.id !== link.a.device || to.id !== link.b.device;
    const side = between.get(pairOf(link.a.device, link.b.device)) ?? [id];
    const line = lineBetween(from, to, side.indexOf(id), side.length);
    return [
      {
        id,
        type: "link",
        source: from.id,
        target: to.id,
        isToRack,
        data: { line, isUnknown, isToRack, isParallel: side.length > 1 },
      },
    ];
  });
}
