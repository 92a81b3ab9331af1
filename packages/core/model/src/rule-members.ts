import { isNamed } from "./named.ts";
import type { Rule } from "./records/rule.ts";

/** Returns the members as a user enters them: patterns, and the VMs that no pattern covers. */
export const ruleMembers = ({ vms, patterns = [] }: Pick<Rule, "vms" | "patterns">): readonly string[] => [
  ...patterns,
  ...vms.flatMap(({ name }) => (isNamed(name, patterns) ? [] : [name])),
];
