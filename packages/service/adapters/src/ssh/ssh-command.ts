/** Parses an `ssh … HOST` command of the inventory, so that its commands can share one connection. */
import { basename } from "node:path";
import type { SshDestination } from "./ssh-destination.ts";

export interface SshCommand {
  readonly program: string;
  readonly destination: SshDestination;
  /** Unquoted words before each command, such as `sudo`. */
  readonly before: readonly string[];
}

/** Options with and without an argument that do not change how a session works (ssh(1), OpenSSH 10). */
const withArgument = new Set("BbcDEeFIiJLlmoPpRw");
const alone = new Set("46AaCgKkqTvXxYy");
/** `-o` keywords that change a session's input or output. */
const changesSession = /^\s*(?:RemoteCommand|RequestTTY|SessionType|ForkAfterAuthentication|PermitLocalCommand)\b/i;

export function sshCommandOf([program = "", ...words]: readonly string[]): SshCommand | undefined {
  if (basename(program) !== "ssh") return undefined;
  const options: string[] = [];
  let host: string | undefined;
  // ssh accepts options before and after the host. The first other word starts the command.
  while (words.length > 0) {
    const [word = ""] = words;
    if (word === "--") {
      words.shift();
      host ??= words.shift();
      break;
    }
    if (/^-./.test(word)) {
      words.shift();
      const read = optionsIn(word, words[0]);
      if (read === undefined) return undefined;
      options.push(...read.options);
      if (read.takesNext) words.shift();
    } else if (host === undefined) host = words.shift();
    else break;
  }
  if (host === undefined || host === "") return undefined;
  return { program, destination: { host, text: host, options }, before: words };
}

/** Parses the options in one argument of ssh. It can contain several, the last with its value: `-qp2222`. */
function optionsIn(
  word: string,
  next: string | undefined,
): { readonly options: readonly string[]; readonly takesNext: boolean } | undefined {
  const options: string[] = [];
  for (let at = 1; at < word.length; at += 1) {
    const letter = word.charAt(at);
    if (withArgument.has(letter)) {
      const attached = word.slice(at + 1);
      const argument = attached === "" ? next : attached;
      if (argument === undefined || (letter === "o" && changesSession.test(argument))) return undefined;
      return { options: [...options, `-${letter}`, argument], takesNext: attached === "" };
    }
    if (alone.has(letter)) options.push(`-${letter}`);
    // `-n` can be dropped, because commands on a shared connection have no input.
    else if (letter !== "n") return undefined;
  }
  return { options, takesNext: false };
}
