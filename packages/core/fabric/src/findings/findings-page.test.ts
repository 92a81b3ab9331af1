/** Compares docs/reference/findings.md with the golden files: rules, severities and example messages. */
import { readFileSync, readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { ruleNumbers } from "./order.ts";
import { defaultPolicy, distanceLimits } from "./policy.ts";

const page = readFileSync(fileURLToPath(new URL("../../../../../docs/reference/findings.md", import.meta.url)), "utf8");
const golden = new URL("__golden__/", import.meta.url);
const findings = readdirSync(fileURLToPath(golden)).flatMap((file) =>
  [...readFileSync(fileURLToPath(new URL(file, golden)), "utf8").matchAll(/^((\w+): .*)\n {2}rule: ([\w-]+)/gm)].map(
    ([, sentence = "", severity = "", rule = ""]) => ({ sentence, severity, rule }),
  ),
);

test("docs/reference/findings.md lists every rule with all its severities in the golden files", () => {
  const severitiesByRule = severitiesOf(page);
  expect([...severitiesByRule.keys()].toSorted()).toEqual(Object.keys(ruleNumbers).toSorted());
  expect(findings.length).toBeGreaterThan(0);
  expect(findings.filter(({ rule, severity }) => severitiesByRule.get(rule)?.includes(severity) !== true)).toEqual([]);
});

test("the examples in docs/reference/findings.md are messages of the golden files", () => {
  const examples = [...page.matchAll(/^ {4}((?:block|warn|info): .*)$/gm)].map(([, example]) => example);
  expect(examples.length).toBeGreaterThan(0);
  expect(findings.map(({ sentence }) => sentence)).toEqual(expect.arrayContaining(examples));
});

test("docs/contributors/decisions.md names every threshold and every distance limit", () => {
  const decisions = readFileSync(
    fileURLToPath(new URL("../../../../../docs/contributors/decisions.md", import.meta.url)),
    "utf8",
  );
  const names = [...Object.keys(defaultPolicy), "moveRateBps", "budgetBps", ...Object.keys(distanceLimits)];
  expect(names.filter((name) => !decisions.includes(`\`${name}\``))).toEqual([]);
});

/** Reads the severities of each rule from tables with the columns `finding` and `severity`. */
function severitiesOf(markdown: string): ReadonlyMap<string, readonly string[]> {
  const severitiesByRule = new Map<string, readonly string[]>();
  let column = -1;
  let rule = "";
  for (const line of markdown.split("\n")) {
    const cells = line.split("|").map((cell) => cell.trim());
    if (cells[1] === "finding") column = cells.indexOf("severity");
    else if (!line.startsWith("|")) column = -1;
    else if (column > 0 && !line.startsWith("|---")) {
      // A row without a name continues the row above.
      rule = cells[1] === "" ? rule : (cells[1] ?? "").replaceAll("`", "");
      severitiesByRule.set(rule, [...(severitiesByRule.get(rule) ?? []), ...(cells[column] ?? "").split(", ")]);
    }
  }
  return severitiesByRule;
}
