import { Checkbox, FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useState } from "react";
import { commandLine } from "@trunkline/model";
import type { HostUpdates, PlannedHostUpdate, UpdateOptions } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Status } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { usePreview } from "../../data/use-preview.ts";
import { limits } from "../../limits.ts";
import { curlOf } from "../../show/curl.ts";
import { plural, roughly, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { Packages } from "./packages.tsx";

const reboots = { needed: "If needed", always: "Always", never: "Never" } as const;
const pauses = { first: "After the first host", each: "After each host", none: "Never" } as const;
const returns = { home: "Return to their host", none: "Stay where they are" } as const;
const atOnces = { "1": "1", "2": "Up to 2", "3": "Up to 3", "4": "Up to 4" } as const;

export function StartDialog({ close }: { readonly close: () => void }) {
  const [reboot, setReboot] = useState<UpdateOptions["reboot"]>("needed");
  const [pause, setPause] = useState<keyof typeof pauses>("first");
  const [returnTo, setReturnTo] = useState<UpdateOptions["return"]>("home");
  const [atOnce, setAtOnce] = useState<keyof typeof atOnces>("1");
  const [acceptLicenses, setAcceptLicenses] = useState(false);
  const [isNow, setNow] = useState(false);
  /** undefined: all hosts without a problem. */
  const [selected, setSelected] = useState<ReadonlySet<string>>();
  const planned = { reboot, return: returnTo, ...(acceptLicenses && { acceptLicenses }) };
  const plan = usePreview("updates.create", planned, { everyMs: limits.previewRefreshMs });
  const found = new Map(useAnswer("updates.pending", {}).data?.hosts.map(({ host, updates }) => [host, updates]));
  const licenses = [...new Set([...found.values()].flatMap((updates) => updates?.licenses ?? []))];
  const start = useAct("updates.create");
  const due = plan.data?.hosts.filter(({ isDue }) => isDue) ?? [];
  const chosen = due.filter(({ host, problems }) => selected?.has(host) ?? problems.length === 0);
  const hosts = chosen.map(({ host }) => host);
  const body = {
    hosts,
    ...planned,
    pause: pause === "none" ? undefined : pause,
    atOnce: Number(atOnce),
    ...(isNow && { now: true }),
  };
  const options = {
    "--reboot": reboot !== "needed" && reboot,
    "--pause": pause !== "none" && pause,
    "--return": returnTo !== "home" && returnTo,
    "--at-once": atOnce !== "1" && atOnce,
    "--accept-licenses": acceptLicenses,
    "--now": isNow,
  };
  const command = commandLine`trunkline host update run ${hosts} ${options}`;
  const totalMs = chosen.reduce((sum, { takesMs = 0 }) => sum + takesMs, 0);
  return (
    <Dialog
      title="Update hosts"
      description="Each host is evacuated, updated, rebooted if needed, and checked."
      label={hosts.length === 0 ? "Update hosts" : `Update ${plural(hosts.length, "host")}`}
      isWide
      needs="operator"
      isDisabled={hosts.length === 0}
      isPending={start.isPending}
      error={start.error}
      onAct={() => start.mutate({ body }, { onSuccess: close })}
      close={close}
    >
      <AnswerView answer={plan} name="update plan">
        {({ leftOut = [] }) => (
          <>
            {due.length === 0 ? (
              <p>{leftOut.length === 0 ? "No host has updates." : "None of the available hosts has updates."}</p>
            ) : (
              <DataTable
                caption="Hosts in the order of their update"
                rows={due}
                keyOf={({ host }) => host}
                columns={columnsFor(found)}
                selection={{ chosen: new Set(hosts), change: setSelected }}
              />
            )}
            <Notes
              hosts={due.filter((one) => chosen.includes(one) || one.problems.length > 0)}
              leftOut={leftOut.map(({ why }) => why)}
            />
          </>
        )}
      </AnswerView>
      <div className="tl-updates__options">
        <Choice label="Reboot" texts={reboots} value={reboot} change={setReboot} />
        <Choice label="Pause" texts={pauses} value={pause} change={setPause} />
        <Choice label="VMs afterwards" texts={returns} value={returnTo} change={setReturnTo} />
        <Choice label="Hosts at a time" texts={atOnces} value={atOnce} change={setAtOnce} />
      </div>
      {licenses.length > 0 && (
        <Checkbox
          id="updates-licenses"
          label={`Accept the licenses of ${licenses.join(", ")}`}
          isChecked={acceptLicenses}
          onChange={(_, isChecked) => setAcceptLicenses(isChecked)}
        />
      )}
      {plan.data?.closedWindow !== undefined && (
        <Checkbox
          id="updates-now"
          label="Start now, outside the update window"
          isChecked={isNow}
          onChange={(_, isChecked) => setNow(isChecked)}
        />
      )}
      {hosts.length > 0 && (
        <>
          <p role="status">
            Duration: {atOnce === "1" ? "about" : "at most about"} {roughly(totalMs)}
            {pause !== "none" && hosts.length > 1 && ", plus the pauses"}.
            {plan.data?.closedWindow !== undefined && !isNow && ` The run waits first: ${plan.data.closedWindow}.`}
          </p>
          <CodeLine text={command} curl={curlOf("updates.create", { body })} />
        </>
      )}
    </Dialog>
  );
}

interface ChoiceProps<Value extends string> {
  readonly label: string;
  readonly texts: Readonly<Record<Value, string>>;
  readonly value: Value;
  readonly change: (value: Value) => void;
}

function Choice<Value extends string>({ label, texts, value, change }: ChoiceProps<Value>) {
  const isValue = (text: string): text is Value => text in texts;
  return (
    <label>
      {label}
      <FormSelect aria-label={label} value={value} onChange={(_, text) => isValue(text) && change(text)}>
        {Object.entries<string>(texts).map(([each, text]) => (
          <FormSelectOption key={each} value={each} label={text} />
        ))}
      </FormSelect>
    </label>
  );
}

interface NotesProps {
  readonly hosts: readonly PlannedHostUpdate[];
  readonly leftOut: readonly string[];
}

function Notes({ hosts, leftOut }: NotesProps) {
  const risks = hosts.flatMap(({ host, warnings = [] }) => warnings.map((text) => `${host}: ${text}`));
  const blocks = hosts.flatMap(({ host, problems }) => problems.map((text) => `${host}: ${text}`));
  const lines = (status: Status, label: string, texts: readonly string[]) =>
    texts.map((text) => (
      <p key={text} className="tl-updates__note">
        <StateLabel status={status}>{label}</StateLabel> {text}
      </p>
    ));
  return (
    <div className="tl-updates__notes">
      {lines("danger", "Blocked", blocks)}
      {lines("unknown", "Left out", leftOut)}
      {lines("warning", "Warning", risks.slice(0, 1))}
      {risks.length > 1 && (
        <details className="tl-packages tl-updates__note">
          <summary>{plural(risks.length - 1, "more warning")}</summary>
          {lines("warning", "Warning", risks.slice(1))}
        </details>
      )}
    </div>
  );
}

const columnsFor = (found: ReadonlyMap<string, HostUpdates | null>): readonly Column<PlannedHostUpdate>[] => [
  { title: "Host", cell: ({ host }) => host },
  {
    title: "Updates",
    cell: ({ host, updates, isAsleep, problems }) => {
      const known = found.get(host) ?? null;
      if (isAsleep === true) return "Unknown (standby)";
      if (known !== null) return <Packages {...known} />;
      return updates === 0 && problems.length > 0 ? unknown : plural(updates, "package");
    },
  },
  { title: "QEMU", cell: ({ qemu }) => (qemu === undefined ? "Unchanged" : `${qemu.from} → ${qemu.to}`) },
  { title: "VMs to migrate", isNumber: true, cell: ({ vms }) => vms.length },
  { title: "Duration", isNumber: true, cell: ({ takesMs }) => (takesMs === undefined ? unknown : roughly(takesMs)) },
];
