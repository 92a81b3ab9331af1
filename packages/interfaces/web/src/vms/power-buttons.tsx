import { useEffect, useEffectEvent, useState } from "react";
import type { VmObservation, VmPowerAction } from "@trunkline/model";
import { useSearch } from "../data/use-address.ts";
import { ActButton } from "../controls/act-button.tsx";
import { useNotices } from "../notices/notices.tsx";
import { bulkActionTexts } from "../show/bulk-action-text.ts";
import { powerTexts } from "../show/power-text.ts";
import { PowerDialog } from "./power-dialog.tsx";
import { isHarmless, powerActions, powerActionsIn } from "./power-texts.ts";
import { usePower } from "./use-power.ts";

export function PowerButtons({ vm }: { readonly vm: VmObservation }) {
  const power = usePower();
  const [asked, ask] = useState<VmPowerAction>();
  useRequested(vm, ask);
  return (
    <>
      {powerActionsIn(vm.power).map((action) => (
        <ActButton
          key={action}
          needs="operator"
          variant={isHarmless(action) ? "primary" : "link"}
          isPending={power.pending === action}
          isDisabled={power.pending !== undefined}
          onAct={() => (isHarmless(action) ? power.act(vm, action) : ask(action))}
        >
          {bulkActionTexts[action].title}
        </ActButton>
      ))}
      {asked !== undefined && (
        <PowerDialog action={asked} vms={new Map([[vm.id, vm]])} power={power} close={() => ask(undefined)} />
      )}
    </>
  );
}

/** The address `?ask=reboot` opens the dialog of the action, so that the search can offer actions. */
function useRequested({ name, power }: VmObservation, ask: (action: VmPowerAction) => void): void {
  const [search, changeSearch] = useSearch();
  const notify = useNotices();
  const requested = powerActions.find((action) => action === search.get("ask"));
  const open = useEffectEvent((action: VmPowerAction) => {
    // A reload does not ask again.
    changeSearch({ ask: undefined });
    if (powerActionsIn(power).includes(action)) ask(action);
    else
      notify({
        variant: "info",
        title: `Cannot ${bulkActionTexts[action].verb} ${name}`,
        text: `State: ${powerTexts[power]}`,
      });
  });
  useEffect(() => {
    if (requested !== undefined) open(requested);
  }, [requested]);
}
