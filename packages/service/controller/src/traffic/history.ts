/**
 * Averages the samples of a VM. Pure.
 *
 * A history has at most 16 peers, each with 3 recent samples and 12 slots in both directions. Slots begin with one sample
 * and double until they last two hours, so a history always covers its whole life, up to a day.
 */
import type { MeasuredPeer } from "@trunkline/fabric";
import type { PeerHistory, PeerIdentity, Rates, RateSeries, TrafficHistory, VmId } from "@trunkline/model";

const hourMs = 3_600_000;

const limits = {
  /** Peers that are kept for their steady rate. A burst to many addresses cannot displace them. */
  steadyPeers: 12,
  peers: 16,
  recentSamples: 3,
  slots: 12,
  slotMs: 2 * hourMs,
  /** Age of a history from which its slots are long enough. */
  grownMs: 20 * hourMs,
  /** The number of two-hour slots that a burst of four hours can touch. */
  burstSlots: 3,
  /** A history starts again after a longer gap. */
  gapMs: 24 * hourMs,
} as const;

const bitsPerKbit = 1_000;

export interface PeerSample extends PeerIdentity, Rates {}

export interface VmSample {
  readonly vm: VmId;
  readonly atMs: number;
  readonly counted: Rates;
  readonly peers: readonly PeerSample[];
}

export const peerKey = ({ kind, nic, name }: PeerIdentity): string => `${kind} ${nic} ${name}`;

export const isExpired = ({ sampledAtMs }: TrafficHistory, nowMs: number): boolean =>
  nowMs - sampledAtMs > limits.gapMs;

export function withSample(before: TrafficHistory | undefined, { vm, atMs, counted, peers }: VmSample): TrafficHistory {
  const empty = { vm, sampledAtMs: atMs, samplesPerSlot: 1, slots: [], counted: [], peers: [] };
  const open = withOpenSlot(before === undefined || isExpired(before, atMs) ? empty : before, atMs);
  const last = open.slots.length - 1;
  const silence: RateSeries = { recent: open.counted.map(() => 0), sums: open.slots.map(() => 0) };
  const extended = ({ recent, sums }: RateSeries = silence, bps = 0): RateSeries => {
    const kbps = Math.round(bps / bitsPerKbit);
    return { recent: [...recent, kbps].slice(-limits.recentSamples), sums: sums.with(last, (sums[last] ?? 0) + kbps) };
  };
  const known = new Map(open.peers.map((peer) => [peerKey(peer), peer]));
  const sampled = new Map(peers.map((peer) => [peerKey(peer), peer]));
  const all = [...new Map<string, PeerIdentity>([...known, ...sampled])].map(
    ([key, { kind, name, nic, nextHop }]): PeerHistory => ({
      kind,
      name,
      nic,
      nextHop,
      sent: extended(known.get(key)?.sent, sampled.get(key)?.sentBps),
      received: extended(known.get(key)?.received, sampled.get(key)?.receivedBps),
    }),
  );
  return withLargestPeers({
    ...open,
    sampledAtMs: atMs,
    slots: open.slots.map((slot, at) => (at === last ? { ...slot, samples: slot.samples + 1 } : slot)),
    counted: [...open.counted, [Math.round(counted.sentBps), Math.round(counted.receivedBps)] as const].slice(
      -limits.recentSamples,
    ),
    peers: all,
  });
}

function withOpenSlot(history: TrafficHistory, nowMs: number): TrafficHistory {
  const { slots, samplesPerSlot } = history;
  const last = slots.at(-1);
  if (last !== undefined && last.samples < samplesPerSlot && nowMs - last.startMs < limits.slotMs) return history;
  const isFull = slots.length >= limits.slots;
  const merges = isFull && !isGrown(history);
  const shortened = <T>(values: readonly T[], join: (one: T, next: T) => T): readonly T[] =>
    merges
      ? values.flatMap((value, at) => (at % 2 === 0 ? [join(value, values[at + 1] ?? value)] : []))
      : values.slice(Number(isFull));
  const opened = ({ recent, sums }: RateSeries): RateSeries => ({
    recent,
    sums: [...shortened(sums, (one, next) => one + next), 0],
  });
  return {
    ...history,
    samplesPerSlot: merges ? 2 * samplesPerSlot : samplesPerSlot,
    slots: [
      ...shortened(slots, (one, next) => ({ ...one, samples: one.samples + next.samples })),
      { startMs: nowMs, samples: 0 },
    ],
    peers: history.peers.map((peer) => ({ ...peer, sent: opened(peer.sent), received: opened(peer.received) })),
  };
}

const isGrown = ({ slots, sampledAtMs }: TrafficHistory): boolean =>
  sampledAtMs - (slots[0]?.startMs ?? sampledAtMs) >= limits.grownMs;

function withLargestPeers(history: TrafficHistory): TrafficHistory {
  const ranked = history.peers
    .map((peer) => ({
      peer,
      steady: steadyBps(history, peer.sent) + steadyBps(history, peer.received),
      recent: mean(peer.sent.recent) + mean(peer.received.recent),
      total: mean(peer.sent.sums) + mean(peer.received.sums),
    }))
    .filter(({ total }) => total > 0)
    .toSorted((one, other) => other.steady - one.steady || other.total - one.total);
  const others = ranked.splice(limits.steadyPeers).toSorted((one, other) => other.recent - one.recent);
  return { ...history, peers: [...ranked, ...others].slice(0, limits.peers).map(({ peer }) => peer) };
}

/** The mean after the highest slots were lowered to the next one: three of a whole day, or half of a younger history. */
function steadyBps(history: TrafficHistory, { sums }: RateSeries): number {
  const { slots } = history;
  if (slots.length < limits.recentSamples) return 0;
  const rates = slots.map(({ samples }, at) => (sums[at] ?? 0) / samples);
  const bursts = Math.min(Math.floor(slots.length / 2), isGrown(history) ? limits.burstSlots : Infinity);
  const ceiling = rates.toSorted((one, other) => other - one)[bursts] ?? 0;
  const lowered = slots.map(({ samples }, at) => samples * Math.min(ceiling, rates[at] ?? 0));
  return Math.round((bitsPerKbit * mean(lowered)) / mean(slots.map(({ samples }) => samples)));
}

/** The largest first. Omits peers that have neither recent nor steady traffic. */
export function averagedPeers(history: TrafficHistory): readonly MeasuredPeer[] {
  return history.peers
    .map(({ sent, received, ...identity }) => ({
      ...identity,
      sentBps: Math.round(bitsPerKbit * mean(sent.recent)),
      receivedBps: Math.round(bitsPerKbit * mean(received.recent)),
      steady: { sentBps: steadyBps(history, sent), receivedBps: steadyBps(history, received) },
    }))
    .filter((peer) => totalBps(peer) + totalBps(peer.steady) > 0)
    .toSorted((one, other) => totalBps(other) - totalBps(one));
}

export const countedRates = ({ counted }: TrafficHistory): Rates => ({
  sentBps: Math.round(mean(counted.map(([sent]) => sent))),
  receivedBps: Math.round(mean(counted.map(([, received]) => received))),
});

export const totalBps = ({ sentBps, receivedBps }: Rates): number => sentBps + receivedBps;

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length);
