import { Alert } from "@patternfly/react-core";
import { useEffect, useRef } from "react";
import type { TrunklineError } from "@trunkline/model";
import { errorText, hintText } from "../show/error-text.ts";
import type { FieldLabels } from "../show/error-text.ts";

interface ErrorAlertProps {
  readonly error: TrunklineError | null;
  readonly labels?: FieldLabels | undefined;
}

/** Shows the error of a request, and scrolls to it. */
export function ErrorAlert({ error, labels }: ErrorAlertProps) {
  const alert = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // The middle of the page is free of the bars that stick to its edges.
    if (error !== null) alert.current?.scrollIntoView({ block: "center" });
  }, [error?.message]);
  if (error === null) return null;
  return (
    <div ref={alert} role="alert">
      <Alert component="p" isInline variant="danger" title={errorText(error, labels)}>
        {hintText(error)}
      </Alert>
    </div>
  );
}
