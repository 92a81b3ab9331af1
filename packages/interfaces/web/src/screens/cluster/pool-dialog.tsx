import { FormGroup, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { commandLine } from "@trunkline/model";
import type { CommandOptions, ResourceClaim, ResourceClaims, ResourcePool } from "@trunkline/model";
import { settingIn, useSettings } from "../../cluster/use-setting.ts";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { VmPicker } from "../../controls/name-picker.tsx";
import { NameField, isPlainName } from "../../controls/name-field.tsx";
import { useAct } from "../../data/use-act.ts";

interface PoolDialogProps {
  /** undefined: a new pool. */
  readonly pool: ResourcePool | undefined;
  readonly others: readonly string[];
  readonly close: () => void;
}

const usual: ResourceClaim = { shares: "normal", reservation: 0, limit: null };

export function PoolDialog({ pool, others, close }: PoolDialogProps) {
  const [name, setName] = useState(pool?.name ?? "");
  const [parent, setParent] = useState(pool?.parent ?? "");
  const [cpu, setCpu] = useState(draftOf(pool?.cpu ?? usual));
  const before = pool?.vms.map((vm) => vm.name) ?? [];
  const [vms, setVms] = useState<readonly string[]>(before);
  const isEnforced = settingIn(useSettings().data?.items, "pools.enforceCpu")?.value === true;
  const set = useAct("pools.set");
  const added = vms.filter((vm) => !before.includes(vm));
  const claims = { cpu: claimOf(cpu), memory: pool?.memory ?? usual };
  const save = (): void => {
    const settings = { parent: parent === "" ? null : parent, isExpandable: pool?.isExpandable ?? true, ...claims };
    set.mutate(
      { params: { name }, body: { ...settings, vms: [...vms], isNew: pool === undefined } },
      { onSuccess: close },
    );
  };
  return (
    <Dialog
      title={pool === undefined ? "Add resource pool" : `Edit resource pool ${pool.name}`}
      label="Save"
      isWide
      isForm
      needs="operator"
      isDisabled={!isPlainName(name)}
      isPending={set.isPending}
      error={set.error}
      labels={{ reservation: "CPU reservation", limit: "CPU limit", vms: "VMs" }}
      onAct={save}
      close={close}
    >
      <div className="tl-pool-form">
        <NameField id="pool-name" label="Name" name={name} change={setName} isDisabled={pool !== undefined} />
        <FormGroup label="Parent" fieldId="pool-parent">
          <FormSelect id="pool-parent" value={parent} onChange={(_, value) => setParent(value)}>
            <FormSelectOption value="" label="Cluster" />
            {others.map((other) => (
              <FormSelectOption key={other} value={other} label={other} />
            ))}
          </FormSelect>
        </FormGroup>
        <span />
        <CpuFields draft={cpu} change={setCpu} />
        <p className="tl-subtle tl-pool-form__wide">
          {isEnforced
            ? "The hosts apply CPU shares and limit to the running VMs. The reservation affects placement only."
            : "Affects placement only. To slow VMs down, turn on “Apply CPU shares and limits on the hosts” below the pools."}
        </p>
        <FormGroup label="VMs" fieldId="pool-vms" className="tl-pool-form__wide">
          <VmPicker id="pool-vms" chosen={vms} change={setVms} />
        </FormGroup>
      </div>
      <CodeLine text={commandOf(name, parent, claims, pool?.isExpandable !== false)} />
      {/* Always shown: a click on "Save" adds the typed VMs, and a new line would move the button from under the pointer. */}
      <CodeLine text={commandLine`trunkline pool assign ${name || "NAME"} ${added.length === 0 ? "VM" : added}`} />
    </Dialog>
  );
}

interface ClaimDraft {
  readonly shares: string;
  readonly reservation: string;
  readonly limit: string;
}

const draftOf = ({ shares, reservation, limit }: ResourceClaim): ClaimDraft => ({
  shares: String(shares),
  reservation: reservation === 0 ? "" : String(reservation),
  limit: limit === null ? "" : String(limit),
});

const levels = ["low", "normal", "high"] as const;

function claimOf({ shares, reservation, limit }: ClaimDraft): ResourceClaim {
  return {
    shares: levels.find((level) => level === shares) ?? Number(shares),
    reservation: Number(reservation),
    limit: limit.trim() === "" ? null : Number(limit),
  };
}

interface CpuFieldsProps {
  readonly draft: ClaimDraft;
  readonly change: (draft: ClaimDraft) => void;
}

function CpuFields({ draft, change }: CpuFieldsProps) {
  return (
    <>
      <FormGroup label="CPU shares" fieldId="pool-cpu-shares">
        <FormSelect id="pool-cpu-shares" value={draft.shares} onChange={(_, shares) => change({ ...draft, shares })}>
          {levels.map((level) => (
            <FormSelectOption key={level} value={level} label={level.charAt(0).toUpperCase() + level.slice(1)} />
          ))}
          {/^\d/.test(draft.shares) && <FormSelectOption value={draft.shares} label={draft.shares} />}
        </FormSelect>
      </FormGroup>
      <FormGroup label="CPU reservation (threads)" fieldId="pool-cpu-reservation">
        <TextInput
          id="pool-cpu-reservation"
          type="number"
          min={0}
          step="any"
          placeholder="None"
          value={draft.reservation}
          onChange={(_, reservation) => change({ ...draft, reservation })}
        />
      </FormGroup>
      <FormGroup label="CPU limit (threads)" fieldId="pool-cpu-limit">
        <TextInput
          id="pool-cpu-limit"
          type="number"
          min={0}
          step="any"
          placeholder="None"
          value={draft.limit}
          onChange={(_, limit) => change({ ...draft, limit })}
        />
      </FormGroup>
    </>
  );
}

function commandOf(name: string, parent: string, { cpu, memory }: ResourceClaims, isExpandable: boolean): string {
  const options = [
    { "--in": parent || undefined },
    optionsOf("cpu", cpu),
    optionsOf("memory", memory),
    { "--no-expandable": !isExpandable },
  ];
  return commandLine`trunkline pool set ${name || "NAME"} ${options}`;
}

const optionsOf = (resource: string, { shares, reservation, limit }: ResourceClaim): CommandOptions => ({
  [`--${resource}-shares`]: shares === "normal" ? undefined : shares,
  [`--${resource}-reservation`]: reservation === 0 ? undefined : reservation,
  [`--${resource}-limit`]: limit ?? undefined,
});
