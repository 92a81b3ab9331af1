import { Button } from "@patternfly/react-core";
import type { MouseEvent, ReactNode } from "react";
import type { Role } from "@trunkline/model";
import { useLive } from "../live/live-provider.tsx";
import { useMay } from "../session/session.ts";

export interface ActButtonProps {
  /** Required role. Without the role the button is disabled, and its tooltip names the role. */
  readonly needs: Role;
  readonly onAct: () => void;
  readonly children: ReactNode;
  readonly variant?: "primary" | "secondary" | "danger" | "link";
  readonly isDisabled?: boolean;
  readonly isPending?: boolean;
  /** Why the action is not possible. Disables the button, and is its tooltip. */
  readonly why?: string | undefined;
  /** ID of a form that the button submits, instead of calling `onAct`. */
  readonly form?: string | undefined;
}

export function ActButton(props: ActButtonProps) {
  const { needs, onAct, children, variant = "primary", isDisabled, isPending, why, form } = props;
  const may = useMay(needs);
  const isLost = useLive(({ connection }) => connection.kind === "lost");
  const reason = isLost ? "No connection to the server" : why;
  return (
    <Button
      size="sm"
      variant={variant}
      isAriaDisabled={!may || reason !== undefined || isDisabled === true || isPending === true}
      // PatternFly reserves room for the spinner unless this is undefined.
      isLoading={isPending === true ? true : undefined}
      title={may ? reason : `Requires the ${needs} role`}
      {...(form === undefined ? { onClick: () => onAct() } : { type: "submit", form })}
    >
      {children}
    </Button>
  );
}

let beganOnButton = false;

/** Ignores the second click of a double click on any button. After the first, any other control may be under the pointer. */
export function ignoreSecondClick(event: MouseEvent): void {
  const isButton = event.target instanceof Element && event.target.closest("button.pf-v6-c-button") !== null;
  if (event.detail === 1) beganOnButton = isButton;
  if (event.detail < 2 || !(isButton || beganOnButton)) return;
  event.preventDefault();
  event.stopPropagation();
}
