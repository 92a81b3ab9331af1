import type { ReactNode } from "react";
import { commandLine } from "@trunkline/model";
import type { HostCompatibility, HostName, HostObservation } from "@trunkline/model";
import { Brief } from "../../controls/brief.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { OnRequest } from "../../controls/on-request.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Status } from "../../controls/state-label.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { byFreeMemory } from "../../hosts/by-free-memory.ts";
import { limits } from "../../limits.ts";
import { unknownLabels } from "../../moves/verdict.ts";
import { shortCheck } from "../../show/short-text.ts";
import { plural, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";

export function Compatibility({ host }: { readonly host: HostName }) {
  return (
    <Panel title="Where its VMs can run">
      <OnRequest field="takers" button="Check hosts">
        {() => <CompatibleHosts host={host} />}
      </OnRequest>
      <CodeLine text={commandLine`trunkline host compare ${host}`} />
    </Panel>
  );
}

function CompatibleHosts({ host }: { readonly host: HostName }) {
  const hosts = useAnswer("hosts.list", {});
  return (
    <AnswerView answer={hosts} name="hosts">
      {({ items }) => {
        const others = items.filter(({ name }) => name !== host).toSorted(byFreeMemory);
        const checked = others.slice(0, limits.checkedTargets);
        return (
          <>
            <DataTable
              caption="Where its VMs can run"
              columns={[
                { title: "Host", cell: (other) => <ScreenLink to={pageOf(other)}>{other.name}</ScreenLink> },
                {
                  title: "Compatible VMs",
                  cell: (other) => <CompatibilityCell {...{ host, other }} show={compatibleVms} />,
                },
                {
                  title: "Blocked by",
                  cell: (other) => <CompatibilityCell {...{ host, other }} show={obstacleList} />,
                },
              ]}
              rows={checked}
              keyOf={({ name }) => name}
              pageOf={pageOf}
            />
            {checked.length < others.length && (
              <p className="tl-subtle">
                Listed: the {checked.length} of {plural(others.length, "host")} with the most free memory. The command
                checks all.
              </p>
            )}
          </>
        );
      }}
    </AnswerView>
  );
}

const pageOf = ({ name }: HostObservation): string => `/hosts/${encodeURIComponent(name)}`;

interface CompatibilityCellProps {
  readonly host: HostName;
  readonly other: HostObservation;
  readonly show: (answer: HostCompatibility) => ReactNode;
}

/** The cells of a row share one request. */
function CompatibilityCell({ host, other, show }: CompatibilityCellProps) {
  const params = { name: host, other: other.name };
  const { data, error } = useAnswer("compatibility.show", { params }, { everyMs: limits.previewRefreshMs });
  if (data !== undefined) return show(data);
  return <span title={error?.message}>{error === null ? "…" : unknown}</span>;
}

function compatibleVms({ vms, movable, unknowns }: HostCompatibility) {
  const uncertainties = unknownLabels(unknowns);
  const allMovable = uncertainties.length === 0 ? "success" : "info";
  const status: Status = movable === vms ? allMovable : movable === 0 ? "danger" : "warning";
  const text = vms === 0 ? "No VMs" : [`${movable} of ${plural(vms, "VM")}`, ...uncertainties].join(", ");
  return <StateLabel status={status}>{text}</StateLabel>;
}

function obstacleList({ obstacles }: HostCompatibility) {
  const found = obstacles.filter(({ severity }) => severity === "block");
  if (found.length === 0) return <span>None</span>;
  return found.map((obstacle) => (
    <Brief key={obstacle.rule} short={`${shortCheck(obstacle)} (${plural(obstacle.vms.length, "VM")})`}>
      {obstacle.message}
    </Brief>
  ));
}
