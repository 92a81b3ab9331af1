/** Pauses all automatic actions. All users see the reason. */
import { Alert, Button, FormGroup, TextInput } from "@patternfly/react-core";
import { PauseIcon } from "@patternfly/react-icons/dist/esm/icons/pause-icon";
import { PlayIcon } from "@patternfly/react-icons/dist/esm/icons/play-icon";
import { useState } from "react";
import { useCommand } from "../commands/commands.tsx";
import { Dialog } from "../controls/dialog.tsx";
import { useAct } from "../data/use-act.ts";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { useLive } from "../live/live-provider.tsx";
import { refusalNotice, useNotices } from "../notices/notices.tsx";
import { useMay } from "../session/session.ts";

const defaultReason = "Paused manually";

export function PauseSwitch() {
  const { data } = useAnswer("automation.show", {}, { everyMs: limits.slowRefreshMs });
  const pause = useAct("automation.pause");
  const resume = useAct("automation.resume");
  const notify = useNotices();
  const isLost = useLive(({ connection }) => connection.kind === "lost");
  const may = useMay("operator") && !isLost;
  const [isAsking, setAsking] = useState(false);
  const [reason, setReason] = useState("");
  const resumeAutomation = (): void =>
    resume.mutate({}, { onError: (error) => notify(refusalNotice("Could not resume automation", error)) });
  useCommand({ label: "Pause automation", run: () => setAsking(true), isOn: may && data?.paused === false });
  useCommand({ label: "Resume automation", run: resumeAutomation, isOn: may && data?.paused === true });
  if (data === undefined) return null;
  if (data.paused) {
    return (
      <Button
        variant="warning"
        size="sm"
        icon={<PlayIcon />}
        isAriaDisabled={!may || resume.isPending}
        title={`${data.by}: ${data.reason}`}
        onClick={resumeAutomation}
      >
        Automation paused. Resume
      </Button>
    );
  }
  const submit = (): void => {
    const body = { reason: reason.trim() === "" ? defaultReason : reason.trim() };
    pause.mutate({ body }, { onSuccess: () => setAsking(false) });
  };
  return (
    <>
      <Button
        variant="secondary"
        size="sm"
        className="tl-pause"
        icon={<PauseIcon />}
        isAriaDisabled={!may || pause.isPending}
        title={
          isLost
            ? "No connection to the server"
            : may
              ? "Pauses balancing, evacuations, power management and the power-off of failed hosts"
              : "Requires the operator role"
        }
        onClick={() => setAsking(true)}
      >
        Pause automation
      </Button>
      {isAsking && (
        <Dialog
          title="Pause automation"
          description="Running migrations continue. Trunkline starts no new ones until you resume."
          label="Pause"
          isForm
          needs="operator"
          isPending={pause.isPending}
          error={pause.error}
          onAct={submit}
          close={() => setAsking(false)}
        >
          <FailoverWarning />
          <FormGroup label="Reason (visible to all users)" fieldId="pause-reason">
            <TextInput
              id="pause-reason"
              value={reason}
              placeholder={defaultReason}
              onChange={(_, value) => setReason(value)}
            />
          </FormGroup>
        </Dialog>
      )}
    </>
  );
}

function FailoverWarning() {
  const automation = useAnswer("failover.status", {}).data?.automation;
  if (automation === "off" || automation === "manual") return null;
  return (
    <Alert component="p" isInline variant="warning" title="This also pauses a part of the automatic failover">
      A failed host is not powered off. Its VMs may wait until you confirm that the host is off.
    </Alert>
  );
}
