import { Button } from "@patternfly/react-core";
import { useState } from "react";
import type { InputOf } from "@trunkline/api";
import { useAnswer } from "../../data/use-answer.ts";
import { useService } from "../../data/service.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { plural } from "../../show/units.ts";
import { selectVms } from "../../vms/selection.ts";
import type { SelectedVms } from "../../vms/selection.ts";

export type VmFilters = NonNullable<InputOf<"vms.names">["query"]>;

export interface SelectionBarProps {
  readonly selected: SelectedVms;
  readonly filters: VmFilters;
  readonly isFiltered: boolean;
  readonly total: number;
}

/** Shows how many VMs are selected, including those that the filters hide, and selects all matching VMs. */
export function SelectionBar({ selected, filters, isFiltered, total }: SelectionBarProps) {
  const client = useService();
  const notify = useNotices();
  const [isPending, setPending] = useState(false);
  const matching = useAnswer(
    "vms.names",
    { query: filters },
    { everyMs: limits.slowRefreshMs, enabled: isFiltered && selected.size > 0 },
  );
  // The line is always there, so that the rows do not move when the first one is selected.
  if (selected.size === 0)
    return <div className="tl-selection tl-subtle">Select VMs to migrate them or to change their power state.</div>;
  const isKnown = isFiltered && matching.data !== undefined && !matching.isPlaceholderData;
  const shown = new Set<string>(matching.data?.items.map(({ id }) => id));
  const hidden = isKnown ? [...selected.keys()].filter((id) => !shown.has(id)).length : 0;
  const selectAll = async (): Promise<void> => {
    setPending(true);
    try {
      const { items } = await client.call("vms.names", { query: filters });
      selectVms(new Map(items.map((vm) => [vm.id, vm])));
    } catch (error) {
      notify(refusalNotice("Could not select the VMs", error as Parameters<typeof refusalNotice>[1]));
    }
    setPending(false);
  };
  return (
    <div className="tl-selection">
      <span role="status">
        {plural(selected.size, "VM")} selected{hidden > 0 && `, ${hidden} hidden by the filter`}
      </span>
      {selected.size - hidden < total && (
        <Button variant="link" isInline size="sm" isLoading={isPending} onClick={() => void selectAll()}>
          Select all {total.toLocaleString("en-GB")}
        </Button>
      )}
      <Button variant="link" isInline size="sm" onClick={() => selectVms(new Map())}>
        Clear selection
      </Button>
    </div>
  );
}
