import { useQueryClient } from "@tanstack/react-query";
import { useEffect } from "react";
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

function Stories() {
  const items = useAnswer("stories.list", {}, { everyMs: storyRefreshMs }).data?.items ?? [];
  const play = useAct("stories.play");
  const latest = items.find(({ state }) => state !== "ready");
  const caption = latest?.lines.at(-1);
  const queries = useQueryClient();
  // The map must show what the caption says.
  useEffect(() => {
    if (caption === undefined) return;
    for (const id of ["fabric.show", "alarms.list", "hosts.list"]) void queries.invalidateQueries({ queryKey: [id] });
  }, [queries, caption]);
  return (
    <section className="tl-stories" aria-label="Stories">
      <p role="status">
        {caption ?? "The real controller runs four simulated hosts in two sites. Choose a story, and watch the map."}
        {latest?.activity !== undefined && <em aria-hidden="true"> {latest.activity}</em>}
        {latest?.state === "done" && " The end."}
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
