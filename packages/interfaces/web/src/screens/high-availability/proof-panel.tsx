import type { FailoverAutomation, HostProtection } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { DataTable } from "../../table/data-table.tsx";

const proofs = { power: "Power control", lease: "Lease", person: "Confirmation by a user" } as const;

export interface ProofPanelProps {
  readonly protection: readonly HostProtection[];
  readonly automation: FailoverAutomation;
}

/** Shows for each host what proves that it is off, how long that takes, and what is missing. */
export function ProofPanel({ protection, automation }: ProofPanelProps) {
  const isPaused = useAnswer("automation.show", {}, { everyMs: limits.slowRefreshMs }).data?.paused === true;
  const isActive = automation === "automatic" && !isPaused;
  const inactive = isPaused
    ? "not used to power off a host while automation is paused"
    : "used when failover is automatic";
  if (protection.length === 0) return null;
  return (
    <Panel title="Proof that a host is off" beside={isActive ? "VMs restart only after this proof" : inactive}>
      <DataTable
        caption="Protection of hosts"
        rows={protection}
        keyOf={({ host }) => host}
        columns={[
          { title: "Host", cell: ({ host }) => host },
          {
            title: "Proof",
            cell: ({ by, leaseProblem, fenceProblem }) => (
              <StateLabel
                status={
                  (leaseProblem ?? fenceProblem) !== undefined
                    ? "warning"
                    : by === "person"
                      ? "info"
                      : isActive
                        ? "success"
                        : undefined
                }
              >
                {proofs[by]}
              </StateLabel>
            ),
          },
          { title: "Within", isNumber: true, cell: ({ withinS }) => (withinS === null ? "–" : `${withinS} s`) },
          {
            title: "Notes",
            cell: ({ why, leaseProblem, fenceProblem, witnessProblem, warnings = [] }) =>
              [...new Set([why, leaseProblem, fenceProblem, witnessProblem, ...warnings])].map(
                (text) => typeof text === "string" && <div key={text}>{text}</div>,
              ),
          },
        ]}
      />
    </Panel>
  );
}
