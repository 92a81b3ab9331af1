/** Rewrites errors about a request in terms of the command line that the user has typed. */
import type { Command } from "commander";
import { TrunklineError, errorTable } from "@trunkline/model";

export function commandName(command: Command): string {
  const { parent } = command;
  if (parent === null) return command.name();
  return `${commandName(parent)} ${command.name()}`;
}

/** Keeps the code and the details of the error. Other errors are returned as they are. */
export function inTermsOf(command: Command, error: unknown): unknown {
  if (!(error instanceof TrunklineError)) return error;
  const { code, details } = error;
  if (code !== "request.invalid" && code !== "usage.invalid" && code !== "request.unknown-path") return error;
  if (code === "request.unknown-path") {
    const hint = "The controller may be older than this command. Check its address, and update it.";
    return new TrunklineError(code, error.message, { hint, details, cause: error });
  }
  const fields = Array.isArray(details["fields"]) ? details["fields"].map(String) : [];
  const message = fields.length === 0 ? error.message : fields.map((field) => fieldText(command, field)).join("; ");
  const isGeneral = error.hint === errorTable[code].hint;
  const hint = isGeneral ? `For help, see: ${commandName(command)} --help` : error.hint;
  return new TrunklineError(code, message, { hint, details, cause: error });
}

/** Fields of requests whose option or argument has another name. */
const inputNames: Readonly<Record<string, readonly string[]>> = {
  target: ["to"],
  uri: ["host"],
  text: ["words", "match"],
  maxrate: ["rate"],
  move: ["vm=host"],
};

/** Without case, dashes, unit and plural, so that `maxDowntimeMs` equals `--max-downtime`. */
const stemOf = (name: string): string =>
  name
    .replace(/(?:Ms|Bps|MiB|Bytes|Ratio)$/, "")
    .toLowerCase()
    .replaceAll("-", "")
    .replace(/s$/, "");

/** @param field such as `body.priority: must be at most 100`. */
function fieldText(command: Command, field: string): string {
  const [, part, path = "", problem = field] = /^(body|query|params)\.?(\S*): (.*)$/s.exec(field) ?? [];
  const keys = path.split(".").filter((key) => key !== "" && !/^\d+$/.test(key));
  const last = keys.at(-1);
  if (last === undefined) return problem;
  const stems = keys.map(stemOf);
  const candidates = [stems.join(""), ...stems.toReversed().flatMap((stem) => [stem, ...(inputNames[stem] ?? [])])];
  const inputs = inputsOf(command);
  // The name or ID in a path is the first argument of a command.
  const isSubject = part === "params" || last === "name";
  const input =
    candidates.map((stem) => inputs.find((one) => one.stem === stem && one.value !== undefined)).find(Boolean) ??
    (isSubject ? inputs.find(({ label }) => label.startsWith("<")) : undefined);
  if (input === undefined)
    return `${last.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)}: ${problem}`;
  const value = typeof input.value === "string" && input.value.length <= longestValue ? ` "${input.value}"` : "";
  // The bounds in the message have the unit of the field, which an option may not have.
  const unit = last.endsWith("Ms") && /\d$/.test(problem) ? " ms" : "";
  return `${input.label}${value}: ${problem}${unit}`;
}

const longestValue = 60;

interface Input {
  readonly label: string;
  readonly stem: string;
  readonly value: unknown;
}

const inputsOf = (command: Command): readonly Input[] => [
  ...command.options.map((option) => ({
    label: option.long ?? option.flags,
    stem: stemOf(option.name()),
    value: command.getOptionValue(option.attributeName()) as unknown,
  })),
  ...command.registeredArguments.map((argument, at) => ({
    label: `<${argument.name()}>`,
    stem: stemOf(argument.name()),
    value: command.processedArgs[at] as unknown,
  })),
];
