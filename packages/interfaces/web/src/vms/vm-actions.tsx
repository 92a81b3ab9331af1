import { useNavigate } from "react-router";
import type { VmObservation } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { MoveButton } from "./move-button.tsx";
import { PowerButtons } from "./power-buttons.tsx";

export interface VmActionsProps {
  readonly vm: VmObservation;
  readonly isConsole?: boolean;
}

/**
 * Actions in the header of a VM. The console page has the same buttons in the same places, so that a double click on
 * "Console" does not press another button there.
 */
export function VmActions({ vm, isConsole = false }: VmActionsProps) {
  const navigate = useNavigate();
  const isActive = vm.power !== "shutoff";
  if (vm.allows !== undefined) {
    const label = vm.allows.includes("migrate") ? undefined : "Check migration";
    return isActive && <MoveButton vms={new Map([[vm.id, vm]])} label={label} />;
  }
  return (
    <>
      <PowerButtons vm={vm} />
      {(isActive || isConsole) && (
        <ActButton
          needs="operator"
          variant="secondary"
          isDisabled={isConsole}
          onAct={() => void navigate(`/vms/${vm.id}/console`)}
        >
          Console
        </ActButton>
      )}
      <MoveButton vms={new Map([[vm.id, vm]])} isPrimary={vm.power === "running"} />
    </>
  );
}
