const valued: ReadonlySet<string> = new Set(["--inventory", "--lab", "--state", "--server"]);

/**
 * Inserts `--` before the machine name of `lab run`, so that the parser passes on the options of the command on that
 * machine.
 */
export function protectCommand(args: readonly string[]): readonly string[] {
  const words = ["lab", "run"];
  let index = 0;
  while (index < args.length) {
    const word = args[index] ?? "";
    if (word === "--" || word === "--help" || word === "-h") return args;
    if (word.startsWith("-")) index += valued.has(word) ? 2 : 1;
    else if (words.length === 0) return [...args.slice(0, index), "--", ...args.slice(index)];
    else if (word === words.shift()) index += 1;
    else return args;
  }
  return args;
}

export const commandIn = (args: readonly string[]): string | undefined =>
  args.find((word, at) => !word.startsWith("-") && !valued.has(args[at - 1] ?? ""));
