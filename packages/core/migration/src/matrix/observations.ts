/**
 * Answers whether a network reaches a host, from the observations of this network at this host. Pure.
 *
 * INVARIANTS
 * - An observation replaces only older ones, and only those that it covers: a small frame clears no loss of large ones,
 *   one direction none of the other, and a bond as a whole none of one member.
 * - Doubt replaces only doubt.
 */
import { propertiesOf } from "@trunkline/model";
import type { CheckResult, HostName, VmId } from "@trunkline/model";
import type { FrameTest, VlanProof } from "../checks/network/nic-facts.ts";

/**
 * - `cluster`: test frames of all hosts that answer.
 * - `hosts`: test frames of some hosts.
 * - `vm`: the packets of a VM.
 * - `migration`: the verification of a finished migration.
 * - `host`: the reading of the host's bridges and links.
 * - `ports`: the reading of the switch ports.
 * - `check`: a check of one VM that compares more than frames can show, such as a firewall.
 */
export type Witness = "cluster" | "hosts" | "vm" | "migration" | "host" | "ports" | "check";

export interface NetworkTest {
  readonly state: "ok" | "missing" | "unknown";
  readonly message: string;
  readonly fix?: string | undefined;
  /** The start of a test that passed, and the end of any other. So a loss wins if two tests overlap. */
  readonly testedAt: string;
  /** The network works between other hosts, so the fault is on the way to this one. */
  readonly isCertain?: boolean | undefined;
  /** A port lacked the VLAN at the time of the test. */
  readonly doPortsLack?: boolean | undefined;
}

export interface Observation extends NetworkTest {
  readonly network: string;
  readonly host: HostName;
  readonly by: Witness;
  /** The hosts with which frames pass, or do not pass. Empty: the observation is about the host alone. */
  readonly peers: readonly HostName[];
  /** Seen from the host. Absent: frames pass in both directions, or are lost in at least one. */
  readonly direction?: "in" | "out" | undefined;
  /** Members of the host's bond. Absent: the uplink as a whole. */
  readonly cables?: readonly string[] | undefined;
  /** A VLAN that a guest tags itself. */
  readonly tag?: number | undefined;
  /** Absent: small frames. */
  readonly bytes?: number | undefined;
  readonly vm?: VmId | undefined;
  /** Other VMs in the network may fare differently. */
  readonly isOnlyForVm?: boolean | undefined;
  /** For a loss: frames passed between these hosts before. */
  readonly hasWorked?: boolean | undefined;
  /** For a loss: the host exchanged frames with no other. */
  readonly isAlone?: boolean | undefined;
  readonly check?: { readonly purpose: string; readonly result: CheckResult } | undefined;
  /** Lets plans use the test again. */
  readonly test?: KeptTest | undefined;
}

export interface RecordedObservation extends Observation {
  /** Grows with the monotonic time of `testedAt`. Observations of an earlier controller come first. */
  readonly order: number;
}

export interface KeptTest {
  /** The bridges, tags and cables of source and target, so that a result is not used after one of them has changed. */
  readonly setups: readonly [source: string, target: string];
  readonly proof?: VlanProof;
  readonly frames?: FrameTest;
  /** Consecutive VMs without a conclusive result. A silent VM proves nothing. */
  readonly silentVms?: number;
}

export interface ReachQuestion {
  /** Absent: the hosts among which the network works. */
  readonly from?: HostName | undefined;
  readonly vm?: VmId | undefined;
  readonly tag?: number | undefined;
  /** The largest packets that have to pass. Absent: small ones. */
  readonly bytes?: number | undefined;
  /** Leaves out losses that the caller judges better. */
  readonly counts?: ((loss: Observation) => boolean) | undefined;
}

/** @param cell the observations of one network at one host, in the order of their arrival. */
export function reachOf(
  cell: readonly RecordedObservation[],
  question: ReachQuestion = {},
): RecordedObservation | undefined {
  const { vm, tag, bytes = 0, counts = () => true } = question;
  const from = question.from === cell[0]?.host ? undefined : question.from;
  const applying = cell.filter(
    (one) => one.tag === tag && one.by !== "check" && (one.isOnlyForVm !== true || one.vm === vm),
  );
  const arrivals = applying.filter(
    (one) => one.state === "ok" && one.direction === undefined && (from === undefined || one.peers.includes(from)),
  );
  // Two hosts on the same side of a gap reach each other.
  const isBeside = ({ peers, bytes: lostBytes = 0 }: RecordedObservation): boolean =>
    from !== undefined &&
    peers.length > 0 &&
    !peers.includes(from) &&
    arrivals.some((one) => (one.bytes ?? 0) >= lostBytes);
  const losses = lossesAmong(applying).filter((one) => (one.bytes ?? 0) <= bytes && !isBeside(one) && counts(one));
  const [loss] = losses.toSorted((one, other) => weightOf(other) - weightOf(one));
  if (loss !== undefined) return { ...loss, hasWorked: losses.some(({ hasWorked }) => hasWorked === true) };
  const doubts = applying.filter(({ state, by }) => state === "unknown" && (by === "cluster" || by === "migration"));
  return newestOf([...arrivals, ...doubts]);
}

/** A reading of the ports yields to frames that have passed since, because a description may be wrong. */
export const lossesAmong = (cell: readonly RecordedObservation[]): readonly RecordedObservation[] =>
  cell.filter(
    ({ state, by, order }) =>
      state === "missing" && (by !== "ports" || !cell.some((one) => one.state === "ok" && one.order >= order)),
  );

export const newestOf = (observations: readonly RecordedObservation[]): RecordedObservation | undefined =>
  observations.reduce<RecordedObservation | undefined>(
    (newest, one) => (newest === undefined || one.order >= newest.order ? one : newest),
    undefined,
  );

/** The worse and surer loss is named first. */
const weightOf = ({ bytes, isCertain, by }: RecordedObservation): number =>
  (bytes === undefined ? 8 : 0) + (isCertain === true ? 4 : 0) + (by === "cluster" ? 2 : 0) + (by === "ports" ? 0 : 1);

export function withObservation(
  cell: readonly RecordedObservation[],
  news: RecordedObservation,
): readonly RecordedObservation[] {
  const isOutdated = (one: RecordedObservation): boolean =>
    one.order > news.order ? covers(one, news) : one.by === "ports" && isSameKind(one, news);
  if (cell.some(isOutdated)) return cell;
  const replaced = cell.filter((one) => one.order <= news.order && covers(news, one));
  const left = cell.filter((one) => !replaced.includes(one));
  // A reading without a fault shows no more than that.
  if (news.state !== "missing" && isReading(news)) return replaced.length === 0 ? cell : left;
  if (news.state !== "missing") return [...left, news];
  const isCertain = news.isCertain === true || replaced.some((one) => one.isCertain === true && isSameKind(one, news));
  const hasWorked =
    replaced.some(({ state }) => state === "ok") || cell.some((one) => one.hasWorked === true && meet(one, news));
  return [...left, { ...news, isCertain, hasWorked }];
}

const isReading = ({ by, isOnlyForVm }: RecordedObservation): boolean =>
  by === "host" || by === "ports" || isOnlyForVm === true;

function covers(newer: RecordedObservation, older: RecordedObservation): boolean {
  if (newer.tag !== older.tag) return false;
  if (isSameKind(newer, older)) return true;
  // Nothing describes these ports any more, for example because their switch was removed.
  if (newer.state === "unknown") return newer.by === "ports" && older.by === "ports";
  if (newer.state === "ok") return older.state !== "ok" && clears(newer, older);
  const isForAll = newer.isOnlyForVm !== true && newer.by !== "ports" && newer.by !== "check";
  return older.state === "ok" && isForAll && (newer.bytes ?? 0) <= (older.bytes ?? 0) && meet(newer, older);
}

function clears(arrival: RecordedObservation, older: RecordedObservation): boolean {
  if (arrival.by === "host") return older.by === "host" && (older.bytes ?? 0) <= (arrival.bytes ?? 0);
  if (arrival.by === "ports") return older.doPortsLack === true && older.bytes === undefined;
  if (older.by === "ports" || (arrival.bytes ?? 0) < (older.bytes ?? 0)) return false;
  if (older.check !== undefined)
    return arrival.by === "cluster" && propertiesOf(older.check.result.rule).cutsOff === true;
  if (arrival.isOnlyForVm === true) return older.vm === arrival.vm;
  if (older.state === "unknown") return meet(arrival, older) && arrival.order > older.order;
  if (arrival.direction !== undefined && arrival.direction !== older.direction) return false;
  // Only the test of a VM sends through each member.
  if (older.cables !== undefined)
    return arrival.by === "vm" && older.cables.every((cable) => arrival.cables?.includes(cable) !== false);
  return arrival.by === "cluster" || meet(arrival, older);
}

const meet = (one: RecordedObservation, other: RecordedObservation): boolean =>
  one.peers.length === 0 || other.peers.length === 0 || one.peers.some((peer) => other.peers.includes(peer));

/** True if one is a repetition of the other. */
const isSameKind = (one: RecordedObservation, other: RecordedObservation): boolean =>
  one.state === other.state &&
  one.by === other.by &&
  one.bytes === other.bytes &&
  one.direction === other.direction &&
  one.cables?.join() === other.cables?.join() &&
  (one.by === "cluster" || one.peers[0] === other.peers[0]) &&
  (one.isOnlyForVm === true && one.vm) === (other.isOnlyForVm === true && other.vm) &&
  one.test?.setups.join() === other.test?.setups.join() &&
  checkKeyOf(one) === checkKeyOf(other);

const checkKeyOf = ({ check }: RecordedObservation): string | undefined =>
  check && `${check.purpose} ${check.result.rule} ${check.result.subject}`;
