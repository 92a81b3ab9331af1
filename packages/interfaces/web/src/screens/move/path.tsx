import "./path.css";
import { ProgressStep, ProgressStepper } from "@patternfly/react-core";
import type { MoveId } from "@trunkline/model";
import type { MoveEvent } from "@trunkline/migration";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useNow } from "../../show/now.ts";
import { moment, timeOfDay } from "../../show/time.ts";
import { duration, plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { phasesOf } from "./phases.ts";
import type { PhaseStep, Transition } from "./phases.ts";

const eventTexts: Readonly<Record<MoveEvent["kind"], string>> = {
  start: "Started",
  begun: "VM definition read from the source",
  prepared: "Target ready, memory copy started",
  performed: "Copy ready for the switchover",
  permitted: "Switchover permitted",
  finished: "Guest started on the target",
  confirmed: "VM removed from the source",
  "call-failed": "A libvirt call failed",
  "source-suspended": "Guest paused on the source",
  "target-resumed": "Guest resumed on the target",
  unwound: "Transfer cancelled",
  sighted: "VM located on both hosts",
  settled: "Leftovers removed",
  verified: "Both hosts and the network checked",
  "cancel-requested": "Cancellation requested",
  "target-given-up": "Target given up",
  "post-copy-requested": "Post-copy requested",
  "already-there": "VM was already on the target",
  refused: "Refused by a check",
  marked: "Requested from the manager",
  "task-started": "Task of the manager started",
  "start-failed": "The manager returned no task",
  "task-observed": "Task and location of the VM read",
  restarted: "Continued by a new controller",
};

function journalText({ event }: Transition): string {
  if (event === null) return "Requested";
  const text = eventTexts[event.kind];
  return "failure" in event ? `${text}: ${event.failure.message}` : text;
}

const variants = { done: "success", now: "info", broke: "danger", skipped: "default", "to-come": "pending" } as const;
const stepTexts: Readonly<Record<PhaseStep["is"], string>> = {
  done: "completed",
  now: "running",
  broke: "stopped here",
  skipped: "skipped",
  "to-come": "not started",
};

export function Path({ id }: { readonly id: MoveId }) {
  const transitions = useAnswer("moves.transitions", { params: { id } }, { everyMs: limits.slowRefreshMs });
  return (
    <AnswerView answer={transitions} name="journal">
      {({ items }) => <Steps items={items} />}
    </AnswerView>
  );
}

function Steps({ items }: { readonly items: readonly Transition[] }) {
  const now = useNow();
  return (
    <div className="tl-way">
      <ProgressStepper aria-label="Phases">
        {phasesOf(items, now).map(({ title, is, ms }) => (
          <ProgressStep
            key={title}
            id={`phase-${title}`}
            titleId={`phase-${title}-title`}
            variant={variants[is]}
            isCurrent={is === "now"}
            aria-label={`${title}: ${stepTexts[is]}`}
            description={ms === null ? stepTexts[is] : duration(ms)}
          >
            {title}
          </ProgressStep>
        ))}
      </ProgressStepper>
      <details>
        <summary>Journal: {plural(items.length, "entry", "entries")}</summary>
        <ol className="tl-way__log">
          {items.map((item) => (
            <li key={item.sequence}>
              <time dateTime={item.at} title={moment(Date.parse(item.at))}>
                {timeOfDay(Date.parse(item.at))}
              </time>{" "}
              {journalText(item)}
            </li>
          ))}
        </ol>
      </details>
    </div>
  );
}
