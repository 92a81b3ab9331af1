/**
 * Reads observations from tcpdump, locally or through a command prefix such as `ssh root@h1`. `timeout` runs on the
 * same machine as tcpdump, so the capture ends even if the connection breaks.
 */
import { TrunklineError } from "@trunkline/model";
import { hasTimedOut, interruptedAfter } from "../shell/commands.ts";
import { linesOf, spawnWith } from "../system/spawn-with.ts";
import { readStream } from "./capture-reading.ts";
import type { CaptureBounds, CaptureReading } from "./capture-reading.ts";
import type { CapturePlace } from "./frame-observations.ts";
import { captureLimits } from "./limits.ts";

const limits = {
  /** Maximum duration of a live capture. LLDP frames arrive every 30 s, CDP frames every 60 s. */
  captureMs: 10 * 60_000,
  captureLineCharacters: 200,
} as const;

export interface LiveCapture {
  readonly prefix: readonly string[];
  readonly interface: string;
  readonly place: CapturePlace;
  /** pcap filter. Default: all frames that produce observations. */
  readonly filter?: string;
  /** "in" skips frames sent by the interface itself. Default "in". */
  readonly direction?: "in" | "both";
  readonly bounds: CaptureBounds;
}

const lldp = "ether proto 0x88cc";
const plainMessages = [
  lldp,
  "ether dst 01:00:0c:cc:cc:cc",
  "arp",
  "rarp",
  "udp port 1985",
  "udp port 2029",
  "udp port 3222",
  "udp port 4342",
  "ip proto 112",
  "ip6 proto 112",
].join(" or ");

/**
 * After the keyword `vlan`, a filter matches behind the tag (pcap-filter(7)). So the filter contains each expression
 * twice.
 */
const observationFilter = `${plainMessages} or (vlan and (${plainMessages}))`;
/** LLDP frames are link-local and therefore untagged. */
export const lldpFilter = lldp;

const maxLines = 4;
/** Extra time for the local timer, so that the remote `timeout` ends the capture first. */
const graceMs = 3_000;

export async function captureLive(capture: LiveCapture, signal: AbortSignal): Promise<CaptureReading> {
  const packets = Math.min(capture.bounds.packets, captureLimits.capturePackets);
  const ms = Math.min(capture.bounds.ms, limits.captureMs);
  const child = spawnWith(capture.prefix, commandOf(capture, packets, ms), { stdio: ["ignore", "pipe", "pipe"] });
  const output: string[] = [];
  linesOf(child.stderr).on("line", (line) => {
    if (output.length < maxLines) output.push(line.slice(0, limits.captureLineCharacters));
  });
  let status: number | null | undefined;
  let failure: string | undefined;
  const ended = new Promise<void>((resolve) => {
    child.once("error", (error) => {
      failure = error.message;
      resolve();
    });
    child.once("close", (code) => {
      status = code;
      resolve();
    });
  });
  let isOver = false;
  const stop = (): void => {
    isOver = true;
    child.kill("SIGTERM");
  };
  const timer = setTimeout(stop, ms + graceMs);
  signal.addEventListener("abort", stop, { once: true });
  if (signal.aborted) stop();
  try {
    const { stdout } = child;
    const reading =
      stdout === null
        ? undefined
        : await readStream(stdout as AsyncIterable<Uint8Array>, capture.place, { packets }, () => isOver);
    child.kill("SIGTERM");
    await ended;
    signal.throwIfAborted();
    if (reading === undefined || failure !== undefined || hasFailed(status, reading))
      throw unable(capture, failure, output);
    return hasTimedOut(status) && reading.ended === "end" ? withoutProblem(reading) : reading;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", stop);
    child.kill("SIGTERM");
  }
}

function commandOf(capture: LiveCapture, packets: number, ms: number): readonly string[] {
  const { direction = "in", filter = observationFilter } = capture;
  const listen = ["tcpdump", "-i", capture.interface, "-n", "-U", "--immediate-mode"];
  const bounds = [...(direction === "in" ? ["-Q", "in"] : []), "-c", String(packets)];
  return interruptedAfter(Math.max(1, Math.ceil(ms / 1000)), [...listen, ...bounds, "-w", "-", filter]);
}

/** If tcpdump cannot listen, it exits with an error and prints no capture header. */
function hasFailed(status: number | null | undefined, reading: CaptureReading): boolean {
  return (
    reading.packets === 0 &&
    reading.problem !== undefined &&
    status !== 0 &&
    !hasTimedOut(status) &&
    reading.ended === "end"
  );
}

function withoutProblem(reading: CaptureReading): CaptureReading {
  const { observations, packets } = reading;
  return { observations, packets, ended: "time" };
}

function unable(capture: LiveCapture, failure: string | undefined, output: readonly string[]): TrunklineError {
  const { device } = capture.place;
  const why = failure ?? (output.length === 0 ? "tcpdump ended immediately" : output.join("; "));
  return new TrunklineError(
    "host.unreachable",
    `tcpdump could not capture on ${capture.interface} of ${device}: ${why}`,
    {
      hint: "Capturing needs root, tcpdump and coreutils on the device. List its interfaces with: ip link",
      details: { device, interface: capture.interface },
    },
  );
}
