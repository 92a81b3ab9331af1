import { Modal, ModalBody, ModalHeader } from "@patternfly/react-core";
import { Keys } from "./keys.tsx";
import "./commands.css";

export interface Command {
  readonly label: string;
  /**
   * Values of KeyboardEvent.key, in sequence ("g h") or with Ctrl or Cmd ("Ctrl+K"). Commands without keys are only in
   * the palette.
   */
  readonly keys?: string | undefined;
  readonly alsoCalled?: readonly string[];
  readonly isMinor?: boolean;
  readonly run: () => void;
}

export interface SheetProps {
  readonly commands: readonly Command[] | undefined;
  readonly onClose: () => void;
}

export function Sheet({ commands, onClose }: SheetProps) {
  return (
    <Modal
      variant="small"
      isOpen={commands !== undefined}
      onClose={onClose}
      onEscapePress={(event) => {
        // Keeps the page's own shortcut for this key from running too.
        event.preventDefault();
        onClose();
      }}
      aria-label="Shortcuts"
    >
      <ModalHeader title="Keyboard shortcuts" />
      <ModalBody>
        <dl className="tl-shortcuts">
          {commands?.flatMap(({ keys, label }) =>
            keys === undefined ? (
              []
            ) : (
              <div key={`${keys} ${label}`}>
                <dt>
                  <Keys keys={keys} />
                </dt>
                <dd>{label}</dd>
              </div>
            ),
          )}
        </dl>
      </ModalBody>
    </Modal>
  );
}
