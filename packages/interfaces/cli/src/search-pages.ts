/** Searches the text of the manual. Pure. */

export interface PageMatch {
  readonly topic: string;
  /** Heading of the section that matches best. */
  readonly section: string;
  readonly excerpt: string;
}

const limits = {
  /** An excerpt of this length fits into two lines of a terminal. */
  excerptWords: 24,
  /** A match in a heading counts as this many matching lines, because the whole section is about it. */
  headingWeight: 10,
} as const;

/**
 * Finds the pages with a paragraph, heading or table row that has all words, best first. Case is ignored. A word also
 * matches longer words that begin with it, unless it is as short as an abbreviation such as "HA".
 */
export function searchPages(pages: ReadonlyMap<string, string>, query: string): readonly PageMatch[] {
  const patterns = (query.match(/\S+/g) ?? []).map(patternOf);
  const [first] = patterns;
  if (first === undefined) return [];
  return [...pages]
    .flatMap(([topic, page]) => {
      const sections = sectionsOf(page).map(({ heading, lines }) => {
        const hasWords = (text: string): boolean => patterns.every((pattern) => pattern.test(text));
        const found = lines.filter(hasWords);
        // Lines that begin with the search word count twice, because they are usually definitions.
        const definitions = found.filter((line) => line.search(first) === 0);
        const score = found.length + definitions.length + (hasWords(heading) ? limits.headingWeight : 0);
        return { topic, heading, score, line: definitions[0] ?? found[0] ?? lines[0] ?? "" };
      });
      return sections.toSorted(byScore).slice(0, 1);
    })
    .filter(({ score }) => score > 0)
    .toSorted(byScore)
    .map(({ topic, heading, line }) => ({ topic, section: heading, excerpt: excerptOf(line, first) }));
}

const byScore = (a: { readonly score: number }, b: { readonly score: number }): number => b.score - a.score;

function patternOf(word: string): RegExp {
  const literal = word.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
  return new RegExp(`(?<![a-z0-9])${literal}${word.length <= 3 ? "(?![a-z0-9])" : ""}`, "i");
}

function sectionsOf(page: string): readonly { readonly heading: string; readonly lines: readonly string[] }[] {
  return page.split(/^(?=#{2,} )/m).map((section) => {
    const [heading = "", ...lines] = section.split("\n").map(withoutMarkup).filter(Boolean);
    return { heading, lines };
  });
}

const withoutMarkup = (line: string): string =>
  line
    .replace(/^(?:!\[|\[\/\/\]|```|\|-).*/, "")
    .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1")
    .replaceAll(/^#+ |^[| ]+|[| ]+$|`|\*\*/g, "");

function excerptOf(line: string, pattern: RegExp): string {
  const words = line.split(/\s+/);
  const centred = words.findIndex((word) => pattern.test(word)) - limits.excerptWords / 2;
  const start = Math.max(0, Math.min(centred, words.length - limits.excerptWords));
  const end = start + limits.excerptWords;
  return `${start > 0 ? "… " : ""}${words.slice(start, end).join(" ")}${end < words.length ? " …" : ""}`;
}
