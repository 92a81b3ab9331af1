import { useState } from "react";
import { commandLine } from "@trunkline/model";
import type { HostName, HostNames, RememberedNames } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { Facts } from "../../controls/facts.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ChoiceField, FieldRow, TextField } from "../../controls/text-field.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";

const kinds = [
  ["networks", "Network"],
  ["storage", "Folder"],
] as const;

export function OwnNames({ host }: { readonly host: HostName }) {
  const names = useAnswer("hosts.names", { params: { name: host } }, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Own names">
      <AnswerView answer={names} name="names">
        {(found) => <NameList key={host} names={found} />}
      </AnswerView>
    </Panel>
  );
}

function NameList({ names }: { readonly names: RememberedNames }) {
  const { host, isDeclared } = names;
  const [isAdding, setAdding] = useState(false);
  const remove = useAct("hosts.set-names");
  const removal = (kind: keyof HostNames, common: string, own: string) => (
    <ConfirmButton
      needs="operator"
      label="Remove"
      question={`Remove the name ${own} from ${host}?`}
      what={`Migrations and failover then no longer translate between ${common} and ${own}.`}
      act={async () => await remove.mutateAsync({ params: { name: host }, body: { [kind]: [{ common, own: null }] } })}
    />
  );
  const rows = kinds.flatMap(([kind, label]) =>
    Object.entries(names[kind] ?? {}).map(
      ([common, own]) =>
        [
          `${label} ${common}`,
          <>
            {own} {!isDeclared && removal(kind, common, own)}
          </>,
        ] as const,
    ),
  );
  return (
    <>
      {rows.length === 0 ? <p>None. VMs keep the names of their networks and folders here.</p> : <Facts rows={rows} />}
      {isDeclared ? (
        <p className="tl-subtle">The inventory file sets the names of this host.</p>
      ) : (
        <div className="tl-host__buttons">
          <ActButton needs="operator" variant="secondary" onAct={() => setAdding(true)}>
            Add name
          </ActButton>
        </div>
      )}
      {isAdding && <AddName names={names} close={() => setAdding(false)} />}
    </>
  );
}

function AddName({ names, close }: { readonly names: RememberedNames; readonly close: () => void }) {
  const { host } = names;
  const [kind, setKind] = useState<keyof HostNames>("networks");
  const [common, setCommon] = useState("");
  const [own, setOwn] = useState("");
  const add = useAct("hosts.set-names");
  const isComplete = common !== "" && own !== "";
  const isTaken = Object.hasOwn(names[kind] ?? {}, common);
  const whyTaken = isTaken ? `${common} already has a name on ${host}. Remove that first.` : undefined;
  const submit = (): void => {
    if (isComplete) add.mutate({ params: { name: host }, body: { [kind]: [{ common, own }] } }, { onSuccess: close });
  };
  const pair = `${common || "COMMON"}=${own || "OWN"}`;
  const help =
    kind === "networks" ? "A bridge, a libvirt network or NETWORK/PORTGROUP." : "A folder or a storage pool.";
  return (
    <Dialog
      title="Add name"
      description={`VMs get this name when they arrive on ${host}, and the common one when they leave.`}
      label="Add name"
      isWide
      isForm
      needs="operator"
      isPending={add.isPending}
      why={isComplete ? whyTaken : "Enter both names"}
      error={add.error}
      onAct={submit}
      close={close}
    >
      <ChoiceField label="Kind" value={kind} choices={kinds} change={setKind} />
      <FieldRow>
        <TextField label="On the other hosts" help={help} value={common} change={setCommon} />
        <TextField label={`On ${host}`} value={own} change={setOwn} />
      </FieldRow>
      <CodeLine
        text={commandLine`trunkline host set ${host} ${{ [kind === "networks" ? "--network" : "--storage"]: pair }}`}
      />
    </Dialog>
  );
}
