import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { Columns, Stack } from "../../controls/columns.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { Age } from "../../show/age.tsx";
import { AnswerView } from "../../states/answer-view.tsx";
import { BalancePanel } from "./balance-panel.tsx";
import { FailoverPanel } from "./failover-panel.tsx";
import { FirstSteps, RemainingSteps } from "./first-steps.tsx";
import { HealthPanel } from "./health-panel.tsx";
import { LatestPanel } from "./latest-panel.tsx";
import { LoadPanel } from "./load-panel.tsx";
import { SizePanel } from "./size-panel.tsx";
import { ProblemsPanel } from "./problems-panel.tsx";
import { StoriesPanel } from "./stories-panel.tsx";

export function Page() {
  const hosts = useAnswer("hosts.list", {});
  const balance = useAnswer(
    "balance.show",
    { query: { maxMoves: limits.overviewMigrations } },
    { everyMs: limits.slowRefreshMs },
  );
  return (
    <>
      <ScreenHead
        title="Overview"
        beside={
          hosts.data !== undefined && (
            <>
              Updated <Age at={new Date(hosts.dataUpdatedAt).toISOString()} />
            </>
          )
        }
      />
      <AnswerView answer={hosts} name="hosts">
        {({ items }) =>
          items.length === 0 ? (
            <FirstSteps />
          ) : (
            <Stack>
              <StoriesPanel />
              <FailoverPanel />
              <RemainingSteps hosts={items} />
              <Columns>
                <Stack>
                  <ProblemsPanel hosts={items} />
                  <LoadPanel hosts={items} pressures={balance.data?.hosts ?? []} />
                  <BalancePanel balance={balance} />
                </Stack>
                <Stack>
                  <HealthPanel />
                  <SizePanel hosts={items} />
                  <LatestPanel />
                </Stack>
              </Columns>
            </Stack>
          )
        }
      </AnswerView>
    </>
  );
}
