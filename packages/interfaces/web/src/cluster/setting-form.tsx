/** Form for some settings of the cluster. Changed settings are saved together. */
import { FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useEffect, useRef, useState } from "react";
import { ActButton } from "../controls/act-button.tsx";
import { NamePicker, VmPicker } from "../controls/name-picker.tsx";
import { useAct } from "../data/use-act.ts";
import { useNotices } from "../notices/notices.tsx";
import { draftOf, fieldSpecs, shownNumber, valueOf } from "./setting-fields.ts";
import type { Draft, FieldSpec, Setting, SettingValue } from "./setting-fields.ts";
import { useWhyFixed } from "./use-setting.ts";
import "./cluster.css";
import { ActForm } from "../controls/act-form.tsx";
import { sentence } from "../show/error-text.ts";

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
  const change = useAct("service.set");
  const notify = useNotices();
  const whyFixed = useWhyFixed();
  const write = (values: readonly { readonly path: string; readonly value: SettingValue }[], done?: string): void => {
    const [first, ...others] = values.flatMap((one) => [one, ...linked.map(({ path }) => ({ ...one, path }))]);
    const onSuccess = (): void => {
      const isUnsaved = ([path]: readonly [string, Draft]): boolean => values.every((one) => one.path !== path);
      setDrafts((before) => Object.fromEntries(Object.entries(before).filter(isUnsaved)));
      if (done !== undefined) notify({ variant: "success", title: done });
    };
    if (first === undefined) onSuccess();
    else change.mutate({ body: { ...first, others } }, { onSuccess });
  };
  // The button is enabled without a change, because leaving a field with a click on it completes the last entry of a list.
  const save = (): void => {
    const values = settings.flatMap((setting) => {
      const { path } = setting;
      const draft = drafts[path];
      return draft === undefined ? [] : [{ path, value: valueOf(draft, setting, specOf(path)) }];
    });
    write(values, "Settings saved");
  };
  const why = settings.every((setting) => whyFixed(setting) !== undefined) ? whyFixed(settings[0]) : undefined;
  const { error } = change;
  const wrong =
    error?.code === "setting.invalid" ? settings.find(({ path }) => path === error.details["path"]) : undefined;
  return (
    <ActForm
      label="Save"
      needs="admin"
      why={why}
      isPending={change.isPending}
      error={wrong === undefined ? error : null}
      onAct={save}
      beside={
        <span className="tl-subtle">{wrong === undefined ? why : "Nothing was saved. Correct the marked field."}</span>
      }
    >
      {settings.map((setting) => (
        <Field
          key={setting.path}
          setting={setting}
          draft={drafts[setting.path]}
          problem={setting === wrong ? problemText(setting, drafts[setting.path], error?.message ?? "") : undefined}
          why={whyFixed(setting)}
          edit={(draft) => setDrafts((before) => ({ ...before, [setting.path]: draft }))}
          reset={() => write([{ path: setting.path, value: null }])}
        />
      ))}
    </ActForm>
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
  const message = useRef<HTMLSpanElement>(null);
  useEffect(() => {
    if (problem !== undefined) message.current?.scrollIntoView({ block: "center" });
  }, [problem]);
  const help =
    problem ?? (typeof draft === "string" ? [range ?? [], spec.help ?? []].flat().join(". ") || undefined : spec.help);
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
          ref={message}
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

/** The message of the service uses the unit of the configuration file, so the form explains numbers itself. */
function problemText(setting: Setting, draft: Draft | undefined, message: string): string {
  const { path, minimum = -Infinity, maximum = Infinity } = setting;
  const range = rangeText(setting);
  const value = draft === undefined ? undefined : valueOf(draft, setting, specOf(path));
  const isInRange = typeof value === "number" && value >= minimum && value <= maximum;
  if (range !== undefined && !isInRange) return `Enter a number from ${range}`;
  if (range !== undefined && /\bwhole\b|\bint(?:eger)?\b/.test(message)) return `Enter a whole number from ${range}`;
  return sentence(message.replace(`${path}: `, ""));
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
