import { useState } from "react";
import { managerProductNames } from "@trunkline/model";
import type { ManagerStatus, ManagerTest } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { Stack } from "../../controls/columns.tsx";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { Facts } from "../../controls/facts.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { Age } from "../../show/age.tsx";
import { plural, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { AddManager } from "./add-manager.tsx";
import { NodeLogins } from "./node-logins.tsx";

export function Page() {
  const managers = useAnswer("managers.list", {});
  const address = useAddress();
  const [added, setAdded] = useState<ManagerTest>();
  const close = (): void => address.set({ add: undefined });
  return (
    <>
      <ScreenHead title="Managers" beside="clusters of Proxmox VE and vSphere">
        <ActButton needs="admin" variant="secondary" onAct={() => address.set({ add: "yes" })}>
          Add manager
        </ActButton>
      </ScreenHead>
      {address.get("add") !== undefined && <AddManager onAdded={setAdded} onClose={close} />}
      <AnswerView answer={managers} name="managers">
        {({ items }) =>
          items.length === 0 ? (
            <StateView
              kind="empty"
              title="No managers"
              what="With a read-only login, Trunkline warns which VM would be cut off on which host of Proxmox VE or vSphere:"
              command="trunkline manager add https://pve1:8006 --token-file token"
            />
          ) : (
            <Stack>
              {items.map((manager) => (
                <ManagerPanel
                  key={manager.name}
                  manager={manager}
                  added={added?.manager.name === manager.name ? added : undefined}
                />
              ))}
            </Stack>
          )
        }
      </AnswerView>
    </>
  );
}

function ManagerPanel({
  manager,
  added,
}: {
  readonly manager: ManagerStatus;
  readonly added: ManagerTest | undefined;
}) {
  const params = { name: manager.name };
  const test = useAnswer("managers.test", { params }, { enabled: false });
  const remove = useAct("managers.remove");
  const notify = useNotices();
  const runTest = async (): Promise<void> => {
    const { error } = await test.refetch();
    notify(
      error === null
        ? { variant: "success", title: `${manager.name} works` }
        : refusalNotice(`The test of ${manager.name} failed`, error),
    );
  };
  return (
    <Panel title={manager.name} beside={<ManagerState manager={manager} />}>
      <Facts rows={[...factsOf(manager), ...testFacts(manager, test.data ?? added)]} />
      <div>
        <ActButton needs="operator" variant="link" isPending={test.isFetching} onAct={() => void runTest()}>
          Test
        </ActButton>
        <ConfirmButton
          needs="admin"
          label="Remove"
          question={`Remove ${manager.name}?`}
          what="Trunkline deletes the login and stops reading the cluster. Its hosts and VMs are unchanged."
          act={async () => await remove.mutateAsync({ params })}
        />
      </div>
    </Panel>
  );
}

function ManagerState({ manager: { state } }: { readonly manager: ManagerStatus }) {
  if (state === "answers") return <StateLabel status="success">Connected</StateLabel>;
  return state === "silent" ? (
    <StateLabel status="warning">Data is old</StateLabel>
  ) : (
    <StateLabel>Connecting</StateLabel>
  );
}

const withFix = (message: string, fix: string | null | undefined): string =>
  typeof fix === "string" ? `${message} (fix: ${fix})` : message;

function factsOf(manager: ManagerStatus) {
  const { product, version, cluster, url, login, allows, hosts, vms, readAt, why, fix, remarks, isBalancing } = manager;
  return [
    ...(why === null ? [] : [["Problem", withFix(why, fix)] as const]),
    ["Product", `${managerProductNames[product]} ${version ?? ""}`],
    ["Cluster", cluster],
    ["Address", url],
    ["Login", login],
    ...(product === "proxmox" ? [["ssh login", <NodeLogins key="ssh" manager={manager} />] as const] : []),
    ["Allowed", allows.includes("migrate") ? "Migrations" : "Read only"],
    [
      "Hosts",
      <ScreenLink key="hosts" to="/hosts">
        {plural(hosts.length, "host")}
      </ScreenLink>,
    ],
    ["VMs", vms === null ? unknown : plural(vms, "VM")],
    ["Own load balancing", isBalancing === null ? unknown : isBalancing ? "On" : "Off"],
    ["Last reading", <Age key="age" at={readAt} />],
    ...remarks.map((remark, at) => [`Note ${at + 1}`, withFix(remark.message, remark.fix)] as const),
  ] as const;
}

function testFacts({ ssh }: ManagerStatus, test: ManagerTest | undefined): readonly (readonly [string, string])[] {
  if (test === undefined) return [];
  const { cannotMigrate, openUplinks } = test;
  const uplinks = openUplinks.map(({ device, port }) => `${device}/${port}`).join(", ");
  return [
    [
      "Rights for migrations",
      cannotMigrate === null ? "Sufficient" : withFix(cannotMigrate.message, cannotMigrate.fix),
    ],
    [
      "Uplinks without a switch port",
      uplinks === ""
        ? "None"
        : `${uplinks}. ${ssh === undefined ? "Their VLANs cannot be checked." : "Only packets can test their VLANs."}`,
    ],
  ];
}
