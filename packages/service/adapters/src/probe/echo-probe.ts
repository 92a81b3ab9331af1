import type { ProbePoint } from "@trunkline/model";
import type { Probe, ProbeFigures, ProbeTarget, ProbeWatch } from "@trunkline/ports";
import { EchoProcess } from "./probe-process.ts";
import type { EchoFigures } from "./probe-process.ts";
import { adapterLimits } from "../limits.ts";
import { linesOf, spawnWith } from "../system/spawn-with.ts";

/**
 * Counts the frames that announce a migrated VM: reverse ARP (RFC 903) from QEMU, and unsolicited neighbour
 * advertisements (RFC 4861, 7.2.6) from the guest. tcpdump runs at the probe point, so only frames that crossed the
 * switches count.
 */
interface AnnounceCapture {
  readonly frames: number;
  readonly advertisements: number;
  stop(): Promise<void>;
}

/** Filter for reverse ARP and unsolicited neighbour advertisements (ICMPv6 type 136 without the solicited flag). */
const wanted = "rarp or (icmp6 and ip6[40] == 136 and ip6[44] & 0x40 == 0)";

async function captureAnnounces(prefix: readonly string[], macs: readonly string[]): Promise<AnnounceCapture> {
  // Interface "any" has no Ethernet header for a filter, so the sender's address is searched in tcpdump's output (-e).
  const capture = ["tcpdump", "-i", "any", "-n", "-l", "-e", "--immediate-mode", wanted];
  const child = spawnWith(prefix, capture, { stdio: ["ignore", "pipe", "pipe"] });
  let [frames, advertisements] = [0, 0];
  linesOf(child.stdout).on("line", (line) => {
    if (!macs.some((mac) => line.includes(` ${mac} `))) return;
    if (line.includes("neighbor advertisement")) advertisements += 1;
    else frames += 1;
  });
  const ended = new Promise<void>((resolve) => {
    child.once("exit", () => {
      resolve();
    });
    child.once("error", () => {
      resolve();
    });
  });
  const listening = new Promise<void>((resolve) => {
    linesOf(child.stderr).on("line", (line) => {
      if (line.startsWith("listening on")) resolve();
    });
  });
  const timer = new Promise<void>((resolve) => {
    setTimeout(resolve, adapterLimits.connectMs).unref();
  });
  await Promise.race([listening, ended, timer]);
  return {
    get frames() {
      return frames;
    },
    get advertisements() {
      return advertisements;
    },
    stop: async () => {
      child.kill("SIGTERM");
      await ended;
    },
  };
}

export function echoProbe(point: ProbePoint): Probe {
  return {
    point: point.name,
    watch: async (target: ProbeTarget, signal: AbortSignal): Promise<ProbeWatch> => {
      const where = `${point.name} (${target.address}:${target.echoPort})`;
      const echo = new EchoProcess(point.shell, target.address, target.echoPort, where);
      const capture = await captureAnnounces(point.shell, target.macs);
      try {
        await echo.up(signal);
      } catch (error) {
        await capture.stop();
        throw error;
      }
      return {
        resetGap: () => {
          echo.reset();
        },
        setPace: (pace) => {
          echo.setPace(pace);
        },
        nextEcho: async (timeoutMs) => {
          await echo.nextEcho(timeoutMs);
        },
        figures: () => figuresOf(echo.figures, capture),
        stop: async () => {
          const figures = await echo.stop();
          await capture.stop();
          return figuresOf(figures, capture);
        },
      };
    },
  };
}

function figuresOf(echo: EchoFigures, { frames, advertisements }: AnnounceCapture): ProbeFigures {
  return {
    longestGapMs: Math.max(0, Math.round(echo.longestGapMs * 10) / 10),
    silentMs: Math.round(echo.silentMs),
    sessionSurvived: echo.broken === null,
    bytesSent: echo.sent,
    bytesEchoed: echo.echoed,
    bytesWrong: echo.wrong,
    packetsLost: echo.lost,
    announceFrames: frames,
    advertisementFrames: advertisements,
  };
}
