import { Button, Checkbox } from "@patternfly/react-core";
import { hostName } from "@trunkline/model";
import type { InputOf } from "@trunkline/api";
import { Stack } from "../../controls/columns.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { allPages } from "../../data/all-pages.ts";
import { useService } from "../../data/service.ts";
import { useSearch } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { byQueueOrder } from "../../frame/by-queue-order.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { GroupProgress } from "../../tasks/group-progress.tsx";
import { commonReasons, currentColumns, pageOf, pastColumns } from "./columns.tsx";
import type { Move } from "./columns.tsx";
import { Chart } from "../../charts/chart.tsx";
import { percent, plural } from "../../show/units.ts";

interface AccuracyChartProps {
  readonly moves: readonly Move[];
  readonly filter: NonNullable<InputOf<"moves.accuracy">["query"]>;
}

function AccuracyChart({ moves, filter }: AccuracyChartProps) {
  const accuracy = useAnswer("moves.accuracy", { query: filter }, { everyMs: limits.slowRefreshMs }).data;
  const points = moves
    .flatMap(({ report }) => {
      const [predicted, measured] = [report?.predicted?.totalMs, report?.measured?.moveMs];
      if (report?.outcome !== "completed" || predicted === undefined || measured === undefined) return [];
      return [{ predicted: predicted / msPerS, measured: measured / msPerS }];
    })
    .toSorted((one, other) => one.predicted - other.predicted);
  if (points.length < fewest) return null;
  const seconds = (value: number): string => `${Math.round(value * 10) / 10} s`;
  const predictions = points.map(({ predicted }) => predicted);
  return (
    <Panel title="Predictions">
      <Chart
        title="Duration, predicted and measured"
        summary={
          accuracy === undefined
            ? `${plural(points.length, "migration")}.`
            : `Median error ${percent(accuracy.total?.median)} for ${plural(accuracy.moves, "migration")}; ${percent(accuracy.withinRange)} were within the predicted range.`
        }
        x={{ title: "Predicted", format: seconds, values: predictions }}
        y={{ title: "Measured", format: seconds }}
        lines={[
          { title: "Exactly as predicted", tone: "quiet", values: predictions },
          { title: "Measured", tone: "main", isPoints: true, values: points.map(({ measured }) => measured) },
        ]}
      />
    </Panel>
  );
}

function Queue({ moves, isCut }: { readonly moves: readonly Move[]; readonly isCut: boolean }) {
  const common = commonReasons(moves);
  if (moves.length === 0) return <p className="tl-subtle">No migrations running.</p>;
  return (
    <>
      {[...common].map(([message, count]) => (
        <p key={message} className="tl-subtle">
          {plural(count, "migration")} wait: {message}
        </p>
      ))}
      <DataTable
        caption="Running and queued migrations"
        columns={currentColumns(common)}
        rows={moves.toSorted(byQueueOrder)}
        keyOf={({ request }) => request.id}
        pageOf={pageOf}
      />
      {isCut && <p className="tl-subtle">Only the newest {moves.length} are shown.</p>}
    </>
  );
}

const msPerS = 1_000;
const fewest = 2;

export function Page() {
  const [search, changeSearch] = useSearch();
  const vm = search.get("vm");
  const host = search.get("host");
  const cursor = search.get("before");
  const onlyBroken = search.get("ended") === "otherwise";
  const filter = { ...(vm === null ? {} : { vm }), ...(host === null ? {} : { host: hostName(host) }) };
  const current = useAnswer("moves.list", { query: { ...filter, isOver: false, limit: limits.evacuatedVms } });
  const past = useAnswer("moves.list", {
    query: { ...filter, isOver: true, limit: limits.historyPageSize, ...(cursor === null ? {} : { cursor }) },
  });
  const { call } = useService();
  const isShown = ({ state }: { readonly state: { readonly phase: string } }): boolean =>
    !onlyBroken || state.phase !== "completed";
  const allPast = async () =>
    (await allPages(async (page) => await call("moves.list", { query: { ...filter, isOver: true, ...page } }))).filter(
      isShown,
    );
  const set = (name: string, value: string): void => changeSearch({ [name]: value }, { replace: false });
  const narrowed = [vm === null ? [] : `VM ${vm}`, host === null ? [] : `host ${host}`].flat().join(", ");
  return (
    <>
      <ScreenHead title="Migrations" beside={narrowed === "" ? undefined : `Filter: ${narrowed}`}>
        {narrowed !== "" && (
          <Button
            variant="link"
            size="sm"
            onClick={() => changeSearch({ vm: "", host: "", ended: "", before: "" }, { replace: false })}
          >
            Show all
          </Button>
        )}
        <ScreenLink to="/migrate">Migrate VM</ScreenLink>
      </ScreenHead>
      <GroupProgress />
      <Stack>
        <Panel title="Running and queued" beside={current.data?.items.length}>
          <AnswerView answer={current} name="queue">
            {({ items, nextCursor }) => <Queue moves={items} isCut={nextCursor !== null} />}
          </AnswerView>
        </Panel>
        <AnswerView answer={past} name="history">
          {({ items, nextCursor }) => {
            const shown = items.filter(isShown);
            return (
              <>
                <AccuracyChart moves={items} filter={filter} />
                <Panel title="History" beside={cursor === null ? `Latest ${items.length}` : `${items.length} older`}>
                  {items.length > 0 && (
                    <Checkbox
                      id="ended"
                      label="Hide completed migrations"
                      isChecked={onlyBroken}
                      onChange={(_, isChecked) => set("ended", isChecked ? "otherwise" : "")}
                    />
                  )}
                  {items.length === 0 && (
                    <StateView
                      kind="empty"
                      title="No migrations yet"
                      what="VMs are migrated manually, to evacuate a host, or to balance the load. Migrate the first VM:"
                      command="trunkline migrate VM --to HOST"
                    />
                  )}
                  {items.length > 0 && shown.length === 0 && (
                    <p className="tl-subtle">All of these migrations completed.</p>
                  )}
                  {shown.length > 0 && (
                    <DataTable
                      caption="Finished migrations"
                      exportAs="migrations"
                      allRows={allPast}
                      columns={pastColumns}
                      rows={shown}
                      keyOf={({ request }) => request.id}
                      pageOf={pageOf}
                    />
                  )}
                  {nextCursor !== null && (
                    <Button variant="link" isInline onClick={() => set("before", nextCursor)}>
                      Show older
                    </Button>
                  )}
                </Panel>
              </>
            );
          }}
        </AnswerView>
      </Stack>
    </>
  );
}
