import { createReadStream } from "node:fs";
import { TrunklineError, messageOf } from "@trunkline/model";
import { readStream } from "./capture-reading.ts";
import type { CaptureReading } from "./capture-reading.ts";
import type { CapturePlace } from "./frame-observations.ts";
import { captureLimits } from "./limits.ts";

export async function readCaptureFile(
  path: string,
  place: CapturePlace,
  signal?: AbortSignal,
): Promise<CaptureReading> {
  const file = createReadStream(path, signal === undefined ? {} : { signal });
  try {
    return await readStream(file, place, { packets: captureLimits.capturePackets }, () => false);
  } catch (cause) {
    if (signal?.aborted === true) throw cause;
    throw new TrunklineError("fabric.missing", `the capture ${path} could not be read: ${messageOf(cause)}`, {
      hint: "Use a pcap or pcapng file, such as tcpdump -w writes.",
      cause,
    });
  } finally {
    file.destroy();
  }
}
