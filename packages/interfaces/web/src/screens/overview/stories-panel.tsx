import { LinkChart } from "../../charts/link-chart.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ActButton } from "../../controls/act-button.tsx";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";

const storyRefreshMs = 500;

/** Only `trunkline demo` has stories. */
export function StoriesPanel() {
  const { data } = useAnswer("stories.list", {}, { everyMs: limits.slowRefreshMs });
  return data === undefined || data.items.length === 0 ? null : <Stories />;
}

/** The comparison with which a story ends. `StoriesPanel` keeps the answer current. */
export function StoryCharts() {
  const { data } = useAnswer("stories.list", {}, { everyMs: limits.slowRefreshMs });
  const charts = data?.items.flatMap((story) => story.charts ?? []) ?? [];
  const [first] = charts;
  if (first === undefined) return null;
  const lengthMs = Math.max(...charts.map(({ curve }) => curve.points.at(-1)?.toMs ?? 0));
  return (
    <Panel title={`The uplink of ${first.curve.from}`} beside="simulated; the same migrations to the same targets">
      <div className="tl-comparison">
        {charts.map((chart) => (
          <LinkChart key={chart.title} {...chart} lengthMs={lengthMs} />
        ))}
      </div>
    </Panel>
  );
}

function Stories() {
  const items = useAnswer("stories.list", {}, { everyMs: storyRefreshMs }).data?.items ?? [];
  const play = useAct("stories.play");
  const latest = items.find(({ state }) => state !== "ready");
  const caption = latest?.lines.at(-1);
  // No event tells of the load that the stories cause without the controller.
  useAnswer("fabric.show", {}, { everyMs: storyRefreshMs, enabled: latest?.state === "playing" });
  return (
    <section className="tl-stories" aria-label="Stories">
      <p role="status">
        {caption ?? "The real controller runs four simulated hosts in two sites. Choose a story, and watch the map."}
        {latest?.state === "done" && " The end."}
        {latest?.activity !== undefined && <small aria-hidden="true">{latest.activity}</small>}
      </p>
      {items.map(({ name, title, state }) => (
        <ActButton
          key={name}
          needs="admin"
          variant="secondary"
          isPending={state === "playing"}
          onAct={() => play.mutate({ params: { name } })}
        >
          {title}
        </ActButton>
      ))}
      <ErrorAlert error={play.error} />
    </section>
  );
}
