/**
 * Tests the direction from the target to the source. A frame that arrives at the target does not prove it if the target sends without
 * a tag, because a switch port may send a VLAN untagged and put untagged frames into another one. It also proves only one member of a bond.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known, ReturnFrame } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { NetworkingReading } from "../../network/host-bridges.ts";
import { tryRead } from "../../concurrency/try-read.ts";
import { cableSenders, labelOf } from "./frame-senders.ts";
import type { Sender } from "./frame-senders.ts";
import { captureWhileSent } from "./vlan-proof-capture.ts";
import type { ProofWorld, UplinkFrame } from "./vlan-proof-capture.ts";
import type { TriedNic, UplinkPlace, UplinkVlan } from "./vlan-proof-place.ts";

const limits = {
  /** The pause between test frames doubles from the first to the longest. */
  firstPauseMs: 25,
  longestPauseMs: 400,
  sends: 200,
} as const;

export interface ReturnQuestion {
  readonly source: HostName;
  readonly target: HostName;
  readonly targetNetworking: NetworkingReading;
}

/** @returns undefined if the frame that arrived proves both directions: a port that sends a VLAN with its tag also accepts this tag. */
export async function testReturn(
  world: ProofWorld,
  question: ReturnQuestion,
  { here, there }: Pick<TriedNic, "here" | "there">,
  { uplink, tag }: UplinkFrame & { readonly uplink: UplinkVlan },
  signal: AbortSignal,
): Promise<readonly ReturnFrame[] | undefined> {
  const { source, targetNetworking } = question;
  const senders = cableSenders({ networking: targetNetworking, place: there }, uplink);
  const isSymmetric = tag === uplink.sends && (tag !== 0 || uplink.outerVlan !== undefined);
  if (isSymmetric && senders.length === 1) return undefined;
  const all = (hasArrived: Known<boolean>): readonly ReturnFrame[] => senders.map((one) => resultOf(one, hasArrived));
  if (here === undefined) return all(unknown(`the uplink of the VM's network on ${source} is unknown`));
  const frames = await sendBack(world, question, { ...here, hasTable: false }, senders, signal);
  const results: ReturnFrame[] = [];
  // A MAC table shows no labels, and the members of a bond share an address. So they take turns.
  for (const [at, sender] of senders.entries()) {
    const isOpen = here.hasTable && frames[at]?.hasArrived.known !== true;
    results.push(...(isOpen ? await sendBack(world, question, here, [sender], signal) : frames.slice(at, at + 1)));
  }
  // The member that received the VM's frame works. If its frames are lost too, the cause is not the target's ports.
  const isContradiction = isSymmetric && results.every(({ hasArrived }) => hasArrived.known && !hasArrived.value);
  return isContradiction ? all(unknown(`${source} receives no test frame at all`)) : results;
}

const resultOf = ({ device, isStandby }: Sender, hasArrived: Known<boolean>): ReturnFrame => ({
  device,
  isStandby,
  hasArrived,
});

async function sendBack(
  world: ProofWorld,
  { source, target }: ReturnQuestion,
  here: UplinkPlace,
  senders: readonly Sender[],
  signal: AbortSignal,
): Promise<readonly ReturnFrame[]> {
  const labelFor = ({ device, tags }: Sender): string => labelOf(`return ${target} ${device} ${tags.join()}`);
  const frames = senders.flatMap((one) =>
    one.mac.known ? [{ device: one.device, tags: one.tags, mac: one.mac.value, label: labelFor(one) }] : [],
  );
  const sendTimes: number[] = [];
  const send = async (until: AbortSignal): Promise<Known<true>> => {
    const startMs = world.clock.nowMs();
    const sent = (await world.packets(target)?.sendReverseArp(frames, until)) ?? unknown(noShell);
    if (sent.known) sendTimes.push(startMs);
    return sent;
  };
  const first = frames.length === 0 ? known(true) : await send(signal);
  const arrivalOf = async (sender: Sender): Promise<Known<boolean>> => {
    if (!sender.mac.known) return sender.mac;
    if (!first.known) return unknown(`${target} could not send a test frame: ${first.why}`);
    const wanted = { kind: "arriving", mac: sender.mac.value, label: labelFor(sender), sendTimes } as const;
    const frame = await captureWhileSent(world, source, here, wanted, signal);
    if (!frame.known) return frame;
    const { uplink, tag } = frame.value ?? {};
    // A bridge without VLAN filtering also learns the card's address from the target's own traffic in other VLANs.
    const isAnyVlan = uplink !== undefined && (tag ?? uplink.vlan ?? uplink.outerVlan) === undefined;
    return isAnyVlan ? unknown(`${source} cannot run tcpdump`) : known(uplink !== undefined);
  };
  const done = new AbortController();
  // A frame that left after this turn would count for the next member, so a table waits for a running command.
  const repeat = async (until: AbortSignal): Promise<unknown> => await send(here.hasTable ? signal : until);
  const sending = tryRead(sendRepeatedly(world, repeat, AbortSignal.any([signal, done.signal])));
  try {
    return await Promise.all(senders.map(async (sender) => resultOf(sender, await arrivalOf(sender))));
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
