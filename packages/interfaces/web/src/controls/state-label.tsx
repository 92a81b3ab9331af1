import type { ReactNode } from "react";
import "./state-label.css";

export type Status = "success" | "info" | "warning" | "danger" | "unknown";

export interface StateLabelProps {
  /** undefined: neutral. */
  readonly status?: Status | undefined;
  readonly title?: string | undefined;
  readonly children: ReactNode;
}

/** Short state with a symbol and a colour. It is a single element because lists contain hundreds of them. */
export function StateLabel({ status, title, children }: StateLabelProps) {
  return (
    <span className="tl-state" data-status={status} title={title}>
      {children}
    </span>
  );
}
