import {
  FormGroup,
  FormHelperText,
  FormSelect,
  FormSelectOption,
  HelperText,
  HelperTextItem,
  TextInput,
} from "@patternfly/react-core";
import { useId } from "react";
import type { ReactNode } from "react";
import "./text-field.css";

interface TextFieldProps {
  readonly label: string;
  readonly value: string;
  readonly change: (value: string) => void;
  readonly type?: "text" | "password" | "number";
  readonly placeholder?: string;
  readonly help?: ReactNode;
  /** Default: off. */
  readonly autoComplete?: "username" | "new-password";
  readonly autoFocus?: boolean;
}

export function TextField({ label, change, help, type = "text", autoComplete, ...input }: TextFieldProps) {
  const id = useId();
  return (
    <FormGroup label={label} fieldId={id}>
      <TextInput
        {...{ id, type, ...input }}
        // Browsers ignore "off" for passwords, and would fill in the user's own login.
        autoComplete={autoComplete ?? (type === "password" ? "new-password" : "off")}
        aria-describedby={help === undefined ? undefined : `${id}-help`}
        onChange={(_, value) => change(value)}
      />
      {help !== undefined && (
        <FormHelperText>
          <HelperText id={`${id}-help`}>
            <HelperTextItem>{help}</HelperTextItem>
          </HelperText>
        </FormHelperText>
      )}
    </FormGroup>
  );
}

interface ChoiceFieldProps<Value extends string> {
  readonly label: string;
  readonly value: Value;
  readonly choices: readonly (readonly [Value, string])[];
  readonly change: (value: Value) => void;
}

export function ChoiceField<Value extends string>({ label, value, choices, change }: ChoiceFieldProps<Value>) {
  const id = useId();
  return (
    <FormGroup label={label} fieldId={id}>
      <FormSelect
        id={id}
        value={value}
        onChange={(_, chosen) => change(choices.find(([each]) => each === chosen)?.[0] ?? value)}
      >
        {choices.map(([each, text]) => (
          <FormSelectOption key={each} value={each} label={text} />
        ))}
      </FormSelect>
    </FormGroup>
  );
}

/** Fields side by side, or below each other on a narrow screen. */
export const FieldRow = ({ children }: { readonly children: ReactNode }) => (
  <div className="tl-field-row">{children}</div>
);
