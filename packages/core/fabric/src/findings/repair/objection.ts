import { listText } from "../../words.ts";
export interface Objection {
  readonly at: string;
  readonly why: string;
}

export function objectionText(objections: readonly Objection[]): string {
  return [...Map.groupBy(objections, ({ why }) => why)]
    .map(([why, group]) => `check ${listText([...new Set(group.map(({ at }) => at))])}: ${why}`)
    .join("; ");
}
