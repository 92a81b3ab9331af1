/** Sends Ethernet frames through a raw socket, with programs that every host has. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { TestFrame } from "@trunkline/ports";
import { errorOutputOf, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";

export async function sendReverseArp(
  shell: HostShell,
  frames: readonly TestFrame[],
  signal: AbortSignal,
): Promise<Known<true>> {
  const pairs = frames.flatMap(({ device, mac, tags }) => [device, frameOf(mac, tags)]);
  const command = ["sh", "-c", script, "trunkline-send", perl, python, ...pairs];
  return await unknownOnError<true>(async () => {
    const answer = await runNetworkTool(shell, command, { timeoutMs: sharedLimits.questionMs, signal });
    return answer.status === 0 ? known(true) : unknown(errorOutputOf(answer));
  });
}

/** Returns a reverse ARP request (RFC 903) in hexadecimal digits. */
function frameOf(mac: string, tags: readonly number[]): string {
  const sender = mac.replaceAll(":", "");
  const tagged = tags.map((tag) => `8100${tag.toString(16).padStart(4, "0")}`).join("");
  const request = `0001080006040003${sender}00000000${sender}00000000`;
  return `ffffffffffff${sender}${tagged}8035${request}`.padEnd(2 * shortestFrameBytes + tagged.length, "0");
}

const shortestFrameBytes = 60;

/**
 * Sends frames with perl, or else with Python. Debian and SUSE always have perl, and Red Hat has Python. Both programs
 * take pairs of device and frame.
 */
const script =
  'p=$1; shift; if command -v perl >/dev/null; then shift; exec perl -e "$p" -- "$@"; fi; exec python3 -c "$@"';

/** 17 is AF_PACKET, 3 is SOCK_RAW, and 0x8933 is SIOCGIFINDEX (packet(7), netdevice(7)). */
const perl = [
  'socket(S, 17, 3, 0) or die "socket: $!\\n"; while (($device, $frame) = splice @ARGV, 0, 2) {',
  '$request = pack "Z16 x24", $device; ioctl(S, 0x8933, $request) or die "$device: $!\\n";',
  '$address = pack "S n i x12", 17, 0, unpack "x16 i", $request;',
  'send(S, pack("H*", $frame), 0, $address) or die "$device: $!\\n" }',
].join(" ");

const python = [
  "import socket, sys; raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW);",
  "[raw.sendto(bytes.fromhex(frame), (device, 0)) for device, frame in zip(sys.argv[1::2], sys.argv[2::2])]",
].join(" ");
