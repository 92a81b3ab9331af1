/** Follows the first login with a token: creates a user with the admin role, and logs in as that user. */
import { Button, Form } from "@patternfly/react-core";
import { useState } from "react";
import type { FormEvent } from "react";
import { ErrorAlert } from "../controls/error-alert.tsx";
import { TextField } from "../controls/text-field.tsx";
import { useAct } from "../data/use-act.ts";
import { LoginCard } from "./login-card.tsx";

const minPasswordChars = 12;

export function FirstAdmin({ onDone }: { readonly onDone: () => void }) {
  const [name, setName] = useState("");
  const [password, setPassword] = useState("");
  const [repeated, setRepeated] = useState("");
  const add = useAct("users.add");
  const logIn = useAct("accounts.login");
  const isPending = add.isPending || logIn.isPending;
  const isComplete = name !== "" && password.length >= minPasswordChars && repeated === password;
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isComplete) return;
    const onSuccess = (): void => logIn.mutate({ body: { name, password } }, { onSettled: onDone });
    add.mutate({ body: { name, role: "admin", password } }, { onSuccess });
  };
  return (
    <LoginCard title="Create the administrator">
      <p>From now on, you log in with this name and password. You can then revoke the token under Settings.</p>
      <Form onSubmit={submit}>
        <TextField
          label="Username"
          autoFocus
          autoComplete="username"
          value={name}
          change={(text) => setName(text.trim())}
        />
        <TextField
          label="Password"
          type="password"
          help={`At least ${minPasswordChars} characters`}
          value={password}
          change={setPassword}
        />
        <TextField
          label="Repeat the password"
          type="password"
          help={repeated === "" || repeated === password ? undefined : "The passwords differ"}
          value={repeated}
          change={setRepeated}
        />
        <ErrorAlert error={add.error} />
        <Button type="submit" isBlock isLoading={isPending} isDisabled={isPending || !isComplete}>
          Create administrator
        </Button>
        <Button variant="link" onClick={onDone}>
          Skip for now
        </Button>
      </Form>
    </LoginCard>
  );
}
