import { transportText } from "@trunkline/model";
import type { ConvergenceVerdict, Prediction, Range } from "@trunkline/model";
import { duration, plural, dataSize } from "../show/units.ts";
import { Facts } from "../controls/facts.tsx";
import { StateLabel } from "../controls/state-label.tsx";

export function Forecast({ predicted, isOff }: { readonly predicted: Prediction; readonly isOff: boolean }) {
  const { ranges, totalMs, downtimeMs, bytes, rounds, basis, transport } = predicted;
  if (isOff)
    return (
      <Facts
        rows={[
          ["Duration", duration(totalMs)],
          ["Disks to copy", bytes === 0 ? "None" : dataSize(bytes)],
          ["Afterwards", "The VM stays powered off"],
        ]}
      />
    );
  const verdict = predicted.verdict ?? (predicted.converges ? "converges" : "does-not-converge");
  return (
    <Facts
      rows={[
        [
          "Convergence",
          <>
            <StateLabel status={verdicts[verdict].status}>{verdicts[verdict].text}</StateLabel>{" "}
            {verdicts[verdict].explain(rounds)}
          </>,
        ],
        ["Duration", within(totalMs, ranges?.totalMs, duration)],
        ["Downtime", within(downtimeMs, ranges?.downtimeMs, duration)],
        ["Traffic", within(bytes, ranges?.bytes, dataSize)],
        ...(transport === undefined ? [] : [["Transport", transportText(transport)] as const]),
        ["Based on", basis],
      ]}
    />
  );
}

export const within = (value: number, range: Range | undefined, format: (value: number) => string): string =>
  range === undefined ? format(value) : `${format(value)} (${format(range.low)} to ${format(range.high)})`;

const verdicts = {
  converges: {
    text: "Converges",
    status: "success",
    explain: (rounds: number) => `Memory is copied faster than it changes, in about ${plural(rounds, "round")}.`,
  },
  uncertain: {
    text: "Uncertain",
    status: "warning",
    explain: () => "Memory may change faster than it is copied. A deadline or post-copy limits the duration.",
  },
  "does-not-converge": {
    text: "Does not converge",
    status: "danger",
    explain: () => "Memory changes faster than it is copied. Use auto-converge or post-copy.",
  },
} as const satisfies Readonly<
  Record<
    ConvergenceVerdict,
    { readonly text: string; readonly status: string; readonly explain: (rounds: number) => string }
  >
>;
