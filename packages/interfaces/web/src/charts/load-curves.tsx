import { ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { loadSpans } from "@trunkline/model";
import type { LoadFigureName, LoadSample, LoadSpan } from "@trunkline/model";
import { Panel, Panels } from "../controls/panel.tsx";
import { useAddress } from "../data/use-address.ts";
import type { Address } from "../data/use-address.ts";
import type { Answer } from "../data/use-answer.ts";
import { dayAndTime, timeOfDay, zone } from "../show/time.ts";
import { megabits, percent } from "../show/units.ts";
import { AnswerView } from "../states/answer-view.tsx";
import { Chart } from "./chart.tsx";
import { summaryOf } from "./summary.ts";
import type { ChartProps, Line, Tone } from "./plot.tsx";

export interface LoadCurvesProps {
  readonly loads: Answer<{ readonly items: readonly LoadSample[] }>;
  readonly span: LoadSpan;
  readonly network: string;
}

export function LoadCurves({ loads, span, network }: LoadCurvesProps) {
  return (
    <Panel title="Load" beside={<SpanChoice span={span} />} isWide>
      <AnswerView answer={loads} name="load history">
        {({ items }) =>
          items.filter(({ cpuRatio }) => cpuRatio !== null).length < 2 ? (
            <p className="tl-subtle">{waitsFor[span]}</p>
          ) : (
            <Curves samples={items} network={network} span={span} />
          )
        }
      </AnswerView>
    </Panel>
  );
}

const waitsFor = {
  hour: "The chart needs two samples. The second one arrives within 30 seconds.",
  day: "One sample every 15 minutes. The chart starts with the second one.",
  week: "One sample every 2 hours. The chart starts with the second one.",
  month: "One sample every 8 hours. The chart starts with the second one.",
} as const satisfies Readonly<Record<LoadSpan, string>>;

export const spanOf = ({ get }: Pick<Address, "get">): LoadSpan =>
  loadSpans.find((span) => span === get("span")) ?? "hour";

export function SpanChoice({ span }: { readonly span: LoadSpan }) {
  const address = useAddress();
  return (
    <ToggleGroup isCompact aria-label="Time range">
      {loadSpans.map((each) => (
        <ToggleGroupItem
          key={each}
          text={`Last ${each}`}
          isSelected={each === span}
          onChange={() => address.set({ span: each === "hour" ? "" : each })}
        />
      ))}
    </ToggleGroup>
  );
}

export function timeAxis(samples: readonly { readonly at: string }[], span: LoadSpan): ChartProps["x"] {
  return {
    title: zone,
    format: (seconds: number) => (span === "hour" ? timeOfDay : dayAndTime)(seconds * msPerS),
    shift: -new Date().getTimezoneOffset() * 60,
    steps: steps[span],
    values: samples.map(({ at }) => Date.parse(at) / msPerS),
  };
}

function rateAxis(lines: readonly Line[]): ChartProps["y"] {
  const isQuiet = lines.every(({ values }) => values.every((bps) => (bps ?? 0) <= leastScaleBps));
  return { title: "Rate", format: megabits, ...(isQuiet ? { max: leastScaleBps } : {}) };
}

type CurvesProps = Pick<LoadCurvesProps, "network" | "span"> & { readonly samples: readonly LoadSample[] };

function Curves({ samples, network, span }: CurvesProps) {
  const x = timeAxis(samples, span);
  const line = (title: string, tone: Tone, of: (sample: LoadSample) => number | null): Line => ({
    title,
    tone,
    hasGaps: true,
    values: samples.map(of),
  });
  const cpu = line("CPU", "main", ({ cpuRatio }) => cpuRatio);
  const memory = line("Memory", "second", ({ memoryRatio }) => memoryRatio);
  const received = line("Network in", "main", ({ rxBps }) => rxBps);
  const sent = line("Network out", "second", ({ txBps }) => txBps);
  // Each sample of the last hour is its own peak.
  const withPeak = (title: string, name: LoadFigureName): readonly Line[] => [
    ...(span === "hour" ? [] : [line("Peak", "quiet", ({ peak }) => peak?.[name] ?? null)]),
    line(title, "main", (sample) => sample[name] ?? null),
  ];
  const summary = ({ values }: Line, name: LoadFigureName, format: (value: number) => string): string =>
    summaryOf(
      values,
      format,
      samples.map(({ peak }) => peak?.[name] ?? null),
    );
  const waits = [
    {
      title: "CPU wait",
      name: "cpuWaitRatio",
      format: (ratio: number) => `${Math.round(ratio * 1_000) / 10} %`,
      least: 0.05,
    },
    {
      title: "Disk latency",
      name: "diskLatencyMs",
      format: (ms: number) => `${Math.round(ms * 10) / 10} ms`,
      least: 1,
    },
  ] as const;
  return (
    <Panels>
      <Chart
        title="CPU and memory"
        summary={`CPU ${summary(cpu, "cpuRatio", percent)}; memory ${summary(memory, "memoryRatio", percent)}.`}
        x={x}
        y={{ title: "Used", format: percent, max: 1 }}
        lines={[
          ...(span === "hour" ? [] : [line("CPU peak", "quiet", ({ peak }) => peak?.cpuRatio ?? null)]),
          cpu,
          memory,
        ]}
      />
      <Chart
        title={network}
        summary={`Network in ${summary(received, "rxBps", megabits)}; network out ${summary(sent, "txBps", megabits)}.`}
        x={x}
        y={rateAxis([received, sent])}
        lines={[received, sent]}
      />
      {waits.map(({ title, name, format, least }) => {
        const lines = withPeak(title, name);
        const mean = lines.at(-1);
        const known = lines.flatMap(({ values }) => values.filter((value) => value !== null));
        return (
          mean !== undefined &&
          known.length > 0 && (
            <Chart
              key={name}
              title={title}
              summary={`${summary(mean, name, format)}.`}
              x={x}
              y={{ title, format, max: 1.05 * Math.max(least, ...known) }}
              lines={lines}
            />
          )
        );
      })}
    </Panels>
  );
}

/** Minimum scale of the traffic axis. On a smaller scale, all marks would read "0 Mbit/s". */
const leastScaleBps = 1e6;
const msPerS = 1_000;
const steps = {
  hour: [15, 60, 300, 600, 900, 1_800],
  day: [3_600, 7_200, 14_400, 21_600, 43_200, 86_400],
  week: [86_400, 172_800, 345_600],
  month: [86_400, 432_000, 604_800, 1_209_600],
} as const satisfies Readonly<Record<LoadSpan, readonly number[]>>;
