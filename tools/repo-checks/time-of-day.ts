/**
 * Keeps the time of day out of waits and of the order of events, because it can step. Decisions calculate with
 * timestamps through a `Timeline` of `model`, or use `clock.nowMs()`.
 */
import { isTestCode } from "./repository.ts";
import type { SourceFile } from "./repository.ts";
import { codeOf } from "./tokens.ts";

const checked = /^packages\/(?:core\/|service\/(?:controller|election)\/)/;

/** The files that need the calendar, by their reason. A path begins with the name of its package. */
export const exceptions: Readonly<Record<string, readonly string[]>> = {
  "the timeline itself": ["model/src/timeline.ts", "ports/src/steady-clock.ts"],
  "windows of the calendar": ["scheduler/src/power/hours.ts"],
  "retention, in days": ["scheduler/src/evacuation/return.ts", "controller/src/tasks/retention.ts"],
  "statistics and forecasts by the time of day, which outlive the controller": [
    "model/src/load-span.ts",
    "model/src/vm-history.ts",
    "scheduler/src/balance/load-history.ts",
    "scheduler/src/forecast/quiet-time.ts",
    "scheduler/src/storage/growth.ts",
    "controller/src/balance/load-forecast.ts",
    "controller/src/disks/storage-controller.ts",
    "controller/src/disks/storage-watch.ts",
    "controller/src/hosts/load-averages.ts",
    "controller/src/moves/move-history.ts",
    "controller/src/moves/move-requests.ts",
    "controller/src/network/link-record.ts",
    "controller/src/network/migration-traffic.ts",
    "controller/src/network/network-loop.ts",
    "controller/src/network/observe-fabric.ts",
    "controller/src/power/energy-meter.ts",
    "controller/src/power/power-loop.ts",
    "controller/src/scrape.ts",
    "controller/src/traffic/link-history.ts",
    "controller/src/traffic/traffic-loop.ts",
    "controller/src/traffic/traffic-table.ts",
  ],
  display: [
    "model/src/tasks/host-tasks.ts",
    "controller/src/discovery/host-system.ts",
    "controller/src/disks/disk-move-report.ts",
    "controller/src/disks/leftovers.ts",
    "controller/src/metrics/measure-snapshot.ts",
  ],
  "a choice among equals, where each choice is safe": [
    "scheduler/src/admission/admit.ts",
    "scheduler/src/rules/conflicts.ts",
    "controller/src/failover/host-boots.ts",
    "controller/src/managers/prevention.ts",
    "controller/src/network/port-loads.ts",
  ],
};

const excepted = Object.values(exceptions).flat();

/** Names of timestamps. `at` alone is also the name of indexes, so it counts only as a field. */
const timestampName = /^(?:[a-z]\w*(?:At|Since|Until)|since|notBefore)$/;
const notTimestamps: ReadonlySet<string> = new Set(["leastAt"]);

export const timeOfDayUsesOf = (file: SourceFile): readonly string[] =>
  checked.test(file.path) && !isTestCode(file.path) && !excepted.some((path) => file.path.endsWith(`/${path}`))
    ? usesIn(file)
    : [];

export function usesIn({ path, text }: SourceFile): readonly string[] {
  const code = codeOf(text);
  const lines = text.split("\n");
  return code.flatMap(({ kind, text: word, line }, at) => {
    if (kind !== "word") return [];
    const isCalendar = (word === "Date" && [".", "("].includes(code[at + 1]?.text ?? "")) || word === "Temporal";
    const isTimestamp =
      (timestampName.test(word) && !notTimestamps.has(word)) || (word === "at" && code[at - 1]?.text === ".");
    // The formatter puts spaces around a comparison, but not around the brackets of a type.
    const comparison = new RegExp(
      `\\b${word} [<>]=? | [<>]=? [\\w.?#]*\\b${word}\\b(?![.([])|\\b${word}\\.localeCompare`,
    );
    const isCompared = isTimestamp && comparison.test(lines[line - 1] ?? "");
    return isCalendar || isCompared ? [`${path}:${line}: the time of day can step: use msSince or a Timeline`] : [];
  });
}
