import type { VmId } from "@trunkline/model";
import { Facts } from "../../controls/facts.tsx";
import { Panel } from "../../controls/panel.tsx";
import { VerdictText } from "../../controls/verdict.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";

export function Slowdowns({ id }: { readonly id: VmId }) {
  const answer = useAnswer("vms.slowdowns", { params: { id } }, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Why is it slow?" beside="likely causes first">
      <AnswerView answer={answer} name="measurements">
        {({ items }) => <Facts rows={items.map((one) => [one.title, <VerdictText key={one.cause} verdict={one} />])} />}
      </AnswerView>
    </Panel>
  );
}
