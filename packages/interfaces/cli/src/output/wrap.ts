/** Breaks long lines between words, so that they fit a terminal. Output for pipes keeps one line per message. */
import { stripVTControlCharacters } from "node:util";
import { terminalText } from "./lines.ts";
import type { Lines } from "./lines.ts";

export interface OutputStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** Width of a terminal that does not report its size. */
const assumedColumns = 80;
/** A column of a table continues below itself only if it has this much room. */
export const narrowestColumn = 28;

/** A command at the start of a line or after its introduction. A line break inside it would change it when pasted. */
const command = new RegExp(
  String.raw`(?<=^ *|[:;] +|[ $]"|\b(?:run|with) )(?:\S*/)?(?:${[
    "trunkline virsh virt-xml qemu-img qm govc esxcli openstack cmk onevm ovs-\\w+ ip bridge tc nft iptables ebtables ethtool",
    "vtysh switchport firewall-cmd ufw sysctl systemctl timedatectl modprobe mount apt-get apt dnf zypper dpkg npm",
    "sudo runuser ssh ssh-[\\w-]+ scp chmod chown usermod setsebool mkdir cp mv rm ln echo printf export curl",
  ]
    .join(" ")
    .replaceAll(" ", "|")}) \S`,
);

/** @returns undefined if the stream is no terminal. */
export function columnsOf({ isTTY, columns = 0 }: OutputStream): number | undefined {
  if (isTTY !== true) return undefined;
  return columns > 0 ? columns : assumedColumns;
}

export function writeLines(stream: OutputStream, lines: Lines): void {
  const text = terminalText(lines);
  const columns = columnsOf(stream);
  stream.write(`${columns === undefined ? text : wrap(text, columns)}\n`);
}

export const wrap = (text: string, columns: number): string =>
  text
    .split("\n")
    .flatMap((line) => (widthOf(line) <= columns ? [line] : wrapLine(line, columns)))
    .join("\n");

const widthOf = (text: string): number => stripVTControlCharacters(text).length;

function wrapLine(line: string, columns: number): readonly string[] {
  const indent = " ".repeat(indentOf(stripVTControlCharacters(line), columns));
  const lines: string[] = [];
  let [current, width] = ["", 0];
  for (const word of wordsOf(line)) {
    const wordWidth = widthOf(word);
    if (width + wordWidth > columns && width > indent.length) {
      lines.push(current);
      // A command that is too long for the indentation begins further left.
      const bare = word.trimStart();
      const room = columns - widthOf(bare);
      current = indent.slice(0, room < 0 ? undefined : room) + bare;
      width = widthOf(current);
    } else {
      current += word;
      width += wordWidth;
    }
  }
  return [...lines, current];
}

/** Words with the spaces before them. A command is one word, and so is a figure with its unit. */
function wordsOf(line: string): readonly string[] {
  const start = command.exec(line)?.index ?? line.length;
  const before = line.slice(0, start).trimEnd();
  const words = before.match(/ *\S+(?:(?<=\d) (?:%|ms|µs|s|min|h|[KMGT]iB|[kMG]bit\/s)(?![\w-])\S*)?/g) ?? [];
  return start === line.length ? words : [...words, line.slice(before.length)];
}

/** Further lines begin below the last column of the line, or else slightly to the right of its start. */
function indentOf(line: string, columns: number): number {
  const lastColumn = /^.*\S {2,}(?=\S)/.exec(line)?.[0].length ?? /^ *fix: /.exec(line)?.[0].length;
  if (lastColumn !== undefined && lastColumn <= columns - narrowestColumn) return lastColumn;
  return Math.min(line.length - line.trimStart().length + 2, Math.floor(columns / 2));
}
