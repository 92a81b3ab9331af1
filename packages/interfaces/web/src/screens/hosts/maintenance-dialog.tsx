import { Checkbox } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { commandLine, listText } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { useAct } from "../../data/use-act.ts";
import { usePreview } from "../../data/use-preview.ts";
import { curlOf } from "../../show/curl.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { EvacuationPlanView } from "../maintenance/evacuation-preview.tsx";

interface MaintenanceDialogProps {
  readonly hosts: readonly HostName[];
  /** Why the other selected hosts are left out. */
  readonly leftOut: readonly string[];
  readonly close: () => void;
}

/** Puts the hosts into maintenance with one plan and one request. */
export function MaintenanceDialog({ hosts, leftOut, close }: MaintenanceDialogProps) {
  const enter = useAct("maintenance.enter");
  const navigate = useNavigate();
  const [allowBlocked, setAllowBlocked] = useState(false);
  const asked = { hosts: [...hosts], moveStopped: true };
  const plan = usePreview("maintenance.enter", asked, { enabled: !enter.isPending && !enter.isSuccess });
  const blocked = plan.data?.blocked.length ?? 0;
  const body = { ...asked, ...(allowBlocked && { allowBlocked }) };
  const [first = "", second] = hosts;
  const progressPage = second === undefined ? `/hosts/${encodeURIComponent(first)}/maintenance` : "/moves";
  return (
    <Dialog
      title={`Enter maintenance mode: ${listText(hosts)}`}
      description="All VMs migrate to the other hosts. Afterwards, the page of each host offers to migrate them back."
      label={
        second === undefined ? "Enter maintenance mode" : `Enter maintenance mode (${plural(hosts.length, "host")})`
      }
      isWide
      needs="operator"
      isDisabled={plan.data === undefined}
      why={blocked > 0 && !allowBlocked ? `${plural(blocked, "VM")} cannot leave` : undefined}
      isPending={enter.isPending}
      error={enter.error}
      onAct={() => enter.mutate({ body }, { onSuccess: () => void navigate(progressPage) })}
      close={close}
    >
      {leftOut.length > 0 && <p className="tl-subtle">Left out: {leftOut.join(". ")}.</p>}
      {blocked > 0 && (
        <Checkbox
          id="maintenance-blocked"
          label={`Start although ${plural(blocked, "VM")} cannot leave`}
          isChecked={allowBlocked}
          onChange={(_, isChecked) => setAllowBlocked(isChecked)}
        />
      )}
      <AnswerView answer={plan} name="evacuation plan">
        {(shown) => <EvacuationPlanView plan={shown} />}
      </AnswerView>
      <CodeLine
        text={commandLine`trunkline host maintenance enter ${hosts} ${{ "--allow-blocked": allowBlocked }}`}
        curl={curlOf("maintenance.enter", { body })}
      />
    </Dialog>
  );
}
