import { Checkbox } from "@patternfly/react-core";
import { useState } from "react";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { useAct } from "../../data/use-act.ts";
import { usePreview } from "../../data/use-preview.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";

export function StartDialog({ close }: { readonly close: () => void }) {
  const plan = usePreview("updates.create", {}, { everyMs: limits.planRefreshMs });
  const start = useAct("updates.create");
  const notify = useNotices();
  const [isPausing, setPausing] = useState(true);
  const due = plan.data?.hosts.filter(({ isDue }) => isDue) ?? [];
  const begin = (): void =>
    start.mutate(
      { body: { hosts: due.map(({ host }) => host), pause: isPausing ? "first" : undefined } },
      { onSuccess: close, onError: (error) => notify(refusalNotice("Could not start the updates", error)) },
    );
  return (
    <Dialog
      title="Update hosts"
      label="Start"
      isWide
      needs="operator"
      isDisabled={due.length === 0}
      isPending={start.isPending}
      onAct={begin}
      close={close}
    >
      <AnswerView answer={plan} name="updates">
        {() =>
          due.length === 0 ? (
            <p>No host has updates.</p>
          ) : (
            <ul>
              {due.map(({ host, updates, vms, removes, problems, warnings = [] }) => (
                <li key={host}>
                  {host}: {plural(updates, "update")}, {plural(vms.length, "VM")} to migrate
                  {removes !== undefined && <div>Removes {removes.join(", ")}</div>}
                  {[...problems, ...warnings].map((problem) => (
                    <div key={problem}>{problem}</div>
                  ))}
                </li>
              ))}
            </ul>
          )
        }
      </AnswerView>
      <Checkbox
        id="updates-pause"
        label="Pause after the first host"
        isChecked={isPausing}
        onChange={(_, checked) => setPausing(checked)}
      />
      <CodeLine text={`trunkline host update run${isPausing ? " --pause first" : ""}`} />
    </Dialog>
  );
}
