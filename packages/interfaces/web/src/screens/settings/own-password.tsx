import { Button, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { useAct } from "../../data/use-act.ts";
import { useNotices } from "../../notices/notices.tsx";

export function OwnPassword() {
  const [password, setPassword] = useState("");
  const [newPassword, setNewPassword] = useState("");
  const change = useAct("accounts.change-password");
  const notify = useNotices();
  const onSuccess = (): void => {
    setPassword("");
    setNewPassword("");
    notify({ variant: "success", title: "Password changed. Your other sessions were logged out." });
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        change.mutate({ body: { password, newPassword } }, { onSuccess });
      }}
    >
      <ErrorAlert error={change.error} />
      <div className="tl-filters tl-form-row">
        <TextInput
          type="password"
          aria-label="Current password"
          placeholder="Current password"
          autoComplete="current-password"
          value={password}
          onChange={(_, value) => setPassword(value)}
        />
        <TextInput
          type="password"
          aria-label="New password"
          placeholder="New password, 12 characters or more"
          autoComplete="new-password"
          value={newPassword}
          onChange={(_, value) => setNewPassword(value)}
        />
        <Button
          type="submit"
          variant="secondary"
          isDisabled={password === "" || newPassword === "" || change.isPending}
        >
          Change password
        </Button>
      </div>
    </form>
  );
}
