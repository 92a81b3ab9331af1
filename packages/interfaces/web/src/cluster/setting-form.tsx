/** Form for some settings of the cluster. Changed settings are saved together. */
import { FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { messageOf } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { NamePicker, VmPicker } from "../controls/name-picker.tsx";
import { useAct } from "../data/use-act.ts";
import { useNotices } from "../notices/notices.tsx";
import { draftOf, fieldSpecs, shownNumber, valueOf } from "./setting-fields.ts";
import type { Draft, FieldSpec, Setting, SettingValue } from "./setting-fields.ts";
import { useWhyFixed } from "./use-setting.ts";
import "./cluster.css";

type Drafts = Readonly<Record<string, Draft>>;

const specOf = (path: string): FieldSpec => fieldSpecs[path] ?? { label: path };

const yesOrNo: Readonly<Record<string, string>> = { true: "Yes", false: "No" };

interface SettingFormProps {
  readonly settings: readonly Setting[];
  /** For a form with one field: further settings that get its value. */
  readonly linked?: readonly Setting[];
}

export function SettingForm({ settings, linked = [] }: SettingFormProps) {
  const [drafts, setDrafts] = useState<Drafts>({});
  const [problems, setProblems] = useState<Readonly<Record<string, string>>>({});
  const change = useAct("service.set");
  const notify = useNotices();
  const whyFixed = useWhyFixed();
  const changed = settings.filter(({ path }) => drafts[path] !== undefined);
  const write = async (setting: Setting, value: SettingValue): Promise<boolean> => {
    const { path } = setting;
    const without = <T,>(record: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
      Object.fromEntries(Object.entries(record).filter(([key]) => key !== path));
    try {
      for (const one of [setting, ...linked]) await change.mutateAsync({ body: { path: one.path, value } });
      setDrafts(without);
      setProblems(without);
      return true;
    } catch (error) {
      const text = messageOf(error).replace(`${path}: `, "");
      setProblems((before) => ({ ...before, [path]: text }));
      return false;
    }
  };
  // The button is enabled without a change, because leaving a field with a click on it completes the last entry of a list.
  const save = async (): Promise<void> => {
    let isSaved = true;
    for (const setting of changed) {
      const draft = drafts[setting.path] ?? "";
      isSaved = (await write(setting, valueOf(draft, setting, specOf(setting.path)))) && isSaved;
    }
    if (isSaved) notify({ variant: "success", title: "Settings saved" });
  };
  const why = settings.every((setting) => whyFixed(setting) !== undefined) ? whyFixed(settings[0]) : undefined;
  return (
    <form
      className="tl-fields"
      noValidate
      onSubmit={(event) => {
        event.preventDefault();
        void save();
      }}
    >
      {settings.map((setting) => (
        <Field
          key={setting.path}
          setting={setting}
          draft={drafts[setting.path]}
          problem={problems[setting.path]}
          why={whyFixed(setting)}
          edit={(draft) => setDrafts((before) => ({ ...before, [setting.path]: draft }))}
          reset={() => void write(setting, null)}
        />
      ))}
      <div className="tl-fields__end">
        <ActButton needs="admin" variant="secondary" why={why} isPending={change.isPending} onAct={() => void save()}>
          Save
        </ActButton>
        {why !== undefined && <span className="tl-subtle">{why}</span>}
      </div>
    </form>
  );
}

interface FieldProps {
  readonly setting: Setting;
  readonly draft: Draft | undefined;
  readonly problem: string | undefined;
  readonly why: string | undefined;
  readonly edit: (draft: Draft) => void;
  readonly reset: () => void;
}

function Field({ setting, draft, problem, why, edit, reset }: FieldProps) {
  const { path, from } = setting;
  const spec = specOf(path);
  const id = `setting-${path}`;
  const range = rangeText(setting);
  // The message of the service uses the unit of the configuration file.
  const explained = problem !== undefined && range !== undefined ? `Enter a number from ${range}` : problem;
  const help =
    explained ??
    (typeof draft === "string" ? [range ?? [], spec.help ?? []].flat().join(". ") || undefined : spec.help);
  return (
    <div className="tl-fields__field">
      <label htmlFor={id}>{spec.label}</label>
      <span className="tl-fields__input" title={why}>
        <Control
          id={id}
          setting={setting}
          draft={draft ?? draftOf(setting, spec)}
          isDisabled={why !== undefined}
          described={help === undefined ? undefined : `${id}-help`}
          edit={edit}
        />
        {spec.unit}
        {from === "stored" && draft === undefined && why === undefined && (
          <ActButton needs="admin" variant="link" onAct={reset}>
            <span>
              Default<span className="tl-spoken"> of {spec.label}</span>
            </span>
          </ActButton>
        )}
      </span>
      {help !== undefined && (
        <span
          id={`${id}-help`}
          className="tl-fields__help"
          data-problem={problem !== undefined}
          role={problem === undefined ? undefined : "alert"}
        >
          {help}
        </span>
      )}
    </div>
  );
}

function rangeText(setting: Setting): string | undefined {
  const { path, minimum, maximum } = setting;
  if (minimum === undefined || maximum === undefined) return undefined;
  const spec = specOf(path);
  return `${shownNumber(minimum, spec)} to ${shownNumber(maximum, spec)}`;
}

interface ControlProps {
  readonly id: string;
  readonly setting: Setting;
  readonly draft: Draft;
  readonly isDisabled: boolean;
  /** ID of the text that explains the field. */
  readonly described: string | undefined;
  readonly edit: (draft: Draft) => void;
}

function Control({ id, setting: { path, choices, usual }, draft, isDisabled, described, edit }: ControlProps) {
  const spec = specOf(path);
  if (typeof draft !== "string") {
    const props = { id, isDisabled, chosen: draft, change: edit };
    return spec.of === "vms" ? (
      <VmPicker {...props} placeholder="None" />
    ) : (
      <NamePicker {...props} hasSpaces placeholder={path.endsWith(".hours") ? "Always" : "None"} />
    );
  }
  const labels = typeof usual === "boolean" ? yesOrNo : spec.choices;
  const values = typeof usual === "boolean" ? Object.keys(yesOrNo) : choices;
  if (values !== undefined) {
    return (
      <FormSelect
        id={id}
        value={draft}
        isDisabled={isDisabled}
        aria-describedby={described}
        onChange={(_, next) => edit(next)}
      >
        {values.map((choice) => (
          <FormSelectOption key={choice} value={choice} label={labels?.[String(choice)] ?? String(choice)} />
        ))}
      </FormSelect>
    );
  }
  const isNumber = typeof usual === "number";
  return (
    <TextInput
      id={id}
      value={draft}
      isDisabled={isDisabled}
      aria-describedby={described}
      className={isNumber ? "tl-fields__short" : ""}
      inputMode={isNumber ? "decimal" : "text"}
      onChange={(_, next) => edit(next)}
    />
  );
}
