import { Checkbox, FormSelect, FormSelectOption } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { useSearch } from "../../data/use-address.ts";
import { ratesMbps } from "../../moves/rates.ts";
import { duration, megabits } from "../../show/units.ts";
import { modes } from "./move-spec.ts";

const modeTexts = {
  auto: "Automatic",
  precopy: "Pre-copy",
  "auto-converge": "Auto-converge (slows down the guest if necessary)",
  postcopy: "Post-copy (the guest resumes before all memory is copied)",
} as const;

const downtimesMs = [50, 100, 300, 500, 1_000, 3_000];

/** The only option for a VM that is off concerns its disks. A manager takes only a rate and full copies of disks. */
export function AdvancedOptions({
  isOff = false,
  isManaged = false,
}: {
  readonly isOff?: boolean;
  readonly isManaged?: boolean;
}) {
  const [search, changeSearch] = useSearch();
  const set = (name: string, value: string): void => changeSearch({ [name]: value });
  const choice = (name: string, usual: string, known: readonly number[], format: (value: number) => string) => {
    const value = search.get(name) ?? "";
    const values = [...new Set([...known.map(String), ...(value === "" ? [] : [value])])];
    return (
      <FormSelect id={name} value={value} onChange={(_, chosen) => set(name, chosen)}>
        <FormSelectOption value="" label={usual} />
        {values.map((each) => (
          <FormSelectOption key={each} value={each} label={format(Number(each))} />
        ))}
      </FormSelect>
    );
  };
  const disks = (
    <Field name="disks" label="Local disks">
      <FormSelect id="disks" value={search.get("disks") ?? ""} onChange={(_, value) => set("disks", value)}>
        <FormSelectOption value="" label={isManaged ? "Only to a replication target" : "Do not migrate"} />
        <FormSelectOption value="full" label="Copy" />
        {!isManaged && (
          <FormSelectOption value="incremental" label="Copy only changes to the backing file on the target" />
        )}
      </FormSelect>
    </Field>
  );
  const rate = (
    <Field name="rate" label="Bandwidth limit">
      {choice("rate", "Available bandwidth", ratesMbps, (mbps) => megabits(mbps * 1e6))}
    </Field>
  );
  if (isManaged)
    return (
      <div className="tl-how__fields">
        {rate}
        {disks}
      </div>
    );
  if (isOff) return <div className="tl-how__fields">{disks}</div>;
  const hasOptions = ["mode", "rate", "downtime", "disks", "postcopy", "handover"].some((name) => search.has(name));
  return (
    <details className="tl-how" open={hasOptions}>
      <summary>Advanced options</summary>
      <div className="tl-how__fields">
        <Field name="mode" label="Mode">
          <FormSelect
            id="mode"
            value={search.get("mode") ?? "auto"}
            onChange={(_, value) => set("mode", value === "auto" ? "" : value)}
          >
            {modes.map((mode) => (
              <FormSelectOption key={mode} value={mode} label={modeTexts[mode]} />
            ))}
          </FormSelect>
        </Field>
        {rate}
        <Field name="downtime" label="Maximum downtime">
          {choice("downtime", "Automatic", downtimesMs, duration)}
        </Field>
        {disks}
        <Checkbox
          id="postcopy"
          label="Use post-copy if the migration does not converge"
          isChecked={search.get("postcopy") === "allowed"}
          onChange={(_, isChecked) => set("postcopy", isChecked ? "allowed" : "")}
        />
        <Checkbox
          id="handover"
          label="Forward packets to the target during switchover"
          isChecked={search.get("handover") !== "off"}
          onChange={(_, isChecked) => set("handover", isChecked ? "" : "off")}
        />
      </div>
    </details>
  );
}

function Field({
  name,
  label,
  children,
}: {
  readonly name: string;
  readonly label: string;
  readonly children: ReactNode;
}) {
  return (
    <div>
      <label htmlFor={name}>{label}</label>
      {children}
    </div>
  );
}
