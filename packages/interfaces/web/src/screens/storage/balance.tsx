import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { curlOf } from "../../show/curl.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { OldFiles, PlanList } from "./plan-list.tsx";

export function Balance({ nameOf }: { readonly nameOf: (pool: string) => string }) {
  const plan = useAnswer("storage.balance", {}, { everyMs: limits.planRefreshMs });
  const apply = useAct("storage.apply-balance");
  const notify = useNotices();
  const start = (): void =>
    apply.mutate(
      {},
      {
        onSuccess: ({ requested }) =>
          notify({ variant: "success", title: `${plural(requested.length, "disk move")} queued` }),
        onError: (error) => notify(refusalNotice("Could not balance the storage pools", error)),
      },
    );
  return (
    <Panel title="Recommendations">
      <AnswerView answer={plan} name="recommendations">
        {(found) =>
          found.moves.length + found.problems.length === 0 ? (
            <p>No storage pool is fuller than its threshold, so no disk needs to move.</p>
          ) : (
            <>
              <PlanList nameOf={nameOf} plan={found} />
              {found.moves.length > 0 && (
                <>
                  <OldFiles plan={found} />
                  <ActButton needs="operator" isPending={apply.isPending} onAct={start}>
                    Start {plural(found.moves.length, "disk move")}
                  </ActButton>
                  <CodeLine text="trunkline storage balance --apply" curl={curlOf("storage.apply-balance", {})} />
                </>
              )}
            </>
          )
        }
      </AnswerView>
    </Panel>
  );
}
