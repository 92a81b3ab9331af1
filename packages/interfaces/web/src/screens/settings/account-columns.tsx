import type { ReactNode } from "react";
import type { Role } from "@trunkline/model";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { useAct } from "../../data/use-act.ts";
import { Age } from "../../show/age.tsx";
import type { Column } from "../../table/data-table.tsx";

interface Account {
  readonly name: string;
  readonly role: Role;
  readonly createdAt: string;
}

interface Removal {
  readonly by: "users.remove" | "tokens.remove";
  readonly label: string;
}

interface AccountColumnsOptions<T> extends Removal {
  readonly more: readonly Column<T>[];
  readonly actions?: (account: T) => ReactNode;
}

export const accountColumns = <T extends Account>({
  more,
  actions,
  ...removal
}: AccountColumnsOptions<T>): readonly Column<T>[] => [
  { title: "Name", cell: ({ name }) => name },
  { title: "Role", cell: ({ role }) => role },
  { title: "Created", cell: ({ createdAt }) => <Age at={createdAt} /> },
  ...more,
  {
    title: "Actions",
    cell: (account) => (
      <>
        {actions?.(account)}
        <Remove name={account.name} removal={removal} />
      </>
    ),
  },
];

function Remove({ name, removal: { by, label } }: { readonly name: string; readonly removal: Removal }) {
  const remove = useAct(by);
  return (
    <ConfirmButton
      needs="admin"
      label={label}
      question={`${label} ${name}?`}
      what={
        by === "users.remove"
          ? "The user is logged out immediately. The audit log keeps all entries."
          : "Programs that use this token lose access immediately."
      }
      act={async () => await remove.mutateAsync({ params: { name } })}
    />
  );
}
