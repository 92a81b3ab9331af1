import { isInStandby, listText, verdictSubjects } from "@trunkline/model";
import type { ClusterVerdict, HostObservation } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { AlarmList } from "../../alarms/alarm-list.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";

export function ProblemsPanel({ hosts }: { readonly hosts: readonly HostObservation[] }) {
  const alarms = useAnswer("alarms.list", {}, { everyMs: limits.slowRefreshMs });
  const up = hosts.filter(({ reach, manager }) => reach.kind === "up" && manager?.silentSince === undefined).length;
  const asleep = hosts.filter(isInStandby).length;
  return (
    <Panel
      title="Needs attention"
      beside={`${up} of ${plural(hosts.length, "host")} connected${asleep === 0 ? "" : `, ${asleep} in standby`}`}
    >
      <AnswerView answer={alarms} name="alarms">
        {({ items, verdicts = [] }) =>
          items.length === 0 ? <NoAlarms verdicts={verdicts} /> : <AlarmList {...{ items }} />
        }
      </AnswerView>
      <ScreenLink to="/events?find=alarm">Alarm history</ScreenLink>
    </Panel>
  );
}

function NoAlarms({ verdicts }: { readonly verdicts: readonly ClusterVerdict[] }) {
  const open = verdicts.flatMap(({ subject, state }) =>
    state === "good" ? [] : verdictSubjects[subject].toLowerCase(),
  );
  return open.length === 0 ? (
    <StateView kind="all-good" title="No problems" what="There are no alarms, and all health checks passed." />
  ) : (
    <StateView kind="not-checked" title="No alarms" what={`See Health for ${listText(open)}.`} />
  );
}
