/** The text of a notification, for mail and for chat services. */
import type { AlarmNotification } from "@trunkline/ports";

const subjectChars = 160;
const inOneLine = (text: string): string => text.replaceAll(/\s+/g, " ");

export function letterOf({ raised, ended }: AlarmNotification): { readonly subject: string; readonly text: string } {
  const [worst] = raised;
  const rest = raised.length - 1;
  const about =
    worst === undefined
      ? `resolved: ${ended[0]?.title ?? "an alarm"}${ended.length > 1 ? ` and ${ended.length - 1} more` : ""}`
      : `${worst.severity}: ${worst.title}${rest > 0 ? ` and ${rest} more` : ""}`;
  const lines = [
    ...raised.flatMap(({ severity, title, why, since }) => [
      `${severity.toUpperCase()}  ${inOneLine(title)}`,
      `    ${inOneLine(why)}${since === null ? "" : ` (since ${since})`}`,
    ]),
    ...(ended.length === 0 ? [] : ["", "Over:", ...ended.map(({ title }) => `    ${inOneLine(title)}`)]),
    "",
    "List all alarms with: trunkline alarm list. Acknowledge an alarm with: trunkline alarm acknowledge ID",
  ];
  return { subject: `Trunkline: ${about}`.slice(0, subjectChars), text: `${lines.join("\n")}\n` };
}
