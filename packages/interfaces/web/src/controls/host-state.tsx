import { currentTaskText, hostStateTexts } from "@trunkline/model";
import type { HostActivity, HostEntry } from "@trunkline/model";
import { Age } from "../show/age.tsx";
import { StateLabel } from "./state-label.tsx";
import type { Status } from "./state-label.tsx";

const statuses: Readonly<Record<HostActivity["state"], Status | undefined>> = {
  connecting: undefined,
  connected: "success",
  unreachable: "danger",
  "old-data": "warning",
  quarantined: "warning",
  evacuating: "info",
  "evacuation-blocked": "danger",
  maintenance: "warning",
  updating: "info",
  "update-failed": "danger",
  "entering-standby": "info",
  standby: undefined,
  waking: "info",
  "not-woken": "danger",
};

export function HostState({ host }: { readonly host: HostEntry }) {
  const { state } = host.activity;
  const since = sinceOf(host);
  return (
    <span title={detailsOf(host)}>
      <StateLabel status={statuses[state]}>{hostStateTexts[state]}</StateLabel>
      {since !== undefined && (
        <>
          <Age at={since} />
        </>
      )}
    </span>
  );
}

function sinceOf({ activity: { state }, reach, observedAt }: HostEntry): string | null | undefined {
  if (state === "old-data") return observedAt;
  return state === "unreachable" && reach.kind === "unreachable" ? reach.since : undefined;
}

function detailsOf({ activity: { state, task }, reach, manager, holds = [] }: HostEntry): string {
  if (state === "old-data") return `The manager ${manager?.name} cannot be read. The host may be working normally.`;
  if (state === "unreachable" && reach.kind === "unreachable") return reach.why;
  return [...(task === null ? [] : [currentTaskText(task)]), ...holds.map(({ why, fix }) => `${why} (${fix})`)].join(
    "\n",
  );
}
