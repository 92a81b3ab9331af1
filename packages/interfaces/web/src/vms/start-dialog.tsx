import { useState } from "react";
import { commandLine, hostName } from "@trunkline/model";
import type { VmName } from "@trunkline/model";
import { CodeLine } from "../controls/code-line.tsx";
import { Dialog } from "../controls/dialog.tsx";
import { ChoiceField } from "../controls/text-field.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { errorText, sentence } from "../show/error-text.ts";
import type { Power } from "./use-power.ts";

interface StartDialogProps {
  readonly vm: VmName;
  readonly power: Power;
  readonly close: () => void;
}

/** Shows on which host a VM would start, and lets the user choose another. */
export function StartDialog({ vm, power, close }: StartDialogProps) {
  const [chosen, choose] = useState("");
  const wanted = chosen === "" ? undefined : hostName(chosen);
  const hosts = useAnswer("hosts.list", {}).data?.items.filter(({ manager }) => manager === undefined) ?? [];
  const input = { params: { id: vm.id }, query: { host: wanted } };
  const { data: plan, error } = useAnswer("vms.start-plan", input, { everyMs: limits.previewRefreshMs });
  // A start wakes its host, so standby is no obstacle.
  const needsWaking = error?.code === "host.not-awake";
  const host = plan?.host ?? wanted;
  return (
    <Dialog
      title={`Start ${vm.name}`}
      label={host === undefined ? "Start" : `Start on ${host}`}
      isForm
      needs="operator"
      isDisabled={error === null ? plan === undefined : !needsWaking}
      error={needsWaking ? null : error}
      onAct={() => {
        power.act(vm, "start", host);
        close();
      }}
      close={close}
    >
      <ChoiceField
        label="Host"
        value={chosen}
        choices={[["", "Automatic (recommended)"], ...hosts.map(({ name }) => [name, name] as const)]}
        change={choose}
      />
      <div role="status">
        {plan === undefined && error === null && <p className="tl-subtle">Checking the hosts …</p>}
        {needsWaking && <p>{errorText(error)}. Trunkline wakes the host first.</p>}
        {plan !== undefined && error === null && (
          <>
            <p>
              {plan.host}: {plan.why}.
            </p>
            {plan.definitionFrom !== null && (
              <p>
                <strong>
                  The VM moves from {plan.definitionFrom} to {plan.host}.
                </strong>
              </p>
            )}
            {plan.warnings?.map((warning) => (
              <p key={warning}>{sentence(warning)}</p>
            ))}
          </>
        )}
      </div>
      <CodeLine text={commandLine`trunkline vm start ${vm.name} ${{ "--on": host }}`} />
    </Dialog>
  );
}
