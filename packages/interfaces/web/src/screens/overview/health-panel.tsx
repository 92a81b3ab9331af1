import { Panel } from "../../controls/panel.tsx";
import { VerdictList } from "../../controls/verdict.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";

export function HealthPanel() {
  const alarms = useAnswer("alarms.list", {}, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Health">
      <AnswerView answer={alarms} name="health of the cluster">
        {({ verdicts = [] }) => <VerdictList verdicts={verdicts} hasLinks />}
      </AnswerView>
    </Panel>
  );
}
