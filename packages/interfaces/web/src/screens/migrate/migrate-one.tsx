/** Migrates one VM. Target, checks, prediction and effects on the network come from a dry run. */
import "./migrate.css";
import { Alert, Button, Checkbox, Radio } from "@patternfly/react-core";
import { useEffect, useRef } from "react";
import type { FormEvent, KeyboardEvent } from "react";
import { useNavigate } from "react-router";
import { commandLine, isBlocked } from "@trunkline/model";
import type { CheckResult, HostObservation, VmEntry } from "@trunkline/model";
import { canBeAccepted } from "@trunkline/migration";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Stack } from "../../controls/columns.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAct } from "../../data/use-act.ts";
import { useSearch } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { usePreview, usePreviewRefresh } from "../../data/use-preview.ts";
import { obstacleOf, isOutOfReach } from "../../moves/verdict.ts";
import { Age } from "../../show/age.tsx";
import { curlOf } from "../../show/curl.ts";
import { shortCheck } from "../../show/short-text.ts";
import { gibibytes } from "../../show/units.ts";
import { useMay, useCaller } from "../../session/session.ts";
import { useCommand } from "../../commands/commands.tsx";
import { AnswerView } from "../../states/answer-view.tsx";
import { AdvancedOptions } from "./advanced-options.tsx";
import { FixNetwork } from "./fix-network.tsx";
import { commandOptions, optionsOf } from "./move-spec.ts";
import { useClose } from "./use-close.ts";
import type { Options } from "../../moves/options.ts";
import { TargetTable, usePreviewTo } from "../../moves/target-table.tsx";
import { PreviewView } from "./preview-view.tsx";
import { TargetNames, namesOf } from "./target-names.tsx";
import { CurrentTask } from "../../tasks/current-task.tsx";

/** Name and host of the VM are known before the hosts have answered. */
export function MigrateOne({ vm }: { readonly vm: string }) {
  const shown = useAnswer("vms.show", { params: { id: vm } });
  const observed = shown.data?.vm;
  if (observed !== undefined) return <MigrationForm vm={vm} observed={observed} />;
  return (
    <>
      <ScreenHead title="Migrate VM" />
      <AnswerView answer={shown} name="VM">
        {() => null}
      </AnswerView>
    </>
  );
}

interface MigrationFormProps {
  readonly vm: string;
  readonly observed: VmEntry;
}

function MigrationForm({ vm, observed }: MigrationFormProps) {
  const [search, changeSearch] = useSearch();
  const options = optionsOf(search, [observed]);
  const chosen = search.get("target");
  const create = useAct("moves.create");
  // The form keeps its figures from the click until the page of the migration opens.
  const isFrozen = create.isPending || create.isSuccess;
  const automatic = usePreview("moves.create", { vm, ...options }, { enabled: !isFrozen });
  const toChosen = usePreview(
    "moves.create",
    { vm, target: chosen ?? "", ...options },
    { enabled: chosen !== null && !isFrozen },
  );
  const plain = chosen === null ? automatic : toChosen;
  const target = chosen ?? automatic.data?.target;
  const names = namesOf(search, plain.data);
  const hasNames = target !== undefined && Object.keys(names).length > 0;
  const spec = { ...options, ...names };
  const renamed = usePreview("moves.create", { vm, target: target ?? "", ...spec }, { enabled: hasNames && !isFrozen });
  const report = hasNames && plain.data !== undefined ? renamed : plain;
  const { name, host: source } = observed;
  const isOff = observed.power === "shutoff";
  const navigate = useNavigate();
  const close = useClose();
  const isReadOnly = observed.allows?.length === 0;
  const mayAct = useMay("operator") && !isReadOnly;
  const isOnTarget = target !== undefined && target === source;
  const obstacle = report.data === undefined || isOnTarget ? undefined : obstacleOf(report.data);
  const { task, actions } = observed.activity;
  const isPossible = obstacle === undefined && !isOnTarget && actions.migrate === null;
  const isReady = target !== undefined && report.data !== undefined && isPossible && mayAct;
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    // Focus the button only if no other control has the focus. A new page has the focus on its heading.
    const { activeElement, body } = document;
    if (isReady && (activeElement === body || activeElement?.matches("h1") === true)) button.current?.focus();
  }, [isReady]);
  useCommand({ keys: "Escape", label: "Cancel", run: close });

  // Accepted checks, networks and pools apply to one target only.
  const choose = (host: string | null): void =>
    changeSearch({ target: host ?? "", accept: "", network: "", storage: "" });
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isReady || isFrozen) return;
    create.mutate(
      { body: { vm, target, ...spec } },
      {
        onSuccess: (answer) => {
          if ("request" in answer) void navigate(`/moves/${answer.request.id}`);
        },
      },
    );
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // Keys in a dialog arrive here too, although its elements are outside of the form.
    const isInForm = event.target instanceof Node && event.currentTarget.contains(event.target);
    if (event.key !== "Escape" || !isInForm) return;
    event.preventDefault();
    close();
  };
  // If no host can take the VM, the table shows the reason for each host.
  const hasNoTarget = automatic.error?.code === "move.refused";
  if (automatic.data === undefined && automatic.error !== null && !hasNoTarget) {
    return (
      <>
        <ScreenHead title={`Migrate ${name}`} />
        <AnswerView answer={automatic} name="VM">
          {() => null}
        </AnswerView>
      </>
    );
  }
  const command = commandLine`trunkline migrate ${name} --to ${target ?? "HOST"} ${commandOptions(spec)}`;
  const isRisky = options.allowPostCopy === true || options.mode === "postcopy";
  return (
    <form onSubmit={submit} onKeyDown={onKeyDown}>
      <ScreenHead
        title={`Migrate ${name}`}
        beside={`${isOff ? "Powered off" : gibibytes(observed.memoryMiB)} on ${source}`}
      >
        {report.data !== undefined && (
          <span className="tl-subtle">
            Checked <Age at={new Date(report.dataUpdatedAt).toISOString()} />
          </span>
        )}
        <CheckAgain />
      </ScreenHead>
      {!isFrozen && <CurrentTask task={task} />}
      <div inert={isFrozen} data-frozen={isFrozen} className="tl-migrate__form">
        <Stack>
          <TargetChoice
            {...{ vm, source, options, isFrozen, chosen, choose }}
            automatic={hasNoTarget ? "No compatible host" : (automatic.data?.target ?? "Selecting a host …")}
          />
          {plain.data?.networkChoices !== undefined && <TargetNames key={target} plain={plain.data} />}
          {!isReadOnly && <AdvancedOptions isOff={isOff} isManaged={observed.allows !== undefined} />}
          {report.data !== undefined && <AcceptBlocks checks={report.data.checks} />}
        </Stack>
        <Stack>
          {target === undefined ? (
            <p className="tl-subtle">{hasNoTarget ? "Select a host to see its checks." : "Checking the hosts …"}</p>
          ) : (
            <AnswerView answer={report} name="preview">
              {(preview) => (
                <PreviewView report={preview} isOff={isOff}>
                  {isBlocked(preview.checks) && <FixNetwork endpoint={name} target={target} />}
                </PreviewView>
              )}
            </AnswerView>
          )}
        </Stack>
      </div>
      <ErrorAlert error={create.error} />
      {isRisky && (
        <Alert
          component="p"
          isInline
          isPlain
          variant="warning"
          title="If a host fails during post-copy, the VM is lost."
        />
      )}
      <div className="tl-page-end">
        <CodeLine text={command} curl={curlOf("moves.create", { body: { vm, target: target ?? "HOST", ...spec } })} />
        <Button variant="link" onClick={close}>
          Cancel
        </Button>
        {isReadOnly ? (
          <span className="tl-subtle">Read only: start the migration in {observed.manager}.</span>
        ) : (
          <Button ref={button} type="submit" isLoading={isFrozen} isAriaDisabled={!isReady || isFrozen}>
            {target === undefined ? "Migrate" : `Migrate to ${target}`}
          </Button>
        )}
      </div>
    </form>
  );
}

function CheckAgain() {
  const { isRunning, refresh } = usePreviewRefresh("moves.create");
  return (
    <Button variant="link" isInline isAriaDisabled={isRunning} onClick={refresh}>
      Check again
    </Button>
  );
}

/** Lets the user override checks that block a migration. Its record and the audit log contain the user's name. */
function AcceptBlocks({ checks }: { readonly checks: readonly CheckResult[] }) {
  const [search, changeSearch] = useSearch();
  const { actor } = useCaller();
  const accepted = search.getAll("accept");
  const blocking = checks.filter(({ severity, rule }) => severity === "block" && canBeAccepted(rule));
  const rules = [...new Set([...accepted, ...blocking.map(({ rule }) => rule)])];
  if (rules.length === 0) return null;
  const findingOf = (rule: string): string =>
    [...new Set(blocking.filter((check) => check.rule === rule).map(shortCheck))].join("; ");
  const change = (rule: string, isOn: boolean): void =>
    changeSearch((next) => {
      next.delete("accept", rule);
      if (isOn) next.append("accept", rule);
    });
  return (
    <fieldset className="tl-accept">
      <legend>Ignore failed checks</legend>
      {rules.map((rule) => (
        <Checkbox
          key={rule}
          id={`accept-${rule}`}
          label={rule}
          description={
            accepted.includes(rule) ? `Accepted by ${actor}. This is recorded with the migration.` : findingOf(rule)
          }
          isChecked={accepted.includes(rule)}
          onChange={(_, isOn) => change(rule, isOn)}
        />
      ))}
    </fieldset>
  );
}

interface TargetChoiceProps {
  readonly vm: string;
  readonly source: string;
  readonly options: Options;
  readonly isFrozen: boolean;
  readonly automatic: string;
  readonly chosen: string | null;
  readonly choose: (target: string | null) => void;
}

function TargetChoice({ vm, source, options, isFrozen, automatic, chosen, choose }: TargetChoiceProps) {
  return (
    <Panel title="Target">
      <div className="tl-where">
        <Radio
          id="automatic"
          name="target"
          label="Automatic (recommended)"
          description={automatic}
          isChecked={chosen === null}
          onChange={() => choose(null)}
        />
        <TargetTable
          {...{ vm, source, options, isFrozen, chosen }}
          host={(host) => <Choice {...{ vm, options, isFrozen, host, isChosen: host.name === chosen, choose }} />}
        />
      </div>
    </Panel>
  );
}

interface ChoiceProps extends Pick<TargetChoiceProps, "vm" | "options" | "isFrozen"> {
  readonly host: HostObservation;
  readonly isChosen: boolean;
  readonly choose: (target: string) => void;
}

function Choice({ isChosen, choose, ...asked }: ChoiceProps) {
  const { data, error } = usePreviewTo(asked);
  const { name } = asked.host;
  return (
    <Radio
      id={`to-${name}`}
      name="target"
      label={name}
      isChecked={isChosen}
      isDisabled={!isChosen && (error !== null || (data !== undefined && isOutOfReach(data)))}
      onChange={() => choose(name)}
    />
  );
}
