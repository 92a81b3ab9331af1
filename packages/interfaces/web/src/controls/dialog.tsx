import { Button, Form, Modal, ModalBody, ModalFooter, ModalHeader } from "@patternfly/react-core";
import { useId } from "react";
import type { ReactNode } from "react";
import type { TrunklineError } from "@trunkline/model";
import { ActButton } from "./act-button.tsx";
import type { ActButtonProps } from "./act-button.tsx";
import { ErrorAlert } from "./error-alert.tsx";
import "./dialog.css";
import type { FieldLabels } from "../show/error-text.ts";

export interface DialogProps extends Omit<ActButtonProps, "form"> {
  readonly title: string;
  readonly description?: string;
  readonly label: ReactNode;
  /** For dialogs that cancel something, where "Cancel" would be ambiguous. */
  readonly closeLabel?: string;
  readonly isWide?: boolean;
  /** Enter in a field acts. Not for dialogs whose action is risky. */
  readonly isForm?: boolean;
  /** Why the last request failed. It appears next to the buttons, which never scroll. */
  readonly error?: TrunklineError | null | undefined;
  readonly labels?: FieldLabels;
  readonly close: () => void;
}

export function Dialog(props: DialogProps) {
  const {
    title,
    description,
    label,
    closeLabel = "Cancel",
    isWide,
    isForm,
    error = null,
    labels,
    close,
    children,
    ...act
  } = props;
  const id = useId();
  return (
    <Modal
      variant={isWide === true ? "medium" : "small"}
      isOpen
      onClose={close}
      onEscapePress={(event) => {
        // Keeps the page's own shortcut for this key from running too.
        event.preventDefault();
        close();
      }}
      aria-label={title}
      elementToFocus={isForm === true ? `[id="${id}"] :is(input, select)` : undefined}
    >
      <ModalHeader title={title} description={description} />
      <ModalBody className="tl-dialog">
        {isForm === true ? (
          <Form
            id={id}
            onSubmit={(event) => {
              event.preventDefault();
              // React would pass the event on to a form around the dialog.
              event.stopPropagation();
              act.onAct();
            }}
          >
            {children}
          </Form>
        ) : (
          children
        )}
      </ModalBody>
      {error !== null && (
        <div className="tl-dialog__error">
          <ErrorAlert error={error} labels={labels} />
        </div>
      )}
      <ModalFooter>
        <ActButton {...act} form={isForm === true ? id : undefined}>
          {label}
        </ActButton>
        <Button size="sm" variant="link" onClick={close}>
          {closeLabel}
        </Button>
      </ModalFooter>
    </Modal>
  );
}
