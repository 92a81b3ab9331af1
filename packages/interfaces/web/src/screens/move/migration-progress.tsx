import type { AnswerOf } from "@trunkline/api";
import { FormSelect, FormSelectOption } from "@patternfly/react-core";
import { Panel } from "../../controls/panel.tsx";
import { useLive } from "../../live/live-provider.tsx";
import { phaseTexts } from "../../moves/outcome-label.tsx";
import { Facts } from "../../controls/facts.tsx";
import { duration, megabits, percent, dataSize } from "../../show/units.ts";
import { useAct } from "../../data/use-act.ts";
import { ratesMbps } from "../../moves/rates.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { useMay } from "../../session/session.ts";
import { copiedRatio } from "@trunkline/model";

export function MigrationProgress({ move }: { readonly move: AnswerOf<"moves.show"> }) {
  const { request, state, waitsFor } = move;
  const live = useLive(({ progress }) => progress.get(request.id));
  const progress = live ?? move.progress;
  if (state.phase === "queued") {
    return (
      <Panel title="Queued">
        {waitsFor.length === 0 ? (
          <p>Starts in a moment.</p>
        ) : (
          <ul>
            {waitsFor.map(({ message }) => (
              <li key={message}>{message}</li>
            ))}
          </ul>
        )}
      </Panel>
    );
  }
  if (state.phase === "reconciling") {
    return (
      <Panel title="Recovering" beside="Determines on which host the VM runs">
        <p>{state.why}</p>
      </Panel>
    );
  }
  const phase = phaseTexts[state.phase];
  const ratio = progress === null ? null : copiedRatio(progress);
  const announcement = ratio === null ? phase : `${phase}, ${Math.floor(ratio * 4) * 25} % copied`;
  return (
    <Panel title="Progress" beside={phase}>
      <p role="status" className="tl-spoken">
        {announcement}
      </p>
      <Facts
        rows={[
          ["Copied", `${percent(ratio)} of ${dataSize(progress?.memoryTotalBytes)}`],
          ["Round", progress === null ? "–" : String(progress.round)],
          ["Transferred", dataSize(progress?.memorySentBytes)],
          ["Memory change rate", megabits(progress?.dirtyRateBps)],
          ["Bandwidth limit", <Bandwidth key="bandwidth" move={move} />],
          ["Maximum downtime", duration(request.plan?.maxDowntimeMs)],
          ["Mode", request.plan?.mode ?? "–"],
        ]}
      />
    </Panel>
  );
}

function Bandwidth({ move: { request, maxRateBps } }: { readonly move: AnswerOf<"moves.show"> }) {
  const change = useAct("moves.bound");
  const notify = useNotices();
  const may = useMay("operator");
  const offered = [...new Set([...ratesMbps.map((mbps) => mbps * 1e6), ...(maxRateBps === null ? [] : [maxRateBps])])];
  const bound = (_: unknown, chosen: string): void =>
    change.mutate(
      { params: { id: request.id }, body: { maxRateBps: Number(chosen) } },
      { onError: (error) => notify(refusalNotice(`Could not change the bandwidth limit of ${request.vmName}`, error)) },
    );
  return (
    <FormSelect
      aria-label="Bandwidth limit"
      value={maxRateBps === null ? "" : String(maxRateBps)}
      isDisabled={!may || change.isPending}
      onChange={bound}
    >
      {maxRateBps === null && <FormSelectOption value="" label="Available bandwidth" />}
      {offered
        .toSorted((one, other) => one - other)
        .map((bps) => (
          <FormSelectOption key={bps} value={String(bps)} label={megabits(bps)} />
        ))}
    </FormSelect>
  );
}
