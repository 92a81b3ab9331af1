import { Button, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import type { ReactNode } from "react";
import { roles } from "@trunkline/model";
import type { Role, TrunklineError } from "@trunkline/model";
import { ErrorAlert } from "../../controls/error-alert.tsx";

export interface AccountSpec {
  readonly name: string;
  readonly role: Role;
  readonly password: string;
}

export interface NewAccountProps {
  readonly what: "user" | "token";
  readonly takesPassword?: boolean;
  readonly error: TrunklineError | null;
  readonly isPending: boolean;
  readonly field?: ReactNode;
  readonly children?: ReactNode;
  readonly onAdd: (spec: AccountSpec, onSuccess: () => void) => void;
}

export function NewAccount({ what, takesPassword, error, isPending, field, children, onAdd }: NewAccountProps) {
  const [name, setName] = useState("");
  const [role, setRole] = useState<Role>("viewer");
  const [password, setPassword] = useState("");
  const empty = (): void => {
    setName("");
    setPassword("");
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        onAdd({ name, role, password }, empty);
      }}
    >
      <ErrorAlert error={error} />
      {children}
      <div className="tl-filters tl-form-row">
        <TextInput
          aria-label={`Name of the new ${what}`}
          placeholder={`New ${what}`}
          value={name}
          autoComplete="off"
          onChange={(_, value) => setName(value)}
        />
        <FormSelect
          aria-label={`Role of the new ${what}`}
          value={role}
          onChange={(_, value) => setRole(roles.find((each) => each === value) ?? "viewer")}
        >
          {roles.map((each) => (
            <FormSelectOption key={each} value={each} label={each} />
          ))}
        </FormSelect>
        {field}
        {takesPassword === true && (
          <TextInput
            type="password"
            aria-label="Password"
            placeholder="Password, 12+ characters"
            autoComplete="new-password"
            value={password}
            onChange={(_, value) => setPassword(value)}
          />
        )}
        <Button type="submit" variant="secondary" isDisabled={name === "" || isPending}>
          {what === "user" ? "Add user" : "Create token"}
        </Button>
      </div>
    </form>
  );
}
