/**
 * Compares the decoded layers of real captures with the expected ones, and their fields with the output of tcpdump. See
 * captures.fixture.ts.
 */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { readCapture } from "../capture/capture-reader.ts";
import { captureBytes, captureFiles, capturePath, capturesReason, lacksCaptures } from "../capture/captures.fixture.ts";
import { decodePacket } from "./decode-frame.ts";
import type { Frame } from "./decode-frame.ts";
import { tcpdumpWords } from "./tcpdump-words.fixture.ts";

function framesOf(file: string): readonly Frame[] {
  const { packets, problem } = readCapture(captureBytes(file));
  expect(problem).toBeUndefined();
  return packets.map((packet) => decodePacket(packet));
}

/** Summarizes the layers of each packet, or the error, with the number of packets. */
function tally(frames: readonly Frame[]): Readonly<Record<string, number>> {
  const counts = new Map<string, number>();
  for (const { layers, problem } of frames) {
    const kinds = layers.map(({ kind }) => kind).join(" ");
    const key = problem === undefined ? kinds : `${kinds} ! ${problem.code} ${problem.field}`;
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return Object.fromEntries(counts);
}

const hsrp = "ethernet ipv4 udp hsrp";
const lisp = "ethernet ipv4 udp lisp";
const inVxlan = { "ethernet ipv4 udp vxlan ethernet ipv4 icmp": 8, "ethernet ipv4 udp vxlan ethernet arp": 2 };

/** In tcpdump's output, each packet starts with its number and the date. */
function blocksOf(text: string): readonly string[] {
  return text.split(/^ *\d+ {2}(?=\d{4}-\d\d-\d\d )/m).slice(1);
}

const outcomes: readonly (readonly [string, Readonly<Record<string, number>>])[] = [
  ["tcpdump/3560_CDP.pcap", { "ethernet cdp": 3 }],
  ["tcpdump/802.1D_spanning_tree.pcap", { "ethernet stp": 14 }],
  ["tcpdump/802.1ad_QinQ.pcap", { "ethernet arp": 2 }],
  ["tcpdump/802.1w_rapid_STP.pcap", { "ethernet stp": 30 }],
  ["tcpdump/DTP.pcap", { "ethernet dtp": 5, "isl ethernet dtp": 5 }],
  ["tcpdump/HSRP_coup.pcap", { [hsrp]: 51 }],
  ["tcpdump/HSRP_election.pcap", { [hsrp]: 49 }],
  ["tcpdump/HSRP_failover.pcap", { [hsrp]: 39 }],
  ["tcpdump/IGMP_V2.pcap", { "ethernet ipv4": 18 }],
  ["tcpdump/LACP.pcap", { "ethernet lacp": 20 }],
  ["tcpdump/LLDP_and_CDP.pcap", { "ethernet cdp": 4, "ethernet lldp": 8 }],
  ["tcpdump/MSTP_Intra-Region_BPDUs.pcap", { "ethernet stp": 10 }],
  ["tcpdump/UDLD.pcap", { "ethernet udld": 29 }],
  ["tcpdump/bgp-evpn.pcap", { "ethernet ipv4 tcp": 1 }],
  ["tcpdump/lisp_eid_notify.pcap", { [lisp]: 4 }],
  ["tcpdump/lisp_eid_register.pcap", { [lisp]: 2 }],
  ["tcpdump/lisp_ipv6.pcap", { [lisp]: 2 }],
  ["tcpdump/lldp-app-priority.pcap", { "ethernet lldp": 1 }],
  ["tcpdump/lldp_8021_linkagg.pcap", { "ethernet lldp": 2 }],
  ["tcpdump/lldp_mudurl.pcap", { "ethernet lldp": 2 }],
  ["tcpdump/rpvstp-trunk-native-vid5.pcap", { "ethernet dtp": 2, "ethernet stp": 18, "ethernet vtp": 1, ethernet: 1 }],
  ["tcpdump/vrrp.pcap", { "ethernet ipv4 vrrp": 101, "ethernet ipv6 vrrp": 64 }],
  ["tcpdump/vxlan.pcap", inVxlan],
  ["tcpdump/vxlan_port_8472.pcap", inVxlan],
  ["synthetic/glbp_hello_FROM_DISSECTOR_LAYOUT.pcap", { "ethernet ipv4 udp glbp": 1 }],
  ["synthetic/lldp_8021_vlan_names.pcap", { "ethernet lldp": 1 }],
  ["synthetic/qemu_rarp_default_5rounds.pcap", { "ethernet arp": 5 }],
  ["synthetic/qemu_rarp_vlan120_5rounds.pcap", { "ethernet arp": 5 }],
];

describe.skipIf(lacksCaptures())(`captures, ${capturesReason}`, () => {
  test("covers every capture in the folder", () => {
    expect(outcomes.map(([file]) => file).toSorted()).toEqual(captureFiles());
  });

  test.each(outcomes)("%s: decodes the expected layers", (file, expected) => {
    expect(tally(framesOf(file))).toEqual(expected);
  });

  test.each<readonly [string, string, number]>([
    ["3560_CDP", "cdp-v", 39],
    ["DTP", "dtp-v", 20],
    ["HSRP_coup", "hsrp_1-v", 42],
    ["HSRP_election", "hsrp_2-v", 42],
    ["HSRP_failover", "hsrp_3-v", 34],
    ["LACP", "lacp-ev", 60],
    ["LLDP_and_CDP", "lldp_cdp-ev", 132],
    ["lisp_eid_notify", "lisp_eid_notify-v", 20],
    ["lisp_eid_register", "lisp_eid_register-v", 12],
    ["lisp_ipv6", "lisp_ipv6-v", 10],
    ["lldp_8021_linkagg", "lldp_8021_linkagg-vv", 2],
    ["MSTP_Intra-Region_BPDUs", "mstp-v", 130],
    ["rpvstp-trunk-native-vid5", "rpvst-v", 84],
    ["vrrp", "vrrp-v", 330],
    ["vxlan", "vxlan", 20],
  ])("%s: the output of tcpdump contains every decoded field", (capture, output, count) => {
    const frames = framesOf(`tcpdump/${capture}.pcap`);
    const blocks = blocksOf(readFileSync(capturePath(`tcpdump/${output}.out`), "utf8"));
    expect(blocks.length).toBe(frames.length);
    // tcpdump does not decode ISL.
    const fields = frames.flatMap(({ layers }, index) =>
      (layers[0]?.kind === "isl" ? [] : layers)
        .flatMap(tcpdumpWords)
        .map((text) => ({ packet: index + 1, text, isContained: blocks[index]?.includes(text) })),
    );
    expect(fields.filter(({ isContained }) => isContained !== true)).toEqual([]);
    expect(fields.length).toBe(count);
  });
});
