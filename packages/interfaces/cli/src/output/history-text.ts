/** Tables of the history of links and VMs. */
import type { AnswerOf } from "@trunkline/api";
import { countText, slotText, tableLines } from "@trunkline/model";
import type { LinkHistory, LinkUse, LoadFigureName, LoadSpan, RankedLink } from "@trunkline/model";
import { paragraphs } from "./lines.ts";
import type { Lines } from "./lines.ts";
import { decimal, percent, rate, size, unknown } from "./units.ts";

const listedLinks = 10;

const timeText = (at: string): string => new Date(at).toLocaleString("sv");
const migratedText = (bytes: number): string => (bytes === 0 ? "" : size(bytes));

const peakText = ({ peakBps, migrationsBps }: LinkUse): string =>
  peakBps === null && migrationsBps > 0 ? `at least ${rate(migrationsBps)}` : rate(peakBps);

/** Lists each migration in the row of the last sample before its end. */
export function linkHistoryText({ link, from, to, items, migrations }: LinkHistory): Lines {
  const isBlank = ({ forwardBps, reverseBps, forward, reverse }: LinkHistory["items"][number]): boolean =>
    forwardBps === null && reverseBps === null && forward.migratedBytes + reverse.migratedBytes === 0;
  if (items.every(isBlank)) return `${link} was not measured in this time`;
  const marks = migrations.map((move) => ({ ...move, at: items.findLast(({ at }) => at <= move.endedAt)?.at }));
  const hasAverages = items.some(({ forwardBps, forward }) => forwardBps !== forward.peakBps);
  const columnsOf = (device: string, direction: "forward" | "reverse") => {
    type Item = (typeof items)[number];
    return [
      { title: `FROM ${device}`, value: (item: Item) => rate(item[`${direction}Bps`]), isNumber: true },
      { title: "PEAK", value: (item: Item) => peakText(item[direction]), isNumber: true, isDetail: !hasAverages },
      {
        title: "OF IT MIGRATIONS",
        value: (item: Item) => (item[direction].migrationsBps === 0 ? "" : rate(item[direction].migrationsBps)),
        isNumber: true,
        isDetail: items.every((item) => item[direction].migrationsBps === 0),
      },
    ];
  };
  return tableLines(items, [
    { title: "TIME", value: ({ at }) => timeText(at) },
    ...columnsOf(from, "forward"),
    ...columnsOf(to, "reverse"),
    {
      title: "MIGRATIONS",
      value: ({ at }) => marks.flatMap((mark) => (mark.at === at ? [`${mark.vm} to ${mark.target}`] : [])).join(", "),
    },
  ]);
}

/** @param links the highest peak first. */
export function linkRankingText(links: readonly RankedLink[], span: LoadSpan, verbose: boolean): Lines {
  if (links.length === 0) return "no link is known; add the switches of the hosts with: trunkline switch add";
  const table = (title: string, rows: readonly RankedLink[]): Lines => [
    title,
    tableLines(verbose ? rows : rows.slice(0, listedLinks), [
      { title: "FROM", value: ({ port }) => port },
      { title: "TO", value: ({ to }) => to },
      { title: "PEAK", value: peakText, isNumber: true },
      {
        title: "OF CAPACITY",
        value: ({ peakBps, capacityBps }) =>
          peakBps === null || capacityBps === null ? unknown : percent(peakBps / capacityBps),
        isNumber: true,
      },
      {
        title: "OF IT MIGRATIONS",
        value: ({ migrationsBps }) => (migrationsBps === 0 ? "" : rate(migrationsBps)),
        isNumber: true,
      },
      { title: "AT", value: ({ peakAt }) => (peakAt === null ? "not measured" : timeText(peakAt)) },
      { title: "MIGRATED", value: ({ migratedBytes }) => migratedText(migratedBytes), isNumber: true },
    ]),
    verbose || rows.length <= listedLinks ? [] : `and ${rows.length - listedLinks} more; --verbose lists all`,
  ];
  const carriers = links
    .filter(({ migratedBytes }) => migratedBytes > 0)
    .toSorted((one, other) => other.migratedBytes - one.migratedBytes);
  return paragraphs([
    table(`Highest peaks of the last ${span}`, links),
    carriers.length === 0
      ? `No migration of the last ${span} crossed a known link`
      : table("Most migrated bytes", carriers),
  ]);
}

type VmHistory = AnswerOf<"vms.history">;
type Slot = VmHistory["items"][number];

const isEmpty = ({ cpuRatio, hosts, tasks }: Slot): boolean => cpuRatio === null && hosts.length + tasks.length === 0;

export function vmHistoryText(name: string, { slotMs, items, hasMoreTasks }: VmHistory): Lines {
  if (items.every(isEmpty)) return `${name} has no readings and no tasks in this time`;
  // One row stands for a whole gap.
  const rows = items.filter((slot, index) => index === 0 || !isEmpty(slot) || !isEmpty(items[index - 1] ?? slot));
  const column = (title: string, figure: LoadFigureName, text: (value: number | null | undefined) => string) => ({
    title,
    isNumber: true,
    value: (slot: Slot): string => {
      const [mean, peak] = [text(slot[figure]), text(slot.peak?.[figure] ?? slot[figure])];
      return peak === mean ? mean : `${mean} (${peak})`;
    },
  });
  const tasksText = (slot: Slot): string =>
    isEmpty(slot)
      ? "no readings"
      : slot.tasks.map(({ title, result }) => (result === "" ? title : `${title}: ${result}`)).join("; ");
  return [
    `${name}: averages of ${slotText(slotMs)}, with the peaks in brackets`,
    tableLines(rows, [
      { title: "TIME", value: ({ at }) => timeText(at).slice(0, -":00".length) },
      { title: "HOST", value: ({ hosts }) => hosts.join(" > ") || unknown },
      column("CPU", "cpuRatio", percent),
      column("CPU WAIT", "cpuWaitRatio", percent),
      column("MEMORY", "memoryRatio", percent),
      column("DISK LATENCY", "diskLatencyMs", (ms) => (typeof ms === "number" ? `${decimal(ms)} ms` : unknown)),
      column("RECEIVED", "rxBps", rate),
      column("SENT", "txBps", rate),
      { title: "TASKS", value: tasksText },
    ]),
    hasMoreTasks
      ? `only the newest ${countText(items.flatMap(({ tasks }) => tasks).length, "task")} are listed; choose a shorter time range`
      : [],
  ];
}
