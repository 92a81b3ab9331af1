/** Confirms a power action on one or more VMs. For several VMs, it shows which of them the action changes. */
import type { VmName, VmPowerAction } from "@trunkline/model";
import { Dialog } from "../controls/dialog.tsx";
import { useAct } from "../data/use-act.ts";
import { limits } from "../limits.ts";
import { bulkActionTexts } from "../show/bulk-action-text.ts";
import { plural } from "../show/units.ts";
import { AnswerView } from "../states/answer-view.tsx";
import { powerEffects, vanishes } from "./power-texts.ts";
import { idsOf } from "./selection.ts";
import type { SelectedVms } from "./selection.ts";
import { SkippedVms } from "./skipped-vms.tsx";
import { useBulkPlan } from "./use-bulk-plan.ts";
import type { Power } from "./use-power.ts";
import { StartDialog } from "./start-dialog.tsx";

export interface PowerDialogProps {
  readonly action: VmPowerAction;
  readonly vms: SelectedVms;
  /** Belongs to the caller, because the dialog closes before the result arrives. */
  readonly power: Power;
  readonly close: () => void;
}

export function PowerDialog(props: PowerDialogProps) {
  const [first, second] = props.vms.values();
  if (first === undefined) return null;
  if (second !== undefined) return <ForMany {...props} />;
  return props.action === "start" ? <StartDialog {...props} vm={first} /> : <ForOne {...props} vm={first} />;
}

function ForOne({ action, vm, power, close }: PowerDialogProps & { readonly vm: VmName }) {
  const { title } = bulkActionTexts[action];
  const stops = action === "shutdown" || action === "power-off";
  return (
    <Dialog
      title={`${title} ${vm.name}?`}
      label={title}
      needs="operator"
      variant={variantOf(action)}
      onAct={() => {
        power.act(vm, action);
        close();
      }}
      close={close}
    >
      {`${powerEffects[action].one}${stops && !vm.persistent ? vanishes : ""}`}
    </Dialog>
  );
}

const variantOf = (action: VmPowerAction) => (action === "start" ? "primary" : "danger");

function ForMany({ action, vms, close }: PowerDialogProps) {
  const plan = useBulkPlan(vms, { action });
  const create = useAct("bulk.create");
  const { title } = bulkActionTexts[action];
  const count = plan.data?.vms;
  const names = [...vms.values()].map(({ name }) => name);
  const begin = (): void =>
    create.mutate(
      { body: { action, vms: [...idsOf(vms)] } },
      {
        onSuccess: close,
      },
    );
  return (
    <Dialog
      title={`${title} ${plural(count ?? vms.size, "VM")}?`}
      label={count === undefined ? title : `${title} ${plural(count, "VM")}`}
      needs="operator"
      variant={variantOf(action)}
      isDisabled={count === undefined || count === 0}
      isPending={create.isPending}
      error={create.error}
      onAct={begin}
      close={close}
    >
      <p>{powerEffects[action].many}</p>
      <p>
        Selected: {names.slice(0, limits.namesInCommand).join(", ")}
        {names.length > limits.namesInCommand && ` and ${plural(names.length - limits.namesInCommand, "other")}`}
      </p>
      <AnswerView answer={plan} name="plan">
        {({ skipped }) => <SkippedVms skipped={skipped} />}
      </AnswerView>
    </Dialog>
  );
}
