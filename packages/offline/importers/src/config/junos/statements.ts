/** Turns both forms of a Junos configuration, braces and `set` lines, into the paths of its active statements. */
import { numbered } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";

export interface Statement {
  /** A list in brackets gives one statement for each item. */
  readonly words: readonly string[];
  readonly line: number;
}

export function statementsOf(lines: readonly Line[]): readonly Statement[] {
  return withInterfaceRanges(withGroups(activeStatements(lines)));
}

/** Statements deeper than this are about nothing that is imported. */
const wordsMax = 24;

function activeStatements(lines: readonly Line[]): readonly Statement[] {
  const statements: Statement[] = [];
  /** The number of statements when a path was deleted. Deactivation also covers later statements. */
  const removed = new Map<string, number>();
  const parents: (readonly string[])[] = [];
  const add = (words: readonly string[], line: number): void => {
    const path = [...(parents.at(-1) ?? []), ...words.filter((word) => word !== "replace:" && word !== "protect:")];
    if (path.includes("inactive:")) return;
    const open = path.indexOf("[");
    if (open < 0) statements.push({ words: path, line });
    else
      for (const item of path.slice(open + 1))
        if (item !== "]") statements.push({ words: [...path.slice(0, open), item], line });
  };
  for (const { words, line } of logicalLines(lines)) {
    const [verb = "", ...path] = words;
    if (parents.length === 0 && verb === "set") add(path, line);
    else if (parents.length === 0 && verb === "delete") removed.set(path.join(" "), statements.length);
    else if (parents.length === 0 && verb === "deactivate") removed.set(path.join(" "), Infinity);
    else {
      let pending: string[] = [];
      for (const word of words) {
        if (word === "{" || word === ";") add(pending, line);
        if (word === "{")
          parents.push(
            [...(parents.at(-1) ?? []), ...pending.filter((one) => one !== "replace:" && one !== "protect:")].slice(
              0,
              wordsMax,
            ),
          );
        if (word === "}") parents.pop();
        if (word === "{" || word === ";" || word === "}") pending = [];
        else pending.push(word);
      }
    }
  }
  if (removed.size === 0) return statements;
  return statements.filter(({ words }, at) =>
    words.slice(0, wordsMax).every((_, end) => (removed.get(words.slice(0, end + 1).join(" ")) ?? 0) <= at),
  );
}

/** Joins the lines of a quoted text, a comment or a list, and removes comments. */
function logicalLines(lines: readonly Line[]): readonly Statement[] {
  const joined: { words: string[]; line: number }[] = [];
  let [end, isInList] = ["", false];
  for (const line of lines) {
    let { text } = line;
    const isContinued = end === '"' || isInList;
    if (end !== "") {
      const at = text.replaceAll('\\"', "  ").indexOf(end);
      if (at < 0) continue;
      [text, end] = [text.slice(at + end.length), ""];
    }
    if (!isContinued) {
      // Text outside the configuration, such as a login message, must not open a quote or a list.
      if (
        !/^(?:set|delete|deactivate|message|announcement|description) |^\/\*|[{};]|\[ /.test(text) ||
        /^\{\w+(?::\w+)?\}/.test(text)
      )
        continue;
      joined.push({ words: [], line: line.number });
    }
    for (const [word] of text.matchAll(/"(?:[^"\\]|\\.)*"?|\/\*.*?(?:\*\/|$)|#.*|[{};]|[^\s{};"]+/g)) {
      if (word.startsWith("/*")) end = word.endsWith("*/") ? "" : "*/";
      else if (word.startsWith('"')) {
        if (word.length === 1 || !word.endsWith('"')) end = '"';
        joined.at(-1)?.words.push(word.replaceAll(/^"|"$/g, ""));
      } else if (!word.startsWith("#")) {
        const [, open, inner = "", close] = /^(\[)?([^[\]]*)(\])?$/.exec(word) ?? ["", undefined, word];
        isInList = close === undefined && word !== ";" && (isInList || open !== undefined);
        joined
          .at(-1)
          ?.words.push(...[open, inner, close].flatMap((part) => (part === undefined || part === "" ? [] : [part])));
      }
    }
  }
  return joined;
}

/** Puts inherited statements first, so that the configuration's own statements replace them. */
function withGroups(statements: readonly Statement[]): readonly Statement[] {
  const own = statements.filter(({ words }) => words[0] !== "groups");
  const scopesOf = (keyword: string): ReadonlySet<string> =>
    new Set(
      own
        .filter(({ words }) => words.at(-2) === keyword)
        .map(({ words }) => [words.at(-1), ...words.slice(0, -2)].join(" ")),
    );
  const [applied, excepted] = [scopesOf("apply-groups"), scopesOf("apply-groups-except")];
  if (applied.size === 0) return own;
  const units = new Map<string, Set<string>>();
  for (const { words } of own)
    if (words[0] === "interfaces" && words[1] !== undefined) {
      const known = units.get(words[1]) ?? new Set();
      units.set(words[1], words[2] === "unit" && words[3] !== undefined ? known.add(words[3]) : known);
    }
  const inherited = statements.flatMap(({ words: [keyword, group, ...path], line }) => {
    if (keyword !== "groups") return [];
    const isIn = (scopes: ReadonlySet<string>, words: readonly string[]): boolean =>
      [undefined, ...words].some((_, end) => scopes.has([group, ...words.slice(0, end)].join(" ")));
    const paths =
      path[0] === "interfaces"
        ? matching(path[1], units.keys()).flatMap((name) =>
            path[2] === "unit"
              ? matching(path[3], units.get(name) ?? []).map((unit) => path.with(1, name).with(3, unit))
              : [path.with(1, name)],
          )
        : [path];
    return paths.filter((words) => isIn(applied, words) && !isIn(excepted, words)).map((words) => ({ words, line }));
  });
  return [...inherited, ...own];
}

/** Returns the names that a pattern such as `<ge-*>` matches, or the word itself if it is not a pattern. */
function matching(word: string | undefined, names: Iterable<string>): readonly string[] {
  if (word === undefined) return [];
  if (!word.startsWith("<")) return [word];
  const source = word.slice(1, -1).replaceAll(/\*+/g, "*");
  if (!/^(?:[\w/:*?-]|\[!?(?:\w-\w|\w)+\])*$/.test(source) || source.split("*").length > 5) return [];
  try {
    const pattern = new RegExp(`^${source.replaceAll("*", ".*").replaceAll("?", ".").replaceAll("[!", "[^")}$`);
    return [...names].filter((name) => pattern.test(name));
  } catch {
    return [];
  }
}

function withInterfaceRanges(statements: readonly Statement[]): readonly Statement[] {
  const isOfRange = ({ words }: Statement): boolean => words[0] === "interfaces" && words[1] === "interface-range";
  const ranges = statements.filter(isOfRange);
  const members = new Map<string | undefined, readonly string[]>();
  for (const {
    words: [, , range, keyword, first = "", , last = ""],
  } of ranges) {
    if (keyword !== "member" && keyword !== "member-range") continue;
    const [, stem, from, to] =
      /^(.*\/)\[(\d+)-(\d+)\]$/.exec(first) ?? /^(.*\/)(\d+) \1(\d+)$/.exec(`${first} ${last}`) ?? [];
    const names = stem === undefined ? (/[*[]/.test(first) ? [] : [first]) : numbered(stem, Number(from), Number(to));
    members.set(range, [...(members.get(range) ?? []), ...names]);
  }
  const inherited = ranges.flatMap(({ words: [, , range, ...rest], line }) =>
    (members.get(range) ?? []).map((name) => ({ words: ["interfaces", name, ...rest], line })),
  );
  return [...inherited, ...statements.filter((statement) => !isOfRange(statement))];
}
