import { Checkbox, FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useState } from "react";
import { commandLine } from "@trunkline/model";
import type {
  HostName,
  HostStandby,
  PowerAutomation,
  PowerPlan,
  StandbyPhase,
  StandbyPreview,
  HostEntry,
} from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAct } from "../../data/use-act.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { useMay } from "../../session/session.ts";
import { Age } from "../../show/age.tsx";
import { standbyTexts } from "../../show/host-power-text.ts";
import { duration } from "../../show/units.ts";
import { DataTable } from "../../table/data-table.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Status } from "../../controls/state-label.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { HostState } from "../../controls/host-state.tsx";
import { isOffered, whyRefused } from "../../show/refusal.ts";

const texts = {
  standby: { button: "Enter standby", title: "Enter standby" },
  "test-wake": { button: "Power off and wake up", title: "Test wake-up" },
} as const;

interface StandbyDialogProps {
  readonly host: HostName;
  readonly action: StandbyPreview["action"];
  readonly close: () => void;
}

function StandbyDialog({ host, action, close }: StandbyDialogProps) {
  const preview = useAnswer(
    "power.preview",
    { params: { name: host }, query: { action } },
    { everyMs: limits.previewRefreshMs },
  );
  const change = useAct("power.change");
  const [isForced, setForced] = useState(false);
  const { button, title } = texts[action];
  const force = isForced && preview.data?.canForce === true;
  const canBegin = preview.data?.refusal === null || force;
  return (
    <Dialog
      title={`${title}: ${host}`}
      label={button}
      isWide
      needs="operator"
      variant={force ? "danger" : "primary"}
      isDisabled={!canBegin}
      isPending={change.isPending}
      error={change.error}
      // The dialog is gone when the answer arrives, so callbacks of `mutate` would not run.
      onAct={() =>
        void change.mutateAsync({ params: { name: host }, body: { action, force } }).then(close, () => undefined)
      }
      close={close}
    >
      <AnswerView answer={preview} name="preview">
        {({ effects, refusal, canForce }) => (
          <>
            <ul>
              {effects.map((effect) => (
                <li key={effect}>{effect}</li>
              ))}
            </ul>
            {refusal !== null && (
              <p>
                {host} cannot enter standby: {refusal}
              </p>
            )}
            {canForce && (
              <Checkbox
                id="standby-force"
                label="Power off anyway"
                isChecked={isForced}
                onChange={(_, checked) => setForced(checked)}
              />
            )}
          </>
        )}
      </AnswerView>
      <CodeLine text={commandLine`trunkline host ${action} ${host} ${{ "--force": force }}`} />
    </Dialog>
  );
}

interface Row {
  readonly host: HostName;
  readonly phase: StandbyPhase;
  readonly why: string;
  /** Why requests to put the host into standby are refused. undefined: no known reason. */
  readonly refusal: string | undefined;
  readonly standby: HostStandby | undefined;
  /** undefined: not read yet. */
  readonly entry: HostEntry | undefined;
}

const statuses: Partial<Readonly<Record<StandbyPhase, Status>>> = { awake: "success", lost: "danger" };

export function PowerHosts({ plan, known }: { readonly plan: PowerPlan; readonly known: readonly HostStandby[] }) {
  const standbyOf = new Map(known.map((standby) => [standby.host, standby]));
  const entries = new Map(useAnswer("hosts.list", {}).data?.items.map((entry) => [entry.name, entry]));
  const rows: readonly Row[] = [
    ...plan.held.map(({ host, phase, reason, refusal }) => ({
      host,
      phase,
      why: reason.kind === "not-proven" ? "Wake-up not tested" : reason.message,
      refusal: refusal ?? (reason.kind === "no-way" ? reason.message : undefined),
    })),
    ...plan.actions.map(({ host, action, reason }) => ({
      host,
      phase: action === "wake" ? ("asleep" as const) : ("awake" as const),
      why: reason.message,
      refusal: undefined,
    })),
  ]
    .map(({ host, phase, why, refusal }): Row => {
      const standby = standbyOf.get(host);
      return {
        host,
        phase: standby?.phase ?? phase,
        why: standby?.why ?? why,
        refusal,
        standby,
        entry: entries.get(host),
      };
    })
    .toSorted((one, other) => (one.host < other.host ? -1 : 1));
  return (
    <DataTable
      caption="Power of hosts"
      rows={rows}
      keyOf={({ host }) => host}
      columns={[
        {
          title: "Host",
          cell: ({ host }) => <ScreenLink to={`/hosts/${encodeURIComponent(host)}`}>{host}</ScreenLink>,
        },
        {
          title: "State",
          cell: ({ phase, entry }) =>
            phase === "awake" && entry !== undefined && entry.activity.state !== "connected" ? (
              <HostState host={entry} />
            ) : (
              <StateLabel status={statuses[phase] ?? "info"}>{standbyTexts[phase]}</StateLabel>
            ),
        },
        { title: "Last wake-up", cell: ({ standby }) => <WakeProof standby={standby} /> },
        { title: "Status", cell: (row) => <StatusCell row={row} /> },
        { title: "Automation", cell: (row) => <OwnRule row={row} /> },
        { title: "Actions", cell: (row) => <Actions row={row} /> },
      ]}
    />
  );
}

function StatusCell({ row: { phase, why, refusal } }: { readonly row: Row }) {
  return (
    <>
      {why}
      {phase === "awake" && refusal !== undefined && refusal !== why && (
        <div className="tl-subtle">Cannot enter standby now: {refusal}</div>
      )}
    </>
  );
}

/** Trunkline puts a host into standby automatically only after it has woken up successfully once. */
function WakeProof({ standby }: { readonly standby: HostStandby | undefined }) {
  const exit = standby?.lastExit ?? null;
  if (exit === null) return <span>Never</span>;
  return (
    <span title={exit.why ?? undefined}>
      {exit.outcome === "succeeded" ? `Took ${duration(exit.tookMs)}` : "Failed"}, <Age at={exit.at} />
    </span>
  );
}

function OwnRule({ row: { host, standby } }: { readonly row: Row }) {
  const set = useAct("power.set");
  const notify = useNotices();
  const may = useMay("operator");
  const options: readonly (readonly [PowerAutomation | "", string])[] = [
    ["", "Cluster default"],
    ["off", "Always on"],
    ["manual", "Manual"],
    ["automatic", "Automatic"],
  ];
  return (
    <FormSelect
      aria-label={`Automation of ${host}`}
      value={standby?.automation ?? ""}
      isDisabled={!may || set.isPending}
      onChange={(_, value) =>
        set.mutate(
          { params: { name: host }, body: { automation: options.find(([name]) => name === value)?.[0] || null } },
          { onError: (error) => notify(refusalNotice(`Could not change the automation of ${host}`, error)) },
        )
      }
    >
      {options.map(([value, label]) => (
        <FormSelectOption key={value} value={value} label={label} />
      ))}
    </FormSelect>
  );
}

function Actions({ row: { host, entry, refusal: ofPlan } }: { readonly row: Row }) {
  const change = useAct("power.change");
  const notify = useNotices();
  const [dialog, setDialog] = useState<StandbyPreview["action"]>();
  const wakeUp = (): void =>
    change.mutate(
      { params: { name: host }, body: { action: "wake" } },
      { onError: (error) => notify(refusalNotice(`${host} cannot wake up`, error)) },
    );
  if (entry === undefined) return null;
  const { standby, wake } = entry.activity.actions;
  const refusal = whyRefused(standby) ?? ofPlan;
  if (wake === null || !isOffered(standby))
    return (
      wake === null && (
        <ActButton needs="operator" variant="secondary" isPending={change.isPending} onAct={wakeUp}>
          Wake up
        </ActButton>
      )
    );
  return (
    <>
      <ActButton
        needs="operator"
        variant="secondary"
        why={refusal}
        isPending={change.isPending}
        onAct={() => setDialog("standby")}
      >
        Enter standby
      </ActButton>{" "}
      <ActButton
        needs="operator"
        variant="secondary"
        why={refusal}
        isPending={change.isPending}
        onAct={() => setDialog("test-wake")}
      >
        Test wake-up
      </ActButton>
      {dialog !== undefined && <StandbyDialog host={host} action={dialog} close={() => setDialog(undefined)} />}
    </>
  );
}
