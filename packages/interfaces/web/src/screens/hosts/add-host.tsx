/** Dialog that adds a host. The service connects to the host first, and saves nothing if that fails. */
import { useState } from "react";
import { useNavigate } from "react-router";
import type { InputOf } from "@trunkline/api";
import { commandLine, hostName } from "@trunkline/model";
import type { HostLogin, HostObservation } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { FieldRow, TextField } from "../../controls/text-field.tsx";
import { useAct } from "../../data/use-act.ts";
import { useNotices } from "../../notices/notices.tsx";
import { SshSteps } from "../../setup/ssh-steps.tsx";
import { useSshLogin } from "../../setup/use-ssh-login.ts";
import { gibibytes, plural } from "../../show/units.ts";

type Typed = Readonly<Record<"address" | "name" | "memory" | "migration", string>>;

export function AddHost({ onClose }: { readonly onClose: () => void }) {
  const [typed, setTyped] = useState<Typed>({ address: "", name: "", memory: "", migration: "" });
  const login = useSshLogin(typed.address);
  const add = useAct("hosts.add");
  const notify = useNotices();
  const navigate = useNavigate();
  const onSuccess = ({ name, figures }: HostObservation): void => {
    const size = figures === null ? "" : `: ${plural(figures.cpuThreads, "thread")}, ${gibibytes(figures.memoryMiB)}`;
    notify({ variant: "success", title: `Host ${name} added${size}` });
    void navigate(`/hosts/${encodeURIComponent(name)}?added=yes`);
  };
  const submit = (): void => {
    if (typed.address === "" || login.isBlocked) return;
    add.reset();
    login.connect((found) => add.mutate({ body: bodyOf(found, typed) }, { onSuccess }));
  };
  const field = (name: keyof Typed) => ({
    value: typed[name],
    change: (value: string) => setTyped({ ...typed, [name]: value.trim() }),
  });
  return (
    <Dialog
      title="Add host"
      description="A machine with libvirt. The controller tests the connection first, and changes nothing on the host."
      label="Add host"
      isWide
      isForm
      needs="operator"
      isPending={add.isPending || login.isPending}
      why={typed.address === "" ? "Enter the host" : login.isBlocked ? "Confirm the fingerprint" : undefined}
      error={login.error ?? add.error}
      labels={{ uri: "Address", address: "Migration address", memoryMiB: "Memory" }}
      onAct={submit}
      close={onClose}
    >
      <TextField
        label="Host name or address"
        placeholder="root@kvm1.example.org"
        help="Put the user for ssh in front: root, or a user with sudo. A libvirt URI also works."
        {...field("address")}
      />
      <FieldRow>
        <TextField label="Name (optional)" placeholder="From the address" {...field("name")} />
        <TextField label="Memory for VMs, MiB (optional)" type="number" placeholder="All" {...field("memory")} />
        <TextField label="Migration address (optional)" placeholder="Chosen automatically" {...field("migration")} />
      </FieldRow>
      <SshSteps login={login} what="host" />
      {login.open === undefined && <CodeLine text={commandOf(typed)} />}
    </Dialog>
  );
}

function bodyOf(found: HostLogin, { name, memory, migration }: Typed): InputOf<"hosts.add">["body"] {
  const called = name === "" ? found.name : hostName(name);
  return {
    uri: found.uri,
    ...(called === null ? {} : { name: called }),
    ...(memory === "" ? {} : { memoryMiB: Number(memory) }),
    ...(migration === "" ? {} : { migration: { address: migration } }),
  };
}

function commandOf({ address, name, memory, migration }: Typed): string {
  const options = {
    "--name": name || undefined,
    "--memory": memory || undefined,
    "--migration-address": migration || undefined,
  };
  return commandLine`trunkline host add ${address || "root@HOST"} ${options}`;
}
