/**
 * Map of the network. Only visible elements are rendered. Large clusters show racks until the user zooms in. Arrow keys move between
 * devices, Enter opens a device, Escape closes it.
 */
import "@xyflow/react/dist/base.css";
import { Controls, ReactFlow, ReactFlowProvider, useReactFlow, useStore, Handle, Position } from "@xyflow/react";
import type { Edge, Node, EdgeProps, NodeProps } from "@xyflow/react";
import { useCallback, useEffect, useMemo, useRef, memo } from "react";
import type { KeyboardEvent } from "react";
import { linkId } from "@trunkline/fabric";
import type { Link } from "@trunkline/fabric";
import { limits } from "../../limits.ts";
import { useIsNarrow } from "../../show/narrow.ts";
import { DeviceCard } from "./device-card.tsx";
import { lineBetween } from "./geometry.ts";
import type { Line } from "./geometry.ts";
import { boundsOf, centre, neighbourOf } from "./layout.ts";
import type { Box, Direction, MapLayout, Rack } from "./layout.ts";
import { LinkEdge, Tag } from "./link-edge.tsx";
import { useMapView } from "./map-view.ts";
import { useTopology } from "./topology-data.ts";
import { copiedRatio } from "../../frame/copied-ratio.ts";
import { useLive } from "../../live/live-provider.tsx";
import { phaseTexts } from "../../moves/outcome-label.tsx";
import { percent, plural } from "../../show/units.ts";
import type { MoveNow } from "./replay.ts";
import { hostSummary } from "./host-summary.ts";

/** Frame around the hosts of a leaf switch. If the map is zoomed out, the frame shows a summary of its hosts. */
type RackNode = Node<{ readonly rack: Rack; readonly isFar: boolean; readonly open: () => void }, "rack">;
type SiteNode = Node<{ readonly name: string }, "site">;

const RackFrame = memo(function RackFrame({ data: { rack, isFar, open } }: NodeProps<RackNode>) {
  const { hosts } = useTopology();
  if (!isFar) return <div className="tl-rack" aria-hidden="true" />;
  const found = rack.hosts.flatMap((name) => hosts.get(name) ?? []).map((host) => hostSummary(host));
  const busy = found.flatMap(({ cpuRatio }) => cpuRatio ?? []);
  const mean = busy.length === 0 ? null : busy.reduce((sum, ratio) => sum + ratio, 0) / busy.length;
  const silent = found.filter(({ hasProblem }) => hasProblem).length;
  return (
    <>
      <Handle type="target" position={Position.Top} isConnectable={false} />
      <Handle type="source" position={Position.Bottom} isConnectable={false} />
      <button
        type="button"
        className="tl-rack tl-rack--far"
        data-trouble={silent > 0 ? "yes" : undefined}
        onClick={open}
      >
        <strong>{rack.name === "" ? "No switch" : rack.name}</strong>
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
      {name}
    </div>
  );
});

type MoveEdgeType = Edge<{ readonly line: Line; readonly move: MoveNow }, "move">;

const depth = 90;

const MoveEdge = memo(function MoveEdge({ data }: EdgeProps<MoveEdgeType>) {
  const id = data?.move.request.id;
  const live = useLive(({ progress }) => (id === undefined ? undefined : progress.get(id)));
  if (data === undefined) return null;
  const {
    line: { from, to },
    move: { request, progress, state },
  } = data;
  const now = live ?? progress;
  const ratio = now === null ? null : copiedRatio(now);
  const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 + depth };
  return (
    <g className="tl-moving">
      <path d={`M ${from.x} ${from.y} Q ${middle.x} ${middle.y + depth} ${to.x} ${to.y}`} />
      <Tag
        at={middle}
        text={`${request.vmName} → ${request.target} ${ratio === null ? phaseTexts[state.phase] : percent(ratio)}`}
      />
    </g>
  );
});

const nodeTypes = { device: DeviceCard, rack: RackFrame, site: SiteFrame };
const edgeTypes = { link: LinkEdge, move: MoveEdge };
const keys: Readonly<Record<string, Direction>> = {
  ArrowLeft: "left",
  ArrowRight: "right",
  ArrowUp: "up",
  ArrowDown: "down",
};
/** Minimum zoom at which the names of hosts are readable. */
const nearZoom = 0.45;
const rackId = (name: string): string => `rack ${name}`;

export function TopologyMap() {
  return (
    <ReactFlowProvider>
      <Canvas />
    </ReactFlowProvider>
  );
}

const fit = { padding: 0.04, maxZoom: 1 } as const;

function Canvas() {
  const { index, layout, moves } = useTopology();
  const { get, set } = useMapView();
  const flow = useReactFlow();
  const isNarrow = useIsNarrow();
  const canvas = useRef<HTMLDivElement>(null);
  const isNear = useStore(({ transform: [, , zoom] }) => zoom >= nearZoom);
  const isFar = !isNear && layout.racks.reduce((sum, { hosts }) => sum + hosts.length, 0) > limits.hostsZoomedOut;
  const open = useCallback(
    (box: Box) => void flow.fitBounds({ ...box, height: Math.min(box.height, box.width) }),
    [flow],
  );
  const nodes = useMemo(() => nodesOf(layout, isFar, open), [layout, isFar, open]);
  const placeOf = useMemo(() => placesOf(layout, isFar), [layout, isFar]);
  const links = useMemo(() => linkEdges(index.fabric.links, placeOf), [index, placeOf]);
  const edges = useMemo<Edge[]>(() => {
    const path = moves
      .filter(({ state }) => state.phase !== "queued")
      .flatMap((move): Edge[] => {
        const [from, to] = [placeOf.get(move.request.source), placeOf.get(move.request.target)];
        if (from === undefined || to === undefined || from.id === to.id) return [];
        const bottomOf = (box: Box) => ({ x: centre(box).x, y: box.y + box.height });
        const data = { move, line: { from: bottomOf(from), to: bottomOf(to) } };
        return [{ id: move.request.id, type: "move", source: from.id, target: to.id, data, zIndex: 2 }];
      });
    return [...links, ...path];
  }, [links, moves, placeOf]);

  /** Fits the width of the map into the screen. The user scrolls down to the rest. */
  const beginAtTop = (): void => {
    const { clientWidth = 1, clientHeight = 1 } = canvas.current ?? {};
    const { x, y, width } = boundsOf(layout);
    void flow.fitBounds({ x, y, width, height: (width * clientHeight) / clientWidth }, { padding: 0.04 });
  };

  // A wider or narrower window shows the same part of the map, unless the user has moved the map.
  const isMoved = useRef(false);
  useEffect(() => {
    const refit = (): void => {
      if (!isMoved.current && !isNarrow) void flow.fitView(fit);
    };
    // The map learns its new size in the next frame.
    const onResize = (): void => void requestAnimationFrame(() => requestAnimationFrame(refit));
    window.addEventListener("resize", onResize);
    return () => window.removeEventListener("resize", onResize);
  }, [flow, isNarrow]);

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
    <div className="tl-map" role="group" aria-label="Network map" onKeyDown={walk} ref={canvas}>
      <ReactFlow
        // Creates a new map if the layout changes, for example because a phone was rotated.
        key={isNarrow ? "narrow" : "wide"}
        nodes={nodes}
        edges={edges}
        nodeTypes={nodeTypes}
        edgeTypes={edgeTypes}
        fitView={!isNarrow}
        onInit={() => isNarrow && beginAtTop()}
        fitViewOptions={fit}
        onMoveStart={(event) => {
          if (event !== null) isMoved.current = true;
        }}
        minZoom={0.03}
        maxZoom={2}
        onlyRenderVisibleElements
        nodesDraggable={false}
        nodesConnectable={false}
        nodesFocusable={false}
        edgesFocusable={false}
        elementsSelectable={false}
        deleteKeyCode={null}
        disableKeyboardA11y
        proOptions={{ hideAttribution: true }}
      >
        <Controls showInteractive={false} />
      </ReactFlow>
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

function linkEdges(links: readonly Link[], placeOf: ReadonlyMap<string, Place>): readonly Edge[] {
  const between = new Map<string, string[]>();
  const pairOf = (a: string, b: string): string => [a, b].toSorted().join("\u0000");
  for (const link of links) {
    const pair = pairOf(link.a.device, link.b.device);
    between.set(pair, [...(between.get(pair) ?? []), linkId(link)]);
  }
  return links.flatMap((link): Edge[] => {
    const [from, to] = [placeOf.get(link.a.device), placeOf.get(link.b.device)];
    if (from === undefined || to === undefined || from.id.startsWith("rack ") || to.id.startsWith("rack ")) return [];
    const id = linkId(link);
    const side = between.get(pairOf(link.a.device, link.b.device)) ?? [id];
    const line = lineBetween(from, to, side.indexOf(id), side.length);
    return [{ id, type: "link", source: from.id, target: to.id, data: { line } }];
  });
}
