/** The problems, the worst first. Selecting one marks its devices on the map. */
import { Button } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import { problemsIn } from "@trunkline/model";
import type { Alarm } from "@trunkline/model";
import { ProblemItem, useFirstAlarms } from "../../alarms/alarm-list.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import type { Answer } from "../../data/use-answer.ts";
import { useMapView } from "../../map/map-view.ts";
import { sentence } from "../../show/error-text.ts";
import { AnswerView } from "../../states/answer-view.tsx";

export const devicesOf = ({ devices, host }: Pick<Alarm, "devices" | "host">): readonly string[] =>
  devices ?? (host === undefined ? [] : [host]);

export function ProblemsPanel({ list }: { readonly list: Answer<AnswerOf<"alarms.list">> }) {
  const [problems, more] = useFirstAlarms(list.data === undefined ? [] : problemsIn(list.data));
  return (
    <Panel title="Problems" beside={<ScreenLink to="/events?find=alarm">Alarm history</ScreenLink>}>
      <AnswerView answer={list} name="alarms">
        {({ verdicts = [] }) =>
          problems.length === 0 ? (
            <p
              className="tl-subtle"
              data-state={verdicts.every(({ state }) => state === "good") ? "all-good" : "not-checked"}
            >
              There are no alarms.
            </p>
          ) : (
            <ul className="tl-troubles">
              {problems.map((problem) => (
                <ProblemItem
                  key={problem.id}
                  problem={problem}
                  title={devicesOf(problem).length === 0 ? undefined : <Selector {...problem} />}
                />
              ))}
            </ul>
          )
        }
      </AnswerView>
      {more}
    </Panel>
  );
}

function Selector({ id, title }: Pick<Alarm, "id" | "title">) {
  const { get, set } = useMapView();
  const isSelected = get("problem") === id;
  return (
    <Button
      variant="link"
      isInline
      title="Show on the map"
      aria-pressed={isSelected}
      onClick={() => set({ problem: isSelected ? "" : id, layer: "", view: "" })}
    >
      {sentence(title)}
    </Button>
  );
}
