import { ActButton } from "../../controls/act-button.tsx";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import "./stories-panel.css";

const storyRefreshMs = 1_000;

/** Only `trunkline demo` has stories. */
export function StoriesPanel() {
  const { data } = useAnswer("stories.list", {}, { everyMs: limits.slowRefreshMs });
  return data === undefined || data.items.length === 0 ? null : <Stories />;
}

function Stories() {
  const items = useAnswer("stories.list", {}, { everyMs: storyRefreshMs }).data?.items ?? [];
  const play = useAct("stories.play");
  const latest = items.find(({ state }) => state !== "ready");
  return (
    <Panel title="Stories" beside="The real controller runs four simulated hosts in two sites">
      <ErrorAlert error={play.error} />
      <div className="tl-stories">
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
      </div>
      <div aria-live="polite">
        {latest !== undefined && (
          <>
            <ol className="tl-story" aria-label={latest.title}>
              {latest.lines.map((line, at) => (
                <li key={`${at} ${line}`}>{line}</li>
              ))}
            </ol>
            {latest.state === "done" && <StateLabel status="success">Finished</StateLabel>}{" "}
            <ScreenLink to={latest.page.path}>{latest.page.title}</ScreenLink>
          </>
        )}
      </div>
    </Panel>
  );
}
