import { Alert, Checkbox, FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useState } from "react";
import type { AnswerOf } from "@trunkline/api";
import { scopes } from "@trunkline/model";
import type { Scope } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { moment } from "../../show/time.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { accountColumns } from "./account-columns.tsx";
import { NewAccount } from "./new-account.tsx";

type Token = AnswerOf<"tokens.list">["items"][number];

const expiries = [
  ["30", "Expires in 30 days"],
  ["90", "Expires in 90 days"],
  ["365", "Expires in a year"],
  ["", "Never expires"],
] as const;

/** API tokens. The secret of a new token is shown only once. */
export function Tokens() {
  const tokens = useAnswer("tokens.list", {}, { everyMs: limits.slowRefreshMs });
  const add = useAct("tokens.add");
  const [chosen, setChosen] = useState<readonly Scope[]>([]);
  const [days, setDays] = useState("90");
  return (
    <Panel title="Tokens" isWide>
      <AnswerView answer={tokens} name="tokens">
        {({ items }) => <DataTable caption="Tokens" columns={columns} rows={items} keyOf={({ id }) => id} />}
      </AnswerView>
      {add.data !== undefined && (
        <Alert
          component="p"
          isInline
          variant="info"
          title={`Copy the token for ${add.data.token.name} now. It is not shown again.`}
        >
          <CodeLine text={add.data.secret} label="Copy token" />
        </Alert>
      )}
      <NewAccount
        what="token"
        error={add.error}
        isPending={add.isPending}
        onAdd={({ name, role }, empty) => {
          const onSuccess = (): void => {
            empty();
            setChosen([]);
          };
          const body = {
            name,
            role,
            ...(days === "" ? {} : { expiresInDays: Number(days) }),
            ...(chosen.length === 0 ? {} : { scopes: [...chosen] }),
          };
          add.mutate({ body }, { onSuccess });
        }}
        field={
          <FormSelect aria-label="Expiry of the new token" value={days} onChange={(_, value) => setDays(value)}>
            {expiries.map(([value, label]) => (
              <FormSelectOption key={value} value={value} label={label} />
            ))}
          </FormSelect>
        }
      >
        <fieldset className="tl-scopes">
          <legend>Scopes (none selected: everything the role allows)</legend>
          {scopes.map((scope) => (
            <Checkbox
              key={scope}
              id={`scope-${scope}`}
              label={scope}
              isChecked={chosen.includes(scope)}
              onChange={(_, isChosen) =>
                setChosen(isChosen ? [...chosen, scope] : chosen.filter((each) => each !== scope))
              }
            />
          ))}
        </fieldset>
      </NewAccount>
    </Panel>
  );
}

const columns = accountColumns<Token>({
  by: "tokens.remove",
  label: "Revoke",
  more: [
    { title: "Scopes", cell: ({ scopes: limited }) => limited?.join(", ") ?? "All" },
    { title: "Expires", cell: ({ expiresAt }) => (expiresAt === null ? "Never" : moment(Date.parse(expiresAt))) },
  ],
});
