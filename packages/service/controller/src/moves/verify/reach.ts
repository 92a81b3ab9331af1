/**
 * Decides whether a migrated VM can be reached, from its answers before and after the guest resumed on the target. If the VM was silent before or could not be
 * monitored, the result is unknown, not negative.
 */
import { dirname } from "node:path";
import { commandLine } from "@trunkline/model";
import type { CheckResult, MoveRequest, Unreached } from "@trunkline/model";
import { subnetOf } from "../../facts/network/ip-addresses.ts";

export interface Reception {
  readonly by: string;
  /** Before the move the source reaches the VM locally, afterwards the target does. Such answers do not prove that the VLAN works. */
  readonly from: "source" | "target" | "elsewhere";
  /** MAC address. */
  readonly nic: string;
  /** The address that was pinged. Absent for the session of a probe. */
  readonly address?: string;
  readonly answeredBefore: boolean;
  /** True if the answers ended long before the switch-over, for example because the guest reboots. */
  readonly fellSilentEarlier?: boolean;
  readonly answeredAfter: boolean;
  /** Longest outage, including one that had not ended when monitoring stopped; null if not measured. */
  readonly silenceMs: number | null;
  /** ISO 8601 in UTC; null if the VM never answered. */
  readonly lastAnswerAt: string | null;
}

export interface Broadcast {
  /** MAC address. */
  readonly nic: string;
  /** Whether a broadcast that the VM sent on the target arrived at the source. */
  readonly hasArrived: boolean;
}

export interface Reach {
  readonly reached: boolean | null;
  readonly check: CheckResult;
  readonly unreached?: readonly Unreached[];
}

/** Frames with a tag of the guest, or of its full size, that do not pass between the target and the source. */
export interface LostFrames extends Pick<Unreached, "nic" | "vlan" | "bytes"> {
  /** False if the source may have lost such frames too, or if the guest may not send them. */
  readonly workedBefore: boolean;
}

/** Groups by NIC and subnet, because an answer in one address family or VLAN says nothing about the others. */
export const byNetwork = <Point extends Pick<Reception, "nic" | "address">>(
  points: readonly Point[],
): readonly (readonly Point[])[] => [
  ...Map.groupBy(points, ({ nic, address = "" }) => `${nic} ${subnetOf(address)}`).values(),
];

type Moved = Pick<MoveRequest, "vmName" | "source" | "target" | "copyStorage" | "plan" | "networks" | "storage">;

export function judgeReach(move: Moved, received: readonly Reception[], missing: string): Reach {
  const known = { rule: "reached", subject: move.vmName } as const;
  const nics = [...new Set(received.map(({ nic }) => nic))].map((nic) => received.filter((one) => one.nic === nic));
  const networks = byNetwork(received);
  const lost = networks.filter((network) => isReached(network) === false);
  if (lost.length > 0) {
    const missed = lost.flat().filter(({ from, answeredBefore }) => from !== "target" && answeredBefore);
    const which = nics.length === 1 ? "" : ` on its NIC ${[...new Set(missed.map(({ nic }) => nic))].join(", ")}`;
    const message = `${move.vmName} runs on ${move.target}, but is unreachable from ${namesOf(missed)}${atText(missed)}${which}${sinceText(missed)}`;
    return {
      reached: false,
      unreached: lost.map(unreachedOf),
      check: { ...known, severity: "warn", message, fix: wayBack(move) },
    };
  }
  const reaching = received.filter(({ from, answeredAfter }) => from !== "target" && answeredAfter);
  // These networks have stopped answering, but perhaps not because of the move.
  const silenced = networks
    .filter((network) => isReached(network) === null)
    .flat()
    .filter(({ from, answeredBefore }) => from !== "target" && answeredBefore);
  const doubtful = silenced.filter(({ nic }) => reaching.some((one) => one.nic === nic));
  if (doubtful.length > 0) {
    const message = `${move.vmName} answers${atText(reaching)}, but no longer${atText(doubtful)}: ${whyUnknown(move, doubtful, missing)}`;
    return { reached: null, check: { ...known, severity: "unknown", message } };
  }
  if (reaching.length > 0) {
    const silences = reaching.flatMap(({ silenceMs }) => silenceMs ?? []);
    const silence =
      silences.length === 0 ? "" : `; longest outage during the migration ${Math.round(Math.min(...silences))} ms`;
    const open = nics.filter((nic) => isReached(nic) === null).map(([first]) => first?.nic);
    const untested = open.length === 0 ? "" : `; its NIC ${open.join(", ")} could not be checked`;
    const message = `${move.vmName} is reachable from ${namesOf(reaching)}${atText(reaching)}${silence}${untested}`;
    return { reached: true, check: { ...known, severity: "pass", message } };
  }
  const message = `could not check whether ${move.vmName} is reachable on ${move.target}: ${whyUnknown(move, received, missing)}`;
  return { reached: null, check: { ...known, severity: "unknown", message } };
}

/** For a VM that answers nobody. A broadcast that arrives proves one direction, so the VM's reachability stays unknown. */
export function judgeBroadcasts(move: Moved, broadcasts: readonly Broadcast[]): Reach {
  const { vmName, source, target } = move;
  const about = { rule: "reached", subject: vmName } as const;
  const lost = broadcasts.filter(({ hasArrived }) => !hasArrived).map(({ nic }) => nic);
  if (lost.length > 0) {
    const which = broadcasts.length === 1 ? "" : ` on its NIC ${lost.join(", ")}`;
    const message = `${vmName} runs on ${target}, but is cut off${which}: its broadcasts do not arrive at ${source}`;
    const unreached = lost.map((nic): Unreached => ({ nic, test: "broadcast" }));
    return { reached: false, unreached, check: { ...about, severity: "warn", message, fix: wayBack(move) } };
  }
  const message = `only one direction is verified: broadcasts of ${vmName} on ${target} arrive at ${source}, but no answer of the VM shows that packets reach it`;
  const fix = `ping ${vmName} from another machine in its network`;
  return { reached: null, check: { ...about, severity: "unknown", message, fix } };
}

/** Adds what pings do not show: large frames, and VLANs in which no host has an address. */
export function withLostFrames(move: Moved, reach: Reach, lost: readonly LostFrames[]): Reach {
  if (lost.length === 0) return reach;
  const proven = lost.filter(({ workedBefore }) => workedBefore);
  const kinds = lost.map(({ vlan, bytes }) =>
    bytes === undefined ? `that it tags with VLAN ${vlan}` : `of ${bytes} bytes`,
  );
  const message = `${reach.check.message}; frames ${kinds.join(" and ")} do not pass between ${move.target} and ${move.source}`;
  const check = { ...reach.check, message, fix: wayBack(move) };
  if (proven.length === 0 && reach.reached !== false)
    return { reached: null, check: { ...check, severity: "unknown" } };
  const unreached = [
    ...(reach.unreached ?? []),
    ...proven.map(({ nic, vlan, bytes }): Unreached =>
      bytes === undefined ? { nic, test: "vlan", vlan } : { nic, test: "size", bytes },
    ),
  ];
  return { reached: false, unreached, check: { ...check, severity: "warn" } };
}

function unreachedOf(network: readonly Reception[]): Unreached {
  const [nic, addresses] = [network[0]?.nic ?? "", addressesOf(network)];
  return addresses.length === 0 ? { nic, test: "session" } : { nic, test: "ping", addresses };
}

const addressesOf = (received: readonly Reception[]): readonly string[] => [
  ...new Set(received.flatMap(({ address }) => address ?? [])),
];

function atText(received: readonly Reception[]): string {
  const addresses = addressesOf(received).map((address) => address.replace(/%.*/, ""));
  return addresses.length === 0 ? "" : ` at ${addresses.join(", ")}`;
}

/**
 * Returns whether the network reaches one NIC after the move. Null if the NIC is silent, but perhaps for another reason
 * than the move.
 */
function isReached(received: readonly Reception[]): boolean | null {
  const outside = received.filter(({ from }) => from !== "target");
  if (outside.some(({ answeredAfter }) => answeredAfter)) return true;
  const wasHeard = outside.some(
    ({ answeredBefore, fellSilentEarlier }) => answeredBefore && fellSilentEarlier !== true,
  );
  const wasCarried = received.some(({ from, answeredBefore }) => from !== "source" && answeredBefore);
  return wasHeard && wasCarried ? false : null;
}

function whyUnknown({ source }: Moved, received: readonly Reception[], missing: string): string {
  if (received.length === 0) return missing;
  const before = received.filter(({ answeredBefore }) => answeredBefore);
  if (before.length === 0) return `the VM was unreachable from ${namesOf(received)} before the migration, too`;
  if (before.every(({ fellSilentEarlier }) => fellSilentEarlier === true))
    return `the VM has been silent${sinceText(before)}, long before the switch-over, as during a reboot`;
  return before.every(({ from }) => from === "source")
    ? `before the migration, the VM was reachable only from its host ${source}, and now it is not`
    : `only ${namesOf(before)} could monitor the VM`;
}

/** Returns the command that moves the VM back. Copied disks must be copied again. */
export function wayBack({ vmName, source, copyStorage, plan, networks = [], storage: places }: Moved): string {
  const moved = places === undefined ? [] : (plan?.disks ?? []);
  const names = [
    ...networks.map(({ from, to }) => ({ "--network": `${to}=${from}` })),
    ...moved.map(({ target, path }) => ({ "--storage": `${target}=${dirname(path)}` })),
  ];
  const storage = copyStorage === undefined || (plan?.disks ?? []).length === 0 ? undefined : copyStorage;
  return commandLine`trunkline migrate ${vmName} --to ${source} ${{ "--copy-storage": storage }} ${names}`;
}

const namesOf = (received: readonly Reception[]): string => [...new Set(received.map(({ by }) => by))].join(", ");

function sinceText(received: readonly Reception[]): string {
  const last = received
    .flatMap(({ lastAnswerAt }) => lastAnswerAt ?? [])
    .toSorted()
    .at(-1);
  return last === undefined ? "" : ` since ${last.replace(/\.\d+Z$/, "Z")}`;
}
