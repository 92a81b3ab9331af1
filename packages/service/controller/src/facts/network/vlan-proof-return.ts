/**
 * Tests the direction from the target to the source. A frame that arrives at the target does not prove it if the target sends without
 * a tag, because a switch port may send a VLAN untagged and put untagged frames into another one. It also proves only one member of a bond.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known, ReturnFrame } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import type { LabelledFrames } from "@trunkline/ports";
import type { NetworkingReading } from "../../network/host-bridges.ts";
import { passFrames, whileSending } from "./exchange-frames.ts";
import type { LabelledFrame, Passage } from "./exchange-frames.ts";
import { portsOf } from "./vlan-proof-place.ts";
import { cableSenders, labelOf } from "./frame-senders.ts";
import type { Sender } from "./frame-senders.ts";
import { captureWhileSent } from "./vlan-proof-capture.ts";
import type { ProofWorld, UplinkFrame } from "./vlan-proof-capture.ts";
import type { TriedNic, UplinkPlace, UplinkVlan } from "./vlan-proof-place.ts";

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
  const frames = await sendBack(world, question, here, senders, signal);
  const results: ReturnFrame[] = [];
  // A MAC table shows no labels, and the members of a bond share an address. So they take turns.
  for (const [at, sender] of senders.entries()) {
    const isOpen = here.hasTable && frames[at]?.hasArrived.known !== true;
    const learned = isOpen ? await isLearned(world, question, here, sender, signal) : undefined;
    results.push(...(learned?.known === true ? [resultOf(sender, learned)] : frames.slice(at, at + 1)));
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

const framesOf = (target: HostName, { device, tags, mac }: Sender): readonly LabelledFrame[] =>
  mac.known ? [{ device, tags, mac: mac.value, label: labelOf(`return ${target} ${device} ${tags.join()}`) }] : [];

async function sendBack(
  world: ProofWorld,
  { source, target }: ReturnQuestion,
  { uplinks }: UplinkPlace,
  senders: readonly Sender[],
  signal: AbortSignal,
): Promise<readonly ReturnFrame[]> {
  const frames = senders.flatMap((sender) => framesOf(target, sender));
  const isAmong = (arrivals: readonly LabelledFrames[], frame: LabelledFrame): boolean =>
    arrivals.some(
      ({ device, label, tags: [tag = 0] }) =>
        label === frame.label && uplinks.some(({ port, accepts }) => port === device && accepts.includes(tag)),
    );
  const isComplete = (arrivals: readonly LabelledFrames[]): boolean => frames.every((one) => isAmong(arrivals, one));
  const path = { from: target, frames, to: source, devices: portsOf(uplinks), isComplete };
  const { arrivals, doubt }: Passage = frames.length === 0 ? { arrivals: [] } : await passFrames(world, path, signal);
  return senders.map((sender) => {
    if (!sender.mac.known) return resultOf(sender, sender.mac);
    const hasArrived = framesOf(target, sender).some((frame) => isAmong(arrivals, frame));
    return resultOf(sender, hasArrived ? known(true) : (doubt ?? known(false)));
  });
}

/** For a source that cannot capture: tests whether its bridge learns the sender's address. */
async function isLearned(
  world: ProofWorld,
  { source, target }: ReturnQuestion,
  here: UplinkPlace,
  sender: Sender,
  signal: AbortSignal,
): Promise<Known<boolean>> {
  const { mac } = sender;
  if (!mac.known) return mac;
  const senders = { frames: new Map([[target, framesOf(target, sender)]]), pace: "quick", isTurn: true } as const;
  const frame = await whileSending(world, senders, signal, async ({ times, until }) => {
    const wanted = { kind: "arriving", mac: mac.value, usesTable: true, sendTimes: times.get(target) ?? [] } as const;
    return await captureWhileSent(world, source, here, wanted, until);
  });
  if (!frame.known) return frame;
  const { uplink, tag } = frame.value ?? {};
  // A bridge without VLAN filtering also learns the card's address from the target's own traffic in other VLANs.
  const isAnyVlan = uplink !== undefined && (tag ?? uplink.vlan ?? uplink.outerVlan) === undefined;
  return isAnyVlan ? unknown(`${source} cannot run tcpdump`) : known(uplink !== undefined);
}
