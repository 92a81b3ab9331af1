import { hostName } from "@trunkline/model";
import type { HostName, Rule, RuleKind, RuleLevel } from "@trunkline/model";
import { vmNumber } from "../admission/cluster.fixture.ts";

const form = /^(?<kind>\w+) (?<level>must|should) (?<vms>[\d,]+)(?: (?<hosts>[\w,]+))?$/;

/**
 * `ruleOf("web", "apart must 1,2")` concerns vm1 and vm2, `ruleOf("licence", "on must 3 h1,h2")` concerns vm3. A rule
 * with a higher `age` is newer.
 */
export function ruleOf(name: string, line: string, age = 0): Rule {
  const { kind, level, vms = "", hosts = "" } = form.exec(line)?.groups ?? {};
  const numbers = vms.split(",").map(Number);
  return {
    name,
    kind: kind as RuleKind,
    level: level as RuleLevel,
    vms: numbers.map((number) => ({ id: vmNumber(number), name: `vm${number}` })),
    hosts: hosts === "" ? [] : hosts.split(",").map((host): HostName => hostName(host)),
    isEnabled: true,
    createdAt: new Date(age).toISOString(),
    createdBy: "ann",
  };
}

/** Each rule is newer than the one before, and named like its line. */
export const rulesOf = (...lines: readonly string[]): readonly Rule[] =>
  lines.map((line, age) => ruleOf(line, line, age));
