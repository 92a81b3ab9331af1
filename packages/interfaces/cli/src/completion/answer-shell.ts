/**
 * Answers the completion scripts of shells: `__complete SHELL …`. The first line names the type of the answer: `words`,
 * `partial` (no space follows) or `files` (the shell completes paths). Prints nothing if there are no completions.
 */
import { listLabs } from "@trunkline/lab";
import type { Client } from "@trunkline/api";
import { announcedService } from "../access/running-service.ts";
import { serviceStateFolder } from "../access/installed-service.ts";
import { meansOwnHosts } from "../access/own-hosts.ts";
import type { GlobalOptions } from "../context.ts";
import { limits } from "../limits.ts";
import { pageNames } from "../pages.ts";
import { readBashLine } from "./bash-line.ts";
import type { BashLine } from "./bash-line.ts";
import type { CommandNode } from "./command-node.ts";
import { commandTree } from "./command-tree.ts";
import { placeInLine } from "./place-in-line.ts";
import type { Choice, Place } from "./place-in-line.ts";
import type { NameKind } from "./placeholder.ts";

/** @param args the shell, then for bash its line and word breaks, for others the words after the program up to the cursor. */
export async function answerShell([shell = "", ...args]: readonly string[]): Promise<string> {
  const line = lineOf(shell, args);
  const place = placeInLine(commandTree, line.words, line.current);
  if (place.values.from === "files") return "files\n";
  const choices = (await choicesAt(place, line.current)).filter(
    // Control characters in a name could affect the terminal.
    ({ word }) => !place.taken.includes(word) && !/\p{Cc}/u.test(word),
  );
  const shown = choices.flatMap(({ word, about }) => {
    if (line.completed !== undefined) return line.completed(word) ?? [];
    const text = about.replaceAll(/\p{Cc}+/gu, " ");
    return shell === "zsh" ? `${word.replaceAll(/[\\:]/g, String.raw`\$&`)}:${text}` : `${word}\t${text}`;
  });
  return shown.length === 0 ? "" : [place.suffix === "" ? "words" : "partial", ...shown, ""].join("\n");
}

function lineOf(shell: string, args: readonly string[]): Omit<BashLine, "completed"> & Partial<BashLine> {
  if (shell === "bash") return readBashLine(args[0] ?? "", args[1] ?? "");
  const [words, current = ""] = [args.slice(0, -1), args.at(-1)];
  // The fish shell includes quotes in the current word. They follow the rules of bash.
  return { words, current: shell === "fish" ? readBashLine(`fish ${current}`, "").current : current };
}

async function choicesAt(place: Place, current: string): Promise<readonly Choice[]> {
  const { values, prefix, suffix } = place;
  const whole = (choice: Choice): Choice => ({ ...choice, word: prefix + choice.word + suffix });
  switch (values.from) {
    case "words":
      return values.words.map((word) => whole({ word, about: "" }));
    case "labs":
      return listLabs().map((word) => whole({ word, about: "" }));
    case "topics":
      return topicsAfter(place.taken);
    case "controller": {
      const service = announcedService(await optionsOf(place));
      if (service === undefined) return [];
      const signal = AbortSignal.timeout(limits.completionMs);
      return (await controllerNames(service.client, values.kind, current.slice(prefix.length), signal)).map(whole);
    }
    case "files":
    case "none":
      return place.choices;
  }
}

function topicsAfter(words: readonly string[]): readonly Choice[] {
  const node = words.reduce<CommandNode | undefined>(
    (command, word) => command?.commands.find(({ name }) => name === word),
    commandTree,
  );
  const commands = (node?.commands ?? []).map(({ name, about }) => ({ word: name, about }));
  const known = new Set(commands.map(({ word }) => word));
  const pages = words.length === 0 ? pageNames().filter((name) => !known.has(name)) : [];
  return [...commands, ...pages.map((word) => ({ word, about: "page of the manual" }))];
}

/** Resolves the options like the command itself, so that both query the same controller. */
async function optionsOf({ path, settings }: Place): Promise<GlobalOptions> {
  const given: GlobalOptions = Object.fromEntries(
    (["inventory", "lab", "state", "server"] as const).flatMap((name) => {
      const value = settings[`--${name}`];
      return value === undefined ? [] : [[name, value]];
    }),
  );
  const options = (await meansOwnHosts(given, path)) ? { ...given, ownHosts: true } : given;
  const state = await serviceStateFolder(options, path);
  return state === undefined ? options : { ...options, state };
}

/** @param typed start of the name; the controller may leave out names that do not contain it. */
async function controllerNames(
  client: Client,
  kind: NameKind,
  typed: string,
  signal: AbortSignal,
): Promise<readonly Choice[]> {
  switch (kind) {
    case "vm":
      return await vmNames(client, typed, signal);
    case "host":
      return (await client.call("hosts.list", {}, { signal })).items.map(({ name, reach, maintenance }) => ({
        word: name,
        about: reach.kind === "unreachable" ? "does not answer" : maintenance === "no" ? "" : "in maintenance",
      }));
    case "pool":
      return (await client.call("pools.list", {}, { signal })).items.map(({ pool: { name, vms } }) => ({
        word: name,
        about: `${vms.length} VMs`,
      }));
    case "rule":
      return (await client.call("rules.list", {}, { signal })).items.map(({ rule: { name, vms } }) => ({
        word: name,
        about: vms.map((vm) => vm.name).join(", "),
      }));
    case "switch":
      return (await client.call("switches.list", {}, { signal })).items.map(({ name, device }) => ({
        word: name,
        about: device ?? "",
      }));
    case "manager":
      return (await client.call("managers.list", {}, { signal })).items.map(({ name, url }) => ({
        word: name,
        about: url,
      }));
    case "user":
      return (await client.call("users.list", {}, { signal })).items.map(({ name, role }) => ({
        word: name,
        about: role,
      }));
    case "token":
      return (await client.call("tokens.list", {}, { signal })).items.map(({ name, role }) => ({
        word: name,
        about: role,
      }));
    case "move":
      return (await client.call("moves.list", { query: {} }, { signal })).items.map(({ request, state }) => ({
        word: request.id,
        about: `${request.vmName} to ${request.target}, ${state.phase}`,
      }));
    case "batch":
      return (await client.call("batches.list", { query: {} }, { signal })).items.map(({ id, steps, state }) => ({
        word: id,
        about: `${steps.length} migrations, ${state}`,
      }));
    case "alarm":
      return (await client.call("alarms.list", {}, { signal })).items.map(({ id, title }) => ({
        word: id,
        about: title,
      }));
    case "setting":
      return (await client.call("service.configuration", {}, { signal })).items
        .filter(({ isChangeable }) => isChangeable === true)
        .map(({ path, meaning }) => ({ word: path, about: meaning }));
  }
}

/** Reads all pages, because with missing names the shell would complete a common prefix that is too long. */
async function vmNames(client: Client, typed: string, signal: AbortSignal): Promise<readonly Choice[]> {
  const names = new Map<string, Choice>();
  let cursor: string | undefined;
  do {
    const query = {
      limit: limits.completionPage,
      ...(typed === "" ? {} : { name: typed }),
      cursor,
    };
    const { items, nextCursor } = await client.call("vms.list", { query }, { signal });
    for (const { name, host, power } of items) names.set(name, { word: name, about: `${power} on ${host}` });
    cursor = nextCursor ?? undefined;
  } while (cursor !== undefined);
  return [...names.values()];
}
