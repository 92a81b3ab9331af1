/** Lets all hosts exchange the test frames of all networks at once, and repeats this for the networks that stay open. */
import { hostGroups, unknown } from "@trunkline/migration";
import type { HostGroups, NetworkMember, TestPass } from "@trunkline/migration";
import { grouped } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { LabelledFrame, World } from "@trunkline/ports";
import { labelOf } from "../facts/network/frame-senders.ts";
import type { Inlet, NetworkEnd } from "./network-end.ts";

const limits = {
  /** Listening time of each pass in seconds. Later passes are longer, because a busy host may have started late. */
  passesS: [3, 6, 8, 16, 16],
  /** Two hosts must have taken part together for this long before silence counts. */
  overlapS: 3,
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

interface Capture {
  readonly devices: readonly string[];
  readonly frames: ReadonlySet<string>;
  readonly endMs: number;
}

type PassWorld = Pick<World, "packets" | "clock">;

export async function exchangeUntilKnown(
  world: PassWorld,
  networks: ReadonlyMap<string, readonly Member[]>,
  signal: AbortSignal,
): Promise<FrameResults> {
  const failures = new Map<HostName, string>();
  const standbyInlets = new Set<Inlet>();
  const tests = [...networks].map(([id, all]) => ({ id, all, passes: [] as TestPass[] }));
  const able = (members: readonly Member[]): readonly Member[] => members.filter(({ host }) => !failures.has(host));
  for (const seconds of limits.passesS) {
    const open = tests.flatMap(({ id, all, passes }) => {
      const { nextSenders } = hostGroups(able(all), passes);
      const labels = new Map(nextSenders.map((host) => [host, labelOf(`${world.clock.timestamp()} ${host} ${id}`)]));
      return labels.size === 0 ? [] : [{ members: able(all), labels, passes }];
    });
    if (open.length === 0) break;
    const captures = await exchange(world, open, seconds, failures, signal);
    signal.throwIfAborted();
    const endOf = (host: HostName): number => captures.get(host)?.endMs ?? Number.NaN;
    const overlap: TestPass["overlap"] = (one, other) =>
      Math.abs(endOf(one) - endOf(other)) < (seconds - limits.overlapS) * 1000;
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

/** Runs one command on each host. Adds the hosts on which it fails to `failures`. */
async function exchange(
  world: PassWorld,
  open: readonly OpenNetwork[],
  seconds: number,
  failures: Map<HostName, string>,
  signal: AbortSignal,
): Promise<ReadonlyMap<HostName, Capture>> {
  const ends = open.flatMap(({ members, labels }) =>
    members.map((member) => ({ ...member, label: labels.get(member.host) })),
  );
  const captures = new Map<HostName, Capture>();
  await Promise.all(
    [...grouped(ends, ({ host }) => host)].map(async ([host, own]) => {
      const frames = own.flatMap(({ frame, label }) => (label === undefined ? [] : [{ ...frame, label }]));
      const devices = [...new Set(own.flatMap(({ inlets }) => inlets.map(({ device }) => device)))].slice(
        0,
        limits.devices,
      );
      const answer =
        (await world.packets(host)?.exchangeFrames({ frames, devices, seconds }, signal)) ?? unknown(noShell);
      if (answer.known)
        captures.set(host, { devices, frames: new Set(answer.value.map(keyOf)), endMs: world.clock.nowMs() });
      else failures.set(host, answer.why);
    }),
  );
  return captures;
}

const keyOf = ({ device, tags, label }: LabelledFrame): string => `${device} ${tags.join()} ${label}`;
