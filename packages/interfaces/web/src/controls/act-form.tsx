import { useId } from "react";
import type { ReactNode } from "react";
import type { TrunklineError } from "@trunkline/model";
import type { FieldLabels } from "../show/error-text.ts";
import { ActButton } from "./act-button.tsx";
import type { ActButtonProps } from "./act-button.tsx";
import { ErrorAlert } from "./error-alert.tsx";
import "../cluster/cluster.css";

export interface ActFormProps extends Pick<ActButtonProps, "needs" | "onAct" | "isPending" | "why" | "children"> {
  readonly label: string;
  readonly error: TrunklineError | null;
  readonly labels?: FieldLabels;
  /** Further buttons. */
  readonly beside?: ReactNode;
}

/** A form within a page. Like a `Dialog` with `isForm`, it saves on Enter, and shows its error next to its button. */
export function ActForm({ label, error, labels, beside, children, ...act }: ActFormProps) {
  const id = useId();
  return (
    <form
      id={id}
      className="tl-fields"
      noValidate
      onSubmit={(event) => {
        event.preventDefault();
        act.onAct();
      }}
    >
      {children}
      <ErrorAlert error={error} labels={labels} />
      <div className="tl-fields__end">
        <ActButton {...act} variant="secondary" form={id}>
          {label}
        </ActButton>
        {beside}
      </div>
    </form>
  );
}
