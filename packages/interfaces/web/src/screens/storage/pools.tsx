import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { disksOf, poolColumns, poolNames } from "../../disks/pool-columns.tsx";
import { limits } from "../../limits.ts";
import { ReadAt } from "../../show/age.tsx";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { Balance } from "./balance.tsx";
import { DrainDialog } from "./drain-dialog.tsx";
import { SilentHosts } from "./silent-hosts.tsx";

export function Pools() {
  const pools = useAnswer("storage.pools", {}, { everyMs: limits.slowRefreshMs });
  const address = useAddress();
  const drained = address.get("drain");
  return (
    <AnswerView answer={pools} name="storage pools">
      {({ items, silent, readAt }) => {
        const pool = items.find(({ id }) => id === drained);
        const nameOf = poolNames(items);
        return (
          <>
            <SilentHosts silent={silent} />
            {items.length === 0 ? (
              <StateView
                kind="empty"
                title="No storage pools"
                what="Trunkline uses the storage pools of libvirt. Define one on a host:"
                command="virsh pool-define-as images dir --target /var/lib/libvirt/images"
              />
            ) : (
              <DataTable
                caption="Storage pools"
                exportAs="storage-pools"
                columns={poolColumns(items)}
                nameOf={({ id }) => nameOf(id)}
                rows={items}
                keyOf={({ id }) => id}
                actionsOf={({ id, diskCount }) => [
                  { label: "Show disks", address: disksOf(id) },
                  ...(diskCount === 0
                    ? []
                    : [
                        {
                          label: "Move all disks …",
                          needs: "operator" as const,
                          act: () => address.set({ drain: id }),
                        },
                      ]),
                ]}
              />
            )}
            <ReadAt at={readAt} />
            {items.length > 0 && <Balance nameOf={nameOf} />}
            {pool !== undefined && (
              <DrainDialog {...{ pool, nameOf }} close={() => address.set({ drain: undefined })} />
            )}
          </>
        );
      }}
    </AnswerView>
  );
}
