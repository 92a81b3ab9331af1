/**
 * Fixtures of the rules: fabric documents that trigger a rule, or almost trigger it. Comments at the top of a document
 * contain more input: `# moves: vm1 -> h2`, `# options: { concurrentMoves: 3 }` and
 * `# loss: { LINK: { errorRatio: 0.01 } }`.
 */
import type { LossRatios } from "@trunkline/model";
import { parse } from "yaml";
import { parseFabricDocument } from "../document/parse.ts";
import { indexFabric } from "../fabric-index.ts";
import type { Fabric } from "../fabric.ts";
import { describeChange } from "../fix/describe.ts";
import { linkId } from "../migration-path.ts";
import type { PlannedMove } from "../traffic-path.ts";
import { checkAll } from "./check.ts";
import type { Finding, FindingRule } from "./finding.ts";
import { ruleNumbers } from "./order.ts";
import type { FindingOptions } from "./policy.ts";

export interface RuleFixture {
  /** `vlan-path.trigger`. */
  readonly name: string;
  readonly rule: FindingRule;
  readonly isTrigger: boolean;
  readonly fabric: Fabric;
  readonly moves: readonly PlannedMove[];
  readonly options: FindingOptions;
}

/** @param files contents of `__fixtures__` by file name; tests read the files, because this package must not */
export function fixturesIn(files: ReadonlyMap<string, string>): readonly RuleFixture[] {
  return [...files.keys()]
    .filter((file) => file.endsWith(".yaml"))
    .toSorted()
    .map((file) => fixtureOf(files, file.replace(/\.yaml$/, "")));
}

function fixtureOf(files: ReadonlyMap<string, string>, name: string): RuleFixture {
  const [rule, kind = ""] = name.split(".");
  if (!isRule(rule) || !/^(?:trigger|near-miss)(?:-[a-z-]+)?$/.test(kind))
    throw new Error(`${name} is no fixture of a rule`);
  const text = files.get(`${name}.yaml`) ?? "";
  return {
    name,
    rule,
    isTrigger: kind.startsWith("trigger"),
    fabric: measured(parseFabricDocument(text, `${name}.yaml`), text),
    moves: movesIn(text),
    options: (parse(/^# options: (.*)$/m.exec(text)?.[1] ?? "{}") ?? {}) as FindingOptions,
  };
}

/** Adds error ratios of links, which documents do not contain. */
function measured(fabric: Fabric, text: string): Fabric {
  const losses = parse(/^# loss: (.*)$/m.exec(text)?.[1] ?? "{}") as Readonly<Record<string, LossRatios>>;
  const none = { fromABps: null, fromBBps: null, measuredAt: "2026-03-01T12:00:00.000Z" };
  const links = fabric.links.map((link) => {
    const loss = losses[linkId(link)];
    return loss === undefined ? link : { ...link, measured: { ...none, ...loss } };
  });
  return { ...fabric, links };
}

const isRule = (text: string | undefined): text is FindingRule =>
  text !== undefined && Object.hasOwn(ruleNumbers, text);

function movesIn(text: string): readonly PlannedMove[] {
  const list = /^# moves: (.*)$/m.exec(text)?.[1];
  return (list ?? "").split(", ").flatMap((move) => {
    const [endpoint, target] = move.split(" -> ");
    return endpoint === undefined || target === undefined ? [] : [{ endpoint, target }];
  });
}

/** Returns the findings of all rules in the fixture. */
export const findingsOf = (fixture: RuleFixture, fabric: Fabric = fixture.fabric): readonly Finding[] =>
  checkAll(indexFabric(fabric), fixture.moves, fixture.options);

/** Formats a finding as a paragraph of a golden file. */
export function findingText(finding: Finding): string {
  const { rule, severity, certainty, subjects, message, figures = [], evidence, fix = [], advice } = finding;
  return [
    `${severity}: ${message}`,
    `  rule: ${rule}, certainty: ${certainty}`,
    `  subjects: ${subjects.join(", ")}`,
    ...figures.map(
      ({ name, before, after, unit }) =>
        `  figure: ${name} ${[before, after].filter((value) => value !== undefined).join(" -> ")} ${unit}`,
    ),
    ...evidence.map((text) => `  evidence: ${text}`),
    ...fix.map((change) => `  fix: ${describeChange(change)}`),
    ...(advice === undefined ? [] : [`  advice: ${advice}`]),
  ].join("\n");
}
