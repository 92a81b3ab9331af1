import type { Known } from "@trunkline/migration";
import type { Clock, HostPackets, TestFrame } from "@trunkline/ports";
import { demand, demandEqual, never } from "./clause.ts";

/** Two hosts on one switch, which forwards all VLANs and packets of up to 1500 bytes. */
export interface FramesHarness {
  readonly sender: HostPackets;
  readonly listener: HostPackets;
  /** The card of both hosts. */
  readonly device: string;
  readonly clock: Clock;
  /** Takes the listener's switch port out of all networks. */
  readonly cut: () => void;
}

interface FramesClause {
  readonly duty: string;
  readonly check: (harness: FramesHarness) => Promise<void>;
}

const [mac, otherMac, label] = ["02:00:00:00:00:01", "02:00:00:00:00:02", "0000000a"];
const [seconds, rounds, pauseMs] = [2, 300, 100];

export const framesContract: readonly FramesClause[] = [
  {
    duty: "test frames arrive with their label, tags and size",
    check: async (harness) => {
      const { listener, device } = harness;
      const frames = [
        { label, tags: [], bytes: 1_500 },
        { label: "0000000b", tags: [7, 8], bytes: 46 },
      ];
      const seen = await sending(harness, frames, listener.captureTestFrames({ devices: [device], seconds }, never));
      const found = seen.toSorted((one, other) => one.label.localeCompare(other.label));
      demandEqual(
        found.map((one) => ({ label: one.label, tags: one.tags, bytes: one.bytes })),
        frames,
        "the frames",
      );
    },
  },
  {
    duty: "a capture takes only the wanted labels, and ends after the wanted number",
    check: async (harness) => {
      const request = { devices: [harness.device], seconds: 20, labels: [label], maxFrames: 2 };
      const frames = [label, "0000000b"].map((one) => ({ label: one, tags: [30] }));
      const seen = await sending(harness, frames, harness.listener.captureTestFrames(request, never));
      const found = seen.map((one) => [one.device, one.label, one.frames]);
      demandEqual(found, [[harness.device, label, 2]], "the frames");
    },
  },
  {
    duty: "a frame is found by its sender and VLAN, in its direction",
    check: async (harness) => {
      const { sender, listener, device } = harness;
      const find = async (host: HostPackets, direction: "in" | "out", from: string, tag: number) => {
        const filter = { senders: { kind: "one", mac: from }, tags: [tag] } as const;
        const capture = host.captureFrame({ devices: [device], direction, filter, seconds }, never);
        return await sending(harness, [{ tags: [30] }], capture);
      };
      demandEqual(await find(listener, "in", mac, 30), { device, tag: 30 }, "the frame that arrives");
      demandEqual(await find(sender, "out", mac, 30), { device, tag: 30 }, "the frame that leaves");
      demandEqual(await find(listener, "in", mac, 31), undefined, "a frame in another VLAN");
      demandEqual(await find(listener, "in", otherMac, 30), undefined, "a frame of another sender");
    },
  },
  {
    duty: "frames are counted by sender and tag",
    check: async (harness) => {
      const capture = harness.listener.countFrames({ device: harness.device, direction: "in", seconds }, never);
      const counts = await sending(harness, [{ tags: [30], bytes: 1_000 }], capture);
      const own = counts.filter((one) => one.mac === mac).map(({ tag, bytes }) => ({ tag, bytes }));
      demandEqual(own, [{ tag: 30, bytes: 1_000 }], "the counts");
    },
  },
  {
    duty: "no frame passes a port outside the network",
    check: async (harness) => {
      harness.cut();
      const capture = harness.listener.captureTestFrames({ devices: [harness.device], seconds }, never);
      demandEqual(await sending(harness, [{ label, tags: [30] }], capture), [], "the frames");
    },
  },
  {
    duty: "a missing device gives no result",
    check: async ({ sender, listener, device }) => {
      const sent = await sender.sendReverseArp([{ device: "absent", mac, tags: [] }], never);
      const seen = await listener.captureTestFrames({ devices: [device, "absent"], seconds: 1 }, never);
      for (const answer of [sent, seen]) demand(!answer.known && answer.why.includes("absent"), "the device is named");
    },
  },
];

async function sending<T>(
  { sender, device, clock }: FramesHarness,
  frames: readonly Omit<TestFrame, "device" | "mac">[],
  capture: Promise<Known<T>>,
): Promise<T> {
  const done = new AbortController();
  const captured = capture.finally(() => done.abort());
  for (let round = 0; round < rounds && !done.signal.aborted; round += 1) {
    const sent = await sender.sendReverseArp(
      frames.map((frame) => ({ ...frame, device, mac })),
      never,
    );
    demand(sent.known, "the frames are sent");
    await clock.sleep(pauseMs, never);
  }
  const answer = await captured;
  demand(answer.known, `the capture works (${answer.known ? "" : answer.why})`);
  return answer.value;
}
