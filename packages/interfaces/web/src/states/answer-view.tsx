/** Shows an answer, or its loading or error state. If a refresh fails, the last answer stays visible with its age. */
import { Alert, AlertActionLink } from "@patternfly/react-core";
import type { ReactNode } from "react";
import type { TrunklineError } from "@trunkline/model";
import { ParentLink } from "../controls/trail.tsx";
import type { Answer } from "../data/use-answer.ts";
import { useLive } from "../live/live-provider.tsx";
import { Age } from "../show/age.tsx";
import { errorText } from "../show/error-text.ts";
import { StateView } from "./state-view.tsx";
import type { StateKind } from "./state-view.tsx";
import { useLastingError } from "./use-lasting-error.ts";

export interface AnswerViewProps<T> {
  readonly answer: Answer<T>;
  /** Used in messages, for example "hosts" in "Could not load the hosts". */
  readonly name: string;
  readonly children: (data: T) => ReactNode;
}

export function AnswerView<T>({ answer, name, children }: AnswerViewProps<T>) {
  const { data, dataUpdatedAt } = answer;
  const { error, retry } = useLastingError(answer);
  // The banner of the frame already reports a lost connection.
  const isLost = useLive(({ connection }) => connection.kind === "lost");
  if (data === undefined)
    return error === null ? <StateView kind="loading" /> : <Failure {...{ error, name, retry }} />;
  return (
    <>
      {error !== null && !(isLost && ["disconnected", "timeout"].includes(kindOf(error))) && (
        <Alert
          component="p"
          isInline
          variant="warning"
          data-state="degraded"
          title={`Could not refresh the ${name}`}
          actionLinks={<AlertActionLink onClick={retry}>Retry</AlertActionLink>}
        >
          {errorText(error)}. Last update: <Age at={new Date(dataUpdatedAt).toISOString()} />.
        </Alert>
      )}
      {children(data)}
    </>
  );
}

interface FailureProps {
  readonly error: TrunklineError;
  readonly name: string;
  readonly retry: () => void;
}

function Failure({ error, name, retry }: FailureProps) {
  const kind = kindOf(error);
  const title = titles[kind](name);
  switch (kind) {
    case "timeout":
      return <StateView {...{ kind, title, retry }} what={`${errorText(error)}. It may be busy.`} />;
    case "disconnected":
      return <StateView {...{ kind, title, retry }} next={error.hint} />;
    case "forbidden":
      return <StateView {...{ kind, title }} what={errorText(error)} next={error.hint} code={error.code} />;
    case "not-found":
      return (
        <StateView {...{ kind, title }} what={errorText(error)}>
          <ParentLink />
        </StateView>
      );
    case "error":
      return <StateView {...{ kind, title, retry }} what={errorText(error)} next={error.hint} code={error.code} />;
  }
}

type FailureKind = Extract<StateKind, "error" | "forbidden" | "not-found" | "disconnected" | "timeout">;

const titles: Readonly<Record<FailureKind, (name: string) => string>> = {
  error: (name) => `Could not load the ${name}`,
  timeout: (name) => `Could not load the ${name}`,
  forbidden: () => "Not available for your role",
  "not-found": (name) => `${name.charAt(0).toUpperCase()}${name.slice(1)} not found`,
  disconnected: () => "Cannot reach the Trunkline server",
};

function kindOf({ code }: TrunklineError): FailureKind {
  if (code === "auth.forbidden") return "forbidden";
  if (code === "service.unreachable") return "disconnected";
  if (code === "service.timeout") return "timeout";
  return code.endsWith(".unknown") ? "not-found" : "error";
}
