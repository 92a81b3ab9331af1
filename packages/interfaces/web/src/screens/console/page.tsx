/** Console of a VM: VNC screen or serial port. The viewers are loaded on first use. */
import "./console.css";
import { Button, FormGroup, TextInput } from "@patternfly/react-core";
import { useEffect, useRef, useState } from "react";
import { useNavigate } from "react-router";
import type { Problem } from "@trunkline/api";
import { commandLine } from "@trunkline/model";
import type { ConsoleKind, VmId } from "@trunkline/model";
import { Dialog } from "../../controls/dialog.tsx";
import { PowerLabel } from "../../controls/power-label.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { useVmParam } from "../../data/use-vm-param.ts";
import { useMay } from "../../session/session.ts";
import { StateView } from "../../states/state-view.tsx";
import { AnswerView } from "../../states/answer-view.tsx";
import { VmActions } from "../../vms/vm-actions.tsx";
import { openChannel } from "./channel.ts";
import type { Viewer, ViewerCallbacks } from "./viewer.ts";

const kindTexts = { vnc: "Screen", serial: "Serial port" } as const;

export function Page() {
  const id = useVmParam();
  const vm = useAnswer("vms.show", { params: { id } });
  const copy = vm.data?.vm;
  const may = useMay("operator");
  return (
    <>
      <ScreenHead
        title={copy === undefined ? "Console" : `${copy.name} console`}
        beside={copy !== undefined && <PowerLabel vm={copy} />}
      >
        {copy !== undefined && <VmActions vm={copy} isConsole />}
      </ScreenHead>
      <AnswerView answer={vm} name="VM">
        {({ vm: { power } }) =>
          !may ? (
            <StateView
              kind="forbidden"
              title="Consoles require the operator role"
              what="Ask an administrator for this role."
            />
          ) : power === "shutoff" ? (
            <StateView kind="empty" title="The VM is powered off" what="Start the VM to use its console." />
          ) : (
            <ConsoleOf vm={id} />
          )
        }
      </AnswerView>
    </>
  );
}

function ConsoleOf({ vm }: { readonly vm: VmId }) {
  const details = useAnswer("vms.details", { params: { id: vm } }, { everyMs: 600_000 });
  const address = useAddress();
  return (
    <AnswerView answer={details} name="VM details">
      {({ consoles, name }) => {
        const kind = consoles.find((each) => each === address.get("kind")) ?? consoles[0];
        if (kind === undefined) {
          return (
            <StateView
              kind="empty"
              title="No console configured"
              what="The VM has neither a VNC screen nor a serial port. Add one and restart the VM:"
              command={commandLine`virsh edit ${name}`}
            />
          );
        }
        return (
          <>
            {consoles.length > 1 && (
              <div className="tl-console__kinds" role="group" aria-label="Consoles">
                {consoles.map((each) => (
                  <Button
                    key={each}
                    size="sm"
                    variant={each === kind ? "primary" : "secondary"}
                    aria-pressed={each === kind}
                    onClick={() => address.set({ kind: each })}
                  >
                    {kindTexts[each]}
                  </Button>
                ))}
              </div>
            )}
            <ConsoleView key={kind} vm={vm} kind={kind} />
          </>
        );
      }}
    </AnswerView>
  );
}

type ConnectionState =
  | { readonly is: "opening" | "open" }
  | { readonly is: "over"; readonly why: string; readonly hint?: string };

function ConsoleView({ vm, kind }: { readonly vm: VmId; readonly kind: ConsoleKind }) {
  const container = useRef<HTMLDivElement>(null);
  const viewer = useRef<Viewer>(undefined);
  const navigate = useNavigate();
  const [connection, setConnection] = useState<ConnectionState>({ is: "opening" });
  const [attempt, setAttempt] = useState(0);
  const [passwordRequest, setPasswordRequest] = useState<{ readonly answer: (password: string | undefined) => void }>();
  useEffect(() => {
    const closing = new AbortController();
    let reason: string | undefined;
    const onEnd = (why: string, problem?: Problem): void => {
      if (closing.signal.aborted) return;
      setPasswordRequest(undefined);
      setConnection({ is: "over", why: reason ?? why, hint: problem?.hint });
    };
    const callbacks: ViewerCallbacks = {
      askPassword: async () => await new Promise((resolve) => setPasswordRequest({ answer: resolve })),
      onConnected: () => setConnection({ is: "open" }),
      onFailure: (why) => {
        reason = why;
      },
    };
    const begin = async (): Promise<void> => {
      setConnection({ is: "opening" });
      const { show } = kind === "vnc" ? await import("./screen-viewer.ts") : await import("./serial-viewer.ts");
      const channel = await openChannel(vm, kind, closing.signal, onEnd);
      if (channel === undefined || container.current === null) return;
      viewer.current = show(container.current, channel, callbacks);
    };
    begin().catch((error: unknown) => onEnd(String(error)));
    return () => {
      closing.abort();
      viewer.current?.close();
      viewer.current = undefined;
    };
  }, [vm, kind, attempt]);
  /**
   * Button that gets the focus from the console when the user releases the keyboard. The next Tab then leaves the
   * console.
   */
  const behind = useRef<HTMLButtonElement>(null);
  useEffect(
    () => (container.current === null ? undefined : onReleaseKeys(container.current, () => behind.current?.focus())),
    [],
  );
  return (
    <section className="tl-console" aria-label={kindTexts[kind]} data-state={connection.is}>
      <div className="tl-console__tools">
        <span role="status">{connectionText(connection)}</span>
        {kind === "vnc" && connection.is === "open" && (
          <Button size="sm" variant="secondary" onClick={() => viewer.current?.pressCtrlAltDel?.()}>
            Ctrl+Alt+Del
          </Button>
        )}
        <Button
          size="sm"
          variant="secondary"
          onClick={() => {
            openWindow(vm);
            void navigate(`/vms/${vm}`);
          }}
        >
          Open in new window
        </Button>
        {connection.is === "open" && (
          <Button size="sm" variant="secondary" onClick={() => void container.current?.requestFullscreen()}>
            Full screen
          </Button>
        )}
        {connection.is === "over" && (
          <Button size="sm" variant="secondary" onClick={() => setAttempt(attempt + 1)}>
            Reconnect
          </Button>
        )}
      </div>
      <div ref={container} className="tl-console__place" data-kind={kind} />
      <Button
        ref={behind}
        size="sm"
        variant="secondary"
        className="tl-console__back"
        onClick={() => viewer.current?.focus()}
      >
        Return to console
      </Button>
      {passwordRequest !== undefined && (
        <PasswordDialog
          answer={(password) => {
            setPasswordRequest(undefined);
            passwordRequest.answer(password);
          }}
        />
      )}
    </section>
  );
}

/** Opens the console in its own window, so that consoles of several VMs can stay open beside the other pages. */
function openWindow(vm: VmId): void {
  window.open(window.location.href, `console-${vm}`, "popup,width=1040,height=860");
}

function connectionText(connection: ConnectionState): string {
  switch (connection.is) {
    case "opening":
      return "Connecting …";
    case "open":
      return "Connected. Press Ctrl+Alt to release the keyboard. This session is logged.";
    case "over":
      return [connection.why, connection.hint].filter((word) => word !== undefined).join(". ");
  }
}

/**
 * Consoles capture all keys, including Tab. Pressing and releasing Ctrl+Alt without another key releases the keyboard,
 * as in other VM consoles.
 *
 * @returns a function that removes the listeners.
 */
function onReleaseKeys(container: HTMLElement, leave: () => void): () => void {
  let isAlone = false;
  const onDown = ({ ctrlKey, altKey, key }: KeyboardEvent): void => {
    isAlone = ctrlKey && altKey && (key === "Control" || key === "Alt");
  };
  const onUp = (): void => {
    if (isAlone) leave();
    isAlone = false;
  };
  // Capture keys before the console viewer, which stops their propagation.
  container.addEventListener("keydown", onDown, { capture: true });
  container.addEventListener("keyup", onUp, { capture: true });
  return () => {
    container.removeEventListener("keydown", onDown, { capture: true });
    container.removeEventListener("keyup", onUp, { capture: true });
  };
}

/** Asks for the VNC password of the VM. The service does not send the password to browsers. */
interface PasswordDialogProps {
  /** @param password undefined: the user cancelled. */
  readonly answer: (password: string | undefined) => void;
}

function PasswordDialog({ answer }: PasswordDialogProps) {
  const [password, setPassword] = useState("");
  return (
    <Dialog
      title="VNC password"
      description="The password is set in the VM's definition (passwd of the VNC graphics)."
      label="Connect"
      isForm
      needs="operator"
      isDisabled={password === ""}
      onAct={() => answer(password)}
      close={() => answer(undefined)}
    >
      <FormGroup label="Password" fieldId="screen-password-text" isRequired>
        <TextInput
          id="screen-password-text"
          type="password"
          autoComplete="off"
          isRequired
          autoFocus
          value={password}
          onChange={(_, value) => setPassword(value)}
        />
      </FormGroup>
    </Dialog>
  );
}
