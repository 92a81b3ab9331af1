import type { LinkHistory, LoadSpan } from "@trunkline/model";
import { Chart } from "../../charts/chart.tsx";
import { deviceName } from "../../network/link-names.ts";
import { rateAxis, SpanChoice, spanOf, timeAxis, waitsFor } from "../../charts/load-curves.tsx";
import type { Line } from "../../charts/plot.tsx";
import { summaryOf } from "../../charts/summary.ts";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { dayAndTime } from "../../show/time.ts";
import { megabits } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";

const listedMigrations = 10;

export function LinkHistoryPanel({ port }: { readonly port: string }) {
  const span = spanOf(useAddress());
  const answer = useAnswer("fabric.history", { query: { port, span } }, { everyMs: limits.chartRefreshMs });
  return (
    <Panel title="Link history" beside={<SpanChoice span={span} />} isWide>
      <AnswerView answer={answer} name="link history">
        {(history) => (
          <>
            <Curves history={history} span={span} />
            {history.migrations.slice(-listedMigrations).map(({ id, vm, source, target, endedAt }) => (
              <div key={id}>
                {dayAndTime(Date.parse(endedAt))}:{" "}
                <ScreenLink to={`/moves/${id}`}>{`${vm} from ${source} to ${target}`}</ScreenLink>
              </div>
            ))}
          </>
        )}
      </AnswerView>
    </Panel>
  );
}

function Curves({
  history: { from, to, items, migrations },
  span,
}: {
  readonly history: LinkHistory;
  readonly span: LoadSpan;
}) {
  if (items.filter(({ forwardBps }) => forwardBps !== null).length < 2)
    return <p className="tl-subtle">Not measured yet. Trunkline must read one end of the link. {waitsFor[span]}</p>;
  const lines: readonly Line[] = [
    {
      title: `From ${deviceName(from)}`,
      tone: "main",
      hasGaps: true,
      values: items.map(({ forwardBps }) => forwardBps),
    },
    {
      title: `From ${deviceName(to)}`,
      tone: "second",
      hasGaps: true,
      values: items.map(({ reverseBps }) => reverseBps),
    },
  ];
  const marked = new Set(migrations.map(({ endedAt }) => items.findLast(({ at }) => at <= endedAt)));
  const marks = items.map((item) => (marked.has(item) ? Math.max(item.forwardBps ?? 0, item.reverseBps ?? 0) : null));
  return (
    <Chart
      title={`${deviceName(from)} ↔ ${deviceName(to)}`}
      summary={lines.map(({ title, values }) => `${title} ${summaryOf(values, megabits)}.`).join(" ")}
      x={timeAxis(items, span)}
      y={rateAxis(lines)}
      lines={[...lines, { title: "Migrations (dots)", tone: "quiet", isPoints: true, values: marks }]}
    />
  );
}
