/**
 * Finds printed commands that insert a value without `commandLine`. People paste these commands into a shell, and a
 * name may contain any character.
 */
import { isTestCode, type SourceFile } from "./repository.ts";
import { codeOf, type Token } from "./tokens.ts";

/** Test tools, and libraries that do not depend on `model`. */
const EXEMPT = /^(?!packages\/|libraries\/|testing\/(?:simulator|scenarios)\/)|^libraries\/libvirt\/|\/testing\//;

/** Code that builds scripts for hosts, which it quotes with `shellWord`, or commands for switches without a shell. */
const SCRIPTS =
  /^packages\/service\/adapters\/src\/(?:evpn-switch|frr|host|software)\/|\/(?:remote-shell|parallel-shell|command-prefix|shell-words|linux-switch-reader)\.ts$/;

/** Programs whose names are also ordinary words count only with a subcommand or an option. */
const PROGRAM = [
  String.raw`(?:trunkline|virsh|virt-xml|qemu-img|qm|pveum|pvesh|ha-manager|govc|esxcli|openstack|cmk|onevm|rbd) `,
  String.raw`(?:ovs-(?:vs|of|app)ctl|nft|iptables|vtysh|nmcli|systemctl|journalctl|setsebool|ssh-keygen|ssh-copy-id) `,
  String.raw`(?:chmod|chown|chgrp|usermod|mkdir|mkfifo|rm|mv|cp|ls|lsblk|findmnt|wipefs) `,
  String.raw`ip (?=link|address add|-)|bridge (?=vlan|fdb)|(?:ssh|ping|ethtool|stat|df) (?=-)|ssh (?=$)`,
].join("|");

/** A command begins a text or follows its introduction, and has not ended at a punctuation mark. */
const OPEN_COMMAND = new RegExp(
  String.raw`(?:^ *|[:;,] |&& |\(|\b(?:[Rr]un|then|with|sudo) )(?:${PROGRAM})(?:(?![;,.] |[()]).)*$`,
);

export function unquotedCommandsOf({ path, text }: SourceFile): readonly string[] {
  if (EXEMPT.test(path) || isTestCode(path)) return [];
  const code = codeOf(text);
  const isScript = SCRIPTS.test(path);
  return code.flatMap((token, at) => {
    const isUnquoted = isScript
      ? /^(?:.*: )?trunkline |: virsh /.test(token.text) && insertsInto(token, code[at - 1], code[at + 1])
      : token.text === "shellWord" || insertsInto(token, code[at - 1], code[at + 1]);
    return isUnquoted ? [`${path}:${token.line}: build this command with the template tag commandLine`] : [];
  });
}

function insertsInto(
  { kind, text, opensInsertion }: Token,
  before: Token | undefined,
  after: Token | undefined,
): boolean {
  if (kind !== "string" || before?.text === "commandLine") return false;
  return (opensInsertion === true || after?.text === "+") && OPEN_COMMAND.test(text);
}

/** Files of the command line that join lines for something else than `printText` and `note`. */
const JOINS_LINES =
  /\/(?:completion|doctor|support)\/|\/(?:systemd-unit|help|findings-of|exported-plan|lines|page-text|wrap|detach)\.ts$/;

/** The command line shows a line break inside a string as text, so its own lines must stay a list. */
export function joinedLinesOf({ path, text }: SourceFile): readonly string[] {
  if (!path.startsWith("packages/interfaces/cli/") || isTestCode(path) || JOINS_LINES.test(path)) return [];
  const code = codeOf(text);
  return code
    .filter((token, at) => token.text.startsWith(String.raw`\n`) && code[at - 2]?.text === "join")
    .map(({ line }) => `${path}:${line}: print the list of lines without joining it`);
}
