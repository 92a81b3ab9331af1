import { commandLine } from "@trunkline/model";
import type { StoragePool } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { useAct } from "../../data/use-act.ts";
import { useActionPreview } from "../../data/use-preview.ts";
import { useNotices } from "../../notices/notices.tsx";
import { curlOf } from "../../show/curl.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { OldFiles, PlanList } from "./plan-list.tsx";
import { Dialog } from "../../controls/dialog.tsx";

interface DrainDialogProps {
  readonly pool: StoragePool;
  readonly nameOf: (pool: string) => string;
  readonly close: () => void;
}

export function DrainDialog({ pool: { id, name, hosts }, nameOf, close }: DrainDialogProps) {
  const [host = ""] = hosts;
  const body = { host: host as StoragePool["hosts"][number], pool: name };
  const plan = useActionPreview("storage.drain", { body: { ...body, dryRun: true } });
  const drain = useAct("storage.drain");
  const notify = useNotices();
  const count = plan.data?.moves.length ?? 0;
  const start = (): void =>
    drain.mutate(
      { body },
      {
        onSuccess: ({ requested }) => {
          notify({ variant: "success", title: `${plural(requested.length, "disk move")} queued` });
          close();
        },
      },
    );
  const title = `Move all disks out of ${nameOf(id)}`;
  return (
    <Dialog
      title={title}
      description="Running VMs pause for a moment when their disks switch. Stopped VMs cannot start during their copies."
      label={count === 0 ? "Move disks" : `Move ${plural(count, "disk")}`}
      isWide
      needs="operator"
      isDisabled={count === 0}
      isPending={drain.isPending}
      error={drain.error}
      onAct={start}
      close={close}
    >
      <AnswerView answer={plan} name="plan">
        {(found) => (
          <>
            <PlanList nameOf={nameOf} plan={found} />
            <OldFiles plan={found} />
          </>
        )}
      </AnswerView>
      <CodeLine text={commandLine`trunkline storage drain ${host} ${name}`} curl={curlOf("storage.drain", { body })} />
    </Dialog>
  );
}
