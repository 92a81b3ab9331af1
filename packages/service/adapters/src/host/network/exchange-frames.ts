/** Sends and captures the test frames of all networks of a host with one command. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { FrameExchange, LabelledFrame } from "@trunkline/ports";
import { unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";
import { captureStartS, timedCapture, whyNot } from "./capture-frame.ts";
import { labelPrefix, sendCommand } from "./send-frames.ts";

export async function exchangeFrames(
  shell: HostShell,
  { frames, devices, seconds }: FrameExchange,
  signal: AbortSignal,
): Promise<Known<readonly LabelledFrame[]>> {
  const longestS = seconds + captureStartS;
  const words = [
    summary,
    String(seconds),
    String(longestS),
    devices.join(" "),
    ...(frames.length === 0 ? ["true"] : sendCommand(frames)),
  ];
  return await unknownOnError(async () => {
    const options = { timeoutMs: longestS * 1000 + sharedLimits.shellMs, signal };
    const { status, stdout, stderr } = await runNetworkTool(
      shell,
      ["sh", "-c", script, "trunkline-exchange", ...words],
      options,
    );
    const isComplete =
      stdout.match(/^end$/gm)?.length === devices.length && stderr.match(/listening on/g)?.length === devices.length;
    if (status !== 0 || !isComplete) return unknown(whyNot(status, stderr.replaceAll(progressLines, "")));
    return known(
      [...stdout.matchAll(/^(\d+) ([\da-f:]{11})((?: \d+)*)$/gm)].map(([, at, label = "", tags = ""]) => ({
        device: devices[Number(at)] ?? "",
        label: label.replaceAll(":", ""),
        tags: tags
          .split(" ")
          .map(Number)
          .filter((tag) => tag !== 0),
      })),
    );
  });
}

const progressLines = /^(?:tcpdump: verbose|listening on|\d+ packets? ).*\n/gm;

/** Prints each label once, from lines such as "… vlan 30, p 0, ethertype Reverse ARP, Reverse Request who-is MAC tell MAC". */
const summary = [
  `match($0, /who-is ${labelPrefix}/) { key = at " " substr($0, RSTART + RLENGTH, 11);`,
  'for (i = 1; i < NF; i++) if ($i == "vlan") key = key " " ($(i + 1) + 0);',
  "if (!(key in seen)) { seen[key] = 1; print key; fflush() } }",
  'END { print "end" }',
].join(" ");

/** Linux removes the outer tag before the filter sees a frame, so an inner tag moves the type by four bytes. */
const filter = "ether[12:2] = 0x8035 or ether[16:2] = 0x8035";

const script = [
  "set -f; summary=$1; seconds=$2; longest=$3; devices=$4; shift 4;",
  `capture() { ${timedCapture}; };`,
  "{ at=0; for device in $devices; do",
  `capture "$seconds" "$longest" tcpdump --immediate-mode -pnet -s 96 -Q in -i "$device" "${filter}" | awk -v at=$at "$summary" &`,
  "at=$((at + 1)); done; wait; } & captures=$!; status=0;",
  'while kill -0 $captures 2>/dev/null; do "$@" || { status=$?; break; }; sleep 1; done; wait; exit $status',
].join(" ");
