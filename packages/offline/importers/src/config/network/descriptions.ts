/** Finds the neighbour that a port description names, such as `to agg2 Eth1/49` or `Gi0/1.core1`. */
import type { Mention, Switch, SwitchNames, SwitchPort } from "./switches.ts";

export interface Described {
  readonly named: Switch;
  /** The named port, or the members of the named link group. Empty if the description names only the switch. */
  readonly ports: readonly SwitchPort[];
}

export function describedIn(description: string | undefined, owner: Switch, names: SwitchNames): readonly Described[] {
  return names.mentionedIn(description ?? "").flatMap((mention) => {
    const ports = portsIn(mention);
    // `leaf1-server1` is another device than `leaf1`.
    const isPartOfName = ports.length === 0 && /^-(?!(?:up|down)?link|trunk|peer|vpc|mlag)[a-z\d]/i.test(mention.after);
    return mention.named === owner || isPartOfName ? [] : [{ named: mention.named, ports }];
  });
}

const port = String.raw`(?:[a-z]+(?:-channel)?[ -]?)?\d+(?:[/:s]\d+)*`;
const separators = String.raw`[\s_:;,.=>|@/([-]`;
const portAfter = new RegExp(
  `^(?:\\.[a-z][a-z-]*(?![a-z\\d-]))*${separators}+(?:(?:port|interface|int|on|via)${separators}+)?(${port})(?![a-z\\d/])`,
  "i",
);
const portBefore = new RegExp(`(?<![a-z\\d/])(${port})(?:[._@:]| (?:on|of|at) )$`, "i");

function portsIn({ named, before, after }: Mention): readonly SwitchPort[] {
  for (const written of [portAfter.exec(after)?.[1], portBefore.exec(before)?.[1]]) {
    const ports = written === undefined ? [] : named.portsNamed(written);
    if (ports.length > 0) return ports;
  }
  return [];
}
