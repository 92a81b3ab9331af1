/** The imported switches, and the search for their names and ports in the words of other sources. */
import { deviceKey, isSameDevice, portNamed } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import type { InterfaceConfig, SwitchConfig } from "../switch-config.ts";

export interface Switch {
  readonly name: string;
  readonly config: SwitchConfig;
  /** The physical ports, in the order of their numbers. */
  readonly ports: readonly SwitchPort[];
  /** The physical ports of each link group. */
  readonly members: ReadonlyMap<string | undefined, readonly SwitchPort[]>;
  /** Returns the ports that a name means: one port, or the members of a link group. */
  readonly portsNamed: (name: string) => readonly SwitchPort[];
}

export interface SwitchPort {
  readonly owner: Switch;
  readonly name: string;
  readonly own: InterfaceConfig;
  /** The interface with the port's VLANs and addresses: its link group, or the port itself. */
  readonly logical: InterfaceConfig;
}

export function switchOf(config: SwitchConfig): Switch {
  const ports: SwitchPort[] = [];
  const members = new Map<string | undefined, SwitchPort[]>();
  const byName = new Map<string, readonly SwitchPort[]>();
  const byNumber = new Map<string, string[]>();
  const owner: Switch = {
    name: config.name,
    config,
    ports,
    members,
    portsNamed: (written) => {
      const candidates = byNumber.get(numberIn(written)) ?? [];
      // People also write `e1/1`, `g0/1` and `1/49`.
      const initial = /^([a-z]?) ?\d+(?:\/\d+)+$|^([a-z])\d+$/i.exec(written);
      const short =
        initial === null
          ? []
          : candidates.filter((name) => name.toLowerCase().startsWith((initial[1] ?? initial[2] ?? "").toLowerCase()));
      return byName.get(portNamed(candidates, [written]) ?? (short.length === 1 ? short[0] : undefined) ?? "") ?? [];
    },
  };
  const physical = [...config.interfaces.values()].filter(({ role }) => role === "port");
  for (const [, own] of physical
    .map((port) => [orderOf(port.name), port] as const)
    .toSorted(([left], [right]) => (left < right ? -1 : 1))) {
    const port = { owner, name: own.name, own, logical: config.interfaces.get(own.parent ?? "") ?? own };
    ports.push(port);
    byName.set(port.name, [port]);
    if (own.parent !== undefined) append(members, own.parent, port);
  }
  for (const [name = "", group] of members) byName.set(name, group);
  for (const name of byName.keys()) append(byNumber, numberIn(name), name);
  return owner;
}

const numberIn = (port: string): string => port.replace(/^\D*/, "").replace(/\.0$/, "");
const orderOf = (port: string): string => port.replaceAll(/\d+/g, (digits) => digits.padStart(6, "0"));

export const isShutDown = ({ own, logical }: SwitchPort): boolean =>
  own.isShutDown === true || logical.isShutDown === true;

export interface SwitchNames {
  /** Accepts a domain, a serial number in brackets, another case, and a name that a table has cut off. */
  readonly named: (name: string) => Switch | undefined;
  /** Returns the switches that a free text names, with the text before and after each name. */
  readonly mentionedIn: (text: string) => readonly Mention[];
}

export interface Mention {
  readonly named: Switch;
  readonly before: string;
  readonly after: string;
}

/** Width of the names in `show lldp neighbors` of IOS. */
const cutOffCharacters = 20;

export function switchNames(switches: readonly Switch[]): SwitchNames {
  const byKey = Map.groupBy(switches, ({ name }) => deviceKey(name));
  const byStart = Map.groupBy(switches, ({ name }) => name.toLowerCase().slice(0, cutOffCharacters));
  const byWords = new Map<string, Switch[]>();
  // A dot need not begin a domain, as in `st.louis-1`.
  for (const one of switches)
    for (const key of new Set([deviceKey(one.name), one.name.toLowerCase()]))
      append(byWords, key.replaceAll("_", "-"), one);
  const longest = switches.reduce((most, { name }) => Math.max(most, name.length), 0);
  return {
    named: (name) => {
      const similar = byKey.get(deviceKey(name)) ?? [];
      const found =
        similar.length > 0
          ? similar.filter((one) => isSameDevice(one.name, name))
          : (byStart.get(name.toLowerCase()) ?? []);
      return found.length === 1 ? found[0] : found.find((one) => one.name === name);
    },
    mentionedIn: (text) => {
      const words = [...text.matchAll(/[a-z\d]+/gi)].map(({ 0: word, index }) => ({
        start: index,
        end: index + word.length,
      }));
      const plain = text.replaceAll(/[A-Z_]/g, (letter) => (letter === "_" ? "-" : letter.toLowerCase()));
      const mentions: Mention[] = [];
      let done = 0;
      for (const [at, { start }] of words.entries()) {
        const before = text.slice(0, start);
        // `esx-leaf1` is another device than `leaf1`, but `to-leaf1` is not.
        if (
          start < done ||
          /(?<![a-z\d])(?!(?:to|from|link|uplink|downlink|trunk|peer|facing|vpc|mlag|isl|p2p|l2|l3)-$)[a-z\d]+-$/i.test(
            before,
          )
        )
          continue;
        const last = words
          .slice(at)
          .findLast(({ end }) => end - start <= longest && byWords.get(plain.slice(start, end))?.length === 1);
        const named = last === undefined ? undefined : byWords.get(plain.slice(start, last.end))?.[0];
        if (last === undefined || named === undefined) continue;
        mentions.push({ named, before, after: text.slice(last.end) });
        done = last.end;
      }
      return mentions;
    },
  };
}
