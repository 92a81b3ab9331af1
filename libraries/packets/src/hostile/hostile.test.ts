/**
 * For any input, decoders must return a value or a PacketError, with work proportional to the input. The input is made
 * from valid frames of every protocol, so that mutations reach the inner layers. `npm run bench packets-hostile` runs a
 * million mutations and measures them.
 *
 * MUTATIONS=1000000 changes the number of mutations, SEED=7 the random seed. A failure prints the packet.
 */
import { createContext, runInContext } from "node:vm";
import { expect, test } from "vitest";
import { CaptureReader, readCapture } from "../capture/capture-reader.ts";
import { encodePcap } from "../capture/pcap-writer.ts";
import { decodeCdp } from "../discovery/cdp.ts";
import { decodeDtp } from "../discovery/dtp.ts";
import { decodeLldp } from "../discovery/lldp.ts";
import { decodeUdld } from "../discovery/udld.ts";
import { decodeVtp } from "../discovery/vtp.ts";
import { PacketError } from "../errors.ts";
import { decodeIcmp } from "../internet/icmp.ts";
import { decodeIpv4 } from "../internet/ipv4.ts";
import { decodeIpv6 } from "../internet/ipv6.ts";
import { decodeTcp } from "../internet/tcp.ts";
import { decodeUdp } from "../internet/udp.ts";
import { decodeArp } from "../link/arp.ts";
import { decodeLacp } from "../link/lacp.ts";
import { decodeLinuxCooked } from "../link/linux-cooked.ts";
import { decodeLisp } from "../overlay/lisp.ts";
import { decodeVxlan } from "../overlay/vxlan.ts";
import { decodeGlbp } from "../redundancy/glbp.ts";
import { decodeHsrpV1 } from "../redundancy/hsrp.ts";
import { decodeHsrpV2 } from "../redundancy/hsrp-v2.ts";
import { decodeVrrp } from "../redundancy/vrrp.ts";
import { decodeBfd } from "../routing/bfd.ts";
import { decodeOspfHello } from "../routing/ospf-hello.ts";
import { decodeBpdu } from "../spanning-tree/bpdu.ts";
import { hex } from "../wire/hex.ts";
import { hexOf } from "../wire/text.ts";
import { bodies, frames } from "../frame/samples.ts";
import { costlyFrames } from "./costly.ts";
import { drawFrom } from "./draw.ts";
import { examine } from "./examination.ts";
import { mutate } from "./mutation.ts";

const mutations = Number(process.env["MUTATIONS"] ?? 100_000);
const seed = Number(process.env["SEED"] ?? 20_261_122);

/** Enough for a million mutations on a busy machine. */
const TEST_TIMEOUT_MS = 600_000;

const carriers = [
  { family: 4, source: "10.0.0.3", target: "224.0.0.18" },
  { family: 6, source: "fe80::1", target: "ff02::12" },
] as const;

const decoders: readonly ((bytes: Uint8Array) => unknown)[] = [
  decodeArp,
  decodeBfd,
  (bytes) => decodeBpdu(bytes),
  (bytes) => decodeBpdu(bytes, { isPerVlan: true }),
  decodeCdp,
  decodeDtp,
  decodeGlbp,
  decodeHsrpV1,
  decodeHsrpV2,
  (bytes) => decodeIcmp(bytes, 4),
  decodeIpv4,
  decodeIpv6,
  decodeLacp,
  (bytes) => decodeLinuxCooked(bytes, 1),
  (bytes) => decodeLinuxCooked(bytes, 2),
  decodeLisp,
  decodeLldp,
  decodeOspfHello,
  decodeTcp,
  decodeUdld,
  decodeUdp,
  decodeVtp,
  decodeVxlan,
  (bytes) => decodeVrrp(bytes, carriers[0]),
  (bytes) => decodeVrrp(bytes, carriers[1]),
];

/** Runs `check` for each packet. On an error or timeout, prints the packet and how to reproduce the failure. */
function each(
  count: number,
  bytesOf: (done: number) => Uint8Array,
  check: (bytes: Uint8Array, done: number) => void,
): void {
  let current: Uint8Array = new Uint8Array(0);
  const work = (): void => {
    for (let done = 0; done < count; done++) {
      current = bytesOf(done);
      check(current, done);
    }
  };
  // Stack traces make errors expensive, and there are tens of thousands of errors. The packet is enough to reproduce a
  // failure.
  const depth = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  try {
    // Vitest's own timeout cannot interrupt an endless loop, but `runInContext` can.
    runInContext("work()", createContext({ work }), { timeout: TEST_TIMEOUT_MS });
  } catch (error) {
    throw new Error(`SEED=${seed} MUTATIONS=${mutations}: ${hexOf(current)}`, { cause: error });
  } finally {
    Error.stackTraceLimit = depth;
  }
}

function counter(): { readonly count: (name: string) => void; readonly of: (name: string) => number } {
  const counts = new Map<string, number>();
  return {
    count: (name) => counts.set(name, (counts.get(name) ?? 0) + 1),
    of: (name) => counts.get(name) ?? 0,
  };
}

test(
  `${mutations} mutated frames result in layers or typed errors, and encoded layers decode to the same values`,
  () => {
    const draw = drawFrom(seed);
    const originals = Object.values(frames);
    const outcomes = counter();
    each(
      mutations,
      (done) => mutate(originals[done % originals.length] ?? frames.arp, originals, draw),
      (bytes, done) => {
        const { frame, encoded } = examine(bytes, done % 8 === 0 ? "all" : "messages");
        outcomes.count(frame.problem?.code ?? "read");
        for (const { kind, outcome } of encoded) outcomes.count(`${kind} ${outcome}`);
      },
    );
    // Each outcome must be frequent enough for the test to be meaningful.
    const ways = ["read", "packets.truncated", "packets.malformed", "packets.unsupported"];
    const encoders = ["ethernet", "ipv4", "ipv6", "arp", "lldp", "hsrp", "vrrp", "lisp"].map((kind) => `${kind} same`);
    const rare = [...ways, ...encoders].filter((outcome) => outcomes.of(outcome) <= mutations / 1000);
    expect(rare).toEqual([]);
    expect(outcomes.of("hsrp refused")).toBeGreaterThan(0);
  },
  TEST_TIMEOUT_MS,
);

test(
  "every decoder handles mutated messages of all protocols",
  () => {
    const draw = drawFrom(seed + 1);
    const originals = Object.values(bodies);
    let refused = 0;
    let read = 0;
    each(
      mutations / 4,
      () => mutate(originals[draw(originals.length)] ?? bodies.rarp, originals, draw),
      (bytes, done) => {
        const decode = decoders[done % decoders.length] ?? decodeArp;
        if (decode(bytes) instanceof PacketError) refused++;
        else read++;
      },
    );
    expect(refused).toBeGreaterThan(mutations / 100);
    expect(read).toBeGreaterThan(mutations / 100);
  },
  TEST_TIMEOUT_MS,
);

/** One interface and a packet block of each type. */
const pcapng = hex(`
  0a0d0d0a 0000001c 1a2b3c4d 0001 0000 ffffffff ffffffff 0000001c
  00000001 00000014 0001 0000 00000000 00000014
  00000006 00000024 00000000 00000000 001e8480 00000003 00000004 01020300 00000024
  00000003 00000014 00000002 0a0b0000 00000014
  00000002 00000024 0000 0000 00000000 00000008 00000001 00000001 ff000000 00000024`);
const pcap = encodePcap(
  [frames.arp, frames.rarp, frames.lacp, frames.stp].map((bytes) => ({
    timestampNs: 0n,
    bytes,
    originalBytes: bytes.length,
  })),
);

test.each([
  ["pcap", pcap],
  ["pcapng", pcapng],
])(
  "mutated captures, %s, in chunks result in packets or a typed error, and buffer no more than their size",
  (_, capture) => {
    expect(readCapture(capture).problem).toBeUndefined();
    const draw = drawFrom(seed + 2);
    let damaged = 0;
    each(
      mutations / 50,
      () => mutate(capture, [pcap, pcapng], draw),
      (bytes) => {
        const reader = new CaptureReader();
        const size = 1 + draw(200);
        for (let at = 0; at < bytes.length; at += size) {
          const { problem } = reader.push(bytes.subarray(at, at + size));
          if (reader.heldBytes > at + size) throw new Error(`${reader.heldBytes} bytes are held of ${at + size}`);
          if (problem !== undefined) break;
        }
        if (reader.end() !== undefined) damaged++;
      },
    );
    expect(damaged).toBeGreaterThan(mutations / 1000);
  },
  TEST_TIMEOUT_MS,
);

// The benchmark packets-hostile measures the time that these frames take.
test.each(Object.entries(costlyFrames))(
  "a costly frame is decoded, or rejected with a typed error: %s",
  (_name, bytes) => {
    expect(() => examine(bytes)).not.toThrow();
  },
);

test.each([
  ["LLDP of more TLVs than allowed", "packets.overload"],
  ["LLDP of TLVs that are invalid", "packets.overload"],
  ["HSRP 2 of unknown TLVs", "packets.overload"],
  ["GLBP of unknown TLVs", "packets.overload"],
  ["frames in VXLAN in frames", "packets.overload"],
  ["LLDP of VLAN names", undefined],
  ["GLBP of forwarders", undefined],
])("the result of decoding %s is: %s", (name, code) => {
  expect(examine(costlyFrames[name] ?? frames.arp).frame.problem?.code).toBe(code);
});
