/** Small parts that several sections of the report page use. */
import type { Problem } from "./data/problems.ts";
import type { FabricReport } from "./data/report.ts";
import type { SourcePlace } from "./data/sources.ts";
import { joined, markup } from "./markup.ts";
import type { Content, Markup } from "./markup.ts";

/** Limits of the page. The JSON output has everything. */
export const shown = { problems: 100, problemsOfRule: 25, rows: 25, names: 12 } as const;

export const numberText = (value: number): string => value.toLocaleString("en-US");

export const counted = (count: number, one: string, many = `${one}s`): string =>
  `${numberText(count)} ${count === 1 ? one : many}`;

export const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const shortened = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, Math.ceil(length / 2))}…${text.slice(1 - Math.floor(length / 2))}`;

/** Drops the DNS domain of a host, which is the same for most hosts and too long for a picture. */
export const shortName = (name: string): string => (/^[\d.]+$/.test(name) ? name : (name.split(".")[0] ?? name));

export function speedText(bps: number): string {
  const [value, unit] = bps >= 1e9 ? [bps / 1e9, "Gbit/s"] : [bps / 1e6, "Mbit/s"];
  return `${Number(value.toPrecision(3))} ${unit}`;
}

export function durationText(ms: number): string {
  const seconds = Math.round(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${(minutes / 60).toFixed(1)} h`;
}

export const placeText = ({ file, sheet, line }: SourcePlace): string =>
  sheet === undefined || file.includes(sheet) ? `${file}:${line}` : `${file}, sheet ${sheet}, row ${line}`;

export const placeList = (places: readonly SourcePlace[]): Content =>
  joined(
    places.map((place) => markup`<code class="place">${placeText(place)}</code>`),
    " ",
  );

/** Shows the first names. The others can be opened and searched in a browser. */
export function nameList(names: readonly string[], first: number = shown.names): Content {
  if (names.length <= first + 1) return names.join(", ");
  return markup`${names.slice(0, first).join(", ")} <details><summary>and ${numberText(names.length - first)} more</summary>${names.slice(first).join(", ")}</details>`;
}

export const omitted = (count: number, one: string, many?: string): Content =>
  count > 0 &&
  markup`<p class="omitted">Not shown: ${counted(count, one, many)}. The output of <code>--json</code> has all.</p>`;

export const section = (id: string, title: string, lead: Content, body: Content): Markup =>
  markup`<section id="${id}"><h2>${title}</h2><p class="lead">${lead}</p>${body}</section>\n`;

export const empty = (text: string): Markup => markup`<p class="empty">${text}</p>`;

/** A title that starts with "#" heads a column of numbers. */
export function table(titles: readonly string[], rows: readonly (readonly Content[])[]): Markup {
  const classOf = (at: number): string => (titles[at]?.startsWith("#") === true ? "number" : "text");
  const head = titles.map((title, at) => markup`<th class="${classOf(at)}" scope="col">${title.replace("#", "")}</th>`);
  const body = rows.map(
    (cells) => markup`<tr>${cells.map((cell, at) => markup`<td class="${classOf(at)}">${cell}</td>`)}</tr>\n`,
  );
  return markup`<table><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table>`;
}

export type Tone = "block" | "warn" | "info" | "unknown";

export const toneOf = ({ severity, certainty }: Problem): Tone => (certainty === "yes" ? severity : "unknown");

export function problemLink({ problems }: FabricReport, number: number): Content {
  const problem = problems[number - 1];
  return problem !== undefined && markup`<a class="ref ${toneOf(problem)}" href="#problem-${number}">${number}</a>`;
}
