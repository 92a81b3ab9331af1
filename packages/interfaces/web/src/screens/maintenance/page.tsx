import { useParams } from "react-router";
import type { AnswerOf } from "@trunkline/api";
import { actorText, commandLine, hostName } from "@trunkline/model";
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

type Status = AnswerOf<"maintenance.show">;

function EvacuationStatus({ status, isManaged }: { readonly status: Status; readonly isManaged: boolean }) {
  const { host, maintenance, evacuation, progress } = status;
  if (evacuation === null) return null;
  const { vms, requestedBy, state, containers } = evacuation;
  const { moved, all, staying } = evacuated(vms);
  const hasBar = state === "running" && progress !== null;
  return (
    <>
      {maintenance === "in" && (
        <StateView
          kind={containers === undefined ? "all-good" : "not-checked"}
          title={`${host} is in maintenance mode`}
          what={
            isManaged
              ? `${containers === undefined ? "" : `These containers still run here: ${containers.join(", ")}. `}Check the host in its manager before you service it.`
              : "You can service it or power it off."
          }
        />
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
  const manager = useAnswer("hosts.show", { params: { name } }).data?.manager;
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
  return (
    <>
      <ScreenHead title={`${name} maintenance`}>
        {evacuation === "stuck" && (
          <ActButton needs="operator" isPending={change.isPending} onAct={act("enter")}>
            Retry blocked VMs
          </ActButton>
        )}
        {state !== undefined && state !== "no" && (manager === undefined || evacuation !== undefined) && (
          <ActButton needs="operator" variant="secondary" isPending={change.isPending} onAct={act("exit")}>
            {evacuation === "running" ? "Cancel evacuation" : "Exit maintenance mode"}
          </ActButton>
        )}
      </ScreenHead>
      <AnswerView answer={maintenance} name="maintenance state">
        {(status) => (
          <>
            <VmReturn status={status} />
            {status.maintenance === "no" ? (
              status.returning?.state !== "running" && (
                <EvacuationPreview host={name} revision={status.returning?.id ?? ""} />
              )
            ) : (
              <EvacuationStatus status={status} isManaged={manager !== undefined} />
            )}
          </>
        )}
      </AnswerView>
      <div className={state === "no" ? "tl-page-end" : "tl-prose"}>
        <CodeLine
          text={commandLine`trunkline host maintenance ${next} ${name}`}
          curl={curlOf("maintenance.change", { params: { name }, body: bodyOf(next) })}
        />
        {state === "no" && manager?.allows.length !== 0 && (
          <ActButton needs="operator" isPending={change.isPending} onAct={act("enter")}>
            Enter maintenance mode
          </ActButton>
        )}
      </div>
    </>
  );
}
