import { Alert } from "@patternfly/react-core";
import type { TrunklineError } from "@trunkline/model";
import { errorText } from "../show/error-text.ts";

export function ErrorAlert({ error }: { readonly error: TrunklineError | null }) {
  if (error === null) return null;
  return (
    <Alert component="p" isInline variant="danger" title={errorText(error)}>
      {error.hint}
    </Alert>
  );
}
