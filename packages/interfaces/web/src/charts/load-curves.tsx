import { ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { loadSpans } from "@trunkline/model";
import type { LoadSample, LoadSpan } from "@trunkline/model";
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

export const waitsFor = {
  hour: "The chart needs two samples. The second one arrives within 30 seconds.",
  day: "One sample every 15 minutes. The chart starts 30 minutes after the first start of the controller.",
  week: "One sample every 2 hours. The chart starts 4 hours after the first start of the controller.",
  month: "One sample every 8 hours. The chart starts 16 hours after the first start of the controller.",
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

export function rateAxis(lines: readonly Line[]): ChartProps["y"] {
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
  return (
    <Panels>
      <Chart
        title="CPU and memory"
        summary={`CPU ${summaryOf(cpu.values, percent)}; memory ${summaryOf(memory.values, percent)}.`}
        x={x}
        y={{ title: "Used", format: percent, max: 1 }}
        lines={[cpu, memory]}
      />
      <Chart
        title={network}
        summary={`Network in ${summaryOf(received.values, megabits)}; network out ${summaryOf(sent.values, megabits)}.`}
        x={x}
        y={rateAxis([received, sent])}
        lines={[received, sent]}
      />
    </Panels>
  );
}

/** Minimum scale of the traffic axis. On a smaller scale, all marks would read "0 Mbit/s". */
const leastScaleBps = 1e6;
const msPerS = 1_000;
const steps = {
  hour: [15, 60, 300, 600, 900],
  day: [3_600, 7_200, 14_400, 21_600],
  week: [86_400],
  month: [86_400, 432_000, 604_800],
} as const satisfies Readonly<Record<LoadSpan, readonly number[]>>;
