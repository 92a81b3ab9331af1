/** Captures the test frames of all networks of a host with one command. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { LabelledFrames, TestFrameRequest } from "@trunkline/ports";
import { unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";
import { captureStartS, timedCapture, whyNot } from "./capture-frame.ts";
import { labelPrefix } from "./send-frames.ts";

export async function captureTestFrames(
  shell: HostShell,
  { devices, seconds, labels, maxFrames }: TestFrameRequest,
  signal: AbortSignal,
): Promise<Known<readonly LabelledFrames[]>> {
  const longestS = seconds + captureStartS;
  const limit = maxFrames === undefined ? [] : ["-c", String(maxFrames)];
  const filter = labels === undefined ? reverseArp : withAnyLabel(labels);
  const words = [summary, String(seconds), String(longestS), devices.join(" "), ...limit, filter];
  return await unknownOnError(async () => {
    const options = { timeoutMs: longestS * 1000 + sharedLimits.shellMs, signal, listens: true };
    const { status, stdout, stderr } = await runNetworkTool(
      shell,
      ["sh", "-c", script, "trunkline-test-frames", ...words],
      options,
    );
    const isComplete =
      stdout.match(/^end$/gm)?.length === devices.length && stderr.match(/listening on/g)?.length === devices.length;
    if (status !== 0 || !isComplete) return unknown(whyNot(status, stderr.replaceAll(progressLines, "")));
    return known(
      [...stdout.matchAll(/^(\d+) (\d+) (\d+) ([\da-f:]{11})((?: \d+)*)$/gm)].map(
        ([, at, frames, bytes, label = "", tags = ""]) => ({
          device: devices[Number(at)] ?? "",
          label: label.replaceAll(":", ""),
          tags: tags
            .split(" ")
            .map(Number)
            .filter((tag) => tag !== 0),
          frames: Number(frames),
          bytes: Number(bytes),
        }),
      ),
    );
  });
}

const progressLines = /^(?:tcpdump: verbose|listening on|\d+ packets? ).*\n/gm;

/**
 * Sums up lines such as "…, length 64: vlan 30, p 0, ethertype Reverse ARP, Reverse Request who-is MAC tell MAC". The
 * length includes 14 bytes of header, and 4 for each tag.
 */
const summary = [
  `match($0, /who-is ${labelPrefix}/) { key = substr($0, RSTART + RLENGTH, 11);`,
  "match($0, /, length [0-9]+: /); bytes = substr($0, RSTART + 9, RLENGTH - 11) - 14;",
  'for (i = 1; i < NF; i++) if ($i == "vlan") { key = key " " ($(i + 1) + 0); bytes -= 4 }',
  "frames[key]++; if (bytes > largest[key]) largest[key] = bytes }",
  'END { for (key in frames) { print at, frames[key], largest[key] + 0, key; fflush() } print "end" }',
].join(" ");

/** Linux removes the outer tag before the filter sees a frame, so an inner tag moves the rest by four bytes. */
const reverseArp = "ether[12:2] = 0x8035 or ether[16:2] = 0x8035";

const withAnyLabel = (labels: readonly string[]): string =>
  labels.map((label) => `ether[34:4] = 0x${label} or ether[38:4] = 0x${label}`).join(" or ");

const script = [
  "set -f; summary=$1; seconds=$2; longest=$3; devices=$4; shift 4;",
  `capture() { ${timedCapture}; };`,
  "at=0; for device in $devices; do",
  'capture "$seconds" "$longest" tcpdump --immediate-mode -pnet -s 96 -Q in -i "$device" "$@" | awk -v at=$at "$summary" &',
  "at=$((at + 1)); done; wait",
].join(" ");
