/** Effects of a migration on the network: load of the links during the copy, and changed paths of flows afterwards. */
import "./network-impact.css";
import { busiestLinkText, lastingEffectText } from "@trunkline/model";
import type { FlowChange, LinkTraffic, NetworkReport, PlannedLink } from "@trunkline/model";
import type { ReactNode } from "react";
import { megabits, percent, plural, dataSize } from "../show/units.ts";
import { flowLanes } from "./flow-lanes.ts";
import type { FlowLanes } from "./flow-lanes.ts";

/**
 * Draws the path of a flow before and after a migration, with one lane for each site. Detours through another site are
 * visible as lines between the lanes.
 */
interface FlowDrawingProps {
  readonly flow: FlowChange;
  readonly siteOf: (device: string) => string | undefined;
  readonly children: ReactNode;
}

function FlowDrawing({ flow, siteOf, children }: FlowDrawingProps) {
  const first = flowLanes(flow.before, siteOf);
  const after = flowLanes(flow.after, siteOf, first?.lanes);
  const before = after && flowLanes(flow.before, siteOf, after.lanes);
  if (before === undefined || after === undefined || after.lanes.length < 2) return children;
  const columns = Math.max(before.stops.length, after.stops.length);
  return (
    <div className="tl-flow">
      <Lanes title="Now" path={before} crossings={flow.siteCrossingsBefore} columns={columns} />
      <Lanes title="After the migration" path={after} crossings={flow.siteCrossingsAfter} columns={columns} />
    </div>
  );
}

interface LanesProps {
  readonly title: string;
  readonly path: FlowLanes;
  readonly crossings: number;
  readonly columns: number;
}

function Lanes({ title, path: { lanes, stops }, crossings, columns }: LanesProps) {
  const [width, height] = [siteWidth + columns * step, lanes.length * laneHeight];
  const pointOf = (at: number, lane: number): readonly [number, number] => [
    siteWidth + step * (at + 0.5),
    laneHeight * (lane + 0.4),
  ];
  const label = `${title}: ${stops.map(({ device }) => device).join(", ")}; ${plural(crossings, "site crossing")}`;
  return (
    <figure>
      <figcaption>
        {title}:{" "}
        {crossings === 0 ? "stays within the site" : `${plural(crossings, "site crossing")}, including the reply`}
      </figcaption>
      <svg
        viewBox={`0 0 ${width} ${height}`}
        style={{ minInlineSize: width * leastScale, maxInlineSize: width }}
        role="img"
        aria-label={label}
      >
        {lanes.map((site, lane) => (
          <g key={site}>
            <rect y={laneHeight * lane + 1} width={width} height={laneHeight - 2} className="tl-flow__lane" />
            <text x={6} y={laneHeight * (lane + 0.5)} className="tl-flow__site">
              {site}
            </text>
          </g>
        ))}
        <polyline
          points={stops.map(({ lane }, at) => pointOf(at, lane).join(",")).join(" ")}
          className="tl-flow__path"
        />
        {stops.map(({ device, lane }, at) => {
          const [x, y] = pointOf(at, lane);
          // The line to a lower lane would cross a label below the point.
          const isLineBelow = [stops[at - 1], stops[at + 1]].some((other) => other !== undefined && other.lane > lane);
          return (
            <g key={`${at} ${device}`}>
              <circle cx={x} cy={y} r={4} className="tl-flow__stop" />
              <text x={x} y={isLineBelow ? y - 8 : y + 17} textAnchor="middle">
                {device}
              </text>
            </g>
          );
        })}
      </svg>
    </figure>
  );
}

/** Minimum scale on narrow screens. Larger drawings can be scrolled. */
const leastScale = 0.75;
const siteWidth = 64;
const step = 76;
const laneHeight = 44;

export interface NetworkImpactProps {
  readonly network: NetworkReport;
  /** Returns the site of a device. Flows through devices without a known site are described as text. */
  readonly siteOf?: (device: string) => string | undefined;
}

export function NetworkImpact({ network, siteOf = () => undefined }: NetworkImpactProps) {
  const { links, flows, loads = [] } = network;
  const summary = [
    ["Busiest link", busiestLinkText(loads)],
    ["Lasting effect", lastingEffectText(network)],
  ];
  if (links.length === 0 && loads.length === 0 && flows.length === 0)
    return (
      <p className="tl-subtle">
        The effect on the network is unknown, because no link on the path is known. Add the switches of both hosts.
      </p>
    );
  return (
    <ul className="tl-impact">
      {summary.map(
        ([title, text]) =>
          text !== undefined && (
            <li key={title}>
              <strong>{title}:</strong> {text}
            </li>
          ),
      )}
      {links.map((link) => (
        <li key={`${link.link} ${link.from}`}>
          <strong>
            {link.from} → {link.to}
          </strong>{" "}
          {linkSentence(
            link,
            loads.find((load) => load.link === link.link && load.from === link.from),
          )}
        </li>
      ))}
      {flows.map((flow) => (
        <li key={`${flow.flow} ${flow.before}`}>
          <strong>{flow.flow}:</strong> {flowSentence(flow)}
          <FlowDrawing flow={flow} siteOf={siteOf}>
            <div className="tl-impact__way">Before: {flow.before}</div>
            <div className="tl-impact__way">After: {flow.after}</div>
          </FlowDrawing>
        </li>
      ))}
      {flows.length === 0 && <li className="tl-subtle">No known flow changes its path.</li>}
    </ul>
  );
}

function linkSentence({ predictedBytes, measuredBytes }: LinkTraffic, load: PlannedLink | undefined): string {
  if (measuredBytes !== null)
    return `carried ${dataSize(measuredBytes)} including other traffic (predicted: ${dataSize(predictedBytes)})`;
  if (predictedBytes === null) return "load unknown";
  const amount = `carries ${dataSize(predictedBytes)}`;
  if (load === undefined) return amount;
  const { beforeBps, peakBps, capacityBps } = load;
  const share = capacityBps === null ? "" : `, ${percent(peakBps / capacityBps)} of its capacity`;
  return `${amount}: ${megabits(peakBps)} ${beforeBps === null ? "without" : "with"} other traffic${share}`;
}

function flowSentence({ roundTripDeltaUs, siteCrossingsBefore, siteCrossingsAfter }: FlowChange): string {
  const delta = roundTripDeltaUs === null ? "different path" : roundTripText(roundTripDeltaUs / 1_000);
  if (siteCrossingsAfter !== siteCrossingsBefore)
    return `${delta}, ${plural(siteCrossingsAfter, "site crossing")} instead of ${siteCrossingsBefore}`;
  return delta;
}

function roundTripText(deltaMs: number): string {
  const ms = Number(Math.abs(deltaMs).toFixed(1));
  if (ms === 0) return "round trip unchanged";
  return `round trip ${ms} ms ${deltaMs < 0 ? "shorter" : "longer"}`;
}
