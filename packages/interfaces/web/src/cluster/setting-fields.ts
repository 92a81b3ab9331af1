/** Labels and units of the settings that can change while the controller runs, by path. */
import type { AnswerOf } from "@trunkline/api";
import type { ValueChange } from "@trunkline/model";

export type Setting = AnswerOf<"service.settings">["items"][number];
export type SettingValue = Setting["value"];

export interface FieldSpec {
  readonly label: string;
  readonly help?: string;
  readonly unit?: "%" | "ms" | "min" | "per day" | "hosts" | "migrations";
  readonly choices?: Readonly<Record<string, string>>;
  /** Entries of a list. Default: texts. */
  readonly of?: "vms";
}

export const fieldSpecs: Readonly<Record<string, FieldSpec>> = {
  "balance.threshold": {
    label: "Migration threshold",
    choices: {
      1: "1 – Conservative (rules only)",
      2: "2",
      3: "3 – Default",
      4: "4",
      5: "5 – Aggressive (any small gain)",
    },
  },
  "balance.maxMoves": { label: "Maximum per run", unit: "migrations" },
  "balance.forecastMs": {
    label: "Look ahead",
    unit: "min",
    help: "Plans also consider the usual load of this period, as it was last week or yesterday. 0: only the current load",
  },
  "balance.hours": {
    label: "Balancing hours",
    help: "Such as mon-fri 19:00-07:00. Empty: always. Rules apply at all times.",
  },
  "balance.timeZone": { label: "Time zone", help: "Such as Europe/Vienna" },
  "balance.spreadMemory": { label: "Spread memory evenly", help: "Otherwise, only nearly full hosts are relieved." },
  "balance.memoryOvercommit": {
    label: "Assignable memory",
    unit: "%",
    help: "Above 100 %, hosts swap or end VMs if the guests use all of their memory.",
  },
  "migration.tls": {
    label: "Encrypt migrations",
    choices: {
      on: "On",
      off: "Off",
      opportunistic: "If both hosts can",
      required: "On, without exceptions",
      certificates: "With QEMU's certificates",
    },
  },
  "migration.connections": {
    label: "Connections per migration",
    help: "0: as many as the link needs and idle processors allow",
  },
  "migration.maxDowntimeMs": { label: "Longest pause", unit: "ms", help: "0: 300 ms, and more between distant hosts" },
  "migration.concurrent": {
    label: "Concurrent per host",
    unit: "migrations",
    help: "0: two to eight, depending on the link and the load",
  },
  "alarms.hostCpuRatio": { label: "Host CPU above", unit: "%", help: "On average for five minutes" },
  "alarms.hostMemoryRatio": { label: "Host memory above", unit: "%", help: "On average for five minutes" },
  "alarms.holdMs": { label: "Notify after", unit: "min", help: "Shorter alarms appear only in the history." },
  "updates.hours": { label: "Update hours", help: "Such as: sat 02:00-06:00. Empty: at any time" },
  "updates.timeZone": { label: "Time zone", help: "Such as Europe/Vienna" },
  "storage.automation": {
    label: "Disks of full pools",
    choices: { manual: "Recommend moves", automatic: "Move automatically" },
  },
  "storage.fullRatio": { label: "A pool is full above", unit: "%", help: "Full pools raise an alarm." },
  "storage.removeOld": {
    label: "Delete old images",
    help: "After automatic moves, if all hosts confirm that the images are unused",
  },
  "failover.emptyCutOffHosts": {
    label: "Evacuate isolated hosts",
    help: "Migrates the VMs away from a host whose VM network has no link.",
  },
  "failover.firstVms": {
    label: "Start first",
    of: "vms",
    help: "These VMs restart first, in this order, then the largest. * matches any text, such as dns*.",
  },
  "failover.startAfter": { label: "Dependencies", help: "Such as: app* after db1" },
  "failover.keepAutostart": {
    label: "Needed by the controller",
    of: "vms",
    help: "These VMs keep libvirt's autostart, so they start without the controller, but do not fail over.",
  },
  "failover.monitoredVms": {
    label: "Reset when the guest hangs",
    of: "vms",
    help: "Requires the QEMU guest agent in these VMs. * matches any text.",
  },
  "power.failoverHosts": {
    label: "Host failures to tolerate",
    unit: "hosts",
    help: "Hosts enter standby only while the others can hold all VMs after this number of failures.",
  },
  "power.minHosts": { label: "Always on", unit: "hosts" },
  "power.lowRatio": { label: "Enter standby below", unit: "%", help: "CPU load of the hosts that are on" },
  "power.highRatio": { label: "Wake up above", unit: "%", help: "CPU load of the hosts that are on" },
  "power.sleepWindowMs": {
    label: "Observe the load for",
    unit: "min",
    help: "Hosts stay on if they were needed within this time.",
  },
  "power.sleepsPerDay": { label: "Maximum standbys of a host", unit: "per day" },
  "power.hours": { label: "Standby hours", help: "Such as: mon-fri 19:00-07:00 or sat-sun. Empty: at any time" },
  "power.harmlessServices": {
    label: "Harmless services",
    help: "TCP ports and programs whose clients do not keep a host on, such as 8080, 9000-9010 or nginx",
  },
  "power.timeZone": { label: "Time zone", help: "Such as Europe/Vienna" },
};

const factors: Partial<Readonly<Record<NonNullable<FieldSpec["unit"]>, number>>> = { "%": 100, min: 1 / 60_000 };

const factorOf = ({ unit }: FieldSpec): number => (unit === undefined ? 1 : (factors[unit] ?? 1));

/** Converts a number to the unit of the field, with at most three decimals. */
export const shownNumber = (value: number, spec: FieldSpec): number => Number((value * factorOf(spec)).toFixed(3));

const storedNumber = (shown: number, spec: FieldSpec): number => rounded(shown / factorOf(spec));

const rounded = (value: number): number => Number(value.toPrecision(12));

/** The value of a form field. Lists stay lists, and other values become text. */
export type Draft = string | readonly string[];

export function draftOf({ value }: Pick<Setting, "value">, spec: FieldSpec): Draft {
  if (Array.isArray(value)) return value as readonly string[];
  return typeof value === "number" ? String(shownNumber(value, spec)) : String(value ?? "");
}

export function valueOf(draft: Draft, { usual }: Pick<Setting, "usual">, spec: FieldSpec): SettingValue {
  if (typeof draft !== "string") return [...draft];
  if (typeof usual === "boolean") return draft === "true";
  const number = Number(draft);
  return typeof usual === "number" && draft.trim() !== "" && !Number.isNaN(number) ? storedNumber(number, spec) : draft;
}

/** Shows the change of a number in the unit of its field, such as "50 %" instead of "0.5". */
export function asInForm(change: ValueChange): ValueChange {
  const spec = fieldSpecs[change.what];
  if (spec?.unit === undefined) return change;
  const shown = (text: string | null): string | null =>
    text === null || Number.isNaN(Number(text)) ? text : `${shownNumber(Number(text), spec)} ${spec.unit}`;
  return { ...change, before: shown(change.before), after: shown(change.after) };
}
