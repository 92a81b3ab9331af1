import { useParams } from "react-router";
import type { AnswerOf } from "@trunkline/api";
import { actorText, commandLine, evacuationTaskId, hostName, hostStateTexts } from "@trunkline/model";
import { TaskLinks } from "../../charts/task-links.tsx";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { PlanProgress } from "../../hosts/plan-progress.tsx";
import { VmReturn } from "../../hosts/vm-return.tsx";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { curlOf } from "../../show/curl.ts";
import { evacuated } from "../../show/evacuated.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { EvacuatedVms } from "./evacuated-vms.tsx";
import { EvacuationPreview } from "./evacuation-preview.tsx";
import { StayingGuests } from "./staying-guests.tsx";
import type { HostActivity } from "@trunkline/model";
import { HostState } from "../../controls/host-state.tsx";
import { isOffered, whyRefused } from "../../show/refusal.ts";
import { CurrentTask } from "../../tasks/current-task.tsx";

type Status = AnswerOf<"maintenance.show">;

function EvacuationStatus({ status, activity }: { readonly status: Status; readonly activity: HostActivity }) {
  const { host, evacuation, progress } = status;
  const { powerOff } = activity;
  if (evacuation === null)
    return <StateView kind="not-checked" title={`${host}: ${hostStateTexts[activity.state]}`} what={powerOff.advice} />;
  const { vms, requestedBy, state, containers } = evacuation;
  const { moved, all, staying } = evacuated(vms);
  const hasBar = state === "running" && progress !== null;
  return (
    <>
      {state === "done" ? (
        <StateView
          kind={powerOff.isSafe ? "all-good" : "not-checked"}
          title={
            activity.state === "maintenance"
              ? `${host} is in maintenance mode`
              : `${host}: ${hostStateTexts[activity.state]}`
          }
          what={`${containers === undefined ? "" : `These containers still run here: ${containers.join(", ")}. `}${powerOff.advice}`}
        />
      ) : (
        <p>{powerOff.advice}</p>
      )}
      <StayingGuests stays={evacuation.stays} managerStep={evacuation.managerStep} />
      {hasBar && <PlanProgress name={`Evacuation of ${host}`} progress={progress} />}
      {vms.length > 0 && (
        <>
          <p role="status">
            {/* The bar shows the same count, but screen readers do not announce it. */}
            <span className={hasBar ? "tl-spoken" : undefined}>
              {moved} of {plural(all, "VM")} migrated.{" "}
            </span>
            Started by {actorText(requestedBy)}.{staying > 0 && ` ${plural(staying, "VM")} not running, not migrated.`}
          </p>
          <EvacuatedVms host={host} vms={vms} />
          <TaskLinks task={evacuationTaskId(evacuation)} isOver={state !== "running"} />
        </>
      )}
    </>
  );
}

/** VMs that are off move, too, as with the command. */
const bodyOf = (action: "enter" | "exit") => (action === "enter" ? { action, moveStopped: true } : { action });

export function Page() {
  const name = hostName(useParams()["name"] ?? "");
  const maintenance = useAnswer("maintenance.show", { params: { name } }, { everyMs: limits.migrationRefreshMs });
  const host = useAnswer("hosts.show", { params: { name } }, { everyMs: limits.migrationRefreshMs }).data;
  const change = useAct("maintenance.change");
  const notify = useNotices();
  const act = (action: "enter" | "exit") => (): void =>
    change.mutate(
      { params: { name }, body: bodyOf(action) },
      {
        onSuccess: () => {
          if (action === "exit") notify({ variant: "success", title: `${name} accepts VMs again` });
        },
        onError: (error) => notify(refusalNotice(`Could not change the maintenance mode of ${name}`, error)),
      },
    );
  const state = maintenance.data?.maintenance;
  const next = state === "no" ? "enter" : "exit";
  const evacuation = maintenance.data?.evacuation?.state;
  const mayEnter = host?.activity.actions["enter-maintenance"] === null;
  const exit = host?.activity.actions["exit-maintenance"];
  // The page itself shows the evacuation and the return of the VMs.
  const task = host?.activity.task;
  const isShownBelow = task?.kind === "evacuation" || task?.kind === "batch";
  return (
    <>
      <ScreenHead title={`${name} maintenance`} beside={host !== undefined && <HostState host={host} />}>
        {mayEnter && state !== "no" && (evacuation === "stuck" || host.activity.state === "maintenance") && (
          <ActButton needs="operator" isPending={change.isPending} onAct={act("enter")}>
            {evacuation === "stuck" ? "Retry blocked VMs" : "Evacuate again"}
          </ActButton>
        )}
        {exit !== undefined && isOffered(exit) && (
          <ActButton
            needs="operator"
            variant="secondary"
            why={whyRefused(exit)}
            isPending={change.isPending}
            onAct={act("exit")}
          >
            {evacuation === "running" ? "Cancel evacuation" : "Exit maintenance mode"}
          </ActButton>
        )}
      </ScreenHead>
      {task !== undefined && !isShownBelow && <CurrentTask task={task} />}
      <AnswerView answer={maintenance} name="maintenance state">
        {(status) => (
          <>
            <VmReturn status={status} />
            {status.maintenance === "no"
              ? status.returning?.state !== "running" && (
                  <EvacuationPreview host={name} revision={status.returning?.id ?? ""} />
                )
              : host !== undefined && <EvacuationStatus status={status} activity={host.activity} />}
          </>
        )}
      </AnswerView>
      <div className={state === "no" ? "tl-page-end" : "tl-prose"}>
        {(next === "enter" || exit === null) && (
          <CodeLine
            text={commandLine`trunkline host maintenance ${next} ${name}`}
            curl={curlOf("maintenance.change", { params: { name }, body: bodyOf(next) })}
          />
        )}
        {state === "no" && mayEnter && (
          <ActButton needs="operator" isPending={change.isPending} onAct={act("enter")}>
            Enter maintenance mode
          </ActButton>
        )}
      </div>
    </>
  );
}
