import type { AnswerOf } from "@trunkline/api";
import { Panel } from "../../controls/panel.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { accountColumns } from "./account-columns.tsx";
import { EditUser } from "./edit-user.tsx";
import { NewAccount } from "./new-account.tsx";

type User = AnswerOf<"users.list">["items"][number];

export function Users() {
  const users = useAnswer("users.list", {}, { everyMs: limits.slowRefreshMs });
  const add = useAct("users.add");
  return (
    <Panel title="Users" isWide>
      <AnswerView answer={users} name="users">
        {({ items }) =>
          items.length === 0 ? (
            <p>No users</p>
          ) : (
            <DataTable caption="Users" exportAs="users" columns={columns} rows={items} keyOf={({ name }) => name} />
          )
        }
      </AnswerView>
      <NewAccount
        what="user"
        takesPassword
        error={add.error}
        isPending={add.isPending}
        onAdd={({ name, role, password }, onSuccess) => add.mutate({ body: { name, role, password } }, { onSuccess })}
      />
    </Panel>
  );
}

const columns = accountColumns<User>({
  by: "users.remove",
  label: "Remove",
  more: [{ title: "Login", cell: ({ isFromProvider }) => (isFromProvider ? "OpenID provider" : "Password") }],
  actions: (user) => <EditUser user={user} />,
});
