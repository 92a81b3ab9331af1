/** The setup guide: the next step, and all others on request. */
import { Button } from "@patternfly/react-core";
import { useState } from "react";
import { nextStep, skippedWith } from "@trunkline/model";
import type { AutomationStep } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { CodeLine } from "../controls/code-line.tsx";
import { ErrorAlert } from "../controls/error-alert.tsx";
import { Panel } from "../controls/panel.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { VerdictText } from "../controls/verdict.tsx";
import { useAct } from "../data/use-act.ts";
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
      title={next?.isOptional === true ? "Optional step" : "Next step"}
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
            {next === undefined ? <p>The setup is complete.</p> : <Step step={next} all={items} />}
            {items.length > 1 && (
              <details className="tl-step">
                <summary>Other steps</summary>
                {items.map((step) => step !== next && <Step key={step.title} step={step} all={items} />)}
              </details>
            )}
          </>
        )}
      </AnswerView>
    </Panel>
  );
}

function Step({ step, all }: { readonly step: AutomationStep; readonly all: readonly AutomationStep[] }) {
  const { id, title, state, action = title, alternative, isSkipped = false } = step;
  const set = useAct("service.set");
  const ways = isSkipped ? [] : [{ ...step, action }, ...(alternative === undefined ? [] : [alternative])];
  return (
    <div className="tl-step">
      <strong>{title}</strong> {isSkipped && state !== "good" ? "Skipped" : <VerdictText verdict={step} />}
      {state !== "good" && (
        <>
          {ways.map(
            (way) =>
              way.hasNoForm === true && (
                <CodeLine key={way.command} text={way.command} label={`Copy the command: ${way.action}`} isOpen />
              ),
          )}
          <p>
            {ways.map(
              (way) =>
                way.hasNoForm !== true && (
                  <ScreenLink key={way.page} to={way.page}>
                    {way.action}
                  </ScreenLink>
                ),
            )}
            {id !== undefined && (
              <ActButton
                needs="admin"
                variant="link"
                isPending={set.isPending}
                onAct={() => set.mutate({ body: { path: "setup.skipped", value: skippedWith(all, id, !isSkipped) } })}
              >
                {isSkipped ? "Propose again" : "Skip"}
              </ActButton>
            )}
          </p>
          <ErrorAlert error={set.error} />
        </>
      )}
    </div>
  );
}
