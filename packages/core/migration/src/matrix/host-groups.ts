/**
 * Finds out which hosts share a network, from test frames that a few of them broadcast while all listen. Two senders
 * are enough for a healthy VLAN, because a switch port that sends a VLAN with its tag also accepts this tag.
 */
import type { HostName } from "@trunkline/model";

const limits = {
  /** Senders in the first pass. Each further pass adds as many from the hosts that are still apart. */
  senders: 2,
  /** Passes without a frame before a network counts as missing. */
  silences: 2,
} as const;

export interface NetworkMember {
  readonly host: HostName;
  readonly vms: number;
  /** False if the host sends or accepts the network without a tag. It then has to prove both directions. */
  readonly isTagged: boolean;
  readonly wasMissing: boolean;
}

export interface TestPass {
  readonly senders: readonly HostName[];
  /** For each host that listened: the senders whose frames its bridge would pass to a VM. */
  readonly heard: ReadonlyMap<HostName, readonly HostName[]>;
  /** True if the first host sent while the second listened. Otherwise silence proves nothing. */
  readonly overlap: (sender: HostName, listener: HostName) => boolean;
}

export interface HostGroups {
  /** Hosts that receive each other's frames. The first group is the network; the others are apart from it. */
  readonly groups: readonly (readonly HostName[])[];
  readonly missing: readonly HostName[];
  /** Hosts that are apart. Omits those whose frames pass in one direction, while the other one is still untested. */
  readonly doubtful: readonly HostName[];
  /** Empty if another pass would add nothing. */
  readonly nextSenders: readonly HostName[];
}

export function hostGroups(members: readonly NetworkMember[], passes: readonly TestPass[]): HostGroups {
  const ranked = members.toSorted(
    (one, other) => Number(one.wasMissing) - Number(other.wasMissing) || other.vms - one.vms,
  );
  const groups = groupsOf(ranked, passes);
  const [main = [], ...others] = groups;
  const missing = others
    .flat()
    .filter((host) => passes.filter((pass) => isSilent(pass, host, main)).length >= limits.silences);
  const doubtful = others
    .flat()
    .filter(
      (host) => passes.some((pass) => isSilent(pass, host, main)) || !passes.some((pass) => links(pass, host, main)),
    );
  const hasSent = (host: HostName): boolean => passes.some(({ senders }) => senders.includes(host));
  const receivers = groups.flat().filter((host) => passes.some(({ heard }) => (heard.get(host)?.length ?? 0) > 0));
  // A host that receives frames but has no group may be the only partner of their sender.
  const partners = others.flatMap((group) =>
    group.filter((host) => group.length === 1 && receivers.includes(host) && !hasSent(host)),
  );
  const isDone = main.length + missing.length === members.length && (main.length > 1 || groups.flat().every(hasSent));
  if ((isDone && partners.length === 0) || members.length < 2) return { groups, missing, doubtful, nextSenders: [] };
  const senders = [
    ...receivers.slice(0, limits.senders),
    ...partners.slice(0, limits.senders),
    ...groups.slice(0, limits.senders * (passes.length + 1)).flatMap((group) => group.slice(0, 1)),
    ...members.flatMap(({ host, isTagged }) => (isTagged ? [] : [host])),
  ];
  return { groups, missing, doubtful, nextSenders: [...new Set(senders)] };
}

/** A single host comes after every group that works, however many VMs it has. */
function groupsOf(members: readonly NetworkMember[], passes: readonly TestPass[]): HostGroups["groups"] {
  const frames = passes.flatMap(({ heard }) =>
    [...heard].flatMap(([to, senders]) => senders.map((from) => ({ from, to }))),
  );
  const [senders, receivers] = [new Set(frames.map(({ from }) => from)), new Set(frames.map(({ to }) => to))];
  const working = members.filter(({ host, isTagged }) => receivers.has(host) && (isTagged || senders.has(host)));
  const leaders = new Map(working.map(({ host }) => [host, host]));
  for (const { from, to } of frames) {
    const [kept, joined] = [leaders.get(from), leaders.get(to)];
    if (kept === undefined || joined === undefined || kept === joined) continue;
    for (const [host, leader] of leaders) if (leader === joined) leaders.set(host, kept);
  }
  const weightOf = (group: readonly NetworkMember[]): number =>
    group.length === 1 ? -1 : group.reduce((sum, { vms }) => sum + vms, 0);
  return [...Map.groupBy(members, ({ host }) => leaders.get(host) ?? host).values()]
    .toSorted((one, other) => weightOf(other) - weightOf(one) || other.length - one.length)
    .map((group) => group.map(({ host }) => host));
}

/** True if a frame has passed between the host and the main group, in either direction. */
const links = ({ heard }: TestPass, host: HostName, main: readonly HostName[]): boolean =>
  main.some((other) => heard.get(host)?.includes(other) === true || heard.get(other)?.includes(host) === true);

/** True if the pass shows that frames are lost between the host and the main group, in either direction. */
function isSilent({ senders, heard, overlap }: TestPass, host: HostName, main: readonly HostName[]): boolean {
  const areLost = (from: readonly HostName[], to: readonly HostName[]): boolean => {
    const pairs = from.flatMap((sender) =>
      senders.includes(sender) ? to.map((listener) => ({ sender, listener })) : [],
    );
    return (
      pairs.some(({ sender, listener }) => heard.has(listener) && overlap(sender, listener)) &&
      !pairs.some(({ sender, listener }) => heard.get(listener)?.includes(sender) === true)
    );
  };
  return areLost(main, [host]) || areLost([host], main);
}
