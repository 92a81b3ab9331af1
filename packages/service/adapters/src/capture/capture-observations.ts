import type { Observation } from "@trunkline/fabric";
import { decodePacket } from "@trunkline/packets";
import type { CapturedPacket } from "@trunkline/packets";
import { frameObservations } from "./frame-observations.ts";
import type { CapturePlace } from "./frame-observations.ts";

export function captureObservations(packets: readonly CapturedPacket[], place: CapturePlace): readonly Observation[] {
  return packets.flatMap((packet) =>
    frameObservations(decodePacket(packet), Number(packet.timestampNs / 1_000_000n), place),
  );
}
