/**
 * Tests the direction from the target to the source. A frame that arrives at the target does not prove it if the target sends without
 * a tag, because a switch port may send a VLAN untagged and put untagged frames into another one. It also proves only one member of a bond.
 */
import { createHash } from "node:crypto";
import { known, unknown } from "@trunkline/migration";
import type { Known, ReturnFrame } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { NetworkingReading } from "../../network/host-bridges.ts";
import { isBond } from "../../discovery/link-stack.ts";
import { tryRead } from "../../concurrency/try-read.ts";
import { captureWhileSent } from "./vlan-proof-capture.ts";
import type { ProofWorld, UplinkFrame } from "./vlan-proof-capture.ts";
import { linkOf } from "./vlan-proof-place.ts";
import type { UplinkPlace, UplinkVlan } from "./vlan-proof-place.ts";

const limits = {
  /** The pause between test frames doubles from the first to the longest. */
  firstPauseMs: 25,
  longestPauseMs: 400,
  sends: 200,
} as const;

export interface ReturnQuestion {
  readonly source: HostName;
  readonly target: HostName;
  readonly targetNetworking: Pick<NetworkingReading, "links">;
}

interface Sender {
  readonly device: string;
  readonly isStandby: boolean;
  /** Outermost first. */
  readonly tags: readonly number[];
}

/** @returns undefined if the frame that arrived proves both directions: a port that sends a VLAN with its tag also accepts this tag. */
export async function testReturn(
  world: ProofWorld,
  { source, target, targetNetworking }: ReturnQuestion,
  here: UplinkPlace | undefined,
  { uplink, tag }: UplinkFrame & { readonly uplink: UplinkVlan },
  signal: AbortSignal,
): Promise<readonly ReturnFrame[] | undefined> {
  const senders = sendersOf(uplink, targetNetworking);
  const isSymmetric = tag === uplink.sends && (tag !== 0 || uplink.outerVlan !== undefined);
  if (isSymmetric && senders.length === 1) return undefined;
  const all = (hasArrived: Known<boolean>): readonly ReturnFrame[] =>
    senders.map(({ device, isStandby }) => ({ device, isStandby, hasArrived }));
  if (here === undefined) return all(unknown(`the uplink of the VM's network on ${source} is unknown`));

  const sendTimes: number[] = [];
  const send = async (until: AbortSignal): Promise<Known<true>> => {
    const startMs = world.clock.nowMs();
    const sent = await sendFrames(world, target, senders, until);
    if (sent.known) sendTimes.push(startMs);
    return sent;
  };
  const first = await send(signal);
  if (!first.known) return all(unknown(`${target} could not send a test frame: ${first.why}`));
  const done = new AbortController();
  const sending = tryRead(sendRepeatedly(world, send, AbortSignal.any([signal, done.signal])));
  try {
    const frames = await Promise.all(
      senders.map(async (sender): Promise<ReturnFrame> => {
        const wanted = { kind: "arriving", mac: macOf(target, sender), inAnyVlan: true, sendTimes } as const;
        const frame = await captureWhileSent(world, source, here, wanted, signal);
        const hasArrived = frame.known ? known(frame.value?.uplink !== undefined) : frame;
        return { device: sender.device, isStandby: sender.isStandby, hasArrived };
      }),
    );
    // The member that received the VM's frame works. If its frames are lost too, the cause is not the target's ports.
    const isContradiction = isSymmetric && frames.every(({ hasArrived }) => hasArrived.known && !hasArrived.value);
    return isContradiction ? all(unknown(`${source} receives no test frame at all`)) : frames;
  } finally {
    done.abort();
    await sending;
  }
}

export async function sendRepeatedly(
  { clock }: ProofWorld,
  send: (until: AbortSignal) => Promise<unknown>,
  until: AbortSignal,
): Promise<void> {
  for (let count = 0; count < limits.sends; count += 1) {
    await clock.sleep(Math.min(limits.longestPauseMs, limits.firstPauseMs * 2 ** count), until);
    await send(until);
  }
}

/** A bond chooses one member for each frame, so its members send directly, with the tag that a VLAN device would add. */
export function sendersOf(
  { port, cables, sends = 0, outerVlan }: UplinkVlan,
  networking: Pick<NetworkingReading, "links">,
): readonly Sender[] {
  const link = linkOf(networking, port);
  const bond = link?.kind === "vlan" && link.hasServiceTags !== true ? linkOf(networking, link.lower) : link;
  const members = cables.filter(({ isUp }) => isUp);
  const inner = sends === 0 ? [] : [sends];
  if (bond === undefined || !isBond(bond) || members.length < 2)
    return [{ device: port, isStandby: false, tags: inner }];
  const tags = [...(outerVlan === undefined ? [] : [outerVlan]), ...inner];
  return members.map(({ name, isStandby }) => ({ device: name, isStandby, tags }));
}

/** A locally administered address that only this device uses, so that no switch learns a wrong port for another address. */
export function macOf(host: string, { device, tags }: Pick<Sender, "device" | "tags">): string {
  const hash = createHash("sha256").update(`${host} ${device} ${tags.join()}`).digest("hex");
  return `02${hash.slice(0, 10).replaceAll(/../g, ":$&")}`;
}

async function sendFrames(
  world: ProofWorld,
  host: HostName,
  senders: readonly Sender[],
  signal: AbortSignal,
): Promise<Known<true>> {
  const frames = senders.map((sender) => ({ device: sender.device, mac: macOf(host, sender), tags: sender.tags }));
  return (await world.packets(host)?.sendReverseArp(frames, signal)) ?? unknown(noShell);
}
