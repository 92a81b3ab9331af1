/** The fullest links of a migration, an evacuation or a plan. */
import type { LinkCurve, PlannedLink } from "@trunkline/model";
import { Panel, Panels } from "../controls/panel.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { ErrorAlert } from "../controls/error-alert.tsx";
import { LinkChart, peakText } from "./link-chart.tsx";

const shownLinks = 2;

/** @param isOver the counters still arrive for some seconds after the end. */
export function TaskLinks({ task, isOver }: { readonly task: string; readonly isOver: boolean }) {
  const everyMs = isOver ? limits.measuredRefreshMs : limits.migrationRefreshMs;
  const { data, error } = useAnswer("fabric.curves", { query: { task } }, { everyMs });
  const curves = data?.items.filter(({ points }) => points.length > 0) ?? [];
  // Tasks of earlier versions are unknown, and have no curves either.
  const problem = error?.code === "task.unknown" ? null : error;
  if (curves.length === 0 && problem === null) return null;
  return (
    <Panel title="Link load" beside="measured; the fullest links" isWide>
      <ErrorAlert error={problem} />
      <Charts curves={curves} />
    </Panel>
  );
}

export function PlannedLinks({ links }: { readonly links: readonly PlannedLink[] }) {
  return (
    <Charts
      curves={links.flatMap(({ points = [], ...link }) => (points.length === 0 ? [] : [{ ...link, points }]))}
      isPlan
    />
  );
}

function Charts({ curves, isPlan = false }: { readonly curves: readonly LinkCurve[]; readonly isPlan?: boolean }) {
  return (
    <Panels>
      {curves.slice(0, shownLinks).map((curve) => (
        <LinkChart
          key={`${curve.link} ${curve.from}`}
          curve={curve}
          {...(isPlan && { summary: `Predicted: ${peakText(curve)}` })}
        />
      ))}
    </Panels>
  );
}
