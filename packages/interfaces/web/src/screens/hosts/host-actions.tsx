/** Actions for several hosts. Each host has its own request, so that one failure does not affect the others. */
import { useState } from "react";
import { TrunklineError, commandLine } from "@trunkline/model";
import type { HostName, HostObservation } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Dialog } from "../../controls/dialog.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useNotices } from "../../notices/notices.tsx";
import { plural } from "../../show/units.ts";

const actions = {
  maintenance: {
    title: "Enter maintenance mode",
    description:
      "All VMs are migrated to other hosts. The hosts accept no VMs until they exit maintenance mode. Afterwards, their pages offer to migrate the VMs back.",
    command: ["maintenance", "enter"],
  },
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
  readonly hosts: readonly HostObservation[];
  readonly onDone: () => void;
}

export function HostActions({ hosts: chosen, onDone }: HostActionsProps) {
  const [action, setAction] = useState<Action>();
  const hosts = chosen.map(({ name }) => name);
  const isPossible = (each: Action): boolean =>
    chosen.some(({ manager }) => manager === undefined || (each === "maintenance" && manager.allows.length > 0));
  return (
    <>
      {(["maintenance", "standby", "wake"] as const).filter(isPossible).map((each) => (
        <ActButton key={each} needs="operator" variant="secondary" onAct={() => setAction(each)}>
          {actions[each].title}
        </ActButton>
      ))}
      {action !== undefined && <Confirm {...{ action, hosts, onDone }} close={() => setAction(undefined)} />}
    </>
  );
}

interface ConfirmProps {
  readonly action: Action;
  readonly hosts: readonly HostName[];
  readonly close: () => void;
  readonly onDone: () => void;
}

function Confirm({ action, hosts, close, onDone }: ConfirmProps) {
  const { title, description, command } = actions[action];
  const maintenance = useAct("maintenance.change");
  const power = useAct("power.change");
  const notify = useNotices();
  const [isPending, setPending] = useState(false);
  const begin = async (name: HostName): Promise<unknown> =>
    action === "maintenance"
      ? await maintenance.mutateAsync({ params: { name }, body: { action: "enter", moveStopped: true } })
      : await power.mutateAsync({ params: { name }, body: { action } });
  const submit = async (): Promise<void> => {
    setPending(true);
    const refused: string[] = [];
    for (const name of hosts)
      await begin(name).catch((error: unknown) => {
        if (!(error instanceof TrunklineError)) throw error;
        refused.push(`${name}: ${error.message}`);
      });
    const begun = hosts.length - refused.length;
    notify({
      variant: refused.length === 0 ? "success" : begun === 0 ? "danger" : "warning",
      title: `${title}: started for ${begun} of ${plural(hosts.length, "host")}`,
      text: refused.join("; "),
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
      onAct={() => void submit()}
      close={close}
    >
      <ul>
        {hosts.map((name) => (
          <li key={name}>
            {name}
            {action === "standby" && <StandbyRefusal host={name} />}
            {action === "maintenance" && (
              <>
                {" "}
                (<ScreenLink to={`/hosts/${encodeURIComponent(name)}/maintenance`}>show plan</ScreenLink>)
              </>
            )}
          </li>
        ))}
      </ul>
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
