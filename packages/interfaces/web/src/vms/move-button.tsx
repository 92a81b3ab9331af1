import { useNavigate } from "react-router";
import { ActButton } from "../controls/act-button.tsx";
import { hasScreen } from "../app/screens.ts";
import { plural } from "../show/units.ts";
import type { SelectedVms } from "./selection.ts";

/** An address with the VMs survives a reload, but HTTP servers limit its length. */
const vmsInAddress = 100;

const addressOf = (vms: SelectedVms): string =>
  vms.size > vmsInAddress ? "/migrate?vms=selected" : `/migrate?${[...vms.keys()].map((id) => `vm=${id}`).join("&")}`;

export interface MoveButtonProps {
  readonly vms: SelectedVms;
  readonly isPrimary?: boolean;
  readonly label?: string | undefined;
  readonly why?: string | undefined;
}

export function MoveButton({ vms, isPrimary = true, label = "Migrate", why }: MoveButtonProps) {
  const navigate = useNavigate();
  if (!hasScreen("/migrate")) return null;
  const [first] = vms.keys();
  return (
    <ActButton
      needs="operator"
      variant={isPrimary ? "primary" : "secondary"}
      why={why}
      isDisabled={first === undefined}
      onAct={() => void navigate(addressOf(vms))}
    >
      {vms.size > 1 ? `Migrate ${plural(vms.size, "VM")}` : label}
    </ActButton>
  );
}
