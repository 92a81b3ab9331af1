import { useNavigate } from "react-router";
import type { VmEntry } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { MoveButton } from "./move-button.tsx";
import { PowerButtons } from "./power-buttons.tsx";
import { isOffered, whyRefused } from "../show/refusal.ts";

export interface VmActionsProps {
  readonly vm: VmEntry;
  readonly isConsole?: boolean;
}

/**
 * Actions in the header of a VM. The console page has the same buttons in the same places, so that a double click on
 * "Console" does not press another button there.
 */
export function VmActions({ vm, isConsole = false }: VmActionsProps) {
  const navigate = useNavigate();
  const { actions } = vm.activity;
  const vms = new Map([[vm.id, vm]]);
  if (actions.migrate?.code === "host.managed")
    return vm.power !== "shutoff" && <MoveButton vms={vms} label="Check migration" />;
  return (
    <>
      <PowerButtons vm={vm} />
      {(isOffered(actions.console) || isConsole) && (
        <ActButton
          needs="operator"
          variant="secondary"
          isDisabled={isConsole}
          why={whyRefused(actions.console)}
          onAct={() => void navigate(`/vms/${vm.id}/console`)}
        >
          Console
        </ActButton>
      )}
      {(vm.allows === undefined || vm.power !== "shutoff") && (
        <MoveButton vms={vms} isPrimary={vm.power === "running"} why={whyRefused(actions.migrate)} />
      )}
    </>
  );
}
