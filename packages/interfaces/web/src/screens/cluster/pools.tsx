import { Checkbox } from "@patternfly/react-core";
import type { PoolStatus, PoolUse, ResourceClaim } from "@trunkline/model";
import { settingIn, useSettings, useWhyFixed } from "../../cluster/use-setting.ts";
import { Brief } from "../../controls/brief.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { ActButton } from "../../controls/act-button.tsx";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { cpuControlText, threads } from "../../show/cpu-control-text.ts";
import { gibibytes, plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { PoolDialog } from "./pool-dialog.tsx";
import { poolTree } from "./pool-tree.ts";

export function Pools() {
  const pools = useAnswer("pools.list", {}, { everyMs: limits.chartRefreshMs });
  const address = useAddress();
  const open = (name: string | undefined): void => address.set({ pool: name });
  const opened = address.get("pool");
  return (
    <Panel
      title="Resource pools"
      beside={
        <ActButton needs="operator" variant="link" onAct={() => open(newPool)}>
          Add resource pool
        </ActButton>
      }
    >
      <AnswerView answer={pools} name="resource pools">
        {({ items }) => (
          <>
            {items.length === 0 ? (
              <StateView
                kind="empty"
                title="No resource pools"
                what="All VMs share the cluster equally. A pool gives a group of VMs more or less weight, or limits its CPU."
              />
            ) : (
              <PoolTable pools={items} edit={open} />
            )}
            <Enforcement />
            {opened !== undefined && (
              <PoolDialog
                key={opened}
                pool={items.find(({ pool }) => pool.name === opened)?.pool}
                others={items.map(({ pool }) => pool.name).filter((name) => name !== opened)}
                close={() => open(undefined)}
              />
            )}
          </>
        )}
      </AnswerView>
    </Panel>
  );
}

/** Not a valid name of a pool, so no pool can have it. */
const newPool = "+";

interface PoolTableProps {
  readonly pools: readonly PoolStatus[];
  readonly edit: (name: string) => void;
}

function PoolTable({ pools, edit }: PoolTableProps) {
  return (
    <DataTable
      caption="Resource pools"
      exportAs="resource-pools"
      rows={poolTree(pools)}
      keyOf={({ status }) => status.pool.name}
      columns={[
        {
          title: "Pool",
          cell: ({ status: { pool }, depth }) => (
            <span className="tl-pool" style={{ paddingInlineStart: `${depth * 1.25}rem` }}>
              {pool.name}
            </span>
          ),
        },
        {
          title: "VMs",
          cell: ({ status: { pool } }) => (
            <span title={pool.vms.map(({ name }) => name).join(", ")}>{plural(pool.vms.length, "VM")}</span>
          ),
        },
        { title: "CPU", cell: ({ status: { pool, cpu } }) => <Share claim={pool.cpu} use={cpu} amount={threads} /> },
        {
          title: "Memory (not enforced)",
          cell: ({ status: { pool, memory } }) => <Share claim={pool.memory} use={memory} amount={gibibytes} />,
        },
        { title: "CPU on the hosts", cell: ({ status }) => <OnHosts controls={status.cpuControls} /> },
        { title: "Actions", cell: ({ status: { pool } }) => <Actions name={pool.name} edit={edit} /> },
      ]}
    />
  );
}

/** Whether the hosts have accepted the CPU shares and limits of the pool's running VMs. */
function OnHosts({ controls }: { readonly controls: PoolStatus["cpuControls"] }) {
  if (controls === undefined) return "Placement only";
  if (controls.length === 0) return "No VM runs";
  const count = (wanted: string): number => controls.filter(({ state }) => state === wanted).length;
  const part = (some: number): string => `${some} of ${plural(controls.length, "VM")}`;
  return (
    <div>
      {count("failed") > 0 ? (
        <StateLabel status="danger">Not applied to {part(count("failed"))}</StateLabel>
      ) : count("pending") > 0 ? (
        <StateLabel>Pending for {part(count("pending"))}</StateLabel>
      ) : (
        <StateLabel status="success">Applied</StateLabel>
      )}
      <Brief short="Details">
        {controls.map((control) => (
          <div key={control.id}>
            {control.name}: {cpuControlText(control)}
          </div>
        ))}
      </Brief>
    </div>
  );
}

const enforcePath = "pools.enforceCpu";

function Enforcement() {
  const setting = settingIn(useSettings().data?.items, enforcePath);
  const why = useWhyFixed()(setting);
  const change = useAct("service.set");
  const notify = useNotices();
  if (setting === undefined) return null;
  return (
    <Checkbox
      id="pools-enforce"
      className="tl-pool-enforce"
      label={`Apply CPU shares and limits on the hosts${why === undefined ? "" : ` (${why.toLowerCase()})`}`}
      description="Slows down VMs that exceed a limit. CPU reservations affect only where Trunkline places VMs. Memory values are not enforced."
      isChecked={change.isPending ? change.variables.body.value === true : setting.value === true}
      isDisabled={why !== undefined}
      onChange={(_, value) =>
        change.mutate(
          { body: { path: enforcePath, value } },
          { onError: (error) => notify(refusalNotice("Could not change the setting", error)) },
        )
      }
    />
  );
}

interface ShareProps {
  readonly claim: ResourceClaim;
  readonly use: PoolUse;
  readonly amount: (value: number) => string;
}

function Share({ claim: { shares, reservation, limit }, use: { demand }, amount }: ShareProps) {
  const level = `${shares} shares`;
  return (
    <>
      {level.charAt(0).toUpperCase() + level.slice(1)},{" "}
      {reservation === 0 ? "no reservation" : `${amount(reservation)} reserved`},{" "}
      {limit === null ? "no limit" : `limit ${amount(limit)}`}
      <div className="tl-subtle">Demand {amount(demand)}</div>
    </>
  );
}

function Actions({ name, edit }: { readonly name: string; readonly edit: (name: string) => void }) {
  const remove = useAct("pools.remove");
  return (
    <>
      <ActButton needs="operator" variant="link" onAct={() => edit(name)}>
        Edit
      </ActButton>
      <ConfirmButton
        needs="operator"
        label="Remove"
        question={`Remove resource pool ${name}?`}
        what="Its VMs keep running, without reservations and limits."
        act={async () => await remove.mutateAsync({ params: { name } })}
      />
    </>
  );
}
