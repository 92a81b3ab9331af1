/** Compares the settings that all members of a group must share. Each kind of group has a table of such settings. */
import { listText } from "../words.ts";
import type { Finding } from "./finding.ts";

export interface EqualSetting<Member> extends Partial<Pick<Finding, "severity" | "certainty">> {
  readonly name: string;
  /** Undefined if the value is unknown or does not apply. Such members are not compared. */
  readonly read: (member: Member) => string | number | undefined;
  readonly effect: string;
  /** The values must not be printed. */
  readonly isSecret?: true;
}

export interface Inequality<Member, Setting> {
  readonly setting: Setting;
  /** The members with the rarest value come first. */
  readonly members: readonly Member[];
  readonly finding: Omit<Finding, "rule">;
}

/** @param owner the thing that has the settings, such as `port group "web"`. */
export function unequalSettings<Member extends { readonly name: string }, Setting extends EqualSetting<Member>>(
  owner: string,
  group: readonly Member[],
  table: readonly Setting[],
): readonly Inequality<Member, Setting>[] {
  if (group.length < 2) return [];
  return table.flatMap((setting) => {
    const { name, read, effect, isSecret, severity = "warn", certainty = "yes" } = setting;
    const byValue = Map.groupBy(group, read);
    byValue.delete(undefined);
    if (byValue.size < 2) return [];
    const values = [...byValue].sort(([, a], [, b]) => a.length - b.length);
    const evidence = values.map(
      ([value, own], at) =>
        `${isSecret === true ? `no. ${at + 1}` : value} on ${listText(own.map((member) => member.name))}`,
    );
    const members = values.flatMap(([, own]) => own);
    const finding = {
      severity,
      certainty,
      subjects: members.map((member) => member.name),
      message: `${owner} has the ${name} ${evidence.join(", but ")}: ${effect}`,
      evidence,
      advice: `give ${owner} the same ${name} everywhere`,
    };
    return [{ setting, members, finding }];
  });
}
