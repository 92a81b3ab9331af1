import { Alert, Checkbox } from "@patternfly/react-core";
import { commandLine } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { CodeLine } from "../controls/code-line.tsx";
import { useMay } from "../session/session.ts";
import type { SshLogin } from "./use-ssh-login.ts";
import "./setup.css";

/** Shows what the user must do before the controller can log in to a host or a switch. */
export function SshSteps({ login, what }: { readonly login: SshLogin; readonly what: "host" | "switch" }) {
  const isAdmin = useMay("admin");
  if (login.open === undefined) return null;
  const { state, account, user, publicKey, hostKey } = login.open;
  return (
    <div key={state} ref={reveal} className="tl-setup">
      {hostKey !== null && (
        <section aria-label="Fingerprint">
          <h2>Confirm the fingerprint</h2>
          <p>The controller has never connected to this {what}. Run this on its console, and compare the result:</p>
          <CodeLine
            text={commandLine`ssh-keygen -l -f /etc/ssh/ssh_host_${keyFileOf(hostKey.type)}_key.pub`}
            label="Copy the command that prints the fingerprint"
          />
          <Checkbox
            id="ssh-fingerprint"
            label={`The ${what} prints this fingerprint${isAdmin ? "" : " (requires the admin role)"}`}
            description={<code className="tl-fingerprint">{hostKey.fingerprint}</code>}
            isDisabled={!isAdmin}
            isChecked={login.isConfirmed}
            onChange={(_, isChecked) => login.confirm(isChecked)}
          />
        </section>
      )}
      <section aria-label="Key of the controller">
        {state === "key-refused" ? (
          <Alert
            component="p"
            isInline
            variant="warning"
            title={`The ${what} does not let the controller log in as ${user} yet`}
          />
        ) : (
          <h2>Allow the controller to log in</h2>
        )}
        {publicKey === null ? (
          <>
            <p>
              The controller runs as the account <strong>{account}</strong>, which has no ssh key yet.
            </p>
            <div>
              <ActButton needs="admin" variant="secondary" isPending={login.isPending} onAct={login.createKey}>
                Create key
              </ActButton>
            </div>
          </>
        ) : (
          <>
            <p>
              The controller runs as the account <strong>{account}</strong> and logs in with this key. Run this on the{" "}
              {what} as <strong>{user}</strong>
              {state === "key-refused" ? ", then try again" : ", unless it has the key already"}:
            </p>
            <CodeLine
              isOpen
              text={`mkdir -p -m 700 ~/.ssh && (umask 077; printf '\\n%s\\n' ${commandLine([publicKey])} >> ~/.ssh/authorized_keys)`}
              label="Copy the command that adds the key"
            />
          </>
        )}
      </section>
    </div>
  );
}

/** On a small screen, the steps appear below the visible part of the dialog. */
const reveal = (steps: HTMLElement | null): void => {
  steps?.scrollIntoView({ block: "nearest" });
};

const keyFileOf = (type: string): string => ["ed25519", "ecdsa"].find((name) => type.includes(name)) ?? "rsa";
