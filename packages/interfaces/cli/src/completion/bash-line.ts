export interface BashLine {
  readonly words: readonly string[];
  readonly current: string;
  readonly completed: (word: string) => string | undefined;
}

type Quote = "" | "'" | '"';

/**
 * @param line up to the cursor.
 * @param breaks COMP_WORDBREAKS: readline completes only the text after the last of these characters or after an open
 * quote.
 */
export function readBashLine(line: string, breaks: string): BashLine {
  const words: string[] = [];
  let word: string | undefined;
  let quote: Quote = "";
  /** Length of the current word before the part that readline completes. */
  let fixed = 0;
  const add = (text: string): void => {
    word = (word ?? "") + text;
  };
  for (let at = 0; at < line.length; at += 1) {
    const character = line.charAt(at);
    if (character === "\\" && quote !== "'") {
      const next = line.charAt(at + 1);
      add(quote === '"' && !'$`"\\'.includes(next) ? `\\${next}` : next);
      at += 1;
    } else if (quote === character) quote = "";
    else if (quote === "" && (character === "'" || character === '"')) {
      quote = character;
      add("");
      fixed = word?.length ?? 0;
    } else if (quote === "" && /\s/.test(character)) {
      if (word !== undefined) words.push(word);
      [word, fixed] = [undefined, 0];
    } else {
      add(character);
      // Readline also replaces the @, because it marks host names.
      if (quote === "" && breaks.includes(character)) fixed = (word?.length ?? 0) - (character === "@" ? 1 : 0);
    }
  }
  const current = word ?? "";
  return {
    words: words.slice(1),
    current,
    completed: (choice) => (choice.startsWith(current) ? quoted(choice.slice(fixed), quote) : undefined),
  };
}

function quoted(text: string, quote: Quote): string {
  if (quote === "'") return text.replaceAll("'", String.raw`'\''`);
  if (quote === '"') return text.replaceAll(/[$`"\\]/g, String.raw`\$&`);
  return text.replaceAll(/[^\p{L}\p{N}_./:=@%+,-]/gu, String.raw`\$&`);
}
