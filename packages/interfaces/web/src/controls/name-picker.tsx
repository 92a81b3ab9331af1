/** Text field for several names, each shown as a label that can be removed. Suggestions complete what the user types. */
import { Label, TextInput } from "@patternfly/react-core";
import { useId, useState } from "react";
import { hostName } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import "./name-picker.css";

export interface NamePickerProps {
  readonly id: string;
  readonly chosen: readonly string[];
  readonly change: (chosen: readonly string[]) => void;
  readonly placeholder?: string;
  readonly isDisabled?: boolean;
  /** Entries may contain spaces. Otherwise, a pasted list with spaces becomes several names. */
  readonly hasSpaces?: boolean;
  readonly suggestions?: readonly string[];
  readonly onType?: (text: string) => void;
}

export function NamePicker(props: NamePickerProps) {
  const { id, chosen, change, placeholder, isDisabled = false, hasSpaces, suggestions = [], onType } = props;
  const [text, setText] = useState("");
  const list = useId();
  const type = (next: string): void => {
    setText(next);
    onType?.(next);
  };
  const add = (given: string): void => {
    const names = suggestions.includes(given.trim()) ? [given] : given.split(hasSpaces === true ? "," : /[\s,]+/);
    const added = names.map((name) => name.trim()).filter((name) => name !== "");
    type("");
    if (added.length > 0) change([...new Set([...chosen, ...added])]);
  };
  return (
    <div className="tl-picker">
      {chosen.map((name) => (
        <Label
          key={name}
          variant="outline"
          closeBtnAriaLabel={`Remove ${name}`}
          {...(isDisabled ? {} : { onClose: () => change(chosen.filter((each) => each !== name)) })}
        >
          {name}
        </Label>
      ))}
      <TextInput
        id={id}
        value={text}
        list={list}
        autoComplete="off"
        isDisabled={isDisabled}
        placeholder={chosen.length === 0 ? placeholder : undefined}
        onChange={(event, next) => {
          if (isSuggestion(event.nativeEvent) && suggestions.includes(next)) add(next);
          else type(next);
        }}
        onKeyDown={(event) => {
          if (text.trim() !== "" && (event.key === "Enter" || event.key === ",")) {
            event.preventDefault();
            add(text);
          }
          if (text === "" && event.key === "Backspace") change(chosen.slice(0, -1));
        }}
        onBlur={() => {
          if (text.trim() !== "") add(text);
        }}
      />
      <datalist id={list}>
        {suggestions
          .filter((name) => !chosen.includes(name))
          .map((name) => (
            <option key={name} value={name} />
          ))}
      </datalist>
    </div>
  );
}

/** True if the user selected a suggestion. Browsers report this without a type, or as a replacement of the text. */
const isSuggestion = (event: Event): boolean =>
  !(event instanceof InputEvent) || event.inputType === "" || event.inputType === "insertReplacementText";

type PickerProps = Omit<NamePickerProps, "suggestions" | "onType" | "hasSpaces">;

export function VmPicker(props: PickerProps) {
  const [typed, setTyped] = useState("");
  const name = typed.trim();
  const found = useAnswer("vms.list", { query: { limit: limits.suggestions, ...(name === "" ? {} : { name }) } });
  return (
    <NamePicker
      placeholder="Type a name"
      {...props}
      suggestions={found.data?.items.map((vm) => vm.name) ?? []}
      onType={setTyped}
    />
  );
}

interface HostPickerProps extends Omit<PickerProps, "chosen" | "change"> {
  readonly chosen: readonly HostName[];
  readonly change: (chosen: readonly HostName[]) => void;
}

export function HostPicker({ change, ...props }: HostPickerProps) {
  const hosts = useAnswer("hosts.list", {});
  return (
    <NamePicker
      placeholder="Type a name"
      {...props}
      change={(names) => change(names.map(hostName))}
      suggestions={hosts.data?.items.map(({ name }) => name) ?? []}
    />
  );
}
