import { Button, Form, Modal, ModalBody, ModalFooter, ModalHeader } from "@patternfly/react-core";
import { useId } from "react";
import type { ReactNode } from "react";
import { ActButton } from "./act-button.tsx";
import type { ActButtonProps } from "./act-button.tsx";
import "./dialog.css";

export interface DialogProps extends Omit<ActButtonProps, "form"> {
  readonly title: string;
  readonly description?: string;
  readonly label: ReactNode;
  /** For dialogs that cancel something, where "Cancel" would be ambiguous. */
  readonly closeLabel?: string;
  readonly isWide?: boolean;
  /** Enter in a field acts. Not for dialogs whose action is risky. */
  readonly isForm?: boolean;
  readonly close: () => void;
}

export function Dialog(props: DialogProps) {
  const { title, description, label, closeLabel = "Cancel", isWide, isForm, close, children, ...act } = props;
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
              act.onAct();
            }}
          >
            {children}
          </Form>
        ) : (
          children
        )}
      </ModalBody>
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
