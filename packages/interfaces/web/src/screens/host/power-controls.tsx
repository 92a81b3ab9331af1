import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import type { CheckResult, HostName, HostPowerControls, PowerMethod, TrunklineError } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { CheckList } from "../../controls/check-list.tsx";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { Facts } from "../../controls/facts.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useService } from "../../data/service.ts";
import { useAct } from "../../data/use-act.ts";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { AddPowerControl } from "./add-power-control.tsx";

const methodNames: Readonly<Record<PowerMethod, string>> = {
  ipmi: "IPMI",
  redfish: "Redfish",
  "wake-on-lan": "Wake-on-LAN",
  suspend: "Suspend",
  command: "Command",
};

/** @param found address of the management controller that the host reports. */
export function PowerControls({ host, found }: { readonly host: HostName; readonly found: string | undefined }) {
  const all = useAnswer("power-controls.list", {}, { everyMs: limits.slowRefreshMs });
  return (
    <Panel title="Power control" beside={<ScreenLink to="/power">Standby and wake-up</ScreenLink>}>
      <AnswerView answer={all} name="power controls">
        {({ items }) => {
          const own = items.find((item) => item.host === host);
          return own !== undefined && <Controls key={host} own={own} found={found} />;
        }}
      </AnswerView>
    </Panel>
  );
}

function Controls({ own, found }: { readonly own: HostPowerControls; readonly found: string | undefined }) {
  const { host, isDeclared, controls } = own;
  const address = useAddress();
  const { call } = useService();
  const [checks, setChecks] = useState<readonly CheckResult[]>();
  const test = useMutation<void, TrunklineError>({
    onMutate: () => setChecks(undefined),
    mutationFn: async () => setChecks((await call("power-controls.test", { params: { name: host } })).checks),
  });
  const remove = useAct("power-controls.remove");
  const close = (): void => address.set({ power: undefined });
  const removal = (method: PowerMethod) => (
    <ConfirmButton
      needs="admin"
      label="Remove"
      question={`Remove ${methodNames[method]} from ${host}?`}
      what="Trunkline deletes the login. Without a power control, the host cannot enter standby, and failover cannot turn it off."
      act={async () => {
        setChecks(undefined);
        await remove.mutateAsync({ params: { name: host, method } });
      }}
    />
  );
  return (
    <>
      {controls.length === 0 ? (
        <p>None. The host cannot enter standby, and failover cannot turn it off.</p>
      ) : (
        <Facts
          rows={controls.map(({ method, address: place }) => [
            methodNames[method],
            <>
              {place ?? "Configured"} {!isDeclared && removal(method)}
            </>,
          ])}
        />
      )}
      {isDeclared && <p className="tl-subtle">The inventory file sets the power controls of this host.</p>}
      {checks !== undefined && <CheckList checks={checks} />}
      <ErrorAlert error={test.error} />
      <div className="tl-host__buttons">
        {controls.length > 0 && (
          <ActButton needs="operator" variant="secondary" isPending={test.isPending} onAct={() => test.mutate()}>
            Test
          </ActButton>
        )}
        {!isDeclared && (
          <ActButton needs="admin" variant="secondary" onAct={() => address.set({ power: "add" })}>
            Add power control
          </ActButton>
        )}
      </div>
      {address.get("power") === "add" && (
        <AddPowerControl
          {...{ host, found }}
          onClose={close}
          onAdded={(result) => {
            test.reset();
            setChecks(result);
            close();
          }}
        />
      )}
    </>
  );
}
