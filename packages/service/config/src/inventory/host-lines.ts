/**
 * Reads hosts from a plain list or an Ansible inventory in INI format. Invalid lines are reported with their number.
 */
import { isIPv6 } from "node:net";
import { stripVTControlCharacters } from "node:util";
import { messageOf } from "@trunkline/model";
import type { AnsibleGroup, AnsibleInventory } from "./ansible-hosts.ts";
import { expandRange } from "./host-range.ts";

export interface HostLines extends AnsibleInventory {
  readonly lines: ReadonlyMap<string, number>;
  readonly problems: readonly HostLineProblem[];
}

export interface HostLineProblem {
  readonly line: number;
  readonly message: string;
}

export function readHostLines(text: string): HostLines | undefined {
  const lines = stripVTControlCharacters(text)
    .split(/\r\n?|\n/)
    .map((line, at) => ({ line: at + 1, text: line.trim() }))
    .filter((line) => line.text !== "" && !/^[#;]/.test(line.text) && !listHeading.test(line.text));
  const [first] = lines;
  if (first === undefined || !beginsList(first.text, lines.length)) return undefined;
  return new Reader(lines).result();
}

/** First line of the output of `ansible GROUP --list-hosts`. */
const listHeading = /^hosts \(\d+\):$/;
const heading = /^\[([^\][\s"',]+)\]\s*(?:[#;].*)?$/;

/** True for a list of hosts, false for YAML. A single `[kvm1]` is a YAML list. */
function beginsList(line: string, count: number): boolean {
  if (heading.test(line)) return count > 1 || isIPv6(line.slice(1, -1));
  return !/^(?:[-{}[\]"'&*!|>%@`?,]|---|\S+:(?:\s|$))/.test(line);
}

type Line = { readonly line: number; readonly text: string };

class Reader {
  readonly #hosts = new Map<string, Record<string, unknown>>();
  readonly #lines = new Map<string, number>();
  readonly #groups = new Map<string, { hosts: string[]; children: string[]; variables: Record<string, unknown> }>();
  readonly #problems: HostLineProblem[] = [];
  #group = "ungrouped";
  #kind = "hosts";

  constructor(lines: readonly Line[]) {
    for (const { line, text } of lines)
      try {
        this.#read(text, line);
      } catch (error) {
        this.#problems.push({ line, message: messageOf(error) });
      }
  }

  result(): HostLines {
    const groups: ReadonlyMap<string, AnsibleGroup> = this.#groups;
    return { hosts: this.#hosts, groups, lines: this.#lines, problems: this.#problems };
  }

  #read(text: string, line: number): void {
    const [, section] = heading.exec(text) ?? [];
    if (section !== undefined && !isIPv6(section)) {
      const [group = "", kind = "hosts", ...rest] = section.split(":");
      if (rest.length > 0 || !["hosts", "children", "vars"].includes(kind))
        throw new Error(`[${section}] is not a group; write [NAME], [NAME:children] or [NAME:vars]`);
      [this.#group, this.#kind] = [group, kind];
      return;
    }
    const group = this.#groups.get(this.#group) ?? { hosts: [], children: [], variables: {} };
    this.#groups.set(this.#group, group);
    if (this.#kind === "vars") {
      const [, key, value = ""] = /^([^\s=]+)\s*=\s*(.*)$/.exec(text) ?? [];
      if (key === undefined) throw new Error(`"${text}" is not valid; write NAME=VALUE`);
      group.variables[key] = unquoted(value);
      return;
    }
    const [name = "", ...rest] = wordsOf(text);
    if (this.#kind === "children") group.children.push(name);
    else this.#addHosts(group, name, variablesOf(name, rest), line);
  }

  #addHosts(group: { hosts: string[] }, name: string, variables: Record<string, unknown>, line: number): void {
    for (const host of expandRange(name)) {
      group.hosts.push(host);
      // Ansible inventories repeat a host in each of its groups.
      this.#hosts.set(host, { ...this.#hosts.get(host), ...variables });
      if (!this.#lines.has(host)) this.#lines.set(host, line);
    }
  }
}

/** Splits at blanks outside quotes and templates. A word that begins with # starts a comment. */
function wordsOf(text: string): readonly string[] {
  const words = text.match(/(?:\{\{.*?\}\}|[^\s"']|"[^"]*"|'[^']*')+/g) ?? [];
  const remark = words.findIndex((word) => word.startsWith("#"));
  return remark < 0 ? words : words.slice(0, remark);
}

function variablesOf(name: string, words: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(
    words.map((word) => {
      const at = word.indexOf("=");
      if (at <= 0)
        throw new Error(
          `"${word}" after ${name} is not valid: write one host per line, followed by its variables as NAME=VALUE`,
        );
      return [word.slice(0, at), unquoted(word.slice(at + 1))];
    }),
  );
}

const unquoted = (text: string): string => text.trim().replace(/^(["'])(.*)\1$/, "$2");
