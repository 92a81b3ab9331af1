import type { VmName, VmPowerAction, HostName } from "@trunkline/model";
import { useAct } from "../data/use-act.ts";
import { refusalNotice, useNotices } from "../notices/notices.tsx";
import { bulkActionTexts } from "../show/bulk-action-text.ts";

export type PoweredVm = Pick<VmName, "id" | "name" | "power" | "persistent">;

export interface Power {
  readonly pending: VmPowerAction | undefined;
  readonly act: (vm: PoweredVm, action: VmPowerAction, host?: HostName) => void;
}

/** Changes the power state of one VM and reports the result. */
export function usePower(): Power {
  const notify = useNotices();
  const power = useAct("vms.power", (why) =>
    notify({ variant: "info", title: why, text: "The VM starts when the host is ready. Keep this tab open." }),
  );
  return {
    pending: power.isPending ? power.variables.body.action : undefined,
    act: ({ id, name, persistent }, action, wanted) =>
      power.mutate(
        // The confirmation has told the user that a transient VM disappears when it stops.
        { params: { id }, body: { action, host: wanted, ...(persistent ? {} : { mayVanish: true }) } },
        {
          onSuccess: ({ host, why, warnings = [] }) =>
            notify({
              variant: warnings.length === 0 ? "success" : "warning",
              title: `${bulkActionTexts[action].done} ${name}`,
              text: [why === undefined ? `On ${host}` : `On ${host}: ${why}`, ...warnings].join(". Warning: "),
            }),
          onError: (error) => notify(refusalNotice(`Could not ${bulkActionTexts[action].verb} ${name}`, error)),
        },
      ),
  };
}
