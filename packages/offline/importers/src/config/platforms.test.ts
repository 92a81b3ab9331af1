import { describe, expect, test } from "vitest";
import { imported, nexus, onlyDevice, portTexts } from "./configs.fixture.ts";

describe("IOS", () => {
  const catalyst = (lines: string): string => `version 15.2\nhostname sw1\n${lines}\nend\n`;

  test("VLAN lists are edited in their order, and a native VLAN counts only if it is allowed", () => {
    const device = onlyDevice(
      catalyst(`interface range Gi1/0/1 - 2
 switchport mode trunk
 switchport trunk allowed vlan 10-13
 switchport trunk allowed vlan add 20
interface GigabitEthernet1/0/2
 switchport trunk allowed vlan remove 11
 switchport trunk native vlan 20
interface GigabitEthernet1/0/3
 switchport mode trunk
 switchport trunk allowed vlan except 2-4000
interface GigabitEthernet1/0/4
 switchport access vlan 10
 shutdown
interface GigabitEthernet1/0/5
 switchport trunk allowed vlan 10
interface GigabitEthernet1/0/6
 no switchport`),
    );
    expect(portTexts(device)).toEqual({
      "GigabitEthernet1/0/1": "trunk 10-13,20",
      "GigabitEthernet1/0/2": "trunk 10,12,13,20 native 20",
      "GigabitEthernet1/0/3": "trunk 1,4001-4094 native 1",
      "GigabitEthernet1/0/4": "access 10 down",
      "GigabitEthernet1/0/5": "unknown",
      "GigabitEthernet1/0/6": "routed",
    });
  });

  test.each([
    ["vtp mode transparent\nvlan 10", [1, 10]],
    ["vtp mode client\nvlan 10", undefined],
    ["vlan 2000", undefined],
  ])("the VLANs of a switch with %j are %j", (lines, vlans) => {
    expect(onlyDevice(catalyst(`${lines}\ninterface Gi0/1\n switchport mode trunk`)).vlans).toEqual(vlans);
  });

  test("a VSS is one switch without its virtual switch link, and its SVI is the gateway", () => {
    const { fabric } = imported({
      core: catalyst(`switch virtual domain 100
interface Port-channel10
 switch virtual link 1
interface TenGigabitEthernet1/5/4
 channel-group 10 mode on
interface Port-channel20
 switchport mode trunk
interface range Te1/1/1, Te2/1/1
 channel-group 20 mode active
interface Vlan10
 ip address 10.0.10.1 255.255.255.0`),
    });
    expect(fabric.devices[0]?.ports.map(({ name, lag }) => `${name} ${lag}`)).toEqual([
      "TenGigabitEthernet1/1/1 Port-channel20",
      "TenGigabitEthernet2/1/1 Port-channel20",
    ]);
    expect(fabric.gateways).toMatchObject([{ kind: "static", address: "10.0.10.1" }]);
  });

  test("HSRP, VRRP and GLBP keep their priorities, preemption, timers and weights", () => {
    const { gateways } = imported({
      sw1: catalyst(`interface Vlan10
 ip address 10.0.10.2 255.255.255.0
 standby version 2
 standby 1 ip 10.0.10.1
 standby 1 priority 110
 standby 1 preempt delay minimum 30
 standby 1 timers msec 250 1
interface Vlan20
 ip address 10.0.20.2 255.255.255.0
 vrrp 2 ip 10.0.20.1
 no vrrp 2 preempt
interface Vlan30
 ip address 10.0.30.2 255.255.255.0
 glbp 3 ip 10.0.30.1
 glbp 3 weighting 50`),
    }).fabric;
    expect(gateways).toMatchObject([
      {
        kind: "hsrp",
        group: 1,
        mac: "00:00:0c:9f:f0:01",
        helloMs: 250,
        holdMs: 1000,
        members: [{ priority: 110, preempts: true }],
      },
      { kind: "vrrp", address: "10.0.20.1", members: [{ address: "10.0.20.2", priority: 100, preempts: false }] },
      { kind: "glbp", group: 3, members: [{ weight: 50 }] },
    ]);
  });
});

describe("NX-OS", () => {
  test.each([
    "switchport trunk allowed vlan 10,abc",
    "switchport trunk allowed vlan 10,",
    "switchport trunk allowed vlan 4095",
    "switchport vlan mapping 10 20",
    "switchport mode private-vlan host",
    "switchport something new",
    "inherit port-profile missing",
  ])("%j makes the port unknown, and gives its line", (line) => {
    const { fabric, places } = imported({ sw1: nexus("sw1", { "Ethernet1/1": `switchport mode trunk; ${line}` }) });
    expect(fabric.devices[0]?.ports[0]?.vlans.kind).toBe("unknown");
    expect(places.get("sw1")?.ports.get("Ethernet1/1")?.vlans).toEqual({ file: "sw1", line: 6 });
  });

  test("a wrapped description or a log message does not end an interface, and a wrapped list is unknown", () => {
    const device = onlyDevice(
      nexus(
        "sw1",
        {
          "Ethernet1/1":
            "description a long te\nxt; switchport mode trunk\n2026 Jan 5 sw1 %ETHPORT-5-IF_UP: up; switchport trunk allowed vlan 10",
          "Ethernet1/2": "switchport mode trunk; switchport trunk allowed vlan 10,2\n0,30",
        },
        "vlan 100,11\n0",
      ),
    );
    expect(portTexts(device)).toEqual({ "Ethernet1/1": "trunk 10", "Ethernet1/2": "unknown" });
    expect(device.vlans).toBeUndefined();
  });

  test("the management address of a switch is not a gateway", () => {
    const text = nexus("sw1", { Vlan10: "no shutdown; ip address 10.0.10.5/24" }, "ip route 0.0.0.0/0 10.0.10.1");
    expect(imported({ sw1: text }).fabric.gateways).toEqual([]);
  });

  test("ports follow profiles and the system defaults", () => {
    const text = nexus(
      "sw1",
      {
        "Ethernet1/1": "inherit port-profile esx; no shutdown",
        "Ethernet1/2": "switchport",
        "Ethernet1/3": "mtu 9000",
      },
      "no system default switchport",
      "system default switchport shutdown",
      "port-profile type ethernet esx\n  state enabled\n  switchport mode trunk\n  switchport trunk allowed vlan 10",
    );
    expect(portTexts(onlyDevice(text))).toEqual({
      "Ethernet1/1": "trunk 10",
      "Ethernet1/2": "access 1 down",
      "Ethernet1/3": "routed down",
    });
  });

  test("a tunnel endpoint extends only the VLANs whose VNI is a member of its NVE interface", () => {
    const leaf = (name: string, address: string, vnis: string): string =>
      nexus(
        name,
        {
          nve1: `source-interface loopback1; global mcast-group 239.0.0.1 L2; member vni ${vnis}`,
          loopback1: `ip address 10.9.9.${address}/32`,
          "Ethernet1/1": `no switchport; ip address 10.1.1.${address}/30`,
        },
        "vlan 10\n  vn-segment 5010\nvlan 20\n  vn-segment 5020",
      );
    const { devices } = imported({ a: leaf("a", "1", "5010-5020"), b: leaf("b", "2", "5010") }).fabric;
    expect(devices.map(({ vtep }) => vtep)).toEqual([{ address: "10.9.9.1" }, { address: "10.9.9.2", vlans: [10] }]);
    const extended = `${leaf("b", "2", "5010")}\ninterface nve1\n  member vni 5020\n`;
    const later = imported({ a: leaf("a", "1", "5010-5020"), b: extended }).fabric;
    expect(later.devices[1]?.vtep).toEqual({ address: "10.9.9.2" });
  });
});

test("EOS keeps the VLANs of a trunk group off other trunks", () => {
  const device = onlyDevice(`hostname sw1
spanning-tree mode mstp
spanning-tree mst 0 priority 4096
vlan 4094
   trunk group peer
interface Ethernet1
   switchport mode trunk
   switchport trunk group peer
interface Ethernet2
   switchport mode trunk`);
  expect(portTexts(device)).toEqual({ Ethernet1: "trunk all native 1", Ethernet2: "trunk 1-4093 native 1" });
  expect(device).toMatchObject({ platform: "eos", spanningTree: { mode: "mst", priority: 4096 } });
});

test("on AOS-CX the lists of a trunk add up, and members take the settings of their LAG", () => {
  const device = onlyDevice(`hostname sw1
interface lag 1 multi-chassis
    no shutdown
    no routing
    vlan trunk native 1
    vlan trunk allowed 10
    vlan trunk allowed 20
interface 1/1/1
    no shutdown
    mtu 9198
    lag 1
interface 1/1/2
    vlan access 10`);
  expect(portTexts(device)).toEqual({ "1/1/1": "trunk 10,20", "1/1/2": "access 10 down" });
  expect(device.ports[0]).toMatchObject({ mtu: 9198, lagInterface: "lag 1 multi-chassis" });
});

test("Junos gives the same switch in braces and in set lines", () => {
  const braces = `groups { jumbo { interfaces { <xe-*> { mtu 9014; } } } }
apply-groups jumbo;
system {
    host-name sw1;
    login { message "no {
entry"; }
}
interfaces {
    interface-range servers { member-range ge-0/0/1 to ge-0/0/2; unit 0 { family ethernet-switching { vlan { members db; } } } }
    /* uplink; do not change */
    xe-0/0/0 {
        native-vlan-id 10;
        unit 0 {
            family ethernet-switching {
                interface-mode trunk;
                vlan {
                    members [ web
                        30-31 ];
                }
            }
        }
    }
    inactive: xe-0/0/9 { disable; }
    irb { unit 5 { family inet { address 10.0.10.2/24 { vrrp-group 1 { virtual-address 10.0.10.1; priority 200; } } } } }
}
vlans { web { vlan-id 10; l3-interface irb.5; } db { vlan-id 20; } }`;
  const set = `set system host-name sw1
set interfaces ge-0/0/1 unit 0 family ethernet-switching vlan members db
set interfaces ge-0/0/2 unit 0 family ethernet-switching vlan members 20
set interfaces xe-0/0/0 mtu 9014
set interfaces xe-0/0/0 native-vlan-id 10
set interfaces xe-0/0/0 unit 0 family ethernet-switching interface-mode trunk
set interfaces xe-0/0/0 unit 0 family ethernet-switching vlan members [ web 30-31 ]
set interfaces xe-0/0/9 disable
deactivate interfaces xe-0/0/9
set interfaces irb unit 5 family inet address 10.0.10.2/24 vrrp-group 1 virtual-address 10.0.10.1
set interfaces irb unit 5 family inet address 10.0.10.2/24 vrrp-group 1 priority 200
set vlans web vlan-id 10
set vlans web l3-interface irb.5
set vlans db vlan-id 20`;
  const { fabric } = imported({ sw1: braces });
  expect(portTexts(onlyDevice(braces))).toEqual({
    "ge-0/0/1": "access 20",
    "ge-0/0/2": "access 20",
    "xe-0/0/0": "trunk 10,30,31 native 10",
  });
  expect(fabric.devices[0]?.ports[2]?.mtu).toBe(9000);
  expect(fabric.gateways).toMatchObject([{ segment: "web", kind: "vrrp", members: [{ priority: 200 }] }]);
  expect(imported({ sw1: set }).fabric).toEqual(fabric);
});

test.each([
  [
    "cumulus",
    `auto bond1
iface bond1
    bond-slaves swp1 swp2
    bridge-vids 10
iface swp3
    bridge-access 20
iface bridge
    bridge-vlan-aware yes
    bridge-ports bond1 glob swp3-4
    bridge-vids 10 20
iface vlan10
    address 10.0.10.2/24
    address-virtual 00:00:5e:00:01:01 10.0.10.1/24`,
  ],
  [
    "cumulus",
    `net add bond bond1 bond slaves swp1-2
net add bridge bridge ports bond1,swp4
net add bridge bridge vids 10,20
net add bond bond1 bridge vids 10
net add interface swp3 bridge access 20
net add vlan 10 ip address 10.0.10.2/24
net add vlan 10 ip address-virtual 00:00:5e:00:01:01 10.0.10.1/24`,
  ],
  [
    "nvue",
    `nv set interface bond1 bond member swp1-2
nv set interface bond1,swp3-4 bridge domain br_default
nv set bridge domain br_default vlan 10,20
nv set interface bond1 bridge domain br_default vlan 10,20
nv unset interface bond1 bridge domain br_default vlan 20
cumulus@sw1:mgmt:~$ nv set interface swp3 bridge domain br_default access 20
nv set interface vlan10 ip address 10.0.10.2/24
nv set interface vlan10 ip vrr address 10.0.10.1/24
nv set interface vlan10 ip vrr mac-address 00:00:5e:00:01:01`,
  ],
  [
    "nvue",
    `- set:
    bridge:
      domain:
        br_default:
          vlan:
            10,20: {}
    interface:
      bond1:
        bond:
          member:
            swp1-2: {}
        bridge:
          domain:
            br_default:
              vlan:
                '10': {}
      swp3:
        bridge:
          domain:
            br_default:
              access: 20
      swp4:
        bridge:
          domain:
            br_default: {}
      vlan10:
        ip:
          address:
            10.0.10.2/24: {}
          vrr:
            address:
              10.0.10.1/24: {}
            mac-address: 00:00:5e:00:01:01`,
  ],
])("each syntax of Cumulus Linux gives the same ports and gateway (%s, %#)", (platform, text) => {
  const device = onlyDevice(text);
  expect(device).toMatchObject({ name: "sw1", platform, vlans: [1, 10, 20] });
  expect(portTexts(device)).toEqual({
    swp1: "trunk 1,10 native 1",
    swp2: "trunk 1,10 native 1",
    swp3: "access 20",
    swp4: "trunk 1,10,20 native 1",
  });
  expect(imported({ sw1: text }).fabric.gateways).toMatchObject([
    { kind: "anycast", address: "10.0.10.1", mac: "00:00:5e:00:01:01" },
  ]);
});

test("a similar system is refused by name, because its lines have other meanings", () => {
  expect(() => imported({ sw1: "hostname sw1\nvlt domain 1\ninterface TenGigabitEthernet 1/1\n switchport" })).toThrow(
    "Dell OS9",
  );
});

test.each([
  ["", "trunk 1,30 native 1"],
  ["net add bridge bridge vids 40", "trunk 1,40 native 1"],
])("NCLU puts the VLAN of an interface on the bridge, unless the commands list its VLANs: %j", (list, ports) => {
  const text = `net add hostname a\nnet add vlan 30 ip address 10.0.30.1/24\nnet add interface swp1 bridge trunk\n${list}`;
  expect(portTexts(onlyDevice(text))).toEqual({ swp1: ports });
});
