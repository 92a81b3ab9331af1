import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Panel } from "../../controls/panel.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";

export function AlarmTest() {
  const test = useAct("alarms.test");
  const notify = useNotices();
  const send = (): void =>
    test.mutate({}, { onError: (error) => notify(refusalNotice("Could not send the test alarm", error)) });
  return (
    <Panel title="Test of notifications" beside="by mail and webhook" isWide>
      <div className="tl-alarm-test">
        {test.data?.items.length === 0 && (
          <p role="status">No recipients configured. Alarms appear on the Overview only.</p>
        )}
        <ul>
          {test.data?.items.map(({ name, problem }) => (
            <li key={name}>
              <StateLabel status={problem === null ? "success" : "danger"}>{name}</StateLabel>{" "}
              {problem ?? "Test alarm accepted"}
            </li>
          ))}
        </ul>
        <ActButton needs="admin" variant="secondary" isPending={test.isPending} onAct={send}>
          Send test alarm
        </ActButton>
        <CodeLine text="trunkline alarm test" />
      </div>
    </Panel>
  );
}
