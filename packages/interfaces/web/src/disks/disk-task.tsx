import { Button } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import { isDiskMoveCancellable } from "@trunkline/migration";
import { ScreenLink } from "../controls/screen-link.tsx";
import { useAct } from "../data/use-act.ts";
import { useLive } from "../live/live-provider.tsx";
import { refusalNotice, useNotices } from "../notices/notices.tsx";
import { useMay } from "../session/session.ts";
import { percent } from "../show/units.ts";
import { diskPhaseTexts } from "./disk-phase.ts";

export type DiskMove = AnswerOf<"disk-moves.show">;

export function DiskTask({ move: { request, state, waitsFor, progress } }: { readonly move: DiskMove }) {
  const { id, vmName, disk, to } = request;
  const cancel = useAct("disk-moves.cancel");
  const notify = useNotices();
  const isLost = useLive(({ connection }) => connection.kind === "lost");
  const may = useMay("operator") && !isLost && isDiskMoveCancellable(state);
  const ratio = progress === null ? null : progress.copiedBytes / Math.max(1, progress.totalBytes);
  const title = `${disk} of ${vmName} to ${to}`;
  return (
    <div className="tl-task">
      <ScreenLink to="/storage?show=moves">{title}</ScreenLink>
      <span>{waitsFor[0]?.message ?? diskPhaseTexts[state.phase]}</span>
      {ratio === null ? <span /> : <progress aria-label={`${title}: copied`} max={1} value={ratio} />}
      <span className="tl-number">{percent(ratio)}</span>
      <Button
        variant="link"
        size="sm"
        aria-label={`Cancel the move of ${title}`}
        isAriaDisabled={!may || cancel.isPending}
        onClick={() =>
          cancel.mutate(
            { params: { id } },
            { onError: (error) => notify(refusalNotice(`Could not cancel the move of ${disk} of ${vmName}`, error)) },
          )
        }
      >
        Cancel
      </Button>
    </div>
  );
}
