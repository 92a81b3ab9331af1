/** Sends Ethernet frames through a raw socket, with programs that every host has. */
import { known, unknown } from "@trunkline/migration";
import type { HostBridge, Known } from "@trunkline/migration";
import { sharedLimits } from "@trunkline/ports";
import type { GuestAddress, TestFrame } from "@trunkline/ports";
import { errorOutputOf, inSystemPath, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";

export async function sendReverseArp(
  shell: HostShell,
  frames: readonly TestFrame[],
  signal: AbortSignal,
): Promise<Known<true>> {
  const words = frames.flatMap((frame) => [frame.device, frameOf(frame)]);
  return await run(shell, ["sh", "-c", script, "trunkline-send", perl, python, ...words], signal);
}

export async function teachBridge(
  shell: HostShell,
  { name, make, defaultVlan }: Pick<HostBridge, "name" | "make" | "defaultVlan">,
  port: string,
  addresses: readonly GuestAddress[],
  signal: AbortSignal,
): Promise<Known<true>> {
  if (make === "openvswitch") {
    const frames = addresses.map(({ mac, tag }) => frameOf({ mac, tags: tag === 0 ? [] : [tag] }));
    return await run(shell, ["ovs-ofctl", "packet-out", name, port, "table", ...frames], signal);
  }
  const lines = addresses.map(
    ({ mac, tag }) =>
      `fdb replace ${mac} dev ${port} master dynamic${tag === 0 || defaultVlan === undefined ? "" : ` vlan ${tag}`}\n`,
  );
  return await run(shell, inSystemPath(["bridge", "-force", "-batch", "-"]), signal, lines.join(""));
}

async function run(
  shell: HostShell,
  command: readonly string[],
  signal: AbortSignal,
  input?: string,
): Promise<Known<true>> {
  return await unknownOnError<true>(async () => {
    const answer = await runNetworkTool(shell, command, { timeoutMs: sharedLimits.questionMs, signal, input });
    return answer.status === 0 ? known(true) : unknown(errorOutputOf(answer));
  });
}

/** A labelled frame asks about a MAC address that consists of this prefix and the label. No switch learns this address. */
export const labelPrefix = "02:74:";

/** Returns a reverse ARP request (RFC 903) in hexadecimal digits. */
function frameOf({ mac, tags, bytes = shortestPacketBytes, label }: Omit<TestFrame, "device">): string {
  const asked = label === undefined ? mac : labelPrefix + label;
  const sender = mac.replaceAll(":", "");
  const tagged = tags.map((tag) => `8100${tag.toString(16).padStart(4, "0")}`).join("");
  const request = `0001080006040003${sender}00000000${asked.replaceAll(":", "")}00000000`;
  return `ffffffffffff${sender}${tagged}8035${request.padEnd(2 * bytes, "0")}`;
}

const shortestPacketBytes = 46;

/**
 * Sends frames with perl, or else with Python. Debian and SUSE always have perl, and Red Hat has Python. Both programs
 * take pairs of device and frame.
 */
const script =
  'p=$1; shift; if command -v perl >/dev/null; then shift; exec perl -e "$p" -- "$@"; fi; exec python3 -c "$@"';

/**
 * A veth device reports ENOBUFS for a frame that is too large for its peer. Such a frame is lost as at a switch port, so
 * that error does not count for frames with more digits than this.
 */
const smallFrameDigits = 256;

/** 17 is AF_PACKET, 3 is SOCK_RAW, 105 is ENOBUFS, and 0x8933 is SIOCGIFINDEX (packet(7), netdevice(7)). */
const perl = [
  'socket(S, 17, 3, 0) or die "socket: $!\\n"; while (($device, $frame) = splice @ARGV, 0, 2) {',
  '$request = pack "Z16 x24", $device; ioctl(S, 0x8933, $request) or die "$device: $!\\n";',
  '$address = pack "S n i x12", 17, 0, unpack "x16 i", $request;',
  `send(S, pack("H*", $frame), 0, $address) or $! == 105 && length($frame) > ${smallFrameDigits}`,
  'or die "$device: $!\\n" }',
].join(" ");

const pythonLines = [
  "import errno, socket, sys; raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)",
  "for device, frame in zip(sys.argv[1::2], sys.argv[2::2]):",
  " try: raw.sendto(bytes.fromhex(frame), (device, 0))",
  " except OSError as error:",
  `  if error.errno != errno.ENOBUFS or len(frame) <= ${smallFrameDigits}: raise`,
];
/** Some login shells refuse line breaks in a command. */
const python = `exec(${JSON.stringify(pythonLines.join("\n"))})`;
