import { Button } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { memoryLeftMiB } from "@trunkline/model";
import type { HostObservation, MovePreview } from "@trunkline/model";
import { useSearch } from "../data/use-address.ts";
import { useAnswer } from "../data/use-answer.ts";
import { usePreview } from "../data/use-preview.ts";
import { byFreeMemory } from "../hosts/by-free-memory.ts";
import { limits } from "../limits.ts";
import { gibibytes, unknown } from "../show/units.ts";
import { AnswerView } from "../states/answer-view.tsx";
import { DataTable } from "../table/data-table.tsx";
import type { Column } from "../table/data-table.tsx";
import type { Options } from "./options.ts";
import { obstacleOf, verdictOf } from "./verdict.ts";
import { Signed } from "./fact-tiles.tsx";

export interface TargetTableProps {
  readonly vm: string;
  readonly source: string | undefined;
  readonly options: Options;
  /** Keeps the present figures, for example while the migration is being requested. */
  readonly isFrozen?: boolean;
  /** Selected target. This host is checked even if it is not among the first `limits.checkedTargets` hosts. */
  readonly chosen?: string | null;
  readonly host: (host: HostObservation) => ReactNode;
}

export function TargetTable({ vm, source, options, isFrozen, chosen = null, host }: TargetTableProps) {
  const [search, changeSearch] = useSearch();
  const hosts = useAnswer("hosts.list", {});
  const isAll = search.get("hosts") === "all";
  return (
    <AnswerView answer={hosts} name="hosts">
      {({ items }) => {
        const cluster = items.find(({ name }) => name === source)?.manager?.name;
        const others = items
          .filter(({ name, manager }) => name !== source && manager?.name === cluster)
          .toSorted(byFreeMemory);
        const asked = isAll ? others : others.filter(({ name }, at) => at < limits.checkedTargets || name === chosen);
        return (
          <>
            <DataTable
              caption="Targets"
              columns={[{ title: "Host", cell: host }, ...columnsOf({ vm, options, isFrozen })]}
              rows={asked}
              keyOf={({ name }) => name}
            />
            {asked.length < others.length && (
              <Button variant="link" isInline onClick={() => changeSearch({ hosts: "all" })}>
                Check all {others.length} hosts
              </Button>
            )}
          </>
        );
      }}
    </AnswerView>
  );
}

type Asked = Pick<TargetTableProps, "vm" | "options" | "isFrozen">;

function columnsOf(asked: Asked): readonly Column<HostObservation>[] {
  const cell = (show: (report: MovePreview) => ReactNode) => (host: HostObservation) => (
    <FromPreview {...{ ...asked, host, show }} />
  );
  return [
    { title: "Result", cell: cell((report) => <Verdict report={report} />) },
    { title: "Free for VMs", isNumber: true, cell: (host) => gibibytes(memoryLeftMiB(host)) },
  ];
}

interface AskedHost extends Asked {
  readonly host: HostObservation;
}

/** Preview of a migration to this host. The cells of a row share one request. */
export const usePreviewTo = ({ vm, options, host, isFrozen = false }: AskedHost) =>
  usePreview("moves.create", { vm, target: host.name, ...options }, { enabled: !isFrozen });

function Verdict({ report }: { readonly report: MovePreview }) {
  const { severity, text } = verdictOf(report);
  return (
    <span title={obstacleOf(report)}>
      <Signed severity={severity}>{text}</Signed>
    </span>
  );
}

function FromPreview({ show, ...asked }: AskedHost & { readonly show: (report: MovePreview) => ReactNode }) {
  const { data, error } = usePreviewTo(asked);
  if (data !== undefined) return <span>{show(data)}</span>;
  return <span title={error?.message}>{error === null ? "…" : unknown}</span>;
}
