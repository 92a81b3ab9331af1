/**
 * Tests whether frames with a guest's tags, or of its full size, pass from the uplink of one host to that of another.
 * A frame counts as lost only if other frames that were sent together with it arrive.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { noShell } from "@trunkline/ports";
import type { FrameCount, FrameExchange } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { cableSenders, labelOf } from "./frame-senders.ts";
import type { Sender } from "./frame-senders.ts";
import type { ProofWorld } from "./vlan-proof-capture.ts";
import { portsOf, uplinksFor } from "./vlan-proof-place.ts";
import type { NicEnd } from "./vlan-proof-place.ts";
import { sendRepeatedly } from "./vlan-proof-return.ts";

const limits = {
  /** Longest listening time of the first capture, and of the second one, which confirms a loss. */
  firstListenS: 4,
  secondListenS: 12,
  /** Number of times that the other frames must arrive before a frame counts as lost. */
  confirmations: 3,
} as const;

export interface FrameKind {
  /** The guest's tag; 0: none. */
  readonly tag: number;
  /** Absent: a small frame. */
  readonly bytes?: number;
}

type Ends = readonly [from: NicEnd, to: NicEnd];
type Results = readonly Known<boolean>[];

interface Arrival extends FrameCount {
  readonly device: string;
}

const control: FrameKind = { tag: 0 };

export const isLost = (result: Known<boolean> | undefined): boolean => result?.known === true && !result.value;
export const hasArrived = (result: Known<boolean> | undefined): boolean => result?.known === true && result.value;

/** Tests one direction after the other, because captures on both hosts could occupy the shells that have to send. */
export async function testBothWays(
  world: ProofWorld,
  [one, other]: Ends,
  kinds: readonly FrameKind[],
  signal: AbortSignal,
): Promise<Results> {
  const forth = await testFrames(world, [one, other], kinds, signal);
  if (forth.every(isLost)) return forth;
  const back = await testFrames(world, [other, one], kinds, signal);
  return forth.map((result, at) => (hasArrived(result) || isLost(back[at]) ? (back[at] ?? result) : result));
}

/** @returns one result for each kind. */
export async function testFrames(
  world: ProofWorld,
  ends: Ends,
  kinds: readonly FrameKind[],
  signal: AbortSignal,
): Promise<Results> {
  const [from, to] = ends;
  const [sender, receiver] = [world.packets(from.host), world.packets(to.host)];
  if (sender === undefined || receiver === undefined) return kinds.map(() => unknown(noShell));
  const frames = [control, ...kinds].flatMap((kind) => framesOf(from, kinds, kind));
  const devices = portsOf([control, ...kinds].flatMap(({ tag }) => uplinksFor(to, tag)));
  if (frames.length === 0 || devices.length === 0) {
    const [withheld] = sendersOf(from, 0).flatMap(({ mac }) => (mac.known ? [] : [mac]));
    return kinds.map(() => withheld ?? unknown("no uplink forwards the frames"));
  }
  const labels = [...new Set(frames.map(({ label }) => label))];
  const done = new AbortController();
  const until = AbortSignal.any([signal, done.signal]);
  let problem: Known<never> | undefined;
  const send = async (): Promise<void> => {
    const sent = await sender.sendReverseArp(frames, until);
    if (sent.known) return;
    problem = unknown(`${from.host} could not send a test frame: ${sent.why}`);
    done.abort();
  };
  // Only one uplink leads to the other host, so the first capture with frames is enough.
  const listen = async (seconds: number, rounds: number): Promise<readonly Arrival[]> => {
    const captures = devices.map(async (device) => {
      const request = { device, direction: "in", seconds, labels, maxFrames: rounds * frames.length } as const;
      const counts = await receiver.countFrames(request, until);
      if (counts.known && counts.value.length > 0) return counts.value.map((count) => ({ ...count, device }));
      if (!counts.known) problem ??= counts;
      throw new Error("no frame was captured");
    });
    return await Promise.any(captures).catch(() => []);
  };
  const sending = tryRead(sendRepeatedly(world, send, until));
  try {
    const first = await listen(limits.firstListenS, 1);
    const isOpen = problem === undefined && !kinds.every((kind) => hasArrived(resultOf(ends, kinds, kind, first)));
    const seconds = first.length === 0 ? limits.firstListenS : limits.secondListenS;
    const arrivals = isOpen ? [...first, ...(await listen(seconds, limits.confirmations))] : first;
    return kinds.map((kind) => {
      const result = resultOf(ends, kinds, kind, arrivals);
      return hasArrived(result) ? result : (problem ?? result);
    });
  } finally {
    done.abort();
    await sending;
  }
}

const sendersOf = (from: NicEnd, tag: number): readonly Sender[] =>
  uplinksFor(from, tag)
    .filter(({ vlan }, _at, [first]) => vlan === first?.vlan)
    .flatMap((uplink) => cableSenders(from, uplink))
    .filter(({ isStandby }) => !isStandby);

/** Each active cable has one label for all frames of a test. Tests of other networks or kinds have other labels. */
const framesOf = (from: NicEnd, kinds: readonly FrameKind[], { tag, bytes }: FrameKind): FrameExchange["frames"] =>
  sendersOf(from, tag).flatMap(({ device, tags, mac }) => {
    const label = labelOf(JSON.stringify([from.host, from.place, device, kinds]));
    return mac.known ? [{ device, tags, bytes, mac: mac.value, label }] : [];
  });

function resultOf(
  [from, to]: Ends,
  kinds: readonly FrameKind[],
  kind: FrameKind,
  arrivals: readonly Arrival[],
): Known<boolean> {
  const uplinks = uplinksFor(to, kind.tag);
  const isInVlan = ({ device, tag }: Arrival): boolean =>
    uplinks.some(({ port, accepts }) => port === device && accepts.includes(tag));
  const cables = framesOf(from, kinds, kind)
    // Only small frames of the same VLAN show that the size is the cause.
    .map(({ label }) => arrivals.filter((one) => one.label === label && (kind.bytes === undefined || isInVlan(one))))
    .filter((ofCable) => ofCable.length > 0);
  const lacking = cables.filter((ofCable) => !ofCable.some((one) => isInVlan(one) && one.bytes >= (kind.bytes ?? 0)));
  if (cables.length > 0 && lacking.length === 0) return known(true);
  const isConfirmed = lacking.flat().some(({ frames }) => frames >= limits.confirmations);
  return isConfirmed ? known(false) : unknown(`too few test frames of ${from.host} arrive at ${to.host}`);
}
