/** Dialog that adds a manager. The secret is sent only after the certificate was confirmed. */
import { Checkbox, FormGroup, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { managerProductNames } from "@trunkline/model";
import type { ManagerTest } from "@trunkline/model";
import { Dialog } from "../../controls/dialog.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { useNotices } from "../../notices/notices.tsx";

const fields = {
  url: { label: "Address", example: "https://pve1:8006 or https://vcenter", type: "text" },
  token: { label: "API token", example: "USER@REALM!NAME=SECRET", type: "password" },
  user: { label: "User", example: "trunkline@vsphere.local", type: "text" },
  password: { label: "Password", example: "", type: "password" },
  sshUser: { label: "ssh user for the nodes", example: "root; without it, no packets are tested", type: "text" },
  cluster: { label: "Cluster", example: "needed if vCenter has several", type: "text" },
  name: { label: "Name", example: "default: name of the cluster", type: "text" },
} as const;

type Field = keyof typeof fields;

export interface AddManagerProps {
  readonly onAdded: (added: ManagerTest) => void;
  readonly onClose: () => void;
}

export function AddManager({ onAdded, onClose }: AddManagerProps) {
  const [typed, setTyped] = useState({
    url: "",
    token: "",
    user: "",
    password: "",
    sshUser: "",
    cluster: "",
    name: "",
  });
  const [checkedUrl, setCheckedUrl] = useState<string>();
  const [confirmed, setConfirmed] = useState<string>();
  const [mayMigrate, setMayMigrate] = useState(false);
  const url = typed.url.trim();
  const identify = useAnswer("managers.identify", { query: { url } }, { enabled: false });
  const identity = checkedUrl === url && !identify.isPlaceholderData ? identify.data : undefined;
  const add = useAct("managers.add");
  const notify = useNotices();
  const isProxmox = identity?.product === "proxmox";
  const isTrusted = identity !== undefined && (identity.isSigned || confirmed === identity.fingerprint);
  const submit = (): void => {
    if (identity === undefined) {
      setCheckedUrl(url);
      void identify.refetch();
      return;
    }
    if (!isTrusted) return;
    const { token, user, password, cluster, name } = typed;
    const body = {
      url,
      login: isProxmox
        ? ({ kind: "token", token: token.trim() } as const)
        : ({ kind: "password", user, password } as const),
      ...(identity.isSigned ? {} : { fingerprint: identity.fingerprint }),
      ...(isProxmox || cluster === "" ? {} : { cluster }),
      ...(isProxmox && typed.sshUser.trim() !== "" && { sshUser: typed.sshUser.trim() }),
      ...(name === "" ? {} : { name }),
      allows: isProxmox && mayMigrate ? ["migrate" as const] : [],
    };
    const onSuccess = (added: ManagerTest): void => {
      notify({ variant: "success", title: `Manager ${added.manager.name} added` });
      onAdded(added);
      onClose();
    };
    add.mutate({ body }, { onSuccess });
  };
  const field = (name: Field) => (
    <FormGroup key={name} label={fields[name].label} fieldId={`manager-${name}`}>
      <TextInput
        id={`manager-${name}`}
        type={fields[name].type}
        value={typed[name]}
        placeholder={fields[name].example}
        autoComplete="off"
        onChange={(_, value) => setTyped({ ...typed, [name]: value })}
      />
    </FormGroup>
  );
  return (
    <Dialog
      title="Add manager"
      description="A node of Proxmox VE, or vCenter. A read-only login is enough. Adding a known cluster again replaces its login."
      label={identity === undefined ? "Connect" : "Add manager"}
      isWide
      isForm
      needs="admin"
      isPending={add.isPending || identify.isFetching}
      isDisabled={url === "" || (identity !== undefined && !isTrusted)}
      error={checkedUrl === url ? (identify.error ?? add.error) : null}
      labels={Object.fromEntries(Object.entries(fields).map(([key, { label }]) => [key, label]))}
      onAct={submit}
      close={onClose}
    >
      {field("url")}
      {identity?.isSigned === false && (
        <Checkbox
          id="manager-fingerprint"
          label={`${managerProductNames[identity.product]} shows this SHA-256 fingerprint for its certificate`}
          description={identity.fingerprint}
          isChecked={isTrusted}
          onChange={(_, isChecked) => setConfirmed(isChecked ? identity.fingerprint : undefined)}
        />
      )}
      {identity !== undefined &&
        (isProxmox ? (["token", "sshUser", "name"] as const) : (["user", "password", "cluster", "name"] as const)).map(
          field,
        )}
      {isProxmox && (
        <Checkbox
          id="manager-migrate"
          label="Allow migrations"
          isChecked={mayMigrate}
          onChange={(_, isChecked) => setMayMigrate(isChecked)}
        />
      )}
    </Dialog>
  );
}
