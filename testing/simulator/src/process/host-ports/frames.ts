/** Sends and captures frames on a simulated host. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { remembered } from "@trunkline/model";
import type { CaptureRequest, FrameCount, HostPackets } from "@trunkline/ports";
import type { Host } from "../../host/host.ts";
import type { SeenFrame } from "../../network/layer-two.ts";
import type { HostLine } from "./host-line.ts";

const shortestPacketBytes = 46;

type Frames = Pick<HostPackets, "captureFrame" | "countFrames" | "captureTestFrames" | "sendReverseArp">;

interface Listening extends Pick<CaptureRequest, "devices" | "direction" | "seconds"> {
  readonly matches?: (frame: SeenFrame) => boolean;
  readonly maxFrames?: number | undefined;
}

export const simulatedFrames = (line: HostLine): Frames => ({
  sendReverseArp: async (frames, signal) =>
    await line.ask(signal, (host) => {
      const absent = frames.find(({ device }) => !hasDevice(host, device));
      if (absent !== undefined) return unknown(`${absent.device}: No such device`);
      for (const frame of frames) host.shared.network.broadcast(host.name, frame);
      return known(true);
    }),
  captureFrame: async (request, signal) => {
    const { senders, tags = [] } = request.filter;
    const matches = ({ mac, tags: [tag = 0] }: SeenFrame): boolean =>
      (tags.length !== 1 || tags[0] === tag) &&
      (senders.kind === "listed" ? senders.macs.includes(mac) : senders.kind === "one" && senders.mac === mac);
    const seen = await listen(line, { ...request, matches, maxFrames: 1 }, signal);
    signal.throwIfAborted();
    if (!seen.known) return seen;
    const [frame] = seen.value;
    if (senders.kind !== "others") return known(frame && { device: frame.device, tag: frame.tags[0] ?? 0 });
    return await line.ask(signal, ({ name, shared }) => {
      const [tag, device = ""] = [tags.find((vlan) => shared.network.hasMembers(name, vlan)), request.devices[0]];
      return known(tag === undefined ? undefined : { device, tag });
    });
  },
  countFrames: async ({ device, ...request }, signal) => {
    const seen = await listen(line, { ...request, devices: [device] }, signal);
    if (!seen.known) return seen;
    const sums = sumsOf(seen.value, ({ mac, tags }) => `${mac} ${tags[0]}`);
    return known(sums.map(({ mac, tags: [tag = 0], frames, bytes }) => ({ mac, tag, frames, bytes })));
  },
  captureTestFrames: async ({ labels, ...request }, signal) => {
    const matches = ({ label }: SeenFrame): boolean => label !== undefined && labels?.includes(label) !== false;
    const seen = await listen(line, { ...request, direction: "in", matches }, signal);
    if (!seen.known) return seen;
    const sums = sumsOf(seen.value, ({ device, tags, label }) => `${device} ${tags.join()} ${label}`);
    return known(sums.map(({ device, tags, label = "", frames, bytes }) => ({ device, tags, label, frames, bytes })));
  },
});

const hasDevice = ({ name, shared }: Host, device: string): boolean =>
  shared.network.devices.get(name)?.bridges.some(({ ports }) => ports.some((port) => port.name === device)) === true;

async function listen(line: HostLine, wanted: Listening, signal: AbortSignal): Promise<Known<readonly SeenFrame[]>> {
  const { devices, direction, seconds, matches = () => true, maxFrames = Infinity } = wanted;
  const reached = await line.ask(signal, known);
  if (!reached.known) return reached;
  const host = reached.value;
  if (host.spec.hasNoCapture === true) return unknown("tcpdump is missing");
  const absent = devices.find((device) => !hasDevice(host, device));
  if (absent !== undefined) return unknown(`tcpdump says: ${absent}: No such device exists`);
  const [seen, isFull] = [[] as SeenFrame[], new AbortController()];
  const hear = (frame: SeenFrame): void => {
    if (isFull.signal.aborted || frame.direction !== direction || !devices.includes(frame.device)) return;
    if (matches(frame) && seen.push(frame) >= maxFrames) isFull.abort();
  };
  const listeners = remembered(host.shared.network.listeners, host.name, () => new Set<typeof hear>()).add(hear);
  await line.wait(seconds * 1000, AbortSignal.any([signal, isFull.signal]));
  listeners.delete(hear);
  return await line.ask(signal, () => known(seen));
}

const sumsOf = (
  seen: readonly SeenFrame[],
  keyOf: (frame: SeenFrame) => string,
): readonly (SeenFrame & Pick<FrameCount, "frames" | "bytes">)[] =>
  [...Map.groupBy(seen, keyOf).values()].flatMap((alike) =>
    alike.slice(0, 1).map((first) => ({
      ...first,
      frames: alike.length,
      bytes: Math.max(...alike.map(({ bytes = shortestPacketBytes }) => bytes)),
    })),
  );
