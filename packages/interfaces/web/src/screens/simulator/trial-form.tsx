/** Form for a comparison. All values are stored in the address, so that a link reproduces the comparison. */
import { Form, FormGroup, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { faultLevels } from "@trunkline/api";
import type { AnswerOf, FaultLevel } from "@trunkline/api";
import { Panel } from "../../controls/panel.tsx";
import { seedCounts, valueIn, withValue } from "./run-spec.ts";
import type { Spec } from "./run-spec.ts";

const fields = [
  {
    name: "threshold",
    label: "Migration threshold",
    options: [
      ["1", "1 (rules only)"],
      ["2", "2"],
      ["3", "3 (default)"],
      ["4", "4"],
      ["5", "5 (aggressive)"],
    ],
  },
  {
    name: "automation",
    label: "Balancing",
    options: [
      ["full", "Full"],
      ["partial", "Partial (rules only)"],
      ["manual", "Manual"],
    ],
  },
  {
    name: "power",
    label: "Standby",
    options: [
      ["off", "Off"],
      ["manual", "Manual"],
      ["automatic", "Automatic"],
    ],
  },
] as const;

interface PolicyFieldsProps {
  readonly title: "A" | "B";
  readonly policy: string;
  readonly change: (policy: string) => void;
}

function PolicyFields({ title, policy, change }: PolicyFieldsProps) {
  return (
    <fieldset className="tl-trial__policy">
      <legend>Policy {title}</legend>
      {fields.map(({ name, label, options }) => {
        const id = `policy-${title}-${name}`;
        const value = valueIn(policy, name) ?? "";
        return (
          <FormGroup key={name} label={label} fieldId={id}>
            <FormSelect id={id} value={value} onChange={(_, chosen) => change(withValue(policy, name, chosen))}>
              {value === "" && <FormSelectOption value="" label="Scenario default" />}
              {options.map(([option, text]) => (
                <FormSelectOption key={option} value={option} label={text} />
              ))}
            </FormSelect>
          </FormGroup>
        );
      })}
    </fieldset>
  );
}

const faultTexts: Readonly<Record<FaultLevel, string>> = {
  none: "None",
  some: "Some (1 or 2)",
  many: "Many (3 to 5)",
};

export interface TrialFormProps {
  readonly scenarios: AnswerOf<"scenarios.list">["items"];
  readonly spec: Spec;
  readonly change: (values: Readonly<Record<string, string>>) => void;
  readonly run: () => void;
  readonly children: ReactNode;
}

export function TrialForm({ scenarios, spec, change, run, children }: TrialFormProps) {
  return (
    <Panel title="Comparison">
      <Form
        onSubmit={(event) => {
          event.preventDefault();
          run();
        }}
      >
        <div className="tl-trial__fields">
          <fieldset className="tl-trial__policy">
            <legend>Cluster</legend>
            <FormGroup label="Scenario" fieldId="scenario">
              <FormSelect id="scenario" value={spec.scenario} onChange={(_, scenario) => change({ scenario })}>
                {scenarios.map(({ name }) => (
                  <FormSelectOption key={name} value={name} label={name.replaceAll("-", " ")} />
                ))}
              </FormSelect>
            </FormGroup>
            <p className="tl-subtle">{scenarios.find(({ name }) => name === spec.scenario)?.about}</p>
          </fieldset>
          <fieldset className="tl-trial__policy">
            <legend>Runs</legend>
            <FormGroup label="Host failures" fieldId="faults">
              <FormSelect id="faults" value={spec.faults} onChange={(_, faults) => change({ faults })}>
                {faultLevels.map((level) => (
                  <FormSelectOption key={level} value={level} label={faultTexts[level]} />
                ))}
              </FormSelect>
            </FormGroup>
            <FormGroup label="First seed" fieldId="seed">
              <TextInput
                id="seed"
                type="number"
                min={0}
                max={999_999_999}
                value={spec.seed}
                onChange={(_, seed) => change({ seed })}
              />
            </FormGroup>
            <FormGroup label="Runs per policy" fieldId="seeds">
              <FormSelect id="seeds" value={String(spec.seeds)} onChange={(_, seeds) => change({ seeds })}>
                {seedCounts.map((count) => (
                  <FormSelectOption key={count} value={String(count)} label={String(count)} />
                ))}
              </FormSelect>
            </FormGroup>
          </fieldset>
          <PolicyFields title="A" policy={spec.a} change={(a) => change({ a })} />
          <PolicyFields title="B" policy={spec.b} change={(b) => change({ b })} />
        </div>
        <div className="tl-trial__end">{children}</div>
      </Form>
    </Panel>
  );
}
