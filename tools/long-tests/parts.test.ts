import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { isTypeScript, readFiles, repositoryRoot } from "../repo-checks/repository.ts";
import { filesOf } from "./changes.ts";
import { parseFailedSeeds, parseParts, parseSeedSubjects, partsNamed, testNameOf } from "./parts.ts";

const parts = parseParts(`# [comment]
[disks] moves of disks
install ceph.list
release testing
a.lab.test.ts @core @lvm  # why
generated 10 b.lab.test.ts

[runs] simulations
simulate 5 crash-anywhere @core
`);

test("reads the settings and steps of a part", () => {
  expect(parts[0]).toEqual({
    name: "disks",
    description: "moves of disks",
    subjects: [],
    packageLists: ["ceph.list"],
    release: "testing",
    sharesLab: false,
    steps: [
      { kind: "file", value: "a.lab.test.ts", names: ["core", "lvm"] },
      { kind: "generated", value: "b.lab.test.ts", minutes: 10, names: [] },
    ],
  });
});

test.each([
  ["simulat 5 x", "is unknown"],
  ["simulate x", "number of minutes"],
  ["seeds x", "number of seeds"],
  ["simulate 5 x\na.lab.test.ts", "all or none"],
  ["", "needs steps"],
])("refuses the steps %j", (steps, message) => {
  expect(() => parseParts(`[part] text\n${steps}`)).toThrow(message);
});

test.each([
  [["disks", "lvm"], ["disks"]],
  [["core"], ["disks (1 of 2 steps)", "runs"]],
  [["crash-anywhere"], ["runs"]],
])("the names %j select %j", (names, expected) => {
  expect(partsNamed(parts, names).map(({ name }) => name)).toEqual(expected);
});

describe("the lists of the repository", () => {
  const read = (name: string): string => readFileSync(join(import.meta.dirname, name), "utf8");
  const listed = parseParts(read("long-tests.list"));
  const steps = listed.flatMap((part) => part.steps);

  test("name only files and subjects that exist", () => {
    const sources = readFiles((path) => isTypeScript(path) || path.endsWith(".md"));
    const files = steps.flatMap((step) => filesOf(step, sources));
    expect(files.filter((path) => !existsSync(join(repositoryRoot, path)))).toEqual([]);
    const ofSeeds = [...parseSeedSubjects(read("failed-seeds.list")).values()].flat();
    const subjects = [...listed.flatMap((part) => part.subjects), ...ofSeeds].filter((subject) => subject !== "*");
    expect(subjects.filter((subject) => !sources.some(({ path }) => `/${path}`.includes(subject)))).toEqual([]);
  });

  test("draw no new seed in the core, and replay each scenario there", () => {
    const core = partsNamed(listed, ["core"]).flatMap((part) => part.steps);
    const scenariosOf = (kind: string) => steps.filter((step) => step.kind === kind).map(({ value }) => value);
    expect(core.filter(({ minutes }) => minutes !== undefined)).toEqual([]);
    expect(core.map(({ value }) => value)).toEqual(expect.arrayContaining(scenariosOf("simulate")));
  });

  test("have a generated test for each failed seed", () => {
    const generated = steps.filter(({ minutes }) => minutes !== undefined).map(testNameOf);
    expect(parseFailedSeeds(read("failed-seeds.list")).filter((seed) => !generated.includes(seed.test))).toEqual([]);
  });
});
