import type { HostProtection } from "@trunkline/model";
import { Panel } from "../../controls/panel.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { DataTable } from "../../table/data-table.tsx";

const proofs = { power: "Power control", lease: "Lease", person: "Confirmation by a user" } as const;

/** Shows for each host what proves that it is off, how long that takes, and what is missing. */
export function ProofPanel({ protection }: { readonly protection: readonly HostProtection[] }) {
  if (protection.length === 0) return null;
  return (
    <Panel title="Proof that a host is off" beside="VMs restart only after this proof">
      <DataTable
        caption="Protection of hosts"
        rows={protection}
        keyOf={({ host }) => host}
        columns={[
          { title: "Host", cell: ({ host }) => host },
          {
            title: "Proof",
            cell: ({ by, leaseProblem }) => (
              <StateLabel status={leaseProblem !== undefined ? "warning" : by === "person" ? "info" : "success"}>
                {proofs[by]}
              </StateLabel>
            ),
          },
          { title: "Within", isNumber: true, cell: ({ withinS }) => (withinS === null ? "–" : `${withinS} s`) },
          {
            title: "Notes",
            cell: ({ why, leaseProblem, warnings = [] }) =>
              [...new Set([why, leaseProblem, ...warnings])].map(
                (text) => typeof text === "string" && <div key={text}>{text}</div>,
              ),
          },
        ]}
      />
    </Panel>
  );
}
