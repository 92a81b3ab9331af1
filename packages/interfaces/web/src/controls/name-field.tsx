import { FormGroup, FormHelperText, HelperText, HelperTextItem, TextInput } from "@patternfly/react-core";

interface NameFieldProps {
  readonly id: string;
  readonly label: string;
  readonly name: string;
  readonly change: (name: string) => void;
  readonly isDisabled?: boolean;
}

const plainName = /^[\w.-]*$/;

export const isPlainName = (name: string): boolean => name !== "" && plainName.test(name);

export function NameField({ id, label, name, change, isDisabled = false }: NameFieldProps) {
  const isWrong = !plainName.test(name);
  return (
    <FormGroup label={label} fieldId={id}>
      <TextInput
        id={id}
        value={name}
        isDisabled={isDisabled}
        validated={isWrong ? "error" : "default"}
        aria-describedby={`${id}-help`}
        onChange={(_, value) => change(value)}
      />
      <FormHelperText>
        <HelperText id={`${id}-help`} isLiveRegion>
          {isWrong && (
            <HelperTextItem variant="error">
              Letters, digits, . - _ only. Suggestion: {name.trim().replaceAll(/[^\w.-]+/g, "-")}
            </HelperTextItem>
          )}
        </HelperText>
      </FormHelperText>
    </FormGroup>
  );
}
