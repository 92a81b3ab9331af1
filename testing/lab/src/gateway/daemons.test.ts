import { expect, test } from "vitest";
import { planOf } from "../topology/plan-of.fixture.ts";
import { glbpConfiguration } from "./glbp-daemon.ts";
import { speakerConfiguration } from "./hsrp-daemon.ts";
import { keepalivedConfiguration } from "./keepalived.ts";
import { gatewaysAt } from "./member.ts";
import { radvdConfiguration } from "./radvd.ts";

test("keepalived gets one instance per gateway group of the device", () => {
  const { gateways } = planOf("one-dc-fhrp");
  expect(keepalivedConfiguration("sw2", gatewaysAt(gateways, "sw2", "vrrp"))).toBe(`global_defs {
  router_id sw2
  vrrp_version 3
}
vrrp_instance web {
  state BACKUP
  interface v110
  virtual_router_id 110
  priority 100
  advert_int 1
  use_vmac gw110-110
  virtual_ipaddress {
    10.79.110.1/32
  }
}
vrrp_instance db {
  state BACKUP
  interface v120
  virtual_router_id 120
  priority 100
  advert_int 1
  use_vmac gw120-120
  virtual_ipaddress {
    10.79.120.1/32
  }
}
`);
});

test('keepalived gets "nopreempt" for a member that does not preempt', () => {
  const [web] = gatewaysAt(planOf("one-dc-fhrp").gateways, "sw1", "vrrp");
  if (web === undefined) throw new Error("one-dc-fhrp has no VRRP gateway");
  const withoutPreemption = { ...web, members: web.members.map((member) => ({ ...member, preempts: false })) };
  expect(keepalivedConfiguration("sw1", [withoutPreemption])).toContain("\n  nopreempt\n");
  expect(keepalivedConfiguration("sw1", [web])).not.toContain("nopreempt");
});

test("the HSRP speaker gets version, timers, virtual MAC and subnet of each group", () => {
  const gateways = gatewaysAt(planOf("one-dc-hsrp").gateways, "sw1", "hsrp");
  const { groups, readyFile } = speakerConfiguration("sw1", gateways, "/l/ready");
  expect(readyFile).toBe("/l/ready");
  expect(groups[1]).toMatchObject({
    version: 2,
    group: 1020,
    helloTimeMs: 500,
    password: "example",
    authentication: "md5",
  });
  expect(groups[0]).toEqual({
    version: 1,
    group: 10,
    priority: 110,
    preempts: true,
    helloTimeMs: 1000,
    holdTimeMs: 3000,
    authentication: "text",
    virtualAddress: "10.79.110.1",
    virtualMac: "00:00:0c:07:ac:0a",
    ownAddress: "10.79.110.2",
    subnet: "10.79.110.0/24",
    device: "v110",
    virtualDevice: "gw110-10",
  });
});

test("the GLBP speaker gets the addresses of all members and the balancing method", () => {
  const files = { readyFile: "/l/ready", recordFile: "/l/record", framesProgram: "/l/frames" };
  const gateways = gatewaysAt(planOf("one-dc-glbp").gateways, "sw2", "glbp");
  expect(glbpConfiguration("sw2", gateways, files).groups[1]).toEqual({
    gateway: "db",
    group: 20,
    priority: 100,
    preempts: false,
    weight: 50,
    balancing: "weighted",
    helloTimeMs: 1000,
    holdTimeMs: 3000,
    forwarderDelayMs: 2000,
    redirectMs: 600_000,
    timeoutMs: 14_400_000,
    virtualAddress: "10.79.120.1",
    ownAddress: "10.79.120.3",
    memberAddresses: ["10.79.120.2", "10.79.120.3"],
    device: "v120",
    virtualDevice: "gw120-20",
  });
});

test("an IPv6 gateway has a link-local first address, and sends router advertisements", () => {
  const [, web6] = gatewaysAt(planOf("one-dc-ipv6").gateways, "sw1", "vrrp");
  if (web6 === undefined) throw new Error("one-dc-ipv6 has no VRRP gateway for IPv6");
  expect(keepalivedConfiguration("sw1", [web6])).toContain(`  use_vmac gw110-110v6
  native_ipv6
  virtual_ipaddress {
    fe80::6e/64
    fd00:10:79:110::1/128
  }
`);
  expect(radvdConfiguration("sw1", [web6])).toBe(`interface gw110-110v6 {
  AdvSendAdvert on;
  IgnoreIfMissing on;
  MinRtrAdvInterval 3;
  MaxRtrAdvInterval 10;
  prefix fd00:10:79:110::/64 { AdvOnLink on; AdvAutonomous off; };
  AdvRASrcAddress { fe80::6e; };
};
`);
});
