import { slotText, loadGrains } from "@trunkline/model";
import type { LinkCurve, LinkHistory, LoadSpan } from "@trunkline/model";
import { LinkChart, migratedText, peakText } from "../../charts/link-chart.tsx";
import { deviceName } from "../../network/link-names.ts";
import { SpanChoice, spanOf, timeAxis } from "../../charts/load-curves.tsx";
import { Panel, Panels } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { dayAndTime } from "../../show/time.ts";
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

function Curves({ history, span }: { readonly history: LinkHistory; readonly span: LoadSpan }) {
  const { link, from, to, capacityBps, items } = history;
  if (
    items.every(
      ({ forwardBps, forward, reverse }) => forwardBps === null && forward.migratedBytes + reverse.migratedBytes === 0,
    )
  )
    return <p className="tl-subtle">Not measured yet. Trunkline must read one end of the link twice.</p>;
  const chartOf = (direction: "forward" | "reverse", ends: Pick<LinkCurve, "from" | "to">) => {
    const points = items.map((item) => {
      const [{ at, durationMs }, { peakBps, migrationsBps }] = [item, item[direction]];
      // Slots of earlier versions have only their average.
      const allBps = peakBps ?? item[`${direction}Bps`];
      const otherBps = allBps === null ? null : Math.max(0, allBps - migrationsBps);
      return { fromMs: Date.parse(at), toMs: Date.parse(at) + durationMs, otherBps, migrationsBps };
    });
    const curve = { link, ...ends, capacityBps, points };
    const migratedBytes = items.reduce((sum, item) => sum + item[direction].migratedBytes, 0);
    return (
      <LinkChart
        curve={curve}
        summary={`${peakText(curve)} ${migratedText(migratedBytes)}`}
        time={timeAxis([], span)}
        {...(span !== "hour" && { averagesBps: items.map((item) => item[`${direction}Bps`]) })}
      />
    );
  };
  return (
    <>
      <p className="tl-subtle">
        {deviceName(from)} ↔ {deviceName(to)}
        {span !== "hour" && `. Each step shows the busiest moment of ${slotText(loadGrains[span].slotMs)}.`}
      </p>
      <Panels>
        {chartOf("forward", { from, to })}
        {chartOf("reverse", { from: to, to: from })}
      </Panels>
    </>
  );
}
