import { useEffect, useEffectEvent, useState } from "react";
import type { VmEntry, VmPowerAction } from "@trunkline/model";
import { useSearch } from "../data/use-address.ts";
import { ActButton } from "../controls/act-button.tsx";
import { useNotices } from "../notices/notices.tsx";
import { bulkActionTexts } from "../show/bulk-action-text.ts";
import { whyRefused } from "../show/refusal.ts";
import { PowerDialog } from "./power-dialog.tsx";
import { hasDialog, isHarmless, powerActions, powerActionsOf } from "./power-texts.ts";
import { usePower } from "./use-power.ts";

export function PowerButtons({ vm }: { readonly vm: VmEntry }) {
  const power = usePower();
  const [asked, ask] = useState<VmPowerAction>();
  useRequested(vm, ask);
  return (
    <>
      {powerActionsOf(vm).map((action) => (
        <ActButton
          key={action}
          needs="operator"
          variant={isHarmless(action) ? "primary" : "link"}
          why={whyRefused(vm.activity.actions[action])}
          isPending={power.pending === action}
          isDisabled={power.pending !== undefined}
          onAct={() => (hasDialog(action) ? ask(action) : power.act(vm, action))}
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
function useRequested({ name, activity }: VmEntry, ask: (action: VmPowerAction) => void): void {
  const [search, changeSearch] = useSearch();
  const notify = useNotices();
  const requested = powerActions.find((action) => action === search.get("ask"));
  const open = useEffectEvent((action: VmPowerAction) => {
    // A reload does not ask again.
    changeSearch({ ask: undefined });
    const why = whyRefused(activity.actions[action]);
    if (why === undefined) ask(action);
    else
      notify({
        variant: "info",
        title: `Cannot ${bulkActionTexts[action].verb} ${name}`,
        text: why,
      });
  });
  useEffect(() => {
    if (requested !== undefined) open(requested);
  }, [requested]);
}
