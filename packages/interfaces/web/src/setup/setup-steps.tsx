/** The setup guide: the next step, and all others on request. */
import { Button } from "@patternfly/react-core";
import { useState } from "react";
import { nextStep } from "@trunkline/model";
import type { AutomationStep } from "@trunkline/model";
import { Panel } from "../controls/panel.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { VerdictText } from "../controls/verdict.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { AnswerView } from "../states/answer-view.tsx";
import "./setup.css";

const hiddenKey = "trunkline-first-steps-hidden";

/** @param canHide the panel disappears when all steps are done, or the user hides it in this browser. */
export function SetupSteps({ canHide = false }: { readonly canHide?: boolean }) {
  const [isHidden, setHidden] = useState(() => canHide && window.localStorage.getItem(hiddenKey) !== null);
  const answer = useAnswer("automation.checklist", {}, { everyMs: limits.slowRefreshMs, enabled: !isHidden });
  const next = nextStep(answer.data?.items ?? []);
  const hide = (): void => {
    window.localStorage.setItem(hiddenKey, "yes");
    setHidden(true);
  };
  if (isHidden || (canHide && next === undefined)) return null;
  return (
    <Panel
      title="Next step"
      isWide
      beside={
        canHide && (
          <Button variant="link" size="sm" onClick={hide}>
            Hide
          </Button>
        )
      }
    >
      <AnswerView answer={answer} name="setup steps">
        {({ items }) => (
          <>
            {next === undefined ? <p>The setup is complete.</p> : <Step step={next} />}
            {items.length > 1 && (
              <details className="tl-step">
                <summary>Other steps</summary>
                {items.map((step) => step !== next && <Step key={step.title} step={step} />)}
              </details>
            )}
          </>
        )}
      </AnswerView>
    </Panel>
  );
}

function Step({ step }: { readonly step: AutomationStep }) {
  const { title, state, page, action = title, alternative } = step;
  return (
    <div className="tl-step">
      <strong>{title}</strong> <VerdictText verdict={step} />
      {state !== "good" && (
        <p>
          <ScreenLink to={page}>{action}</ScreenLink>
          {alternative !== undefined && <ScreenLink to={alternative.page}>{alternative.action}</ScreenLink>}
        </p>
      )}
    </div>
  );
}
