import { Button, EmptyState, EmptyStateBody, EmptyStateFooter, Skeleton } from "@patternfly/react-core";
import type { ComponentType, ReactNode } from "react";
import { BanIcon } from "@patternfly/react-icons/dist/esm/icons/ban-icon";
import { CheckCircleIcon } from "@patternfly/react-icons/dist/esm/icons/check-circle-icon";
import { DisconnectedIcon } from "@patternfly/react-icons/dist/esm/icons/disconnected-icon";
import { ExclamationCircleIcon } from "@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon";
import { OutlinedClockIcon } from "@patternfly/react-icons/dist/esm/icons/outlined-clock-icon";
import { OutlinedQuestionCircleIcon } from "@patternfly/react-icons/dist/esm/icons/outlined-question-circle-icon";
import { PlusCircleIcon } from "@patternfly/react-icons/dist/esm/icons/plus-circle-icon";
import { SearchIcon } from "@patternfly/react-icons/dist/esm/icons/search-icon";
import { CodeLine } from "../controls/code-line.tsx";
import { limits } from "../limits.ts";
import { useAfter } from "./use-after.ts";

export type StateKind =
  | "empty"
  | "no-results"
  | "all-good"
  /** No problem is known, but data is missing. */
  | "not-checked"
  | "error"
  /** The server is reachable, but did not answer in time. */
  | "timeout"
  | "forbidden"
  | "not-found"
  | "disconnected";

export interface StateProps {
  readonly kind: StateKind;
  readonly title: string;
  /** The state replaces the whole page, so its title is the heading of the page. */
  readonly isPage?: boolean;
  readonly what?: ReactNode;
  readonly next?: ReactNode;
  readonly command?: string;
  readonly code?: string;
  readonly retry?: () => void;
  readonly children?: ReactNode;
}

const icons: Readonly<Record<StateKind, ComponentType>> = {
  empty: PlusCircleIcon,
  "no-results": SearchIcon,
  "all-good": CheckCircleIcon,
  "not-checked": OutlinedQuestionCircleIcon,
  error: ExclamationCircleIcon,
  timeout: OutlinedClockIcon,
  forbidden: BanIcon,
  "not-found": SearchIcon,
  disconnected: DisconnectedIcon,
};

const statuses = { "all-good": "success", error: "danger", disconnected: "warning", timeout: "warning" } as const;

export function StateView(props: StateProps | { readonly kind: "loading" }) {
  return props.kind === "loading" ? <Loading /> : <StatePanel {...props} />;
}

function StatePanel({ kind, title, isPage = false, what, next, command, code, retry, children }: StateProps) {
  const header = isPage ? <title>{`${title} · Trunkline`}</title> : null;
  const status = kind in statuses ? statuses[kind as keyof typeof statuses] : undefined;
  return (
    <EmptyState
      variant="sm"
      headingLevel={isPage ? "h1" : "h2"}
      titleText={title}
      icon={icons[kind]}
      data-state={kind}
      {...(status === undefined ? {} : { status })}
    >
      <EmptyStateBody>
        {header}
        {what !== undefined && <p>{what}</p>}
        {next !== undefined && <p>{next}</p>}
        {command !== undefined && <CodeLine text={command} />}
        {code !== undefined && <p className="tl-subtle">Error code: {code}</p>}
      </EmptyStateBody>
      {(retry !== undefined || children !== undefined) && (
        <EmptyStateFooter>
          {retry !== undefined && (
            <Button variant="secondary" onClick={retry}>
              Retry
            </Button>
          )}
          {children}
        </EmptyStateFooter>
      )}
    </EmptyState>
  );
}

/** Shows a placeholder only if loading takes longer than a moment, and later a message. */
function Loading() {
  const isLate = useAfter(limits.loadingDelayMs);
  const isSlow = useAfter(limits.slowLoadingMs);
  return (
    <div data-state="loading" aria-busy="true" className="tl-loading">
      {isLate && (
        <>
          <Skeleton screenreaderText="Loading" />
          <Skeleton width="80%" />
          <Skeleton width="60%" />
        </>
      )}
      <p role="status" className="tl-subtle">
        {isSlow && "Still loading. The server is taking longer than usual."}
      </p>
    </div>
  );
}
