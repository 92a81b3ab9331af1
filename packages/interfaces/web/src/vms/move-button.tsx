import { useNavigate } from "react-router";
import { ActButton } from "../controls/act-button.tsx";
import { hasScreen } from "../app/screens.ts";
import { plural } from "../show/units.ts";
import type { SelectedVms } from "./selection.ts";

const migrateSelected = "/migrate?vms=selected";

export interface MoveButtonProps {
  readonly vms: SelectedVms;
  readonly isPrimary?: boolean;
  readonly label?: string | undefined;
}

export function MoveButton({ vms, isPrimary = true, label = "Migrate" }: MoveButtonProps) {
  const navigate = useNavigate();
  if (!hasScreen("/migrate")) return null;
  const [first] = vms.keys();
  return (
    <ActButton
      needs="operator"
      variant={isPrimary ? "primary" : "secondary"}
      isDisabled={first === undefined}
      onAct={() => void navigate(vms.size > 1 ? migrateSelected : `/migrate?vm=${first ?? ""}`)}
    >
      {vms.size > 1 ? `Migrate ${plural(vms.size, "VM")}` : label}
    </ActButton>
  );
}
