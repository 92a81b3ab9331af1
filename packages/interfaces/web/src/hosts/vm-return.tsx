/** After maintenance or a failover: offers to migrate the VMs back to their host, and shows the progress. */
import { Alert } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import type { AwayVm, Batch, HostName } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { useAct } from "../data/use-act.ts";
import { refusalNotice, useNotices } from "../notices/notices.tsx";
import { plural } from "../show/units.ts";
import { PlanProgress } from "./plan-progress.tsx";

export function VmReturn({ status }: { readonly status: AnswerOf<"maintenance.show"> }) {
  const { host, maintenance, away, returning, progress } = status;
  if (maintenance !== "no") return null;
  if (returning?.state === "running")
    return (
      <Alert
        component="p"
        isInline
        variant="info"
        title={`Migrating ${plural(vmsIn(returning), "VM")} back to ${host}`}
        actionLinks={<CancelReturn host={host} batch={returning} />}
      >
        {progress !== null && <PlanProgress name={`VMs migrated back to ${host}`} progress={progress} />}
      </Alert>
    );
  return (
    <>
      {away.length > 0 && (
        <Alert
          component="p"
          isInline
          variant="info"
          title={`${plural(away.length, "VM")} from ${host} ${away.length === 1 ? "is" : "are"} on other hosts`}
          actionLinks={<StartReturn host={host} count={away.length} />}
        >
          <span className="tl-among-words">
            {away.slice(0, shownVms).map(({ vm, name, host: now }, at) => (
              <span key={vm}>
                {at > 0 && ", "}
                <ScreenLink to={`/vms/${vm}`}>{name}</ScreenLink> ({now})
              </span>
            ))}
          </span>
          {away.length > shownVms && ` and ${away.length - shownVms} more`}
        </Alert>
      )}
      {returning !== null && <Failures batch={returning} away={away} />}
    </>
  );
}

const shownVms = 12;
const vmsIn = ({ steps }: Batch): number => new Set(steps.map(({ vm }) => vm)).size;

function StartReturn({ host, count }: { readonly host: HostName; readonly count: number }) {
  const change = useAct("maintenance.change");
  const notify = useNotices();
  const title = `Could not migrate VMs back to ${host}`;
  const act = (): void =>
    change.mutate(
      { params: { name: host }, body: { action: "exit", return: true } },
      {
        onSuccess: (answer) => {
          if (answer.action === "exit" && answer.notReturned !== null)
            notify({ variant: "danger", title, text: answer.notReturned });
        },
        onError: (error) => notify(refusalNotice(title, error)),
      },
    );
  return (
    <ActButton needs="operator" isPending={change.isPending} onAct={act}>
      Migrate {plural(count, "VM")} back
    </ActButton>
  );
}

function CancelReturn({ host, batch }: { readonly host: HostName; readonly batch: Batch }) {
  const cancel = useAct("batches.cancel");
  const notify = useNotices();
  const act = (): void =>
    cancel.mutate(
      { params: { id: batch.id } },
      { onError: (error) => notify(refusalNotice(`Could not cancel the return of VMs to ${host}`, error)) },
    );
  return (
    <ActButton needs="operator" variant="secondary" isPending={cancel.isPending} onAct={act}>
      Cancel
    </ActButton>
  );
}

/** VMs that could not return and are still on other hosts, with the reasons. */
function Failures({ batch: { steps }, away }: { readonly batch: Batch; readonly away: readonly AwayVm[] }) {
  const failed = steps.filter(({ state, vm }) => state === "failed" && away.some((one) => one.vm === vm));
  if (failed.length === 0) return null;
  return (
    <Alert component="p" isInline variant="warning" title={`${plural(failed.length, "VM")} could not be migrated back`}>
      <ul>
        {failed.map(({ step, vm, name, why }) => (
          <li key={step}>
            <ScreenLink to={`/vms/${vm}`}>{name}</ScreenLink>: {why}
          </li>
        ))}
      </ul>
    </Alert>
  );
}
