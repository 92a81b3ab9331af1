/** The alarms, trombones and busy links, the worst first. Selecting one marks its devices on the map. */
import { Button } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import type { TrafficProblem } from "@trunkline/fabric";
import { incidentsOf } from "@trunkline/model";
import type { Alarm } from "@trunkline/model";
import { AlarmItem, useFirstAlarms } from "../../alarms/alarm-list.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Answer } from "../../data/use-answer.ts";
import { useMapView } from "../../map/map-view.ts";
import { sentence } from "../../show/error-text.ts";
import { AnswerView } from "../../states/answer-view.tsx";

export const devicesOf = ({ devices, host }: Pick<Alarm, "devices" | "host">): readonly string[] =>
  devices ?? (host === undefined ? [] : [host]);

interface ProblemsPanelProps {
  readonly alarms: Answer<AnswerOf<"alarms.list">>;
  readonly traffic: readonly TrafficProblem[];
}

export function ProblemsPanel({ alarms, traffic }: ProblemsPanelProps) {
  const [incidents, more] = useFirstAlarms(incidentsOf(alarms.data?.items ?? []));
  return (
    <Panel title="Problems" beside={<ScreenLink to="/events?find=alarm">Alarm history</ScreenLink>}>
      <AnswerView answer={alarms} name="alarms">
        {({ items, verdicts = [] }) =>
          items.length + traffic.length === 0 ? (
            <p
              className="tl-subtle"
              data-state={verdicts.every(({ state }) => state === "good") ? "all-good" : "not-checked"}
            >
              There are no alarms.
            </p>
          ) : (
            <ul className="tl-troubles">
              {incidents.map((alarm) => (
                <AlarmItem
                  key={alarm.id}
                  alarm={alarm}
                  title={devicesOf(alarm).length === 0 ? undefined : <Selector {...alarm} />}
                />
              ))}
              {traffic.map((one) => (
                <li key={one.id}>
                  <StateLabel status="warning">Warning</StateLabel>
                  <Selector id={one.id} title={one.title} />
                  <span className="tl-subtle">{one.why}.</span>
                  {one.kind === "migration-load" ? (
                    <ScreenLink to="/moves">Show migrations</ScreenLink>
                  ) : (
                    <ScreenLink to="/recommendations">Show recommendations</ScreenLink>
                  )}
                </li>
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
