/** Dialog that adds a host. The service connects to the host first, and saves nothing if that fails. */
import { FormGroup, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import type { InputOf } from "@trunkline/api";
import { hostName } from "@trunkline/model";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { useAct } from "../../data/use-act.ts";
import { useNotices } from "../../notices/notices.tsx";
import { curlOf } from "../../show/curl.ts";
import { shellWord } from "../../show/shell-word.ts";

const fields = [
  { name: "uri", label: "libvirt URI", example: "qemu+ssh://root@HOST/system" },
  { name: "name", label: "Name", example: "default: hostname" },
  { name: "memory", label: "Memory for VMs, MiB", example: "default: all" },
  { name: "address", label: "Migration address", example: "default: management address" },
] as const;

type Typed = Readonly<Record<(typeof fields)[number]["name"], string>>;

export function AddHost({ onClose }: { readonly onClose: () => void }) {
  const [typed, setTyped] = useState<Typed>({ uri: "", name: "", memory: "", address: "" });
  const add = useAct("hosts.add");
  const notify = useNotices();
  const navigate = useNavigate();
  const body = bodyOf(typed);
  const submit = (): void =>
    add.mutate(
      { body },
      {
        onSuccess: ({ name }) => {
          notify({ variant: "success", title: `Host ${name} added` });
          void navigate(`/hosts/${encodeURIComponent(name)}`);
        },
      },
    );
  return (
    <Dialog
      title="Add host"
      description="A machine with libvirt that the controller reaches by SSH, TLS or TCP. Its configuration stays unchanged."
      label="Add host"
      isWide
      isForm
      needs="operator"
      isPending={add.isPending}
      onAct={submit}
      close={onClose}
    >
      {fields.map(({ name, label, example }) => (
        <FormGroup key={name} label={label} fieldId={`host-${name}`} isRequired={name === "uri"}>
          <TextInput
            id={`host-${name}`}
            value={typed[name]}
            placeholder={example}
            autoComplete="off"
            isRequired={name === "uri"}
            {...(name === "memory" ? { type: "number", min: 1 } : {})}
            onChange={(_, value) => setTyped({ ...typed, [name]: value.trim() })}
          />
        </FormGroup>
      ))}
      <ErrorAlert error={add.error} />
      <CodeLine text={commandOf(typed)} curl={curlOf("hosts.add", { body })} />
    </Dialog>
  );
}

const bodyOf = ({ uri, name, memory, address }: Typed): InputOf<"hosts.add">["body"] => ({
  uri,
  ...(name === "" ? {} : { name: hostName(name) }),
  ...(memory === "" ? {} : { memoryMiB: Number(memory) }),
  ...(address === "" ? {} : { migration: { address } }),
});

const commandOf = ({ uri, name, memory, address }: Typed): string =>
  [
    "trunkline host add",
    shellWord(uri === "" ? fields[0].example : uri),
    ...(name === "" ? [] : ["--name", shellWord(name)]),
    ...(memory === "" ? [] : ["--memory", shellWord(memory)]),
    ...(address === "" ? [] : ["--migration-address", shellWord(address)]),
  ].join(" ");
