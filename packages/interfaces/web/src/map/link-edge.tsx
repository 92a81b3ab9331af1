/**
 * Draws a link as two arrows that meet in the middle, one for each direction. Colour and text show the utilization, the
 * width shows the capacity. Layers other than load draw one line.
 */
import type { Edge, EdgeProps } from "@xyflow/react";
import { memo } from "react";
import { bandOf } from "../controls/load-bar.tsx";
import { megabits, percent } from "../show/units.ts";
import { arrowOf, pointOn } from "./geometry.ts";
import type { Line } from "./geometry.ts";
import { markTexts } from "./layers.ts";
import type { LinkMark } from "./layers.ts";
import { troublingRatio } from "@trunkline/fabric";
import type { OneDirection } from "@trunkline/fabric";
import { useLayerMarks } from "./map-view.ts";
import { useTopology } from "./topology-data.ts";

export type LinkEdgeType = Edge<
  { readonly line: Line; readonly isUnknown: boolean; readonly isToRack: boolean; readonly isParallel: boolean },
  "link"
>;

const widthOf = (capacityBps: number | null): number =>
  capacityBps === null || capacityBps <= 1e9 ? 4 : capacityBps <= 10e9 ? 7 : capacityBps <= 40e9 ? 9 : 12;

export const LinkEdge = memo(function LinkEdge({ id, data }: EdgeProps<LinkEdgeType>) {
  const { links, isSummary } = useTopology();
  const marks = useLayerMarks();
  if (data === undefined) return null;
  const { line, isToRack } = data;
  const link = isToRack ? undefined : links.get(id);
  if (marks !== undefined) return <MarkedLine line={line} mark={marks.links.get(id) ?? "off"} />;
  if (link?.isUp === false) return <MarkedLine line={line} mark="down" />;
  if (link === undefined || isSummary)
    return (
      <path
        className="tl-cable"
        data-unknown={data.isUnknown}
        d={`M${line.from.x} ${line.from.y}L${line.to.x} ${line.to.y}`}
      />
    );
  const width = widthOf(link.capacityBps);
  return (
    <g>
      <title>
        {`${link.a} to ${link.b}: ${megabits(link.aToB.bps)}, opposite direction ${megabits(link.bToA.bps)}, capacity ${megabits(link.capacityBps)}`}
      </title>
      <HalfArrow line={line} width={width} path={link.aToB} isParallel={data.isParallel} />
      <HalfArrow line={{ from: line.to, to: line.from }} width={width} path={link.bToA} isParallel={data.isParallel} />
    </g>
  );
});

function HalfArrow({
  line,
  width,
  isParallel,
  path,
}: {
  readonly line: Line;
  readonly width: number;
  readonly isParallel: boolean;
  readonly path: OneDirection;
}) {
  const { ratio, bps, migrationsBps = 0 } = path;
  const band = bandOf(troublingRatio(path) ?? 0);
  const at = pointOn(line, 0.25);
  const isKnown = ratio !== null;
  // The labels of parallel links would overlap, so only a high load gets one.
  const hasTag = isParallel ? isKnown && band !== "low" : isKnown || bps !== null;
  return (
    <>
      <polygon className="tl-arrow" data-band={isKnown ? band : "unknown"} points={arrowOf(line, width)} />
      {migrationsBps > 0 && bps !== null && (
        <path
          className="tl-arrow__copy"
          strokeWidth={width}
          d={`M${line.from.x} ${line.from.y}L${Object.values(pointOn(line, (0.4 * migrationsBps) / bps)).join(" ")}`}
        />
      )}
      {hasTag && <Tag at={at} text={isKnown ? percent(ratio) : megabits(bps)} />}
    </>
  );
}

/** Marks that have a text label on the map. Other marks are visible only by the style of the line. */
const tagged: ReadonlySet<LinkMark | "down"> = new Set(["half", "unknown", "before", "after", "both", "down"]);

/** Labels of neighbouring links would overlap. The legend has the complete texts. */
export const shortTexts: Partial<Readonly<Record<LinkMark | "down", string>>> = {
  half: "Missing",
  spare: "Not needed",
  off: "Not carried",
  after: "After",
};

function MarkedLine({ line: { from, to }, mark }: { readonly line: Line; readonly mark: LinkMark | "down" }) {
  const text = shortTexts[mark] ?? (mark === "down" ? "Down" : markTexts[mark]);
  return (
    <g className="tl-marked" data-mark={mark}>
      <line x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
      {tagged.has(mark) && <Tag at={pointOn({ from, to }, 0.5)} text={text} />}
    </g>
  );
}

function Tag({
  at: { x, y },
  text,
}: {
  readonly at: { readonly x: number; readonly y: number };
  readonly text: string;
}) {
  const width = 10 + text.length * 10;
  return (
    <g className="tl-tag" transform={`translate(${x} ${y})`}>
      <rect x={-width / 2} y={-12} width={width} height={24} rx={4} />
      <text textAnchor="middle" y={6}>
        {text}
      </text>
    </g>
  );
}
