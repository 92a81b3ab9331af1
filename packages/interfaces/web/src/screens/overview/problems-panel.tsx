/** The alarms and trombones, the worst first. Selecting one marks its devices on the map. */
import { Button } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import type { TrombonePath } from "@trunkline/fabric";
import type { Alarm } from "@trunkline/model";
import { AlarmItem } from "../../alarms/alarm-list.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Answer } from "../../data/use-answer.ts";
import { useMapView } from "../../map/map-view.ts";
import { sentence } from "../../show/error-text.ts";
import { AnswerView } from "../../states/answer-view.tsx";

const idOf = ({ from, to }: TrombonePath): string => `trombone:${from} ${to}`;

export const devicesOf = (
  id: string,
  alarms: readonly Alarm[],
  trombones: readonly TrombonePath[],
): readonly string[] => [
  ...alarms.filter((alarm) => alarm.id === id).flatMap(({ devices, host }) => devices ?? host ?? []),
  ...trombones.filter((one) => idOf(one) === id).flatMap(({ from, to }) => [from, to]),
];

interface ProblemsPanelProps {
  readonly alarms: Answer<AnswerOf<"alarms.list">>;
  readonly trombones: readonly TrombonePath[];
}

export function ProblemsPanel({ alarms, trombones }: ProblemsPanelProps) {
  return (
    <Panel title="Needs attention" beside={<ScreenLink to="/events?find=alarm">Alarm history</ScreenLink>}>
      <AnswerView answer={alarms} name="alarms">
        {({ items, verdicts = [] }) =>
          items.length + trombones.length === 0 ? (
            <p
              className="tl-subtle"
              data-state={verdicts.every(({ state }) => state === "good") ? "all-good" : "not-checked"}
            >
              There are no alarms.
            </p>
          ) : (
            <ul className="tl-troubles">
              {items.map((alarm) => (
                <AlarmItem
                  key={alarm.id}
                  alarm={alarm}
                  title={devicesOf(alarm.id, [alarm], []).length === 0 ? undefined : <Selector {...alarm} />}
                />
              ))}
              {trombones.map((one) => (
                <li key={idOf(one)}>
                  <StateLabel status="warning">Warning</StateLabel>
                  <Selector id={idOf(one)} title={one.title} />
                  <span className="tl-subtle">{one.why}.</span>
                  <ScreenLink to="/recommendations">Show recommendations</ScreenLink>
                </li>
              ))}
            </ul>
          )
        }
      </AnswerView>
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
