/** Draws the highlights: bands on links, curves between hosts, and labels that keep a readable size. */
import { ViewportPortal, useViewportStore } from "@xyflow/react";
import { createContext, useContext } from "react";
import type { CSSProperties } from "react";
import type { LinkOnMap } from "@trunkline/fabric";
import { limits } from "../limits.ts";
import { pointOn } from "./geometry.ts";
import type { Line, Point } from "./geometry.ts";
import type { Highlight } from "./highlights.ts";
import { boundsOf, centre } from "./layout.ts";
import type { Box } from "./layout.ts";
import { useTopology } from "./topology-data.ts";

export interface Emphasis {
  readonly highlights: readonly Highlight[];
  /** The devices of the selected problem. */
  readonly selected?: readonly string[];
}

export const EmphasisContext = createContext<Emphasis>({ highlights: [] });

interface LayerProps {
  readonly lines: ReadonlyMap<string, Line>;
  readonly places: ReadonlyMap<string, Box>;
}

/** From the widest to the narrowest, so that all bands of a link stay visible. */
const kinds = ["full", "copy", "flow", "trombone", "missing"] as const;
const [labelWidth, lift] = [240, 20];
const curveDepth = 36;
/** Labels do not shrink below their size at this zoom. */
const readableZoom = 0.8;

const bottomOf = (box: Box): Point => ({ x: centre(box).x, y: box.y + box.height });

/** A label stands beside a link between two tiers, and above a link between neighbours. */
function beside(line: Line): { readonly at: Point; readonly side: string } {
  const { x, y } = pointOn(line, 0.5);
  const [dx, dy] = [line.to.x - line.from.x, line.to.y - line.from.y];
  if (dy !== 0) return { at: { x, y }, side: dx * dy < 0 ? "left" : "right" };
  return { at: { x, y: Math.abs(dx) < labelWidth ? y - lift : y }, side: "above" };
}

/** Arrows are drawn past the middle of a link, so that opposite arrows do not overlap. */
function arrowOn({ from, to }: Line): string {
  const { x, y } = pointOn({ from, to }, 0.66);
  return `translate(${x} ${y}) rotate(${(Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI})`;
}

const moreText = (count: number): string => (count === 0 ? "" : `\nand ${count} more`);

interface BandProps {
  readonly kind: Highlight["kind"];
  readonly d: string;
}

const Band = ({ kind, d }: BandProps) => (
  <g data-kind={kind}>
    <path d={d} />
    <path d={d} />
  </g>
);

/** Width of the band of a full link. */
const capacityWidth = 30;

/** The width of the frame is the capacity. It contains the other traffic and the migrations, side by side. */
function SharedBand({ line: { from, to }, link }: { readonly line: Line; readonly link: LinkOnMap }) {
  const { bps, ratio, migrationsBps = 0 } = fullerCopyOf(link);
  const allWidth = capacityWidth * Math.min(1, ratio ?? 0);
  const copyWidth = (allWidth * migrationsBps) / Math.max(1, bps ?? 0);
  // All bands have their other traffic on the same side, whichever end a link names first.
  const [start, end] = from.y > to.y || (from.y === to.y && from.x < to.x) ? [from, to] : [to, from];
  const degrees = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
  const [length, top] = [Math.hypot(end.x - start.x, end.y - start.y), capacityWidth / 2];
  return (
    <g transform={`translate(${start.x} ${start.y}) rotate(${degrees})`}>
      <rect data-part="capacity" y={-top} width={length} height={capacityWidth} />
      <rect data-part="other" y={top - allWidth + copyWidth} width={length} height={allWidth - copyWidth} />
      <rect data-part="migrations" y={top - allWidth} width={length} height={copyWidth} />
    </g>
  );
}

const fullerCopyOf = ({ aToB, bToA }: LinkOnMap) =>
  (aToB.migrationsBps ?? -1) >= (bToA.migrationsBps ?? -1) ? aToB : bToA;

/** The links on which running migrations have a known share of the capacity. */
function useSharedLinks(highlights: readonly Highlight[]): readonly LinkOnMap[] {
  const { links, moves } = useTopology();
  const copied = new Set(highlights.flatMap((one) => (one.kind === "copy" && moves.length > 0 ? one.links : [])));
  return [...copied]
    .flatMap((id) => links.get(id) ?? [])
    .filter((link) => fullerCopyOf(link).ratio !== null && fullerCopyOf(link).migrationsBps !== undefined);
}

const meanings = {
  full: "Busy link",
  copy: "Migration",
  flow: "Traffic between VMs",
  trombone: "Trombone: traffic goes to a distant gateway and back",
  missing: "Missing VLAN or network",
} as const;

/** The legend lists only the symbols that are currently on the map. */
export function HighlightLegend({ highlights }: Emphasis) {
  const hasUntested = useTopology().drawing.links.some(({ isUnknown }) => isUnknown === true);
  const isShared = useSharedLinks(highlights).length > 0;
  return (
    <ul className="tl-legend" aria-label="Legend">
      {(hasUntested ? [false, true] : [false]).map((isUnknown) => (
        <li key={String(isUnknown)}>
          <svg width="29" height="14" aria-hidden="true">
            <path className="tl-cable" data-unknown={isUnknown} d="M0 7H29" />
          </svg>
          {isUnknown ? "Not tested" : "Link"}
        </li>
      ))}
      {kinds
        .filter((kind) => highlights.some((one) => one.kind === kind) && !(isShared && kind === "copy"))
        .map((kind) => (
          <li key={kind}>
            <svg className="tl-bands" width="29" height="14" viewBox="0 0 58 28" aria-hidden="true">
              <Band kind={kind} d="M0 14H58" />
            </svg>
            {meanings[kind]}
          </li>
        ))}
      {isShared &&
        Object.entries({ other: "Other traffic", migrations: "Migrations", capacity: "Free capacity" }).map(
          ([part, text]) => (
            <li key={part}>
              <svg className="tl-bands" width="16" height="14" aria-hidden="true">
                <rect data-part={part} x="1" y="1" width="14" height="12" />
              </svg>
              {text}
            </li>
          ),
        )}
    </ul>
  );
}

export function HighlightLayer({ lines, places }: LayerProps) {
  const { highlights } = useContext(EmphasisContext);
  const { links: figures, hosts, drawing } = useTopology();
  const shared = useSharedLinks(highlights).filter(({ id }) => lines.has(id));
  const most = drawing.isDense ? 1 : limits.labelsPerPlace;
  const scale = useViewportStore(({ transform: [, , zoom] }) =>
    highlights.length === 0 ? 1 : Math.max(1, readableZoom / zoom),
  );
  const pathsOf = ({ kind, links, ends }: Highlight): readonly string[] => {
    const hasParts = (link: string): boolean => kind === "copy" && shared.some(({ id }) => id === link);
    const drawn = links.flatMap((link) => lines.get(link) ?? []);
    const [one, other] = (ends ?? []).flatMap((host) => places.get(host) ?? []).map(bottomOf);
    if (drawn.length > 0 || one === undefined || other === undefined)
      return links
        .flatMap((link) => (hasParts(link) ? [] : (lines.get(link) ?? [])))
        .map(({ from, to }) => `M${from.x} ${from.y}L${to.x} ${to.y}`);
    return [
      `M${one.x} ${one.y}C${one.x} ${one.y + curveDepth} ${other.x} ${other.y + curveDepth} ${other.x} ${other.y}`,
    ];
  };
  const arrowsOf = ({ arrows = [] }: Highlight): readonly string[] =>
    arrows.flatMap(({ link, from }) => {
      const line = lines.get(link);
      // The link to a network has no figures, and begins at its host.
      const isForward = figures.has(link) ? figures.get(link)?.a === from : hosts.has(from);
      return line === undefined ? [] : arrowOn(isForward ? line : { from: line.to, to: line.from });
    });
  const arrows = new Map(highlights.flatMap((one) => arrowsOf(one).map((arrow) => [arrow, one.kind] as const)));
  const hasCurves = highlights.some(({ links, ends }) => ends !== undefined && !links.some((link) => lines.has(link)));
  const labels = highlights.flatMap(({ kind, isWarning, label }) => {
    if (label === undefined) return [];
    const { a = "", b = "" } = figures.get(label.link ?? "") ?? {};
    // The links of a host are too close together for labels, so these stand below its rack.
    const host = [a, b].find((device) => hosts.has(device));
    const [line, box] = [lines.get(label.link ?? ""), places.get(host ?? label.device)];
    const look = { kind, isWarning, text: label.lines.join("\n") };
    if (line !== undefined && host === undefined) return [{ ...look, ...beside(line) }];
    if (box === undefined) return [];
    const rack = drawing.layout.racks.find((one) => one.hosts.includes(host ?? label.device));
    // A label can be wider than its rack, so it stands below the tallest rack of the row.
    const row = [box, ...drawing.layout.racks.filter(({ y }) => y === rack?.y)];
    const at = { x: centre(box).x, y: Math.max(...row.map((one) => bottomOf(one).y)) + (hasCurves ? lift : 0) };
    // On a phone, the switch of the next rack is in that place.
    const isTaken = drawing.layout.racks.some(({ x, y, width }) => y > at.y && x < at.x && at.x < x + width);
    return [isTaken ? { ...look, side: "above", at: { ...at, y: box.y } } : { ...look, side: "below", at }];
  });
  const bounds = boundsOf(drawing.layout);
  /** Distances to the edges of the drawing, which keep a label inside. */
  const roomAt = (x = 0): CSSProperties & Record<`--${string}`, string> => ({
    "--tl-left": `${(bounds.x - x) / scale}px`,
    "--tl-right": `${(bounds.x + bounds.width - x) / scale}px`,
  });
  return (
    <ViewportPortal>
      <svg className="tl-bands" aria-hidden="true">
        {kinds.map((kind) => {
          const own = highlights.filter((one) => one.kind === kind);
          const d = [...new Set(own.flatMap(pathsOf))].join("");
          return d !== "" && <Band key={kind} kind={kind} d={d} />;
        })}
        {shared.map((link) => {
          const line = lines.get(link.id);
          return line && <SharedBand key={link.id} line={line} link={link} />;
        })}
        {[...arrows].map(([transform, kind]) => (
          <polygon key={transform} data-kind={kind} points="-13,-13 18,0 -13,13 -5,0" transform={transform} />
        ))}
      </svg>
      {[...Map.groupBy(labels, ({ at }) => `translate(${at.x}px, ${at.y}px)`)].map(([place, own]) => (
        <div key={place} className="tl-labels" style={{ transform: `${place} scale(${scale})` }}>
          <div data-side={own[0]?.side} style={roomAt(own[0]?.at.x)}>
            {own.slice(0, most).map(({ kind, isWarning, text }, at) => (
              <span key={`${at} ${kind}`} data-kind={kind} data-warning={isWarning}>
                {text}
                {at === most - 1 && moreText(own.slice(most).filter((hidden) => hidden.kind === kind).length)}
              </span>
            ))}
          </div>
        </div>
      ))}
    </ViewportPortal>
  );
}
