import { expect, test } from "vitest";
import { imported, linkTexts, onlyDevice, portTexts } from "./configs.fixture.ts";

const dell = (n: number): string => `! Version 10.5.4.0
hostname d${n}
interface vlan10
 ip address 10.0.10.${n + 1}/24
 !
 vrrp-group 10
  priority ${100 + n}
  virtual-address 10.0.10.1
interface vlan20
interface port-channel${n}
 switchport mode trunk
 switchport access vlan 10
 switchport trunk allowed vlan 20
 vlt-port-channel 7
interface ethernet1/1/1
 channel-group ${n} mode active
 no switchport
interface ethernet1/1/2
 switchport mode trunk
 switchport trunk allowed vlan 20
interface ethernet1/1/9
 no switchport
vlt-domain 1
 discovery-interface ethernet1/1/9
`;

test("Dell OS10: trunks, VLT and VRRP", () => {
  expect(portTexts(onlyDevice(dell(1)))).toEqual({
    "ethernet1/1/1": "trunk 10,20 native 10",
    "ethernet1/1/2": "trunk 20",
    "ethernet1/1/9": "trunk all native 1",
  });
  const { devices, links, gateways } = imported({ d1: dell(1), d2: dell(2) }).fabric;
  expect(devices.map(({ mlag, vlans, ports }) => [mlag, vlans, ports[0]?.lag])).toEqual(
    [1, 2].map(() => ["d1+d2", [1, 10, 20], "port-channel1"]),
  );
  expect(links).toMatchObject([{ kind: "peer-link" }]);
  expect(gateways).toMatchObject([
    { kind: "vrrp", address: "10.0.10.1", members: [{ priority: 101 }, { priority: 102 }] },
  ]);
});

test.each(["vlan-id 88", "vlan-tags outer 88"])("a Junos unit with %s is tagged", (tag) => {
  const unit = "set interfaces xe-0/0/1 unit 88";
  expect(onlyDevice(`${unit} ${tag}\n${unit} family inet address 192.0.2.1/24\n`).ports).toMatchObject([
    { vlans: { kind: "trunk", trunks: [88] } },
  ]);
});

test.each([
  ["desirable", "trunk"],
  ["auto", "unknown"],
])("two ports in the mode dynamic %s are %s", (mode, kind) => {
  const text = (far: string): string =>
    `interface GigabitEthernet0/1\n description ${far} Gi0/1\n switchport mode dynamic ${mode}\n`;
  expect(imported({ s1: text("s2"), s2: text("s1") }).fabric.devices.map(({ ports }) => ports[0]?.vlans.kind)).toEqual([
    kind,
    kind,
  ]);
});

test("a router with subinterfaces and a trunk that name each other are cabled, also with dots in their names", () => {
  const { fabric } = imported({
    r: "hostname st.louis-r\ninterface Gi0/0\n description st.louis-s\ninterface Gi0/0.5\n encapsulation dot1q 5\n ip address 10.0.5.1 255.255.255.0\n",
    s: "hostname st.louis-s\ninterface Gi0/1\n description st.louis-r\n switchport mode trunk\n",
  });
  expect(linkTexts(fabric)).toEqual([
    "st.louis-r/GigabitEthernet0/0 st.louis-s/GigabitEthernet0/1 description assumed",
  ]);
});

test("a port with abbreviations that are not understood is unknown", () => {
  expect(portTexts(onlyDevice("hostname s\nfeature lacp\nint e1/1\nsw mo tr\nint e1/2\nsw mode trunk\n"))).toEqual({
    "Ethernet1/1": "unknown",
    "Ethernet1/2": "trunk all native 1",
  });
});

test.each([
  [" native", 5],
  ["", undefined],
])("the untagged VLAN of a router with dot1Q 5%s", (word, native) => {
  const text = `interface Gi0/0\ninterface Gi0/0.5\n encapsulation dot1Q 5${word}\n ip address 10.0.5.1 255.255.255.0\n`;
  expect(onlyDevice(text).ports[0]?.vlans).toEqual({ kind: "trunk", trunks: [5], native });
});

test.each([
  [5, "unknown"],
  [1, "access 1"],
])("with an SVI in VLAN %i and no trunk, an unconfigured port of a Catalyst is %s", (vlan, expected) => {
  const text = `vlan 5\ninterface Gi0/1\ninterface Vlan${vlan}\n ip address 10.0.5.1 255.255.255.0\n`;
  expect(portTexts(onlyDevice(text))).toEqual({ "GigabitEthernet0/1": expected });
});

test.each([
  ["version 15.2", [1]],
  ["conf t", [1, 5]],
  ["vtp mode server", undefined],
])("the VLANs of a transparent Catalyst after the line %s", (first, vlans) => {
  expect(onlyDevice(`${first}\nvtp mode transparent\ninterface Gi0/1\n switchport access vlan 5\n`).vlans).toEqual(
    vlans,
  );
});

test("the members of a switched port-channel on EOS have its MTU", () => {
  const text =
    "interface Port-Channel1\n switchport mode trunk\ninterface Ethernet1\n mtu 9000\n no switchport\n channel-group 1 mode active\n";
  expect(onlyDevice(text).ports).toMatchObject([{ mtu: 9214 }]);
});
