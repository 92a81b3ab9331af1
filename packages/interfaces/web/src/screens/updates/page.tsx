import "./updates.css";
import { ActButton } from "../../controls/act-button.tsx";
import { Stack } from "../../controls/columns.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { PendingPanel } from "./pending-panel.tsx";
import { RunPanel } from "./run-panel.tsx";
import { StartDialog } from "./start-dialog.tsx";
import { isRunUnderWay } from "@trunkline/model";

export function Page() {
  const runs = useAnswer("updates.list", { query: { limit: 1 } });
  const pending = useAnswer("updates.pending", {});
  const address = useAddress();
  const run = runs.data?.items[0];
  const isUpdating = run !== undefined && (run.state === "paused" || isRunUnderWay(run));
  return (
    <>
      <ScreenHead title="Host updates" beside="one host after the other, while the VMs keep running">
        {(pending.data?.hosts.length ?? 0) > 0 && (
          <ActButton
            needs="operator"
            why={isUpdating ? "An update is in progress" : undefined}
            onAct={() => address.set({ start: "yes" })}
          >
            Update hosts
          </ActButton>
        )}
      </ScreenHead>
      <AnswerView answer={runs} name="host updates">
        {() => (
          <Stack>
            {run !== undefined && run.state !== "completed" && <RunPanel run={run} />}
            <AnswerView answer={pending} name="pending updates">
              {(known) =>
                known.hosts.length === 0 ? (
                  <StateView
                    kind="empty"
                    title="No hosts to update"
                    what="Trunkline updates libvirt hosts. Proxmox VE and vSphere update their own hosts."
                  />
                ) : (
                  <PendingPanel
                    pending={known}
                    isUpdating={run !== undefined && run.state === "running" && isUpdating}
                  />
                )
              }
            </AnswerView>
            {run?.state === "completed" && <RunPanel run={run} />}
          </Stack>
        )}
      </AnswerView>
      {address.get("start") !== undefined && <StartDialog close={() => address.set({ start: undefined })} />}
    </>
  );
}
