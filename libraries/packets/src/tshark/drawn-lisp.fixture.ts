/** Random LISP messages in complete frames. */
import * as fc from "fast-check";
import { encodeIpv4 } from "../internet/ipv4.ts";
import { encodeUdp, udpProtocol } from "../internet/udp.ts";
import { encodeEthernet } from "../link/ethernet.ts";
import { encodeLisp } from "../overlay/lisp-encode.ts";
import type { LispSettings } from "../overlay/lisp-encode.ts";
import type { LispAddress, LispRecord } from "../overlay/lisp-record.ts";
import { ipv4Text, ipv6Text } from "../wire/ip-address.ts";

const lispPort = 4342;
const kind = fc.constant("lisp" as const);
const octet = fc.nat(0xff);
const nonce = fc.bigInt({ min: 0n, max: (1n << 64n) - 1n });
const bytes = (length: number): fc.Arbitrary<Uint8Array> => fc.uint8Array({ minLength: length, maxLength: length });
const hex = (length: number): fc.Arbitrary<string> => bytes(length).map((one) => Buffer.from(one).toString("hex"));

const plain: fc.Arbitrary<LispAddress> = fc.oneof(
  bytes(4).map((one) => ({ kind: "ipv4" as const, address: ipv4Text(one) })),
  bytes(16).map((one) => ({ kind: "ipv6" as const, address: ipv6Text(one) })),
);
const endpoint: fc.Arbitrary<LispAddress> = fc.oneof(
  plain,
  fc.record({ kind: fc.constant("instance" as const), instanceId: fc.nat(0xff_ffff), inner: plain }),
);
const maskBits = fc.nat(32);
const locator = fc.record({
  address: plain,
  priority: octet,
  weight: octet,
  isLocal: fc.boolean(),
  isProbed: fc.boolean(),
  isReachable: fc.boolean(),
});
const record: fc.Arbitrary<LispRecord> = fc.record({
  ttlMinutes: fc.nat(0xffff_ffff),
  endpoint,
  maskBits,
  action: fc.nat(4),
  isAuthoritative: fc.boolean(),
  mapVersion: fc.nat(0xfff),
  locators: fc.array(locator, { maxLength: 3 }),
});
const records = fc.array(record, { minLength: 1, maxLength: 3 });

const request = fc.record({
  kind,
  message: fc.constant("map-request" as const),
  nonce,
  isProbe: fc.boolean(),
  isSolicit: fc.boolean(),
  isSolicited: fc.boolean(),
  sourceEndpoint: endpoint,
  routerAddresses: fc.array(plain, { minLength: 1, maxLength: 4 }),
  asked: fc.array(fc.record({ endpoint, maskBits }), { minLength: 1, maxLength: 3 }),
});
const reply = fc.record({
  kind,
  message: fc.constant("map-reply" as const),
  nonce,
  isProbe: fc.boolean(),
  records,
});
const registration = fc.record({
  kind,
  message: fc.constantFrom("map-register" as const, "map-notify" as const),
  nonce,
  keyId: octet,
  algorithm: fc.constantFrom(1, 2),
  records,
  wantsNotify: fc.boolean(),
  isProxyReply: fc.boolean(),
  router: fc.option(fc.record({ routerId: hex(16), siteId: hex(8) }), { nil: undefined }),
});

/** A fake digest. tshark has no key and shows the bytes without verification. */
const digest = { bytes: 20, of: () => new Uint8Array(20).fill(0xa5) };
const ends = { source: "192.0.2.1", target: "192.0.2.2" } as const;

function packet(settings: LispSettings): Uint8Array {
  const carrier = { family: 4, ...ends } as const;
  const datagram = encodeUdp({ sourcePort: lispPort, targetPort: lispPort, carrier }, encodeLisp(settings, digest));
  return encodeIpv4({ ...ends, protocol: udpProtocol, ttl: 64, typeOfService: 0 }, datagram);
}

const sent: fc.Arbitrary<LispSettings> = fc.oneof(
  request,
  reply,
  registration,
  request.map((inner) => ({
    kind: "lisp" as const,
    message: "encapsulated" as const,
    hasSecurity: false,
    payload: packet(inner),
  })),
);

export const drawnLisp: fc.Arbitrary<Uint8Array> = sent.map((settings) =>
  encodeEthernet(
    {
      source: "02:00:00:00:00:01",
      target: "02:00:00:00:00:02",
      tags: [],
      content: { kind: "ether-type", etherType: 0x0800 },
    },
    packet(settings),
  ),
);
