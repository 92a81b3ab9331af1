/** The one chart of a link: other traffic and migrations, stacked, below its capacity. */
import { migratedBytesOf, peakPointOf, rateText, totalBpsOf } from "@trunkline/model";
import type { LinkCurve, LinkPoint } from "@trunkline/model";
import { deviceName } from "../network/link-names.ts";
import { dataSize, percent } from "../show/units.ts";
import { Chart } from "./chart.tsx";
import type { ChartProps, Line } from "./plot.tsx";

export interface LinkChartProps {
  readonly curve: LinkCurve;
  readonly title?: string;
  readonly summary?: string;
  /** An axis with the time of day. Default: the seconds since the first point. */
  readonly time?: Omit<ChartProps["x"], "values">;
  /** Length of the axis, so that charts beside each other have the same scale. */
  readonly lengthMs?: number;
  /** For points that are the peaks of longer times: their averages, in the same order. */
  readonly averagesBps?: readonly (number | null)[];
}

const msPerS = 1_000;
/** Minimum scale. On a smaller one, the noise of an idle link would look like load. */
const leastScaleBps = 1e6;

export function LinkChart({ curve, title, summary, time, lengthMs, averagesBps }: LinkChartProps) {
  const { from, to, capacityBps, points } = curve;
  const steps = points.flatMap((point, index) => {
    const step = { ...point, averageBps: averagesBps?.[index] ?? null };
    const nextMs = points[index + 1]?.fromMs ?? point.toMs;
    const gap = { fromMs: point.toMs, toMs: nextMs, otherBps: null, migrationsBps: null, averageBps: null };
    return nextMs > point.toMs ? [step, gap] : [step];
  });
  const zeroMs = time === undefined ? (points[0]?.fromMs ?? 0) : 0;
  const lines: Line[] = [
    { title: "Other traffic", tone: "quiet", isArea: true, values: steps.map(({ otherBps }) => otherBps) },
    { title: "Migrations", tone: "main", isArea: true, values: steps.map(({ migrationsBps }) => migrationsBps) },
  ];
  if (averagesBps !== undefined)
    lines.push({ title: "Average", tone: "second", hasGaps: true, values: steps.map(({ averageBps }) => averageBps) });
  if (capacityBps !== null) lines.push({ title: "Capacity", tone: "limit", values: steps.map(() => capacityBps) });
  const highestBps = Math.max(leastScaleBps, capacityBps ?? 0, ...points.map(totalBpsOf));
  return (
    <Chart
      title={title ?? `${deviceName(from)} → ${deviceName(to)}`}
      summary={summary ?? `${peakText(curve)} ${migratedText(migratedBytesOf(points))}`}
      x={{
        ...(time ?? { title: "Time", format: (seconds) => `${Math.round(seconds * 10) / 10} s` }),
        values: steps.map(({ fromMs }) => (fromMs - zeroMs) / msPerS),
        ends: steps.map(({ toMs }) => (toMs - zeroMs) / msPerS),
        ...(lengthMs !== undefined && { max: lengthMs / msPerS }),
      }}
      y={{ title: "Rate", format: (bps) => (bps === 0 ? "0" : rateText(bps)), max: 1.08 * highestBps }}
      lines={lines}
    />
  );
}

export const migratedText = (bytes: number): string => (bytes === 0 ? "No migration." : `${dataSize(bytes)} migrated.`);

export function peakText({ points, capacityBps }: LinkCurve): string {
  const peak: LinkPoint | undefined = peakPointOf(points);
  if (peak === undefined) return "Not measured.";
  const share =
    capacityBps === null ? "capacity unknown" : `${percent(totalBpsOf(peak) / capacityBps)} of the capacity`;
  if (peak.otherBps === null)
    return `Peak of the migrations ${rateText(peak.migrationsBps)} (${share}). Other traffic is not measured.`;
  const part = peak.migrationsBps === 0 ? "" : `, of which ${rateText(peak.migrationsBps)} are migrations`;
  return `Peak ${rateText(totalBpsOf(peak))} (${share})${part}.`;
}
