import { useSearchParams } from "react-router";
import { ActButton } from "../../controls/act-button.tsx";
import { Stack } from "../../controls/columns.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { NewRule } from "./new-rule.tsx";
import { RuleTable } from "./rule-table.tsx";

export function Page() {
  const address = useAddress();
  const [search] = useSearchParams();
  const isAdding = address.get("add") !== undefined;
  const rules = useAnswer("rules.list", {}, { everyMs: limits.chartRefreshMs }).data?.items;
  const edited = rules?.find(({ rule }) => rule.name === address.get("edit"))?.rule;
  return (
    <>
      <ScreenHead title="Rules" beside="VM placement">
        {!isAdding && (
          <ActButton needs="operator" onAct={() => address.set({ add: "yes", edit: undefined })}>
            Add rule
          </ActButton>
        )}
      </ScreenHead>
      <Stack>
        {isAdding && (
          <NewRule vms={search.getAll("vm")} onClose={() => address.set({ add: undefined, vm: undefined })} />
        )}
        {edited !== undefined && (
          <NewRule key={edited.name} vms={[]} edited={edited} onClose={() => address.set({ edit: undefined })} />
        )}
        <RuleTable />
      </Stack>
    </>
  );
}
