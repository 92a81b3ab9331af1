/**
 * Turns a saved file into the output of commands: removes what terminals and pagers add, removes banners, and splits
 * the rest at prompts.
 */
export interface Line {
  readonly number: number;
  /** Undefined if the prompt of a pager has destroyed the indentation. */
  readonly indent: number | undefined;
  /** Without leading and trailing spaces. */
  readonly text: string;
  /** A setting that was entered at a prompt. */
  readonly isTyped?: true;
}

export interface Section {
  /** The host name in the prompt. */
  readonly host?: string;
  readonly command?: string;
  /** Settings that were entered at prompts, with the answers of the switch. */
  readonly isTyped?: true;
  readonly lines: readonly Line[];
}

export function sectionsOf(text: string): readonly Section[] {
  const sections: { host?: string; command?: string; isTyped?: true; lines: Line[] }[] = [{ lines: [] }];
  for (const line of withoutBanners(linesOf(text))) {
    const [, host, mode, command = ""] = prompt.exec(line.text) ?? [];
    const current = sections.at(-1);
    if (host === undefined) current?.lines.push(line);
    else if (mode === undefined ? typedSetting.test(command) : !/^(?:do )?sh(?:ow?)? /.test(command)) {
      if (current?.host !== host || current.isTyped !== true) sections.push({ host, isTyped: true, lines: [] });
      const indent = mode === "(config)" ? 0 : undefined;
      sections.at(-1)?.lines.push({ number: line.number, indent, text: command, isTyped: true });
    } else if (command === "") sections.push({ host, lines: [] });
    else if ((line.indent ?? 0) === 0 || command.startsWith("sh")) sections.push({ host, command, lines: [] });
    else current?.lines.push(line);
  }
  return sections.filter(({ lines }) => lines.some((line) => line.text !== ""));
}

/** `sw1#`, `sw1(config-if)#`, `admin@sw1>` and `cumulus@sw1:mgmt:~$`, each with an optional command. */
const prompt = /^(?:[\w.-]+@)?([a-z\d][\w.-]{0,80})(\(conf[\w./-]*\))?(?:[#>]|:[\w:~/.-]*[$#]) *([a-z].*)?$/i;
const typedSetting = /^(?:nv (?:un)?set|net (?:add|del)|set|delete) /;

const pager =
  /<?-{2,3} ?\(?more(?: \d+%)?\)? ?-{2,3}>?(?:, next page: Space, next line: Enter, quit: (?:q|Control-C))?/i;
/** Escape sequences, and control characters that do not move the cursor. */
const escapes = /[^\P{Cc}\n\r\t\b](?:\[[\d;?]*[a-zA-Z]|[=>])?|\uFEFF/gu;
/** Time at the start of a line, as the logs of PuTTY and SecureCRT can have it. */
const timestamp = /^\[(?:\d{4}-\d\d-\d\d[ T])?\d\d:\d\d:\d\d(?:\.\d+)?\] ?/;

function linesOf(text: string): readonly Line[] {
  return text
    .replaceAll(escapes, "")
    .replaceAll(/[\t\u00A0]/g, " ")
    .split(text.includes("\n") ? "\n" : "\r")
    .flatMap((written, at): readonly Line[] => {
      const shown = onScreen(written).replace(timestamp, "");
      const paged = pager.exec(shown);
      if (paged !== null && shown.slice(0, paged.index).trim() === "") {
        const rest = shown.slice(paged.index + paged[0].length).trim();
        return rest === "" ? [] : [{ number: at + 1, indent: undefined, text: rest }];
      }
      const rest = (paged === null ? shown : shown.replace(pager, "")).trimStart();
      return [
        { number: at + 1, indent: paged === null ? shown.length - rest.length : undefined, text: rest.trimEnd() },
      ];
    });
}

/** Applies carriage returns and backspaces, with which pagers erase their prompt. */
function onScreen(written: string): string {
  const line = written.trimEnd();
  const last = line.slice(line.lastIndexOf("\r") + 1);
  if (!last.includes("\b")) return last;
  const kept: string[] = [];
  for (const character of last)
    if (character === "\b") kept.pop();
    else kept.push(character);
  return kept.join("");
}

/** Banners and macros are free text, which can look like settings or prompts. */
function withoutBanners(lines: readonly Line[]): readonly Line[] {
  const kept: Line[] = [];
  const missing = new Set<string>();
  for (let at = 0; at < lines.length; at += 1) {
    const line = lines[at];
    if (line === undefined) break;
    const end = bannerEnd(line.text);
    if (end === undefined) kept.push(line);
    if (end === undefined || end === "" || missing.has(end)) continue;
    const isEnd = (text: string): boolean => (end === "EOF" ? text === end : text.includes(end));
    let last = at + 1;
    while (last < lines.length && !isEnd(lines[last]?.text ?? "")) last += 1;
    if (last < lines.length) at = last;
    else missing.add(end);
  }
  return kept;
}

/** Returns the text that ends the banner which the line begins, or "" if the banner ends in the same line. */
function bannerEnd(text: string): string | undefined {
  if (text.startsWith("macro name ")) return "@";
  const banner = /^banner (?:motd|login|exec|incoming|slip-ppp|prompt-timeout|config-save)(?: +(\^C|\S)(.*))?$/.exec(
    text,
  );
  if (banner === null) return undefined;
  const [, delimiter, rest = ""] = banner;
  if (delimiter === undefined) return "EOF";
  return rest.includes(delimiter) ? "" : delimiter;
}
