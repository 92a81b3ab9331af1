import { FormGroup, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import { useState } from "react";
import { commandLine, roles } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { useAct } from "../../data/use-act.ts";
import { useNotices } from "../../notices/notices.tsx";

type User = AnswerOf<"users.list">["items"][number];

export function EditUser({ user }: { readonly user: User }) {
  const [isOpen, setOpen] = useState(false);
  const why = user.isFromProvider === true ? "The OpenID provider sets the role and the password" : undefined;
  return (
    <>
      <ActButton needs="admin" variant="link" why={why} onAct={() => setOpen(true)}>
        Edit
      </ActButton>
      {isOpen && <UserDialog user={user} close={() => setOpen(false)} />}
    </>
  );
}

function UserDialog({ user: { name, role: before }, close }: { readonly user: User; readonly close: () => void }) {
  const [role, setRole] = useState(before);
  const [password, setPassword] = useState("");
  const change = useAct("users.change");
  const notify = useNotices();
  const save = (): void =>
    change.mutate(
      {
        params: { name },
        body: { ...(role === before ? {} : { role }), ...(password === "" ? {} : { password }) },
      },
      {
        onSuccess: () => {
          notify({ variant: "success", title: `User ${name} changed` });
          close();
        },
      },
    );
  return (
    <Dialog
      title={`Edit user ${name}`}
      description={`${name} is logged out and must log in again.`}
      label="Save"
      isForm
      needs="admin"
      isDisabled={role === before && password === ""}
      isPending={change.isPending}
      error={change.error}
      onAct={save}
      close={close}
    >
      <div className="tl-fields">
        <FormGroup label="Role" fieldId="user-role">
          <FormSelect
            id="user-role"
            value={role}
            onChange={(_, value) => setRole(roles.find((each) => each === value) ?? before)}
          >
            {roles.map((each) => (
              <FormSelectOption key={each} value={each} label={each} />
            ))}
          </FormSelect>
        </FormGroup>
        <FormGroup label="New password" fieldId="user-password">
          <TextInput
            id="user-password"
            type="password"
            value={password}
            autoComplete="new-password"
            placeholder="Unchanged; otherwise 12 characters or more"
            onChange={(_, value) => setPassword(value)}
          />
        </FormGroup>
        {role !== before && <CodeLine text={commandLine`trunkline user role ${name} ${role}`} />}
        {password !== "" && <CodeLine text={commandLine`trunkline user password ${name}`} />}
      </div>
    </Dialog>
  );
}
