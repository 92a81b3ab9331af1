import { Button } from "@patternfly/react-core";
import { useParams } from "react-router";
import type { AnswerOf } from "@trunkline/api";
import { isCancellable, isOver } from "@trunkline/migration";
import type { CopyPoint, Prediction } from "@trunkline/model";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { Columns, Stack } from "../../controls/columns.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useCancelMigration } from "../../moves/cancel-migration.tsx";
import { FoldedChecks } from "../../moves/folded-checks.tsx";
import { Forecast } from "../../moves/forecast.tsx";
import { NetworkImpact } from "../../moves/network-impact.tsx";
import { OutcomeLabel } from "../../moves/outcome-label.tsx";
import { useMay } from "../../session/session.ts";
import { Age } from "../../show/age.tsx";
import { AnswerView } from "../../states/answer-view.tsx";
import { MigrationResult } from "./migration-result.tsx";
import { MigrationProgress } from "./migration-progress.tsx";
import { Path } from "./path.tsx";
import { Chart } from "../../charts/chart.tsx";
import { TaskLinks } from "../../charts/task-links.tsx";
import { duration, gibibytes, megabits, dataSize } from "../../show/units.ts";
import { ratesOf, remainingCurve } from "./curve.ts";
import { actorText, networkFacts, taskId } from "@trunkline/model";
import { FactTiles } from "../../moves/fact-tiles.tsx";

type Move = AnswerOf<"moves.show">;

export function Page() {
  const { id = "" } = useParams();
  const answer = useAnswer("moves.show", { params: { id } }, { everyMs: limits.migrationRefreshMs });
  return (
    <>
      {answer.data === undefined && <ScreenHead title="Migration" />}
      <AnswerView answer={answer} name="migration">
        {(move) => <Shows move={move} />}
      </AnswerView>
    </>
  );
}

function Shows({ move }: { readonly move: Move }) {
  const { request, state, report, createdAt } = move;
  const predicted = report?.predicted ?? move.predicted;
  const isOff = request.guest === "off";
  const curve = report?.measured?.curve ?? move.curve;
  return (
    <>
      <ScreenHead
        title={`${request.vmName}: ${request.source} → ${request.target}`}
        beside={
          <>
            <OutcomeLabel state={state} report={report} /> Started by {actorText(request.asked.by)}{" "}
            <Age at={createdAt} />
          </>
        }
      >
        {isOver(state) ? (
          <ScreenLink to={`/migrate?vm=${encodeURIComponent(request.vmName)}`}>Migrate again</ScreenLink>
        ) : (
          <Cancel move={move} />
        )}
      </ScreenHead>
      {report?.isSummary === true ? (
        <p className="tl-subtle">The details have expired: steps, passed checks and charts.</p>
      ) : (
        <Path id={request.id} />
      )}
      <Columns>
        <Stack>
          {report === null ? <MigrationProgress move={move} /> : <MigrationResult report={report} isOff={isOff} />}
          <TaskLinks task={taskId("move", request.id)} isOver={isOver(state)} />
          {!isOff && report?.isSummary !== true && (
            <CopyCharts points={curve} predicted={predicted} isOver={isOver(state)} />
          )}
        </Stack>
        <Stack>
          {report === null && predicted !== null && (
            <Panel title="Prediction">
              <Forecast predicted={predicted} isOff={isOff} />
            </Panel>
          )}
          {report !== null && report.evidence.length > 0 && (
            <Panel title="Verification">
              <FoldedChecks checks={report.evidence} />
            </Panel>
          )}
          {report?.network !== undefined && report.isSummary !== true && predicted?.bytes !== 0 && (
            <Panel title="Network" beside="as predicted before the migration">
              <Stack>
                <FactTiles facts={networkFacts(report)} />
                <NetworkImpact network={report.network} />
              </Stack>
            </Panel>
          )}
          {report !== null && report.checks.length > 0 && (
            <Panel title="Checks" beside="before the migration">
              <FoldedChecks checks={report.checks} />
            </Panel>
          )}
        </Stack>
      </Columns>
    </>
  );
}

function Cancel({ move: { request, state } }: { readonly move: Move }) {
  const { cancel, isPending, dialog } = useCancelMigration(request);
  const may = useMay("operator");
  const isPossible = isCancellable(state);
  const isCancelling = "cancelRequested" in state && state.cancelRequested;
  return (
    <>
      {!isPossible && (
        <span className="tl-subtle">The switchover has started, so the migration cannot be cancelled.</span>
      )}
      <Button
        variant="danger"
        size="sm"
        isAriaDisabled={!isPossible || !may || isCancelling || isPending}
        onClick={cancel}
      >
        {isCancelling ? "Cancelling …" : "Cancel migration"}
      </Button>
      {dialog}
    </>
  );
}

interface CopyChartsProps {
  readonly points: readonly CopyPoint[];
  readonly predicted: Prediction | null;
  readonly isOver: boolean;
}

/** Units of the axes: seconds and GiB. The marks on the axes are round numbers. */
const seconds = (ms: number): number => ms / 1_000;
const inGib = (bytes: number): number => bytes / 2 ** 30;

function CopyCharts({ points, predicted, isOver }: CopyChartsProps) {
  const last = points.at(-1);
  if (last === undefined) {
    return isOver ? (
      <Panel title="Copy">
        <p className="tl-subtle">No measurements. The copy was too short or never started.</p>
      </Panel>
    ) : null;
  }
  const { atMs, remainingBytes, band } = remainingCurve(points, predicted);
  const rates = ratesOf(points);
  const range = predicted?.ranges?.totalMs;
  const expected = range === undefined ? "" : `; predicted duration: ${duration(range.low)} to ${duration(range.high)}`;
  const x = { title: "Time", format: (value: number) => `${Math.round(value * 10) / 10} s` };
  const changeRate =
    last.dirtyRateBps === undefined
      ? "memory change rate not measured yet"
      : `last memory change rate ${megabits(last.dirtyRateBps)}`;
  const sent = rates.sentBps.filter((rate) => rate !== null);
  const meanBps = sent.length === 0 ? null : sent.reduce((sum, rate) => sum + rate, 0) / sent.length;
  return (
    <Panel title="Copy">
      <Chart
        title="Memory left to copy"
        summary={`${dataSize(last.memoryRemainingBytes)} left after ${duration(last.elapsedMs)}, in round ${last.round}${expected}.`}
        x={{ ...x, values: atMs.map(seconds) }}
        y={{ title: "Remaining", format: (gib) => gibibytes(gib * 1_024) }}
        lines={[{ title: "Remaining", tone: "main", values: remainingBytes.map((bytes) => bytes && inGib(bytes)) }]}
        {...(band === undefined
          ? {}
          : { band: { title: "Predicted", upper: band.upper.map(inGib), lower: band.lower.map(inGib) } })}
      />
      <Chart
        title="Transfer rate and memory change rate"
        summary={`Average transfer rate ${megabits(meanBps)}, ${changeRate}. The copy completes if memory is transferred faster than it changes.`}
        x={{ ...x, values: rates.atMs.map(seconds) }}
        y={{ title: "Rate", format: megabits }}
        lines={[
          { title: "Transfer rate", tone: "main", values: rates.sentBps },
          { title: "Memory change rate", tone: "second", values: rates.dirtyBps },
        ]}
      />
    </Panel>
  );
}
