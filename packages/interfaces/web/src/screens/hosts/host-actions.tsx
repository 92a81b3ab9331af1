/** Actions for several hosts. Standby and wake-up have one request for each host. */
import { useState } from "react";
import { TrunklineError, commandLine } from "@trunkline/model";
import type { HostEntry, HostName, Refusal } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useNotices } from "../../notices/notices.tsx";
import { plural } from "../../show/units.ts";
import { isOffered, whyRefused } from "../../show/refusal.ts";
import { MaintenanceDialog } from "./maintenance-dialog.tsx";

const actions = {
  maintenance: { title: "Enter maintenance mode" },
  standby: {
    title: "Enter standby",
    description: "Each host is evacuated and powered off if the other hosts have enough capacity.",
    command: ["standby"],
  },
  wake: {
    title: "Wake up",
    description: "Each host accepts VMs again after its network was verified.",
    command: ["wake"],
  },
} as const;

type Action = keyof typeof actions;

export interface HostActionsProps {
  readonly hosts: readonly HostEntry[];
  readonly onDone: () => void;
}

export function HostActions({ hosts: chosen, onDone }: HostActionsProps) {
  const [action, setAction] = useState<Action>();
  const refusalsOf = (each: Action): readonly (Refusal | null)[] =>
    chosen.map(({ activity }) => activity.actions[each === "maintenance" ? "enter-maintenance" : each]);
  const whyNone = (each: Action): string | undefined =>
    refusalsOf(each).includes(null) ? undefined : refusalsOf(each).map(whyRefused).join(". ");
  const hosts =
    action === undefined ? [] : chosen.filter((_, at) => refusalsOf(action)[at] === null).map(({ name }) => name);
  const leftOut = action === undefined ? [] : refusalsOf(action).flatMap((refusal) => whyRefused(refusal) ?? []);
  return (
    <>
      {(["maintenance", "standby", "wake"] as const)
        .filter((each) => refusalsOf(each).some(isOffered))
        .map((each) => (
          <ActButton key={each} needs="operator" variant="secondary" why={whyNone(each)} onAct={() => setAction(each)}>
            {actions[each].title}
          </ActButton>
        ))}
      {action === "maintenance" && <MaintenanceDialog {...{ hosts, leftOut }} close={() => setAction(undefined)} />}
      {action !== undefined && action !== "maintenance" && (
        <Confirm {...{ action, hosts, leftOut, onDone }} close={() => setAction(undefined)} />
      )}
    </>
  );
}

interface ConfirmProps {
  readonly action: Exclude<Action, "maintenance">;
  readonly hosts: readonly HostName[];
  /** Why the other selected hosts are left out. */
  readonly leftOut: readonly string[];
  readonly close: () => void;
  readonly onDone: () => void;
}

function Confirm({ action, hosts, leftOut, close, onDone }: ConfirmProps) {
  const { title, description, command } = actions[action];
  const power = useAct("power.change");
  const notify = useNotices();
  const [isPending, setPending] = useState(false);
  const [error, setError] = useState<TrunklineError | null>(null);
  const submit = async (): Promise<void> => {
    setPending(true);
    const refused: TrunklineError[] = [];
    for (const name of hosts)
      await power.mutateAsync({ params: { name }, body: { action } }).catch((cause: unknown) => {
        if (!(cause instanceof TrunklineError)) throw cause;
        refused.push(cause);
      });
    setPending(false);
    const begun = hosts.length - refused.length;
    if (begun === 0) return setError(refused[0] ?? null);
    notify({
      variant: refused.length === 0 ? "success" : "warning",
      title: `${title}: started for ${begun} of ${plural(hosts.length, "host")}`,
      text: refused.map(({ message }) => message).join("; "),
    });
    close();
    onDone();
  };
  return (
    <Dialog
      title={title}
      description={description}
      label={hosts.length === 1 ? title : `${title} (${plural(hosts.length, "host")})`}
      isWide
      needs="operator"
      isPending={isPending}
      error={error}
      onAct={() => void submit()}
      close={close}
    >
      <ul>
        {hosts.map((name) => (
          <li key={name}>
            {name}
            {action === "standby" && <StandbyRefusal host={name} />}
          </li>
        ))}
      </ul>
      {leftOut.length > 0 && <p className="tl-subtle">Left out: {leftOut.join(". ")}.</p>}
      <CodeLine text={hosts.map((name) => commandLine`trunkline host ${command} ${name}`).join("\n")} />
    </Dialog>
  );
}

function StandbyRefusal({ host }: { readonly host: HostName }) {
  const input = { params: { name: host }, query: { action: "standby" } } as const;
  const { data, error } = useAnswer("power.preview", input, { everyMs: limits.previewRefreshMs });
  const why = data?.refusal ?? error?.message;
  return why === undefined ? null : <span className="tl-subtle"> cannot enter standby: {why}</span>;
}
