import { ruleMembers } from "@trunkline/model";
import { useNavigate } from "react-router";
import type { RuleState, RuleStatus } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { ruleStateTexts } from "../../show/rule-state-text.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

export function RuleTable() {
  const rules = useAnswer("rules.list", {}, { everyMs: limits.chartRefreshMs });
  return (
    <AnswerView answer={rules} name="rules">
      {({ items }) =>
        items.length === 0 ? (
          <StateView
            kind="empty"
            title="No rules"
            what="VMs may run on any compatible host. Example that keeps two databases on different hosts:"
            command="trunkline rule add anti-affinity databases db-1 db-2"
          />
        ) : (
          <DataTable
            caption="Rules"
            exportAs="rules"
            columns={columns}
            rows={items.toSorted(worstFirst)}
            keyOf={({ rule }) => rule.name}
          />
        )
      }
    </AnswerView>
  );
}

const statuses: Partial<Record<RuleState, "success" | "warning" | "danger">> = {
  kept: "success",
  suspended: "warning",
  broken: "danger",
};

function RuleStateLabel({ state }: { readonly state: RuleState }) {
  const status = statuses[state];
  return <StateLabel status={status}>{ruleStateTexts[state]}</StateLabel>;
}

const order: readonly RuleStatus["state"][] = ["broken", "suspended", "kept", "disabled"];
const worstFirst = (one: RuleStatus, other: RuleStatus): number =>
  order.indexOf(one.state) - order.indexOf(other.state);

const kindTexts: Readonly<Record<RuleStatus["rule"]["kind"], string>> = {
  together: "share one host (affinity)",
  apart: "run on different hosts (anti-affinity)",
  on: "run on",
  off: "not run on",
  stay: "stay on their hosts during balancing",
  manual: "be balanced manually",
  partial: "be balanced only for rules",
  full: "be balanced automatically",
};

const columns: readonly Column<RuleStatus>[] = [
  { title: "Name", cell: ({ rule }) => rule.name },
  { title: "State", cell: ({ state }) => <RuleStateLabel state={state} /> },
  {
    title: "Rule",
    cell: ({ rule: { vms, patterns, kind, level, hosts } }) =>
      `${ruleMembers({ vms, patterns }).join(", ")} ${level} ${kindTexts[kind]} ${hosts.join(", ")}`.trim(),
  },
  { title: "Reason", cell: ({ why, warnings = [] }) => [...why, ...warnings].join("; ") },
  {
    title: "Actions",
    cell: (status) =>
      status.rule.manager === undefined ? <RuleActions status={status} /> : `Change it in ${status.rule.createdBy}`,
  },
];

function RuleActions({ status: { rule, state } }: { readonly status: RuleStatus }) {
  const { name, isEnabled, level } = rule;
  const change = useAct("rules.change");
  const remove = useAct("rules.remove");
  const notify = useNotices();
  const navigate = useNavigate();
  const onError = (error: Parameters<typeof refusalNotice>[1]): void =>
    notify(refusalNotice(`Could not change rule ${name}`, error));
  const params = { name };
  return (
    <>
      {state === "broken" && (
        // The lowest threshold that recommends migrations for a rule of this level.
        <ScreenLink to={`/recommendations?threshold=${level === "must" ? 1 : 2}`}>Fix</ScreenLink>
      )}
      <ActButton needs="operator" variant="link" onAct={() => void navigate(`/rules?edit=${encodeURIComponent(name)}`)}>
        Edit
      </ActButton>
      <ActButton
        needs="operator"
        variant="link"
        isPending={change.isPending}
        onAct={() => change.mutate({ params, body: { isEnabled: !isEnabled } }, { onError })}
      >
        {isEnabled ? "Disable" : "Enable"}
      </ActButton>
      <ConfirmButton
        needs="operator"
        label="Remove"
        question={`Remove rule ${name}?`}
        what="VMs stay where they are. To suspend the rule, disable it instead."
        act={async () => await remove.mutateAsync({ params })}
      />
    </>
  );
}
