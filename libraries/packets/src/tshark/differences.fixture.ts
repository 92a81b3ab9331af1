/**
 * Known differences between tshark and this package for the same bytes, with the reason. Each difference applies only
 * to the values in its reason. The tests check that each one still occurs.
 */
import { layerOf } from "../frame/decode-frame.ts";
import type { Frame } from "../frame/decode-frame.ts";

export interface Difference {
  readonly why: string;
  readonly fields: RegExp;
  readonly applies: (own: readonly unknown[], theirs: readonly unknown[], frame: Frame) => boolean;
}

export const differences: readonly Difference[] = [
  {
    // The expected tcpdump output of lisp_eid_notify.pcap contains the trailer, but two of its four packets have a
    // wrong flag.
    why: "LISP: tshark reads the trailer if its flag is set, this package if its 24 bytes are present",
    fields: /^(?:lisp\.xtrid|lisp\.siteid)$/,
    applies: (own, theirs, frame) => {
      const lisp = layerOf(frame, "lisp");
      const notes = lisp !== undefined && "notes" in lisp ? lisp.notes : [];
      return own.length === 1 && theirs.length === 0 && notes.some((note) => note.includes("its flag is not set"));
    },
  },
  {
    // packet-udp.c and packet-vrrp.c verify checksums only in complete packets that are not fragments.
    why: "checksums: tshark verifies none in fragments and truncated packets, this package verifies every complete message",
    fields: /^(?:udp\.checksum\.status|vrrp\.checksum\.status)$/,
    applies: (own, theirs, frame) => {
      const ip = frame.layers.find((layer) => layer.kind === "ipv4" || layer.kind === "ipv6");
      const isPart = ip !== undefined && (ip.missingBytes > 0 || ip.kind === "ipv6" || ip.hasMoreFragments);
      return isPart && own.length === 1 && theirs.length === 1 && theirs[0] === unverified;
    },
  },
  {
    why: "STP: this package returns no version for a topology change",
    fields: /^stp\.version$/,
    applies: (own, theirs, frame) =>
      layerOf(frame, "stp")?.message === "topology-change" && own.length === 0 && theirs.length === 1,
  },
  {
    // IEEE 802.1AB-2016, section 9.2.7.7.2: an invalid TLV is ignored as a whole.
    why: "LLDP: tshark shows the fields before the error in an invalid TLV",
    fields: /^lldp\.ieee\.802_1\.vlan\.id$/,
    applies: (own, theirs, frame) => {
      const discarded = layerOf(frame, "lldp")?.discarded.length ?? 0;
      return theirs.length - own.length <= discarded && isSubsequence(own, theirs);
    },
  },
  {
    // In Cisco document 10558, the field has 32 bits. tcpdump (print-vtp.c) also reads four bytes.
    why: "VTP: tshark reads only the upper two bytes of the start value",
    fields: /^vtp\.start_value$/,
    applies: ([own], [theirs]) => typeof own === "number" && theirs === own >>> 16,
  },
  {
    why: "LISP: this tshark version does not support map-notify-ack (RFC 9301, section 5.7)",
    fields: /^lisp\./,
    applies: (own, theirs, frame) =>
      layerOf(frame, "lisp")?.message === "map-notify-ack" && own.length > 0 && theirs.length === 0,
  },
];

const unverified = 2;

function isSubsequence(part: readonly unknown[], whole: readonly unknown[]): boolean {
  let at = 0;
  for (const value of whole) if (at < part.length && Object.is(part[at], value)) at++;
  return at === part.length;
}
