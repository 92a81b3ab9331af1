import { useState } from "react";
import { commandLine } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { TextField } from "../../controls/text-field.tsx";
import { useAct } from "../../data/use-act.ts";

interface AddressDialogProps {
  readonly host: HostName;
  readonly proposed: string;
  readonly close: () => void;
}

export function AddressDialog({ host, proposed, close }: AddressDialogProps) {
  const [address, setAddress] = useState(proposed);
  const set = useAct("hosts.migration-address");
  return (
    <Dialog
      title={`Migration address of ${host}`}
      label="Save"
      needs="operator"
      isForm
      isPending={set.isPending}
      error={set.error}
      onAct={() => set.mutate({ params: { name: host }, body: { address } }, { onSuccess: close })}
      close={close}
    >
      <TextField
        label="IP address"
        value={address}
        change={setAddress}
        help="Migrations arrive here. Other hosts ping this address before the power of the host is cut."
      />
      <CodeLine text={commandLine`trunkline host set ${host} --migration-address ${address || "IP"}`} />
    </Dialog>
  );
}
