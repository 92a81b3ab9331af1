/** Selects a period. The address contains its name, or the two times of the user's own period. */
import { FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useAddress } from "../../data/use-address.ts";
import { useNow } from "../../show/now.ts";
import { dayAndTime, zone } from "../../show/time.ts";
import { periodOf, timeRanges } from "../../show/time-range.ts";
import type { TimeRange } from "../../show/time-range.ts";

const rangeTexts: Readonly<Record<TimeRange, string>> = {
  hour: "Last hour",
  day: "Last 24 hours",
  night: "Last night",
  yesterday: "Yesterday",
  week: "Last 7 days",
};

const own = "own";
const minuteMs = 60_000;

interface Span {
  readonly since: string | undefined;
  readonly until: string | undefined;
}

/** Times for the API, rounded to minutes, so that the same answer is used for a while. */
export function useSpan(): Span {
  const address = useAddress();
  const nowMs = Math.floor(useNow() / minuteMs) * minuteMs;
  const time = address.get("time");
  if (time === own) return { since: isoOf(address.get("from")), until: isoOf(address.get("to"), minuteMs) };
  const range = timeRanges.find((each) => each === time);
  if (range === undefined) return { since: undefined, until: undefined };
  const { since, until } = periodOf(range, new Date(nowMs));
  return { since: since.toISOString(), until: until?.toISOString() };
}

/**
 * @param local value of a `datetime-local` field, which the address may contain in any form.
 * @param laterMs the end of a period includes its last minute.
 */
function isoOf(local: string | undefined, laterMs = 0): string | undefined {
  const ms = local === undefined ? Number.NaN : new Date(local).getTime();
  return Number.isNaN(ms) ? undefined : new Date(ms + laterMs).toISOString();
}

export function TimeFilter() {
  const address = useAddress();
  const { since, until } = useSpan();
  const time = address.get("time") ?? "";
  const text = (at: string | undefined): string => (at === undefined ? "now" : dayAndTime(Date.parse(at)));
  return (
    <>
      <FormSelect
        aria-label="Time"
        value={time}
        onChange={(_, value) => address.set({ time: value, from: "", to: "" })}
      >
        <FormSelectOption value="" label="Any time" />
        {timeRanges.map((range) => (
          <FormSelectOption key={range} value={range} label={rangeTexts[range]} />
        ))}
        <FormSelectOption value={own} label="From … to …" />
      </FormSelect>
      {time === own ? (
        <>
          <TimeField label="From" name="from" />
          <TimeField label="To" name="to" />
        </>
      ) : (
        since !== undefined && (
          <span className="tl-subtle tl-span">
            {text(since)} – {text(until)} ({zone})
          </span>
        )
      )}
    </>
  );
}

function TimeField({ label, name }: { readonly label: string; readonly name: "from" | "to" }) {
  const address = useAddress();
  return (
    <TextInput
      aria-label={label}
      title={`${label} (${zone})`}
      type="datetime-local"
      value={address.get(name) ?? ""}
      onChange={(_, value) => address.set({ [name]: value })}
    />
  );
}
