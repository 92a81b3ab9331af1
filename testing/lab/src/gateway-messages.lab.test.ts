/**
 * Checks gateway messages on the cable between two switches with independent decoders: tshark must report no errors,
 * and tcpdump must show the same fields. The lab has no hosts and guests.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { captureWhile, witness } from "./capture.fixture.ts";
import { labUp, openLab } from "./index.ts";
import { run } from "./process/run.ts";
import { waitFor } from "./process/wait.ts";
import { expectNothingLeft } from "./traces.fixture.ts";

const isRoot = process.getuid?.() === 0;
const root = mkdtempSync(join(tmpdir(), "tl-say-"));
afterAll(() => rmSync(root, { recursive: true }));

interface ExpectedMessages {
  readonly topology: string;
  /** Protocol names in tshark. */
  readonly protocol: string;
  readonly fields: readonly string[];
  readonly expectedFields: readonly string[];
  /** Expected output of tcpdump. It does not decode GLBP, and shows HSRP version 2 as "HSRPv1". */
  readonly expectedOutput: readonly string[];
}

const protocols: readonly ExpectedMessages[] = [
  {
    topology: "one-dc-hsrp",
    protocol: "hsrp",
    fields: ["ip.src", "hsrp.opcode", "hsrp.state", "hsrp2.opcode", "hsrp2.state", "hsrp2.group"],
    expectedFields: [
      // Version 1: the active router resigns and the other becomes active. Version 2 uses other numbers for this.
      "10.79.110.2 2 16   ",
      "10.79.110.3 0 16   ",
      "10.79.120.2   2 6 1020",
      "10.79.120.3   0 6 1020",
      "10.79.120.3   0 5 1020",
    ],
    expectedOutput: [
      'HSRPv0-resign 20: state=active group=10 addr=10.79.110.1 hellotime=1s holdtime=3s priority=110 auth="cisco"',
      'HSRPv0-hello 20: state=active group=10 addr=10.79.110.1 hellotime=1s holdtime=3s priority=100 auth="cisco"',
      "10.79.120.3.1985 > 224.0.0.102.1985: HSRPv1",
    ],
  },
  {
    topology: "one-dc-glbp",
    protocol: "glbp",
    fields: ["ip.src", "ip.dst", "glbp.hello.vgstate", "glbp.reqresp.forwarder", "glbp.reqresp.vfstate"],
    expectedFields: [
      // sw1 resigns, sw2 takes over both forwarders, sw1 requests its forwarder again and gets it.
      "10.79.110.2 224.0.0.102 4 1 4",
      "10.79.110.3 224.0.0.102 32 1,2 32,32",
      "10.79.110.2 224.0.0.102 32 1 32",
    ],
    expectedOutput: ["10.79.110.3.3222 > 224.0.0.102.3222: UDP, length"],
  },
  {
    topology: "one-dc-ipv6",
    protocol: "vrrp or icmpv6.type == 134",
    fields: ["ip.src", "vrrp.virt_rtr_id", "vrrp.prio", "vrrp.ipv6_addr", "icmpv6.nd.ra.router_lifetime"],
    expectedFields: ["10.79.110.2 110 0  ", "10.79.110.3 110 100  ", " 110 100 fe80::6e,fd00:10:79:110::1 ", "    30"],
    expectedOutput: [
      "VRRPv3, Advertisement, vrid 110, prio 100, intvl 100cs, length 12, addrs: 10.79.110.1",
      "vrid 110, prio 100, intvl 100cs, length 40, addrs(2): fe80::6e,fd00:10:79:110::1",
      "ICMP6, router advertisement",
    ],
  },
];

test.skipIf(!isRoot).each(protocols)(
  "$topology: tshark and tcpdump decode each message without errors",
  async ({ topology, protocol, fields, expectedFields, expectedOutput }) => {
    const name = `t${process.pid}m`;
    try {
      await labUp({ name, topology, root, isNetworkOnly: true });
      const lab = openLab(name, { root });
      const gateways = lab.plan.gateways.filter(({ kind }) => kind !== "static").map((gateway) => gateway.name);
      const untilActive = async (device: string): Promise<void> => {
        const isSettled = async (): Promise<true | undefined> => {
          const active = await Promise.all(gateways.map(lab.activeGateways));
          return active.every((members) => members.join() === device) ? true : undefined;
        };
        expect(await waitFor(isSettled, { timeoutMs: 60_000 }), `only ${device} is active`).toBe(true);
      };
      await untilActive("sw1");
      const file = join(root, `${topology}.pcap`);
      const hasAllMessages = async (): Promise<true | undefined> => {
        // The last frame may be incomplete while tcpdump is writing it.
        const observed = await witness(file, protocol, ...fields).catch((): readonly string[] => []);
        return expectedFields.every((line) => observed.includes(line)) ? true : undefined;
      };
      await captureWhile(lab, file, "", async () => {
        await lab.stopGateways("sw1", "resign");
        await untilActive("sw2");
        await lab.startGateways("sw1");
        await untilActive("sw1");
        // Members send their final state a few hellos later.
        await waitFor(hasAllMessages, { timeoutMs: 60_000 });
      });
      const errors = await witness(file, `(${protocol}) and _ws.expert`, "frame.number", "_ws.expert.message");
      expect(errors).toEqual([]);
      const observed = await witness(file, protocol, ...fields);
      for (const line of expectedFields) expect(observed).toContain(line);
      const read = await run(["tcpdump", "-nn", "-v", "-r", file]);
      for (const line of expectedOutput) expect(read).toContain(line);
    } finally {
      await expectNothingLeft(root, name);
    }
  },
);
