/** Reads long-tests.list and failed-seeds.list, whose first lines describe their formats, and finds parts by name. */

const stepKinds = [
  "file",
  "generated",
  "replay",
  "properties",
  "simulate",
  "seeds",
  "bench",
  "package",
  "debian",
] as const;

export interface Step {
  readonly kind: (typeof stepKinds)[number];
  /** A file, a scenario or a name. Empty for all property tests. */
  readonly value: string;
  /** The time for new seeds. */
  readonly minutes?: number;
  /** The number of fixed seeds, from 1 on. */
  readonly seeds?: number;
  /** Further names that select this step. */
  readonly names: readonly string[];
}

export interface Part {
  readonly name: string;
  readonly description: string;
  readonly steps: readonly Step[];
  readonly subjects: readonly string[];
  readonly packageLists: readonly string[];
  /** The Debian release of the lab's hosts. Absent: that of this machine. */
  readonly release: string | undefined;
  readonly sharesLab: boolean;
}

export interface FailedSeed {
  readonly test: string;
  readonly seed: number;
  readonly cases: string | undefined;
}

const settings = new Set(["subjects", "install", "release", "shared-lab"]);
const timedKinds = new Set(["generated", "properties", "simulate"]);

export function parseParts(list: string): readonly Part[] {
  const [, ...sections] = list.split(/^\[/m);
  return sections.map((section) => {
    const [heading = "", name = "", description = ""] = /^(\S+)\] *(.*)/.exec(section) ?? [];
    const lines = wordsByLine(section.slice(heading.length));
    const valuesOf = (setting: string) => lines.flatMap(([first, ...values]) => (first === setting ? values : []));
    const steps = lines.filter(([first = ""]) => !settings.has(first)).map(parseStep);
    if (new Set(steps.map(isSimulation)).size !== 1)
      throw new Error(`The part ${name} needs steps, and either all or none of them must be simulations.`);
    return {
      name,
      description,
      steps,
      subjects: valuesOf("subjects"),
      packageLists: valuesOf("install"),
      release: valuesOf("release")[0],
      sharesLab: lines.some(([first]) => first === "shared-lab"),
    };
  });
}

export const parseFailedSeeds = (list: string): readonly FailedSeed[] =>
  wordsByLine(list).flatMap(([test = "", seed = "", cases]) => {
    if (test === "subjects") return [];
    if (!/^\d+$/.test(seed)) throw new Error(`The seed "${seed}" of ${test} is not a whole number.`);
    return { test, seed: Number(seed), cases };
  });

/** Returns for each scenario of failed-seeds.list the parts of the paths whose change replays its seeds. */
export const parseSeedSubjects = (list: string): ReadonlyMap<string, readonly string[]> =>
  new Map(wordsByLine(list).flatMap(([first, test = "", ...paths]) => (first === "subjects" ? [[test, paths]] : [])));

export const isSimulation = ({ kind }: Step): boolean => kind === "simulate" || kind === "seeds";

/** The name of a generated test in failed-seeds.list. */
export const testNameOf = ({ kind, value }: Step): string => value.replaceAll(/^.*\/|\..*$/g, "") || kind;

export const namesOf = ({ name, steps }: Part): readonly string[] => [
  ...new Set([name, ...steps.flatMap(({ names }) => names)]),
];

/** Returns the parts with the steps that the names select. The name of an incomplete part says so. */
export function partsNamed(parts: readonly Part[], names: readonly string[]): readonly Part[] {
  const unknown = names.find((name) => !parts.flatMap(namesOf).includes(name));
  if (unknown !== undefined)
    throw new Error(`There is no long part "${unknown}". To list the parts, run: ./test long --list`);
  return parts.flatMap((part) => {
    const steps = part.steps.filter((step) => [part.name, ...step.names].some((name) => names.includes(name)));
    if (steps.length === part.steps.length) return [part];
    const name = `${part.name} (${steps.length} of ${part.steps.length} steps)`;
    return steps.length === 0 ? [] : [{ ...part, name, steps }];
  });
}

function parseStep(line: readonly string[]): Step {
  const names = line.flatMap((word) => (word.startsWith("@") ? [word.slice(1)] : []));
  const [first = "", second = "", third = ""] = line.filter((word) => !word.startsWith("@"));
  if (/\.(?:lab|web)\.test\.ts$/.test(first)) return { kind: "file", value: first, names };
  const kind = stepKinds.find((one) => one === first);
  if (kind === undefined) throw new Error(`The step "${line.join(" ")}" is unknown.`);
  if (!timedKinds.has(kind) && kind !== "seeds") return { kind, value: second, names };
  if (!/^\d+$/.test(second))
    throw new Error(`The step "${line.join(" ")}" needs a number of ${kind === "seeds" ? "seeds" : "minutes"}.`);
  if (kind === "seeds") return { kind, value: third, seeds: Number(second), names };
  return { kind, value: third, minutes: Number(second), names: kind === "simulate" ? [...names, third] : names };
}

const wordsByLine = (text: string): readonly (readonly string[])[] =>
  text
    .split("\n")
    .map((line) => line.replace(/#.*/, "").match(/\S+/g) ?? [])
    .filter((words) => words.length > 0);
