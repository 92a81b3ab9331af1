/**
 * Captures frames on a host with tcpdump. `timeout` on the host ends the capture even if the connection breaks. Promiscuous mode stays off (-p),
 * because broadcasts arrive anyway.
 */
import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { CapturedFrame, CaptureRequest, CountRequest, FrameCount, FrameFilter } from "@trunkline/ports";
import { errorOutputOf, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";

const limits = {
  vlanUplinks: 8,
} as const;

/** Time that tcpdump may need to start on a busy host. */
export const captureStartS = 30;

export async function captureFrame(
  shell: HostShell,
  { devices, ...request }: CaptureRequest,
  signal: AbortSignal,
): Promise<Known<CapturedFrame | undefined>> {
  const stop = new AbortController();
  const captures = devices
    .slice(0, limits.vlanUplinks)
    .map(async (device) => await captureOn(shell, device, request, AbortSignal.any([signal, stop.signal])));
  try {
    const first = await Promise.any(captures.map(async (capture) => frameOf(await capture)));
    return known(first);
  } catch {
    signal.throwIfAborted();
    const answers = await Promise.all(captures);
    return (
      answers.find((answer) => answer.known) ?? answers[0] ?? unknown("the network has no device to capture packets on")
    );
  } finally {
    stop.abort();
  }
}

function frameOf(answer: Known<CapturedFrame | undefined>): CapturedFrame {
  if (answer.known && answer.value !== undefined) return answer.value;
  throw new Error("no packet was captured");
}

async function captureOn(
  shell: HostShell,
  device: string,
  { direction, filter, seconds }: Omit<CaptureRequest, "devices">,
  signal: AbortSignal,
): Promise<Known<CapturedFrame | undefined>> {
  // Without immediate mode, the kernel holds frames back for up to 0.1 s.
  const listen = [
    "tcpdump",
    "--immediate-mode",
    "-p",
    "-n",
    "-e",
    "-l",
    "-c",
    "1",
    "-Q",
    direction,
    "-i",
    device,
    ...expressionOf(filter),
  ];
  const longestS = seconds + captureStartS;
  const command = ["sh", "-c", timedCapture, "trunkline-listen", String(seconds), String(longestS), ...listen];
  try {
    const { status, stdout, stderr } = await runNetworkTool(shell, command, {
      timeoutMs: longestS * 1000 + sharedLimits.shellMs,
      signal,
      // The kernel needs up to 40 ms to close a capture.
      needsFirstLineOnly: true,
      listens: true,
    });
    const [line = ""] = stdout.split("\n");
    if (line !== "") return known({ device, tag: tagOf(line) });
    // tcpdump prints an empty line when it is stopped.
    if (stdout !== "" || stderr.includes("listening on")) return known(undefined);
    return unknown(whyNot(status, stderr));
  } catch (error) {
    return unknown(whyUnknown(error));
  }
}

export async function countFrames(
  shell: HostShell,
  { device, direction, seconds }: CountRequest,
  signal: AbortSignal,
): Promise<Known<readonly FrameCount[]>> {
  const listen = ["tcpdump", "--immediate-mode", "-pneqt", "-s", "96", "-Q", direction, "-i", device];
  const longestS = seconds + captureStartS;
  const counting = `summary=$1; shift; { ${timedCapture}; } | awk "$summary"`;
  const words = [summary, String(seconds), String(longestS), ...listen];
  return await unknownOnError(async () => {
    const options = { timeoutMs: longestS * 1000 + sharedLimits.shellMs, signal, listens: true };
    const { status, stdout, stderr } = await runNetworkTool(
      shell,
      ["sh", "-c", counting, "trunkline-count", ...words],
      options,
    );
    if (status !== 0 || !stderr.includes("listening on")) return unknown(whyNot(status, stderr));
    return known(
      [...stdout.matchAll(/^([\da-f:]{17}) (\d+) (\w+) (\d+) (\d+)$/gm)].map(
        ([, mac = "", tag, family, frames, bytes]): FrameCount => ({
          mac,
          tag: Number(tag),
          family: family === "ipv4" || family === "ipv6" ? family : undefined,
          frames: Number(frames),
          bytes: Number(bytes),
        }),
      ),
    );
  });
}

/**
 * Sums up on the host, because a busy guest sends millions of lines such as "MAC > MAC, 802.1Q, length 46: vlan 40,
 * p 0, ethertype ARP, …". The length includes 14 bytes of header, and 4 of the tag.
 */
const summary = [
  "match($0, /, length [0-9]+: /) { bytes = substr($0, RSTART + 9, RLENGTH - 11) - 14; tag = 0;",
  'split(substr($0, RSTART + RLENGTH), rest, /[ ,]/); if (rest[1] == "vlan") { tag = rest[2]; bytes -= 4 }',
  'family = /IPv4|(,|type) ARP/ ? "ipv4" : /IPv6.* ([23]...|f[cd]..):[^ ]* >/ ? "ipv6" : "other";',
  'key = $1 " " tag " " family; frames[key]++; if (bytes > largest[key]) largest[key] = bytes }',
  "END { for (key in frames) print key, frames[key], largest[key] + 0 }",
].join(" ");

/**
 * Starts the time limit when tcpdump reports that it listens, so that a slow start does not look like a silent network.
 * `cat` ends early if tcpdump has captured its frame.
 */
export const timedCapture = [
  'PATH="$PATH:/usr/sbin:/sbin"; seconds=$1; shift; exec 3>&1;',
  '{ timeout "$@" 2>&1 >&3 & echo "pid $!"; } | while read -r line; do',
  'case $line in "pid "*) pid=${line#pid };; *) echo "$line" >&2;; esac;',
  'case $line in *"listening on"*) timeout "$seconds" cat >&2 || kill "$pid";; esac; done',
].join(" ");

/** Format with -e: "… ethertype 802.1Q (0x8100), length 64: vlan 30, p 0, …". The first tag is the outermost. */
const tagOf = (line: string): number => Number(/: vlan (\d+), p \d/.exec(line)?.[1] ?? 0);

/** Finds messages such as "tcpdump: eno3: You don't have permission to capture on that device". */
export function whyNot(status: number, stderr: string): string {
  const output = stderr.split("\n").find((line) => /^tcpdump: (?!verbose|listening)/.test(line));
  return (output ?? errorOutputOf({ status, stderr })).replace(/^tcpdump: /, "tcpdump says: ");
}

/** Returns words of pcap-filter(7). */
function expressionOf({ senders, tags = [] }: FrameFilter): readonly string[] {
  if (senders.kind === "listed") return fromMembers(senders.macs, tags);
  return inVlans(tags, senders.kind === "others" ? fromOthers(senders.mac) : fromMac(senders.mac));
}

/** The source address precedes all tags, so the expression also matches tagged frames. */
const fromMac = (mac: string): readonly string[] => ["ether", "src", mac];

/**
 * Limits a filter to one VLAN (0: untagged). With several tags, the filter stays unchanged. The keyword `vlan` shifts the
 * offsets of all later tests by one tag, even in `not vlan` (pcap-filter(7)). So `vlan` comes first and `not vlan` last.
 */
function inVlans(tags: readonly number[], filter: readonly string[]): readonly string[] {
  const [tag, ...others] = tags;
  if (tag === undefined || others.length > 0) return filter;
  return tag === 0 ? [...filter, "and", "not", "vlan"] : ["vlan", String(tag), "and", ...filter];
}

/** Selects IPv4 traffic of other machines. Excludes link protocols of switches, and IPv6, which the switch port itself may send. */
const fromOthers = (mac: string): readonly string[] => ["not", "ether", "src", mac, "and", ...notTheSwitch];

const notTheSwitch =
  "not ip6 and not stp and not ether proto 0x88cc and not ether proto 0x8809 and not ether dst 01:00:0c:cc:cc:cc".split(
    " ",
  );

/** `and` and `or` have equal precedence, from left to right (pcap-filter(7)). With the VLAN last, no parentheses have to pass a shell. */
function fromMembers(macs: readonly string[], tags: readonly number[]): readonly string[] {
  const [tag = 0, ...others] = tags;
  const vlan = others.length > 0 ? [] : tag === 0 ? ["and", "not", "vlan"] : ["and", "vlan", String(tag)];
  return [...fromAny(macs), ...vlan];
}

const fromAny = (macs: readonly string[]): readonly string[] => macs.flatMap((mac) => ["or", ...fromMac(mac)]).slice(1);
