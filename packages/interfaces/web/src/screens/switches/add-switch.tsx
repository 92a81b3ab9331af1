/** Dialog that adds a physical switch. The service reads the switch first, and saves nothing if that fails. */
import { Button, Modal, ModalBody, ModalFooter, ModalHeader } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import type { AnswerOf, InputOf } from "@trunkline/api";
import type { SnmpAuthentication, SnmpPrivacy } from "@trunkline/model";
import { Dialog } from "../../controls/dialog.tsx";
import { ChoiceField, FieldRow, TextField } from "../../controls/text-field.tsx";
import { useAct } from "../../data/use-act.ts";
import { switchPage } from "../../network/port-rows.ts";
import { SshSteps } from "../../setup/ssh-steps.tsx";
import { SwitchResult } from "../../setup/switch-result.tsx";
import { useSshLogin } from "../../setup/use-ssh-login.ts";

type Login = InputOf<"switches.add">["body"]["login"];

const versions = [
  ["2c", "SNMP v2c"],
  ["3", "SNMP v3"],
  ["ssh", "ssh (switch runs Linux)"],
] as const;
const authentications = [
  ["sha", "SHA-1"],
  ["sha224", "SHA-224"],
  ["sha256", "SHA-256"],
  ["sha384", "SHA-384"],
  ["sha512", "SHA-512"],
  ["md5", "MD5"],
] as const;
const privacies = [
  ["aes", "AES-128"],
  ["aes256r", "AES-256 (Reeder, as on Cisco)"],
  ["aes256b", "AES-256 (Blumenthal)"],
  ["des", "DES"],
] as const;

const empty = { address: "", port: "", community: "", user: "", authentication: "", privacy: "", context: "" };

export function AddSwitch({ name: given, onClose }: { readonly name: string; readonly onClose: () => void }) {
  const [typed, setTyped] = useState({ ...empty, name: given });
  const [version, setVersion] = useState<Login["version"]>("2c");
  const [authentication, setAuthentication] = useState<SnmpAuthentication>("sha");
  const [privacy, setPrivacy] = useState<SnmpPrivacy>("aes");
  const [name, user, port] = [typed.name.trim(), typed.user.trim(), typed.port.trim()];
  const address = typed.address.trim() || name;
  const place = `${address.includes(":") ? `[${address}]` : address}${port === "" ? "" : `:${port}`}`;
  const ssh = useSshLogin(version === "ssh" ? `ssh://${encodeURIComponent(user)}@${place}` : "");
  const add = useAct("switches.add");
  const logins: Readonly<Record<Login["version"], Login>> = {
    "2c": { version: "2c", community: typed.community },
    "3": {
      version: "3",
      user,
      authentication: { protocol: authentication, passphrase: typed.authentication },
      privacy: { protocol: privacy, passphrase: typed.privacy },
      ...(typed.context === "" ? {} : { context: typed.context }),
    },
    ssh: { version: "ssh", user },
  };
  const needed = { "2c": [typed.community], "3": [user, typed.authentication, typed.privacy], ssh: [user] }[version];
  const why = [name, ...needed].includes("")
    ? "Enter the name and the login"
    : ssh.isBlocked
      ? "Confirm the fingerprint"
      : undefined;
  const submit = (): void => {
    if (why !== undefined) return;
    const body = { name, address, ...(port === "" ? {} : { port: Number(port) }), login: logins[version] };
    add.reset();
    if (version === "ssh") ssh.connect(() => add.mutate({ body }));
    else add.mutate({ body });
  };
  const field = (key: keyof typeof typed) => ({
    value: typed[key],
    change: (value: string) => setTyped({ ...typed, [key]: value }),
  });
  const another = (): void => {
    setTyped({ ...typed, name: "", address: "" });
    add.reset();
  };
  if (add.data !== undefined) return <Added test={add.data} another={another} close={onClose} />;
  return (
    <Dialog
      title="Add switch"
      description="Trunkline reads its ports, VLANs and neighbours, and changes nothing. A read-only login is enough."
      label="Test and add"
      isWide
      isForm
      needs="admin"
      isPending={add.isPending || ssh.isPending}
      why={why}
      error={ssh.error ?? add.error}
      onAct={submit}
      close={onClose}
    >
      <FieldRow>
        <TextField label="Name" placeholder="leaf1" {...field("name")} />
        <TextField label="Address (optional)" placeholder={name || "Same as the name"} {...field("address")} />
        <TextField
          label="Port (optional)"
          type="number"
          placeholder={version === "ssh" ? "22" : "161"}
          {...field("port")}
        />
      </FieldRow>
      <FieldRow>
        <ChoiceField label="Protocol" value={version} choices={versions} change={setVersion} />
        {version === "2c" ? (
          <TextField label="Community" type="password" {...field("community")} />
        ) : (
          <TextField label="User" {...field("user")} />
        )}
        {version === "3" && <TextField label="Context (optional)" {...field("context")} />}
      </FieldRow>
      {version === "3" && (
        <>
          <FieldRow>
            <ChoiceField
              label="Authentication"
              value={authentication}
              choices={authentications}
              change={setAuthentication}
            />
            <TextField label="Authentication passphrase" type="password" {...field("authentication")} />
          </FieldRow>
          <FieldRow>
            <ChoiceField label="Privacy" value={privacy} choices={privacies} change={setPrivacy} />
            <TextField label="Privacy passphrase" type="password" {...field("privacy")} />
          </FieldRow>
        </>
      )}
      <SshSteps login={ssh} what="switch" />
    </Dialog>
  );
}

interface AddedProps {
  readonly test: AnswerOf<"switches.add">;
  readonly another: () => void;
  readonly close: () => void;
}

function Added({ test, another, close }: AddedProps) {
  const navigate = useNavigate();
  const title = `Switch ${test.name} added`;
  return (
    <Modal variant="medium" isOpen onClose={close} aria-label={title}>
      <ModalHeader title={title} />
      <ModalBody>
        <SwitchResult test={test} />
      </ModalBody>
      <ModalFooter>
        <Button size="sm" onClick={() => void navigate(switchPage(test.name))}>
          Show ports
        </Button>
        <Button size="sm" variant="secondary" onClick={another}>
          Add another
        </Button>
      </ModalFooter>
    </Modal>
  );
}
