import { Facts } from "../../controls/facts.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { VerdictText } from "../../controls/verdict.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";

export function AutomationChecklist() {
  const answer = useAnswer("automation.checklist", {}, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Automation checklist" beside="work from top to bottom" isWide>
      <AnswerView answer={answer} name="checklist">
        {({ items }) => (
          <Facts
            rows={items.map((step) => [
              step.title,
              <>
                <VerdictText verdict={step} />{" "}
                {step.state !== "good" && step.page !== "/settings" && <ScreenLink to={step.page}>Open</ScreenLink>}
              </>,
            ])}
          />
        )}
      </AnswerView>
      <CodeLine text="trunkline automation checklist" />
    </Panel>
  );
}
