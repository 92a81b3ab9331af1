const programs =
  "trunkline|virsh|findmnt|ip|ping|ss|lsblk|qemu-img|ls|mkdir|mkfifo|stat|df|grep|bridge|ovs-vsctl|ovs-ofctl|vtysh|nmcli|netplan|firewall-cmd|iptables|ip6tables|nft|sysctl|ssh|sudo|setsebool|getsebool|ufw";
const shellLine = new RegExp(`^(?:(on [^:;,]+): )?((?:${programs}|/\\S+/\\S+) .+)$`, "s");
/** Comment before the commands of a physical switch. */
const switchLine = /^[!#] (on \S+)$/;

export interface FixCommand {
  /** Where to run the command, for example "on ada". Empty: anywhere. */
  readonly where: string;
  readonly command: string;
}

/** Splits at "; ", but not inside quotes, where the rest of a name would become a command. */
const stepsOf = (fix: string): readonly string[] =>
  [...`${fix}; `.matchAll(/((?:\\'|(?<![a-z])'[^']*'|.)*?); /gs)].map(([, step = ""]) => step);

/** @returns the commands for each device. Empty: the fix is advice in words, or mixes words and commands. */
export function commandsIn(fix: string): readonly FixCommand[] {
  const found: { readonly where: string; readonly isSwitch: boolean; readonly lines: string[] }[] = [];
  for (const line of stepsOf(fix)) {
    const last = found.at(-1);
    const device = switchLine.exec(line)?.[1];
    const [, where = last?.isSwitch === false ? last.where : "", command = ""] = shellLine.exec(line) ?? [];
    if (device !== undefined) found.push({ where: device, isSwitch: true, lines: [] });
    else if (last?.isSwitch === true && command === "") last.lines.push(line);
    else if (last !== undefined && line.startsWith(": '")) last.lines.push(line);
    else if (command === "" || /, | \(|… | (?:of|shows|with) /.test(command)) return [];
    else if (last?.where === where && !last.isSwitch) last.lines.push(command);
    else found.push({ where, isSwitch: false, lines: [command] });
  }
  return found.map(({ where, lines }) => ({ where, command: lines.join("\n") }));
}
