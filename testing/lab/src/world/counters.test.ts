import { expect, test } from "vitest";
import { tunnelledIn } from "../evpn/tunnel-counters.ts";
import { parseMacTable, parsePortCounters } from "./counters.ts";
import { parseFlows } from "./vlan-counters.ts";

test("parses a bridge's MAC table with port names, the local port and static entries", () => {
  const text = ` port  VLAN  MAC                Age
    2    10  02:00:00:00:00:10  static
    1    20  fe:fd:fd:ea:c8:36    0
LOCAL     0  3c:00:00:00:00:01  299
`;
  const names = new Map([
    ["1", "p-h1"],
    ["2", "v10"],
  ]);
  expect(parseMacTable(text, names)).toEqual([
    { mac: "02:00:00:00:00:10", vlanId: 10, port: "v10", ageS: undefined },
    { mac: "fe:fd:fd:ea:c8:36", vlanId: 20, port: "p-h1", ageS: 0 },
    { mac: "3c:00:00:00:00:01", vlanId: 0, port: "LOCAL", ageS: 299 },
  ]);
});

test("parses the counters of a tunnel port", () => {
  const text = `OFPST_PORT reply (OF1.4) (xid=0x4): 1 ports
  port  dci: rx pkts=44, bytes=6476, drop=?, errs=?, frame=?, over=?, crc=?
           tx pkts=91, bytes=15104, drop=?, errs=?, coll=?
           duration=21.181s
`;
  expect(parsePortCounters(text)).toEqual({
    received: { packets: 44, bytes: 6476 },
    sent: { packets: 91, bytes: 15_104 },
  });
  expect(parsePortCounters("ovs-ofctl: br0: couldn't find port `dci'")).toBeUndefined();
});

test("parses counting rules for tagged and untagged frames", () => {
  const text = `OFPST_FLOW reply (OF1.4) (xid=0x4):
 cookie=0x746c766c616e, duration=3.1s, table=0, n_packets=107, n_bytes=11770, priority=10,in_port="p-sw2",dl_vlan=110 actions=NORMAL
 cookie=0x746c766c616e, duration=3.1s, table=0, n_packets=0, n_bytes=0, priority=10,in_port=dci,dl_vlan=5 actions=NORMAL
 cookie=0x746c766c616e, duration=3.1s, table=0, n_packets=7, n_bytes=700, priority=10,in_port="p-web" actions=NORMAL
 cookie=0x746c766c616e, duration=3.1s, table=0, n_packets=2, n_bytes=100, priority=11,in_port=dci,dl_vlan=5,dl_dst=01:00:00:00:00:00/01:00:00:00:00:00 actions=NORMAL
`;
  expect([...parseFlows(text)]).toEqual([
    ["in_port=p-sw2,dl_vlan=110", { packets: 107, bytes: 11_770 }],
    ["in_port=dci,dl_vlan=5", { packets: 0, bytes: 0 }],
    ["in_port=p-web", { packets: 7, bytes: 700 }],
    ["in_port=dci,dl_vlan=5,dl_dst=01:00:00:00:00:00/01:00:00:00:00:00", { packets: 2, bytes: 100 }],
  ]);
});

test("reads tunnelled packets from the rule of the port", () => {
  const table = `Chain PREROUTING (policy ACCEPT 6 packets, 312 bytes)
    pkts      bytes target     prot opt in     out     source               destination         
      12     1400            17   --  p-edge *       0.0.0.0/0            0.0.0.0/0            udp dpt:4789
     201    29949            udp  --  p-leaf2 *       0.0.0.0/0            0.0.0.0/0            udp dpt:4789
`;
  expect(tunnelledIn(table, "p-leaf2")).toBe(201);
  expect(tunnelledIn(table, "p-leaf3")).toBeUndefined();
});
