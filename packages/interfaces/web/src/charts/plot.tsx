import { useEffect, useRef } from "react";
import UPlot from "uplot";
import "uplot/dist/uPlot.min.css";

export type Tone = "main" | "second" | "quiet" | "limit";

export interface Line {
  readonly title: string;
  readonly tone: Tone;
  readonly values: readonly (number | null)[];
  readonly isPoints?: boolean;
  /** Draws an area on top of the areas before it. An unknown value leaves a gap. */
  readonly isArea?: boolean;
  /** Interrupts the line at unknown values. Otherwise the line connects the known values around them. */
  readonly hasGaps?: boolean;
}

export interface Axis {
  readonly title: string;
  readonly format: (value: number) => string;
}

export interface ChartProps {
  readonly title: string;
  readonly summary: string;
  readonly x: Axis & {
    readonly values: readonly number[];
    /** Makes each value last from its place up to this one. */
    readonly ends?: readonly number[];
    readonly max?: number;
    /** Allowed distances between axis marks. Default: round numbers. */
    readonly steps?: readonly number[];
    /** Added to values before axis marks are placed, so that marks of days are at local midnight. */
    readonly shift?: number;
  };
  readonly y: Axis & { readonly max?: number };
  readonly lines: readonly Line[];
  /** Area between two lines, for example the predicted range. */
  readonly band?: { readonly title: string; readonly upper: readonly number[]; readonly lower: readonly number[] };
}

const heightPx = 180;

export function Plot(props: ChartProps) {
  const holder = useRef<HTMLDivElement>(null);
  const plot = useRef<UPlot>(null);
  const latest = useRef(props);
  useEffect(() => {
    latest.current = props;
    plot.current?.setData(dataOf(props));
  }, [props]);
  const shape = JSON.stringify([
    props.lines.map(({ tone, isPoints }) => [tone, isPoints]),
    props.band === undefined,
    props.x.steps,
    props.x.shift,
  ]);
  useEffect(() => {
    const container = holder.current;
    if (container === null) return undefined;
    const drawn = new UPlot(optionsOf(latest, container.clientWidth), dataOf(latest.current), container);
    plot.current = drawn;
    const resized = new ResizeObserver(() => {
      drawn.setSize({ width: container.clientWidth, height: heightPx });
    });
    resized.observe(container);
    const themed = new MutationObserver(() => {
      drawn.redraw();
    });
    themed.observe(document.documentElement, { attributeFilter: ["class"] });
    return () => {
      resized.disconnect();
      themed.disconnect();
      plot.current = null;
      drawn.destroy();
    };
  }, [shape]);
  // Screen readers use the summary and the table instead.
  return <div ref={holder} aria-hidden="true" />;
}

const colour = (name: string): string => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

function dataOf({ x, lines, band }: ChartProps): UPlot.AlignedData {
  const edges = band === undefined ? [] : [band.upper, band.lower];
  const places = x.values.map((value) => value + (x.shift ?? 0));
  const rows = [...edges, ...stacked(lines).map(({ values }) => values)];
  const { ends } = x;
  if (ends === undefined) return [places, ...rows].map((values) => [...values]) as UPlot.AlignedData;
  const corners = places.flatMap((place, at) => [place, (ends[at] ?? 0) + (x.shift ?? 0)]);
  return [corners, ...rows.map((values) => values.flatMap((value) => [value, value]))] as UPlot.AlignedData;
}

/** Returns the lines in the order of drawing. Each area reaches down to zero, so the highest one comes first. */
function stacked(lines: readonly Line[]): readonly Line[] {
  const areas: Line[] = [];
  for (const line of lines.filter(({ isArea }) => isArea === true)) {
    const below = areas[0]?.values ?? [];
    areas.unshift({
      ...line,
      values: line.values.map((value, at) => (value === null ? null : value + (below[at] ?? 0))),
    });
  }
  return [...areas, ...lines.filter(({ isArea }) => isArea !== true)];
}

function optionsOf(latest: { readonly current: ChartProps }, width: number): UPlot.Options {
  const { lines, band, x } = latest.current;
  const axis: UPlot.Axis = {
    stroke: () => colour("--pf-t--global--text--color--subtle"),
    grid: { stroke: () => colour("--pf-t--global--border--color--default"), width: 1 },
    ticks: { show: false },
    font: "12px system-ui, sans-serif",
  };
  const edge: UPlot.Series = { stroke: () => colour("--tl-band"), width: 1, points: { show: false } };
  return {
    width,
    height: heightPx,
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { time: false, ...(x.max !== undefined && { range: (_, min, max) => [min, latest.current.x.max ?? max] }) },
      y: { range: (_, __, max) => [0, latest.current.y.max ?? (max > 0 ? max * 1.05 : 1)] },
    },
    series: [
      {},
      ...(band === undefined ? [] : [edge, edge]),
      ...stacked(lines).map(({ tone, isPoints = false, hasGaps = false, isArea = false }): UPlot.Series => ({
        stroke: () => colour(`--tl-line-${tone}`),
        width: isArea ? 0 : 2,
        ...(isArea && { fill: () => colour(`--tl-area-${tone}`) }),
        ...(tone === "second" || tone === "limit" ? { dash: [6, 4] } : {}),
        spanGaps: !hasGaps && !isArea,
        points: { show: isPoints, size: 7, fill: () => colour(`--tl-line-${tone}`) },
        ...(isPoints ? { paths: () => null } : {}),
      })),
    ],
    ...(band === undefined ? {} : { bands: [{ series: [1, 2] as [number, number], fill: () => colour("--tl-band") }] }),
    axes: [
      {
        ...axis,
        // The lowest mark of the other axis is beside the first mark of this one.
        gap: 10,
        size: 34,
        space: (_plot, _axis, _min, max) => Math.max(64, 8 * latest.current.x.format(max).length),
        ...(x.steps === undefined ? {} : { incrs: [...x.steps] }),
        values: (_, splits) => splits.map((value) => latest.current.x.format(value - (x.shift ?? 0))),
      },
      { ...axis, size: 96, values: (_, splits) => splits.map((value) => latest.current.y.format(value)) },
    ],
  };
}
