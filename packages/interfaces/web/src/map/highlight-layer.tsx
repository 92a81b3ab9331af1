/** Draws the highlights: bands on links, curves between hosts, and labels that keep a readable size. */
import { ViewportPortal, useStore } from "@xyflow/react";
import { createContext, useContext } from "react";
import { grouped } from "@trunkline/model";
import { limits } from "../limits.ts";
import { pointOn } from "./geometry.ts";
import type { Line, Point } from "./geometry.ts";
import type { Highlight } from "./highlights.ts";
import { centre } from "./layout.ts";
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
const [labelWidth, lift, drop] = [240, 20, 36];
const curveDepth = 56;
/** Labels do not shrink below their size at this zoom. */
const readableZoom = 0.8;

const topOf = (box: Box): Point => ({ x: centre(box).x, y: box.y });
const bottomOf = (box: Box): Point => ({ x: centre(box).x, y: box.y + box.height });

/** A label covers the middle of a link between two tiers. It stands above two neighbours that are close together. */
function middleOf(line: Line): Point {
  const { x, y } = pointOn(line, 0.5);
  if (line.from.y !== line.to.y) return { x, y: y + drop };
  const isTight = Math.abs(line.from.x - line.to.x) < labelWidth;
  return { x, y: isTight ? y - lift : y };
}

export function HighlightLayer({ lines, places }: LayerProps) {
  const { highlights } = useContext(EmphasisContext);
  const { links: figures, hosts, drawing } = useTopology();
  const most = drawing.isDense ? 1 : limits.labelsPerPlace;
  const scale = useStore(({ transform: [, , zoom] }) =>
    highlights.length === 0 ? 1 : Math.max(1, readableZoom / zoom),
  );
  const pathsOf = ({ links, ends }: Highlight): readonly string[] => {
    const drawn = links.flatMap((link) => lines.get(link) ?? []);
    const [one, other] = (ends ?? []).flatMap((host) => places.get(host) ?? []).map(bottomOf);
    if (drawn.length > 0 || one === undefined || other === undefined)
      return drawn.map(({ from, to }) => `M${from.x} ${from.y}L${to.x} ${to.y}`);
    return [
      `M${one.x} ${one.y}C${one.x} ${one.y + curveDepth} ${other.x} ${other.y + curveDepth} ${other.x} ${other.y}`,
    ];
  };
  const labels = highlights.flatMap(({ kind, label }) => {
    if (label === undefined) return [];
    const { a = "", b = "" } = figures.get(label.link ?? "") ?? {};
    // The links of a host are too close together for labels, so these stand above the host.
    const host = [a, b].find((device) => hosts.has(device));
    const [line, box] = [lines.get(label.link ?? ""), places.get(host ?? label.device)];
    const side = kind === "copy" || kind === "flow" ? "below" : "above";
    const at =
      line !== undefined && host === undefined ? middleOf(line) : box && (side === "above" ? topOf : bottomOf)(box);
    return at === undefined ? [] : [{ kind, text: label.lines.join("\n"), side, at }];
  });
  return (
    <ViewportPortal>
      <svg className="tl-bands" aria-hidden="true">
        {kinds.map((kind) => {
          const d = [...new Set(highlights.filter((one) => one.kind === kind).flatMap(pathsOf))].join("");
          return (
            d !== "" && (
              <g key={kind} data-kind={kind}>
                <path d={d} />
                <path d={d} />
              </g>
            )
          );
        })}
      </svg>
      {[...grouped(labels, ({ at }) => `translate(${at.x}px, ${at.y}px)`)].map(([place, own]) => (
        <div key={place} className="tl-labels" style={{ transform: `${place} scale(${scale})` }}>
          <div data-side={own[0]?.side}>
            {own.slice(0, most).map(({ kind, text }, at) => (
              <span key={`${at} ${kind}`} data-kind={kind}>
                {text}
                {at === most - 1 && own.length > at + 1 && `\nand ${own.length - at - 1} more`}
              </span>
            ))}
          </div>
        </div>
      ))}
    </ViewportPortal>
  );
}
