/** The ssh login to the nodes of Proxmox VE: its state on each node, and the steps that make it work. */
import { FormGroup, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import type { ManagerStatus, NodeLoginStatus } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAct } from "../../data/use-act.ts";
import { Signed } from "../../moves/fact-tiles.tsx";
import { SshSteps } from "../../setup/ssh-steps.tsx";
import { useSshLogin } from "../../setup/use-ssh-login.ts";
import { plural } from "../../show/units.ts";

export function NodeLogins({ manager }: { readonly manager: ManagerStatus }) {
  const [dialog, setDialog] = useState<NodeLoginStatus | "user">();
  const { name, ssh } = manager;
  const working = ssh?.nodes.filter(({ state }) => state === "works") ?? [];
  const close = (): void => setDialog(undefined);
  return (
    <>
      {ssh === undefined ? (
        "None, so no packets are sent and no traffic is measured. "
      ) : (
        <>
          As {ssh.user} on {working.length} of {plural(ssh.nodes.length, "node")}.{" "}
          <ScreenLink to="/fabric">Which network reaches which node</ScreenLink>{" "}
        </>
      )}
      <ActButton needs="admin" variant="link" onAct={() => setDialog("user")}>
        {ssh === undefined ? "Log in to the nodes" : "Change"}
      </ActButton>
      {ssh?.nodes
        .filter(({ state }) => state === "failed")
        .map((node) => (
          <div key={node.host}>
            <Signed severity="unknown">{node.why ?? node.host}</Signed>{" "}
            {node.address !== null && (
              <ActButton needs="admin" variant="link" onAct={() => setDialog(node)}>
                Set up {node.host}
              </ActButton>
            )}
          </div>
        ))}
      {dialog === "user" && <UserDialog manager={manager} close={close} />}
      {typeof dialog === "object" && ssh !== undefined && (
        <FirstLogin manager={name} user={ssh.user} node={dialog} close={close} />
      )}
    </>
  );
}

function UserDialog({
  manager: { name, ssh },
  close,
}: {
  readonly manager: ManagerStatus;
  readonly close: () => void;
}) {
  const [user, setUser] = useState(ssh?.user ?? "root");
  const set = useAct("managers.ssh");
  return (
    <Dialog
      title={`Log in to the nodes of ${name}`}
      description="Trunkline sends test frames into the networks of the guests, and captures packets. It changes no configuration."
      label={user.trim() === "" ? "Stop logging in" : "Log in"}
      isForm
      needs="admin"
      isPending={set.isPending}
      error={set.error}
      onAct={() => set.mutate({ params: { name }, body: { user: user.trim() || null } }, { onSuccess: close })}
      close={close}
    >
      <FormGroup label="ssh user" fieldId="node-user">
        <TextInput id="node-user" value={user} placeholder="none" onChange={(_, value) => setUser(value)} />
      </FormGroup>
    </Dialog>
  );
}

interface FirstLoginProps {
  readonly manager: string;
  readonly user: string;
  readonly node: NodeLoginStatus;
  readonly close: () => void;
}

function FirstLogin({ manager, user, node: { host, address, fix }, close }: FirstLoginProps) {
  const login = useSshLogin(`${user}@${address?.includes(":") === true ? `[${address}]` : address}`);
  const set = useAct("managers.ssh");
  const verify = (): void => set.mutate({ params: { name: manager }, body: { user } }, { onSuccess: close });
  return (
    <Dialog
      title={`Set up the login to ${host}`}
      description={login.open === undefined && fix !== null ? fix : `${user} at ${address}`}
      label="Connect"
      isWide
      isForm
      needs="admin"
      isPending={login.isPending || set.isPending}
      isDisabled={login.isBlocked}
      error={login.error ?? set.error}
      onAct={() => login.connect(verify)}
      close={close}
    >
      <SshSteps login={login} what="host" />
    </Dialog>
  );
}
