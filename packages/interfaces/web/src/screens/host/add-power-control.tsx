/** Dialog that adds a power control. The password is sent to a Redfish service only after its certificate was confirmed. */
import { Checkbox } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import type { InputOf } from "@trunkline/api";
import type { Certificate, CheckResult, HostName, TrunklineError } from "@trunkline/model";
import { Dialog } from "../../controls/dialog.tsx";
import { ChoiceField, FieldRow, TextField } from "../../controls/text-field.tsx";
import { useService } from "../../data/service.ts";
import { useAct } from "../../data/use-act.ts";
import "../../setup/setup.css";

type Control = InputOf<"power-controls.add">["body"]["control"];

const methods = [
  ["ipmi", "IPMI"],
  ["redfish", "Redfish"],
  ["wake-on-lan", "Wake-on-LAN (only wakes the host)"],
] as const;

interface AddPowerControlProps {
  readonly host: HostName;
  /** Address of the management controller that the host reports. */
  readonly found: string | undefined;
  readonly onAdded: (checks: readonly CheckResult[]) => void;
  readonly onClose: () => void;
}

export function AddPowerControl({ host, found = "", onAdded, onClose }: AddPowerControlProps) {
  const [method, setMethod] = useState<Control["method"]>("ipmi");
  const [typedAddress, setAddress] = useState<string>();
  const [typed, setTyped] = useState({ port: "", user: "", password: "", mac: "", broadcast: "" });
  const [confirmed, setConfirmed] = useState<string>();
  const { call } = useService();
  const add = useAct("power-controls.add");
  const read = useMutation<Certificate, TrunklineError, string>({
    mutationFn: async (url) => await call("power-controls.certificate", { query: { url } }),
  });
  const address = (typedAddress ?? found).trim();
  const { port, password } = typed;
  const [user, mac, broadcast] = [typed.user.trim(), typed.mac.trim(), typed.broadcast.trim()];
  const url = originOf(address, port);
  const isRead = method === "redfish" && read.variables === url;
  const unsigned = isRead && read.data?.isSigned === false ? read.data.fingerprint : undefined;
  const needed = method === "wake-on-lan" ? [mac, broadcast] : [address, user, password];
  const why = needed.includes("")
    ? "Fill in the fields"
    : unsigned !== undefined && unsigned !== confirmed
      ? "Confirm the fingerprint"
      : undefined;
  const save = (control: Control): void =>
    add.mutate(
      { params: { name: host }, body: { control, isNew: true } },
      { onSuccess: ({ checks }) => onAdded(checks) },
    );
  const submit = (): void => {
    if (why !== undefined) return;
    add.reset();
    if (method === "wake-on-lan") save({ method, mac, broadcast });
    else if (method === "ipmi")
      save({ method, address, ...(port === "" ? {} : { port: Number(port) }), user, password });
    else if (unsigned !== undefined) save({ method, url, fingerprint: unsigned, user, password });
    else read.mutate(url, { onSuccess: ({ isSigned }) => void (isSigned && save({ method, url, user, password })) });
  };
  const field = (name: keyof typeof typed) => ({
    value: typed[name],
    change: (value: string) => setTyped({ ...typed, [name]: value }),
  });
  return (
    <Dialog
      title={`Add power control to ${host}`}
      description="The test reads the power state and checks that the control belongs to this host. It switches nothing."
      label="Test and add"
      isWide
      isForm
      needs="admin"
      isPending={add.isPending || read.isPending}
      why={why}
      error={(isRead ? read.error : null) ?? add.error}
      onAct={submit}
      close={onClose}
    >
      <ChoiceField label="Method" value={method} choices={methods} change={setMethod} />
      {method === "wake-on-lan" ? (
        <FieldRow>
          <TextField label="MAC address" placeholder="52:54:00:12:34:56" {...field("mac")} />
          <TextField label="Broadcast address" placeholder="10.0.20.255" {...field("broadcast")} />
        </FieldRow>
      ) : (
        <>
          <FieldRow>
            <TextField
              label="Address"
              help="Of the management controller (BMC, iDRAC, iLO), not of the host"
              value={typedAddress ?? found}
              change={setAddress}
            />
            <TextField
              label="Port (optional)"
              type="number"
              placeholder={method === "ipmi" ? "623" : "443"}
              {...field("port")}
            />
          </FieldRow>
          <FieldRow>
            <TextField label="User" help="Needs the right to switch the power" {...field("user")} />
            <TextField label="Password" type="password" help="Stored encrypted" {...field("password")} />
          </FieldRow>
        </>
      )}
      {unsigned !== undefined && (
        <Checkbox
          id="power-fingerprint"
          label="The management controller shows this SHA-256 fingerprint for its certificate"
          description={<code className="tl-fingerprint">{unsigned}</code>}
          isChecked={unsigned === confirmed}
          onChange={(_, isChecked) => setConfirmed(isChecked ? unsigned : undefined)}
        />
      )}
    </Dialog>
  );
}

/** Accepts a name, an IP address, or the address bar of the controller's web interface. */
function originOf(address: string, port: string): string {
  const isIpv6 = /^[\da-f]*:[\da-f]*:[\da-f:.]*$/i.test(address);
  const text = address.includes("://") ? address : `https://${isIpv6 ? `[${address}]` : address}`;
  if (!URL.canParse(text)) return text;
  const url = new URL(text);
  if (port !== "") url.port = port;
  return url.origin;
}
