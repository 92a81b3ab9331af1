/** Runs the ping of iputils or of BusyBox. */
import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { HostPackets, PingResult, PingRoute } from "@trunkline/ports";
import { errorOutputOf, lastLine } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";

export const shellPing = (
  shell: HostShell,
): Pick<HostPackets, "ping" | "isAlive" | "dropsSilently" | "pingAllNodes"> => ({
  ping: async (route, count, signal) => {
    const { reaches, stdout } = await ping(shell, ["-q", ...pings(count), ...destinationOf(route)], signal);
    return { reaches, ...roundTripsIn(stdout) };
  },
  isAlive: async (route, signal) => {
    const words = ["ping", "-n", "-q", "-c", "3", "-i", "0.2", "-W", "1", ...destinationOf(route)];
    try {
      const answer = await runNetworkTool(shell, words, { timeoutMs: sharedLimits.hostAnswerMs, signal });
      if (answer.status === 0) return known(true);
      // ping also fails if it could not send.
      const isUnanswered = /\b0 (packets )?received/.test(answer.stdout);
      return isUnanswered ? known(false) : unknown(lastLine(answer.stderr) || `exit status ${answer.status}`);
    } catch (error) {
      return unknown(whyUnknown(error));
    }
  },
  dropsSilently: async (route, mtu, signal) => {
    const headers = route.to.includes(":") ? 48 : 28;
    const size = ["-M", "do", "-s", String(mtu - headers)];
    const { reaches, stdout, stderr } = await ping(shell, [...pings(3), ...size, ...destinationOf(route)], signal);
    if (!reaches.known) return reaches;
    if (reaches.value || /too long|too big|frag needed/i.test(stdout + stderr)) return known(false);
    const isUnsupported = /invalid option|unrecognized option|usage/i.test(stdout + stderr);
    return isUnsupported ? unknown("the host's ping cannot forbid fragmentation") : known(true);
  },
  pingAllNodes: async (device, signal) => {
    const words = ["ping", "-6", "-n", "-q", "-c", "3", "-i", "1", "-W", "1", `ff02::1%${device}`];
    await runNetworkTool(shell, words, { timeoutMs: sharedLimits.shellMs, signal });
  },
});

const destinationOf = ({ from, to }: PingRoute): readonly string[] => [...(from === undefined ? [] : ["-I", from]), to];

/** With -A, the next packet follows the answer at once. */
const pings = (count: number): readonly string[] => ["-c", String(count), "-A", "-i", "0.2", "-W", "1"];

/** Status 1 means that no answer came. With any other failure, ping could not test the network (ping(8)). */
async function ping(
  shell: HostShell,
  words: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly reaches: Known<boolean>; readonly stdout: string; readonly stderr: string }> {
  try {
    const options = { timeoutMs: sharedLimits.shellMs, signal };
    const { status, stdout, stderr } = await runNetworkTool(shell, ["ping", "-n", ...words], options);
    // BusyBox ends with status 1 on all errors, but then prints no statistics.
    const isLost = (status === 1 && (stderr === "" || stdout.includes("transmitted"))) || /unreachable/i.test(stderr);
    const reaches = status === 0 || isLost ? known(status === 0) : unknown(errorOutputOf({ status, stderr }));
    return { reaches, stdout, stderr };
  } catch (error) {
    return { reaches: unknown(whyUnknown(error)), stdout: "", stderr: "" };
  }
}

/** Formats: `rtt min/avg/max/mdev = 0.042/0.053/0.070/0.011 ms` (iputils), `round-trip min/avg/max = …` (BusyBox). */
function roundTripsIn(stdout: string): Omit<PingResult, "reaches"> {
  const [shortestMs, meanMs, longestMs] =
    /min\/avg\/max[^=]*= *([\d./]+)/.exec(stdout)?.[1]?.split("/").map(Number) ?? [];
  return { shortestMs, meanMs, longestMs };
}
