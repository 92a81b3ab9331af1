/** Quotes arguments for POSIX shells: `commandLine` for commands that people read, `shellWord` for scripts. */
import { controlCharacters, printable } from "./printable.ts";

/** Options by name. `true` gives the name alone; `false`, undefined and an empty list leave the option out. */
export type CommandOptions = Readonly<Record<`-${string}`, string | number | boolean | readonly string[] | undefined>>;

type Insertion = string | number | CommandOptions | readonly Insertion[];

interface Word {
  readonly text: string;
  /** `dashed`: an inserted value that the program would read as an option. `complete`: an option with its values. */
  readonly kind: "option" | "complete" | "plain" | "dashed";
}

/**
 * Returns one command that is safe to print and to paste: commandLine`virsh edit ${name}`. Each insertion is quoted,
 * contains no control character, and is not read as an option. A list gives several words.
 *
 * Also accepts a list of words. A word with a leading dash then counts as an option, so names need the template.
 */
export function commandLine(parts: readonly string[], ...insertions: readonly Insertion[]): string {
  if (!("raw" in parts)) return parts.map(printedWord).join(" ");
  const words: Word[] = [];
  let isInWord = false;
  const add = (added: readonly Word[]): void => {
    for (const [at, word] of added.entries()) {
      const start = at === 0 && isInWord ? words.pop() : undefined;
      words.push(start === undefined ? word : { ...start, text: start.text + word.text });
    }
  };
  for (const [at, part] of parts.entries()) {
    if (part.startsWith(" ")) isInWord = false;
    add((part.match(/[^ ]+/g) ?? []).map((text) => ({ text, kind: text.startsWith("-") ? "option" : "plain" })));
    if (part !== "") isInWord = !part.endsWith(" ");
    const inserted = wordsOf(insertions[at] ?? []);
    add(inserted);
    isInWord ||= inserted.length > 0;
  }
  return withDashesAsText(words).join(" ");
}

/** Adds single quotes (POSIX 2.2.2) only if a shell would change the text. */
export const shellWord = (text: string): string =>
  plainWord.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** Excludes a leading "=": zsh replaces such a word with the path of a command. */
const plainWord = /^[\w@%+:,./-][\w@%+=:,./-]*$/;

function wordsOf(insertion: Insertion): readonly Word[] {
  if (typeof insertion !== "object") {
    const text = printedWord(String(insertion));
    return [{ text, kind: String(insertion).startsWith("-") ? "dashed" : "plain" }];
  }
  if (Array.isArray(insertion)) return insertion.flatMap(wordsOf);
  return Object.entries(insertion as CommandOptions).flatMap(([text, value = false]): readonly Word[] => {
    if (typeof value === "boolean") return value ? [{ text, kind: "complete" }] : [];
    const values = wordsOf(value);
    const texts = values.some(({ kind }) => kind === "dashed")
      ? values.map((word) => `${text}=${word.text}`)
      : [text, ...values.map((word) => word.text)];
    return values.length === 0 ? [] : [{ text: texts.join(" "), kind: "complete" }];
  });
}

/** Lets `printf` produce control characters, because dash does not know the form `$'…'`. */
function printedWord(text: string): string {
  if (printable(text) === text) return shellWord(text);
  // A command substitution drops line breaks at its end. The third character of IFS is a line break.
  if (text.endsWith("\n")) return `${printedWord(text.slice(0, -1))}"\${IFS#??}"`;
  const escaped = text.replaceAll("\\", "\\\\").replaceAll(controlCharacters, (character) =>
    encodeURIComponent(character).replaceAll(/%(..)/g, (_, hex: string) => {
      return `\\0${Number.parseInt(hex, 16).toString(8).padStart(3, "0")}`;
    }),
  );
  return `"$(printf %b ${shellWord(escaped)})"`;
}

/** Programs that read no options after their subcommand, and for which `--` does not end the options. */
const keywordPrograms: ReadonlySet<string> = new Set(["ip", "bridge", "nft", "ovs-vsctl"]);
/** Long options without a value that printed commands have before a name. */
const switches: ReadonlySet<string> = new Set([
  "--enforce",
  "--inactive",
  "--no-act",
  "--reason",
  "--strict",
  "--try-watchdog",
  "--undo",
]);

/** Joins a dashed value to its option by "=". Moves a dashed operand, and the operands after it, behind `--`. */
function withDashesAsText(words: readonly Word[]): readonly string[] {
  if (keywordPrograms.has(words[0]?.text ?? "")) return words.map(({ text }) => text);
  const front: string[] = [];
  const operands: string[] = [];
  /** The previous word, if it is an option that takes a value. */
  let option: string | undefined;
  for (const { text, kind } of words) {
    const isOperand = option === undefined && (kind === "dashed" || (kind === "plain" && operands.length > 0));
    if (isOperand) operands.push(text);
    else front.push(kind === "dashed" ? `${front.pop()}=${text}` : text);
    option = kind === "option" && /^--[\w-]+$/.test(text) && !switches.has(text) ? text : undefined;
  }
  return operands.length === 0 ? front : [...front, "--", ...operands];
}
