/** Form for a new or changed rule. Its preview shows the migrations that the rule would cause, and conflicts with other rules. */
import { commandLine, ruleMembers } from "@trunkline/model";
import { Button, Form, FormGroup, FormSelect, FormSelectOption, Alert } from "@patternfly/react-core";
import { useState } from "react";
import type { HostName, Rule, RuleKind, RuleLevel, RulePreview } from "@trunkline/model";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { NameField, isPlainName } from "../../controls/name-field.tsx";
import { HostPicker, VmPicker } from "../../controls/name-picker.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAct } from "../../data/use-act.ts";
import { curlOf } from "../../show/curl.ts";
import { ruleStateTexts } from "../../show/rule-state-text.ts";
import { plural } from "../../show/units.ts";

const kinds: readonly { readonly kind: RuleKind; readonly label: string }[] = [
  { kind: "apart", label: "Separate VMs (anti-affinity)" },
  { kind: "together", label: "Keep VMs together (affinity)" },
  { kind: "on", label: "Run only on these hosts (host affinity)" },
  { kind: "off", label: "Never run on these hosts (host anti-affinity)" },
  { kind: "stay", label: "No balancing" },
  { kind: "manual", label: "Manual balancing (recommendations only)" },
  { kind: "partial", label: "Partial balancing (for rules only)" },
  { kind: "full", label: "Full balancing (automatic)" },
];

const fieldTexts: Partial<Readonly<Record<RuleKind, string>>> = { together: "affinity", apart: "anti-affinity" };

export interface NewRuleProps {
  readonly vms: readonly string[];
  readonly edited?: Rule;
  readonly onClose: () => void;
}

export function NewRule({ vms: picked, edited, onClose }: NewRuleProps) {
  const [name, setName] = useState(edited?.name ?? "");
  const [kind, setKind] = useState<RuleKind>(edited?.kind ?? "apart");
  const [level, setLevel] = useState<RuleLevel>(edited?.level ?? "must");
  const [vms, setVms] = useState<readonly string[]>(edited === undefined ? picked : ruleMembers(edited));
  const [hosts, setHosts] = useState<readonly HostName[]>(edited?.hosts ?? []);
  const preview = useAct("rules.add");
  const add = useAct("rules.add");
  const takesHosts = kind === "on" || kind === "off";
  // A VM of the rule may have another name by now.
  const idOf = (vm: string): string => edited?.vms.find((one) => one.name === vm)?.id ?? vm;
  const body = {
    name,
    kind,
    level,
    vms: vms.map(idOf),
    hosts: takesHosts ? [...hosts] : [],
    ...(edited === undefined ? {} : { replace: true, per: kind === "apart" ? edited.per : undefined }),
  };
  const isPreviewCurrent = JSON.stringify(preview.variables?.body) === JSON.stringify({ ...body, dryRun: true });
  const error = add.error ?? (isPreviewCurrent ? preview.error : null);
  const missing = [
    ...(isPlainName(name) ? [] : ["a valid name"]),
    ...(body.vms.length > 0 ? [] : ["VMs"]),
    ...(!takesHosts || body.hosts.length > 0 ? [] : ["hosts"]),
  ].join(" and ");
  const [isTried, setTried] = useState(false);
  /** The buttons stay enabled, because leaving the VM field with a click on them completes its last name. */
  const ifComplete = (act: () => void) => (): void => {
    setTried(true);
    if (missing === "") act();
  };
  const options = {
    "--host": body.hosts,
    "--should": level === "should",
    "--domains": body.per !== undefined,
    "--replace": edited !== undefined,
  };
  const command = commandLine`trunkline rule add ${fieldTexts[kind] ?? kind} ${name || "NAME"} ${vms} ${options}`;
  return (
    <Panel title={edited === undefined ? "New rule" : `Edit rule ${name}`}>
      <Form
        isHorizontal
        onSubmit={(event) => {
          event.preventDefault();
          ifComplete(() => preview.mutate({ body: { ...body, dryRun: true } }))();
        }}
      >
        {edited === undefined && <NameField id="rule-name" label="Name" name={name} change={setName} />}
        <FormGroup label="Type" fieldId="rule-kind">
          <FormSelect
            id="rule-kind"
            value={kind}
            onChange={(_, value) => setKind(kinds.find((each) => each.kind === value)?.kind ?? "apart")}
          >
            {kinds.map((each) => (
              <FormSelectOption key={each.kind} value={each.kind} label={each.label} />
            ))}
          </FormSelect>
        </FormGroup>
        <FormGroup label="Enforcement" fieldId="rule-level">
          <FormSelect
            id="rule-level"
            value={level}
            onChange={(_, value) => setLevel(value === "should" ? "should" : "must")}
          >
            <FormSelectOption value="must" label="Required" />
            <FormSelectOption value="should" label="Preferred (may be violated for capacity or maintenance)" />
          </FormSelect>
        </FormGroup>
        <FormGroup label="VMs" fieldId="rule-vms">
          <VmPicker id="rule-vms" chosen={vms} change={setVms} />
        </FormGroup>
        {takesHosts && (
          <FormGroup label="Hosts" fieldId="rule-hosts">
            <HostPicker id="rule-hosts" chosen={hosts} change={setHosts} />
          </FormGroup>
        )}
        {isTried && missing !== "" && <p role="alert">Enter {missing}.</p>}
        <ErrorAlert error={error} />
        {isPreviewCurrent && preview.data !== undefined && "plan" in preview.data && (
          <RuleOutcome preview={preview.data} />
        )}
        <div className="tl-filters">
          <Button type="submit" variant="secondary" isLoading={preview.isPending}>
            Preview
          </Button>
          <Button isLoading={add.isPending} onClick={ifComplete(() => add.mutate({ body }, { onSuccess: onClose }))}>
            Save rule
          </Button>
          <Button variant="link" onClick={onClose}>
            Cancel
          </Button>
        </div>
        <CodeLine text={command} curl={curlOf("rules.add", { body })} />
      </Form>
    </Panel>
  );
}

function RuleOutcome({ preview: { status, others, plan, caused } }: { readonly preview: RulePreview }) {
  const moves = plan.moves.filter(({ vm }) => caused === undefined || caused.includes(vm));
  const isFine = status.state === "kept" || moves.length > 0;
  return (
    <Alert
      component="p"
      isInline
      variant={isFine ? "info" : "warning"}
      title={
        moves.length === 0
          ? `No migrations. State of the rule: ${ruleStateTexts[status.state]}`
          : `${plural(moves.length, "migration")} required`
      }
    >
      <ul>
        {moves.map(({ vm, name, source, target }) => (
          <li key={`${vm} ${target}`}>
            {name} from {source} to {target}
          </li>
        ))}
        {status.conflictsWith.length > 0 && <li>Conflicts with {status.conflictsWith.join(", ")}.</li>}
        {status.why.map((why) => (
          <li key={why}>{why}</li>
        ))}
        {others.map(({ rule, state }) => (
          <li key={rule.name}>
            State of rule {rule.name}: {ruleStateTexts[state]}
          </li>
        ))}
      </ul>
    </Alert>
  );
}
