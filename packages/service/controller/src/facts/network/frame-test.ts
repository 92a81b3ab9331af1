/**
 * Tests whether frames with a guest's tags, or of its full size, pass from the uplink of one host to that of another.
 * A frame counts as lost only if other frames that were sent together with it arrive.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { LabelledFrames } from "@trunkline/ports";
import { passFrames } from "./exchange-frames.ts";
import type { LabelledFrame, Passage } from "./exchange-frames.ts";
import { cableSenders, labelOf } from "./frame-senders.ts";
import type { Sender } from "./frame-senders.ts";
import type { ProofWorld } from "./vlan-proof-capture.ts";
import { portsOf, uplinksFor } from "./vlan-proof-place.ts";
import type { NicEnd } from "./vlan-proof-place.ts";

export interface FrameKind {
  /** The guest's tag; 0: none. */
  readonly tag: number;
  /** Absent: a small frame. */
  readonly bytes?: number;
}

type Ends = readonly [from: NicEnd, to: NicEnd];
type Results = readonly Known<boolean>[];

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
  const frames = [control, ...kinds].flatMap((kind) => framesOf(from, kinds, kind));
  const devices = portsOf([control, ...kinds].flatMap(({ tag }) => uplinksFor(to, tag)));
  if (frames.length === 0 || devices.length === 0) {
    const [withheld] = sendersOf(from, 0).flatMap(({ mac }) => (mac.known ? [] : [mac]));
    return kinds.map(() => withheld ?? unknown("no uplink forwards the frames"));
  }
  const isComplete = (arrivals: readonly LabelledFrames[]): boolean =>
    kinds.every((kind) => hasArrived(resultOf(ends, kinds, kind, { arrivals })));
  const passage = await passFrames(world, { from: from.host, frames, to: to.host, devices, isComplete }, signal);
  return kinds.map((kind) => resultOf(ends, kinds, kind, passage));
}

const sendersOf = (from: NicEnd, tag: number): readonly Sender[] =>
  uplinksFor(from, tag)
    .filter(({ vlan }, _at, [first]) => vlan === first?.vlan)
    .flatMap((uplink) => cableSenders(from, uplink))
    .filter(({ isStandby }) => !isStandby);

/** Each active cable has one label for all frames of a test. Tests of other networks or kinds have other labels. */
const framesOf = (from: NicEnd, kinds: readonly FrameKind[], { tag, bytes }: FrameKind): readonly LabelledFrame[] =>
  sendersOf(from, tag).flatMap(({ device, tags, mac }) => {
    const label = labelOf(JSON.stringify([from.host, from.place, device, kinds]));
    return mac.known ? [{ device, tags, bytes, mac: mac.value, label }] : [];
  });

function resultOf(
  [from, to]: Ends,
  kinds: readonly FrameKind[],
  kind: FrameKind,
  { arrivals, doubt }: Passage,
): Known<boolean> {
  const uplinks = uplinksFor(to, kind.tag);
  const isInVlan = ({ device, tags: [tag = 0] }: LabelledFrames): boolean =>
    uplinks.some(({ port, accepts }) => port === device && accepts.includes(tag));
  const cables = framesOf(from, kinds, kind)
    // Only small frames of the same VLAN show that the size is the cause.
    .map(({ label }) => arrivals.filter((one) => one.label === label && (kind.bytes === undefined || isInVlan(one))))
    .filter((ofCable) => ofCable.length > 0);
  const lacking = cables.filter((ofCable) => !ofCable.some((one) => isInVlan(one) && one.bytes >= (kind.bytes ?? 0)));
  if (cables.length > 0 && lacking.length === 0) return known(true);
  return doubt ?? (lacking.length > 0 ? known(false) : unknown(`no test frame of ${from.host} arrives at ${to.host}`));
}
