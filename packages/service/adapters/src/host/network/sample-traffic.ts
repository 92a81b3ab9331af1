/**
 * Samples the traffic of VMs with one tcpdump for each tap device. There, frames have both MAC addresses and appear once,
 * whatever bridges, tags and bonds follow. The host sums up the headers, and ends each capture by time and count.
 */
import { SocketAddress } from "node:net";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { decodeFrame, layerOf, virtualMacOf } from "@trunkline/packets";
import { sharedLimits } from "@trunkline/ports";
import type { HostLink, NicSample, RouterHello, SampledFlow, SampledNic } from "@trunkline/ports";
import { frameObservations } from "../../capture/frame-observations.ts";
import { askShell, errorOutputOf, inSystemPath, linesIn, unknownOnError } from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { runNetworkTool } from "../../shell/privileges.ts";
import { captureStartS, timedCapture, whyNot } from "./capture-frame.ts";
import { listLinks, parseLinks } from "./links.ts";

const limits = {
  /** Headers after which the capture of a NIC ends early. */
  headers: 30_000,
  /** Ethernet, one tag and IPv6. */
  headerBytes: 58,
  hellos: 200,
  helloBytes: 320,
  /** Flows below this share of a NIC's traffic are summed up by MAC address. */
  listedShare: 0.002,
  /** Number of such sums that are returned even if they are below that share too. */
  smallSums: 20,
  bufferKiB: 1_024,
} as const;

export async function sampleTraffic(
  shell: HostShell,
  nics: readonly SampledNic[],
  seconds: number,
  signal: AbortSignal,
): Promise<Known<readonly Known<NicSample>[]>> {
  const links = await askShell(shell, inSystemPath(listLinks), signal, ({ stdout }) => parseLinks(stdout));
  if (!links.known) return links;
  const taps = nics.map((nic) => tapOf(nic, links.value));
  const words = nics.flatMap(({ mac, bytesPerSample, hearsHellos }, at) => {
    const tap = taps[at];
    return tap === undefined ? [] : [at, tap, mac.replaceAll(":", ""), bytesPerSample, hearsHellos].map(String);
  });
  const command = ["sh", "-c", script, "trunkline-sample", sumFlows, listHellos, String(seconds), ...words];
  return await unknownOnError(async () => {
    const timeoutMs = (seconds + captureStartS) * 1000 + sharedLimits.shellMs;
    const answer = await runNetworkTool(shell, command, { timeoutMs, signal });
    if (answer.status !== 0) return unknown(errorOutputOf(answer));
    const [rows, remarks] = [linesByNic(answer.stdout), linesByNic(answer.stderr)];
    return known(
      nics.map(({ mac }, at) =>
        taps[at] === undefined
          ? unknown(`the host has no single tap device for the NIC ${mac}`)
          : sampleOf(rows(at), remarks(at).join("\n"), seconds),
      ),
    );
  });
}

/** libvirt gives a tap device the address of its NIC with another first byte, and a macvtap device the same address. */
function tapOf({ mac, device }: SampledNic, links: readonly HostLink[]): string | undefined {
  if (device !== undefined) return links.find(({ name }) => name === device)?.name;
  const found = links.filter((link) =>
    link.kind === "macvtap"
      ? link.mac === mac
      : (link.kind === "tun" || link.kind === "veth") && isTapAddress(link.mac, mac),
  );
  return found.length === 1 ? found[0]?.name : undefined;
}

const isTapAddress = (tap: string | undefined, nic: string): boolean =>
  tap === `${nic.startsWith("fe") ? "fa" : "fe"}${nic.slice(2)}`;

/**
 * Linux answers a load from this offset with a random number (SKF_AD_RANDOM in linux/filter.h). A packet is kept with the
 * probability length / $4, so each sample stands for $4 bytes, also with segmentation offload.
 */
const bySize = "ether[0xfffff038:4] & $(($4 - 1)) < len";
const hellos = "ether multicast and (proto 112 or udp dst port 1985 or udp dst port 2029 or udp dst port 3222)";

/** Each line begins with the number of its NIC, and is written alone, so that the lines of the captures do not mix. */
const script = [
  'PATH="$PATH:/usr/sbin:/sbin"; flows=$1; hellos=$2; time=$3; shift 3;',
  'command -v tcpdump >/dev/null || { echo "tcpdump is not installed" >&2; exit 1; };',
  `timed() { ${timedCapture}; };`,
  `dump() { timed "$time" $((time + ${captureStartS})) tcpdump --immediate-mode -B ${limits.bufferKiB} -pneq -tt -xx "$@"; };`,
  "exec 4>&1; while [ $# -gt 0 ]; do",
  `{ dump -s ${limits.headerBytes} -c ${limits.headers} -i "$2" "${bySize}" | awk -v nic="$1" -v own="$3" -v worth="$4" "$flows" >&4; } 2>&1 |`,
  'while read -r line; do echo "$1 $line" >&2; done &',
  `if [ "$5" = true ]; then dump -s ${limits.helloBytes} -c ${limits.hellos} -Q out -i "$2" "${hellos}" 2>/dev/null | awk -v nic="$1" "$hellos" & fi;`,
  "shift 5; done; wait",
].join(" ");

/** Collects the bytes of each frame in `hex`, and calls `frame`. Unlike tcpdump's text, they are the same in all versions. */
const readFrames = [
  "function say(text) { print nic, text; fflush() }",
  "$1 ~ /^0x/ { for (i = 2; i <= NF; i++) hex = hex $i; next }",
  '/^[0-9]/ { if (hex) frame(); hex = ""; last = $1; if (++count == 1) first = $1;',
  "size = match($0, /length [0-9]+/) ? substr($0, RSTART + 7, RLENGTH - 7) + 0 : 0 }",
  "END { if (hex) frame() }",
].join(" ");

const listHellos = `${readFrames} function frame() { say("hello " hex) }`;

/** Systems send with a hop limit of 1, 60, 64, 128 or 255. Frames of other MAC addresses stay unexplained. */
const sumFlows = [
  readFrames,
  'function frame() { sent = substr(hex, 13, 12) == own ""; if (!sent && substr(hex, 1, 12) != own "") return;',
  'at = substr(hex, 25, 4) ~ /8100|88a8/ ? 37 : 29; type = substr(hex, at - 4, 4); from = to = "-"; hops = "40";',
  'if (type == "0800") { hops = substr(hex, at + 16, 2); from = substr(hex, at + 24, 8); to = substr(hex, at + 32, 8) }',
  'if (type == "86dd") { hops = substr(hex, at + 14, 2); from = substr(hex, at + 16, 32); to = substr(hex, at + 48, 32) }',
  "bytes = size > worth + 0 ? size : worth; total += bytes;",
  'sums[sent " " substr(hex, sent ? 1 : 13, 12) " " (hops ~ /01|3c|40|80|ff/ ? 0 : 1) " " (sent ? from " " to : to " " from)] += bytes }',
  `END { least = total * ${limits.listedShare};`,
  'for (key in sums) if (sums[key] >= least) say(sprintf("flow %s %.0f", key, sums[key])); else rest[substr(key, 1, 16)] += sums[key];',
  `for (key in rest) if (rest[key] >= least || ++small <= ${limits.smallSums}) say(sprintf("flow %s - - %.0f", key, rest[key]));`,
  'say(sprintf("end %d %.6f", count, last - first)) }',
].join(" ");

function linesByNic(text: string): (nic: number) => readonly string[] {
  const lines = Map.groupBy(linesIn(text), (line) => Number.parseInt(line, 10));
  return (nic) => (lines.get(nic) ?? []).map((line) => line.slice(line.indexOf(" ") + 1));
}

function sampleOf(lines: readonly string[], remarks: string, seconds: number): Known<NicSample> {
  const rows = Map.groupBy(
    lines.map((line) => line.split(" ")),
    ([kind]) => kind,
  );
  const [, count, spanS] = rows.get("end")?.[0]?.map(Number) ?? [];
  if (count === undefined || spanS === undefined || !remarks.includes("listening on") || remarks.includes("pcap_loop"))
    return unknown(whyNot(0, remarks));
  // Outside the kernel, the filter has no random numbers and rejects every packet.
  if (remarks.includes("Kernel filter failed")) return unknown("the kernel rejects the filter that samples packets");
  const dropped = Number(/(\d+) packets? dropped by kernel/.exec(remarks)?.[1] ?? 0);
  const durationS = Math.max(spanS, count >= limits.headers ? 0.001 : seconds);
  const bpsPerByte = (8 * (1 + dropped / Math.max(1, count))) / durationS;
  return known({
    flows: (rows.get("flow") ?? []).map(([, sent, mac = "", routed, own = "", peer = "", bytes]): SampledFlow => ({
      isSent: sent === "1",
      peerMac: mac.replaceAll(/(..)(?=.)/g, "$1:"),
      ownAddress: addressOf(own),
      peerAddress: addressOf(peer),
      wasRouted: routed === "1",
      bps: Number(bytes) * bpsPerByte,
    })),
    hellos: (rows.get("hello") ?? []).flatMap(([, hex = ""]) => hellosIn(Buffer.from(hex, "hex"))),
  });
}

/** Returns an empty text for a truncated address. */
function addressOf(hex: string): string {
  if (/^[\da-f]{8}$/.test(hex)) return Buffer.from(hex, "hex").join(".");
  if (!/^[\da-f]{32}$/.test(hex)) return "";
  return new SocketAddress({ address: hex.replaceAll(/(.{4})(?=.)/g, "$1:"), family: "ipv6" }).address;
}

/** With GLBP, each router lists the addresses for which it forwards. The other protocols send from that address. */
function hellosIn(bytes: Uint8Array): readonly RouterHello[] {
  const frame = decodeFrame(bytes);
  return frameObservations(frame, 0, { device: "", port: "" }).flatMap((seen) => {
    if (seen.kind !== "gateway-hello") return [];
    const { protocol, group, source, addresses, state, sourceMac = "" } = seen;
    const forwarders = layerOf(frame, "glbp")?.forwarders ?? [{ state, virtualMac: sourceMac }];
    return forwarders
      .filter((forwarder) => forwarder.state === "active")
      .map(({ virtualMac: mac }) => ({
        protocol,
        group,
        source,
        addresses,
        mac,
        isVirtual: virtualMacOf(mac) !== undefined,
      }));
  });
}
