/** Lets all hosts exchange the test frames of all networks at once, and repeats this for the networks that stay open. */
import { hostGroups } from "@trunkline/migration";
import type { HostGroups, NetworkMember, TestPass } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import type { LabelledFrames } from "@trunkline/ports";
import { captureAt, whileSending } from "../facts/network/exchange-frames.ts";
import type { Capture, ExchangeWorld } from "../facts/network/exchange-frames.ts";
import { labelOf } from "../facts/network/frame-senders.ts";
import type { Inlet, NetworkEnd } from "./network-end.ts";

const limits = {
  /** Listening time of each pass in seconds. Later passes are longer, because a busy host may have started late. */
  passesS: [3, 6, 8, 16, 16],
  /** Captures that a host runs at the same time. */
  devices: 32,
} as const;

export type Member = NetworkEnd & NetworkMember;

export interface FrameResults {
  /** By the ID of the network. */
  readonly groups: ReadonlyMap<string, HostGroups>;
  /** Hosts that could not send or listen, with the reason. */
  readonly failures: ReadonlyMap<HostName, string>;
  /** The standby members of bonds at which frames arrived. */
  readonly standbyInlets: ReadonlySet<Inlet>;
}

interface OpenNetwork {
  readonly members: readonly Member[];
  /** The label of each sender. */
  readonly labels: ReadonlyMap<HostName, string>;
}

interface HostCapture extends Pick<Capture, "activeSenders"> {
  readonly devices: readonly string[];
  readonly frames: ReadonlySet<string>;
}

/** @param onDoubt is called before a further pass, for each host that may have lost a network. */
export async function exchangeUntilKnown(
  world: ExchangeWorld,
  networks: ReadonlyMap<string, readonly Member[]>,
  signal: AbortSignal,
  onDoubt?: (host: HostName) => void,
): Promise<FrameResults> {
  const failures = new Map<HostName, string>();
  const standbyInlets = new Set<Inlet>();
  const tests = [...networks].map(([id, all]) => ({ id, all, passes: [] as TestPass[] }));
  const able = (members: readonly Member[]): readonly Member[] => members.filter(({ host }) => !failures.has(host));
  for (const seconds of limits.passesS) {
    const open = tests.flatMap(({ id, all, passes }) => {
      const { nextSenders, doubtful } = hostGroups(able(all), passes);
      if (passes.length > 0 && nextSenders.length > 0) for (const host of doubtful) onDoubt?.(host);
      const labels = new Map(nextSenders.map((host) => [host, labelOf(`${world.clock.timestamp()} ${host} ${id}`)]));
      return labels.size === 0 ? [] : [{ members: able(all), labels, passes }];
    });
    if (open.length === 0) break;
    const captures = await exchange(world, open, seconds, failures, signal);
    signal.throwIfAborted();
    const overlap: TestPass["overlap"] = (sender, listener) =>
      captures.get(listener)?.activeSenders.includes(sender) === true;
    for (const { members, labels, passes } of open) {
      const heard = new Map<HostName, readonly HostName[]>();
      for (const { host, inlets } of members) {
        const capture = captures.get(host);
        if (capture === undefined || !inlets.every(({ device }) => capture.devices.includes(device))) continue;
        const sendersAt = (inlet: Inlet): readonly HostName[] =>
          [...labels].flatMap(([sender, label]) =>
            sender !== host && capture.frames.has(keyOf({ ...inlet, label })) ? [sender] : [],
          );
        heard.set(host, inlets.filter(({ isStandby }) => !isStandby).flatMap(sendersAt));
        for (const inlet of inlets) if (inlet.isStandby && sendersAt(inlet).length > 0) standbyInlets.add(inlet);
      }
      passes.push({ senders: [...labels.keys()], heard, overlap });
    }
  }
  return {
    groups: new Map(tests.map(({ id, all, passes }) => [id, hostGroups(able(all), passes)])),
    failures,
    standbyInlets,
  };
}

/** Each host listens with one command. Adds the hosts that cannot send or listen to `failures`. */
async function exchange(
  world: ExchangeWorld,
  open: readonly OpenNetwork[],
  seconds: number,
  failures: Map<HostName, string>,
  signal: AbortSignal,
): Promise<ReadonlyMap<HostName, HostCapture>> {
  const ends = open.flatMap(({ members, labels }) =>
    members.map((member) => ({ ...member, label: labels.get(member.host) })),
  );
  const byHost = [...Map.groupBy(ends, ({ host }) => host)];
  const frames = new Map(
    byHost.flatMap(([host, own]) => {
      const sent = own.flatMap(({ frame, label }) => (label === undefined ? [] : [{ ...frame, label }]));
      return sent.length === 0 ? [] : [[host, sent] as const];
    }),
  );
  const captures = new Map<HostName, HostCapture>();
  await whileSending(world, { frames, pace: "steady" }, signal, async (sending) => {
    await Promise.all(
      byHost.map(async ([host, own]) => {
        const all = new Set(own.flatMap(({ inlets }) => inlets.map(({ device }) => device)));
        const devices = [...all].slice(0, limits.devices);
        // A sender that fails must not make the listeners fail too.
        const { arrivals, activeSenders } = await captureAt(
          world,
          host,
          { devices, seconds },
          { ...sending, until: signal },
        );
        if (arrivals.known) captures.set(host, { devices, activeSenders, frames: new Set(arrivals.value.map(keyOf)) });
        else failures.set(host, arrivals.why);
      }),
    );
    for (const [host, why] of sending.failures) if (!failures.has(host)) failures.set(host, why);
  });
  return captures;
}

const keyOf = ({ device, tags, label }: Pick<LabelledFrames, "device" | "tags" | "label">): string =>
  `${device} ${tags.join()} ${label}`;
