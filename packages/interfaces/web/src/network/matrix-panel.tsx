import { useQueryClient } from "@tanstack/react-query";
import type { MatrixCell, MatrixRow, NetworkMatrix } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { ErrorAlert } from "../controls/error-alert.tsx";
import { Panel } from "../controls/panel.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { Signed } from "../moves/fact-tiles.tsx";
import { Age } from "../show/age.tsx";
import { plural } from "../show/units.ts";
import { DataTable } from "../table/data-table.tsx";
import "./matrix-panel.css";

interface MatrixPanelProps {
  readonly matrix: NetworkMatrix;
  /** The hosts in the order of the map. Default: by name. */
  readonly order?: readonly string[];
  /** Unfolds the reason and the fix of each missing network. */
  readonly showsFixes?: boolean;
}

export function MatrixPanel({
  matrix: { hosts, networks },
  order = hosts.toSorted(),
  showsFixes = false,
}: MatrixPanelProps) {
  const test = useAnswer("fabric.test", {}, { enabled: false });
  const queries = useQueryClient();
  const testNow = async (): Promise<void> => {
    await test.refetch();
    for (const id of ["fabric.show", "alarms.list"]) await queries.invalidateQueries({ queryKey: [id] });
  };
  const [oldest] = networks.flatMap(({ cells }) => cells.flatMap(({ testedAt }) => testedAt ?? [])).toSorted();
  // In a large cluster, hosts with the same results share a column.
  const keyOf = (at: number): string =>
    hosts.length <= limits.hostsWithVms ? String(at) : networks.map(({ cells }) => stateOf(cells[at])).join();
  const places = new Map<string, number>(hosts.map((host, at) => [host, at]));
  const sorted = [...new Set([...order, ...hosts])].flatMap((host) => places.get(host) ?? []);
  const columns = [...Map.groupBy(sorted, keyOf).values()].map(([at = 0, ...others]) => ({
    title: `${hosts[at]}${others.length === 0 ? "" : ` and ${plural(others.length, "other")}`}`,
    cell: ({ cells }: MatrixRow) => <Cell cell={cells[at]} isOpen={showsFixes} />,
  }));
  if (hosts.length === 0) return null;
  return (
    <Panel
      title="Which network reaches which host"
      beside={
        <>
          {oldest !== undefined && (
            <>
              Oldest packet test: <Age at={oldest} />.{" "}
            </>
          )}
          <ActButton needs="viewer" variant="link" isPending={test.isFetching} onAct={() => void testNow()}>
            Test now
          </ActButton>
        </>
      }
    >
      <ErrorAlert error={test.error} />
      <DataTable
        caption="Networks by host"
        columns={[{ title: "Network", cell: ({ label }) => label }, ...columns]}
        rows={networks}
        keyOf={({ id }) => id}
      />
    </Panel>
  );
}

/** A network that no VM needs on a host is no fault there. */
const stateOf = (cell: MatrixCell | undefined) =>
  cell?.isOtherCluster === true || (cell?.state === "missing" && cell.vms.length === 0)
    ? "not needed"
    : (cell?.state ?? "unknown");

function Cell({ cell, isOpen }: { readonly cell: MatrixCell | undefined; readonly isOpen: boolean }) {
  const state = stateOf(cell);
  if (state === "ok")
    return (
      <span title={cell?.message}>
        <Signed severity="pass" />
      </span>
    );
  return (
    <details className="tl-cell" open={isOpen && state === "missing"}>
      <summary>
        {state === "not needed" ? state : <Signed severity={state === "missing" ? "block" : "unknown"}>{state}</Signed>}
      </summary>
      {cell?.message}
      {cell?.fix !== undefined && `. Fix: ${cell.fix}`}
    </details>
  );
}
