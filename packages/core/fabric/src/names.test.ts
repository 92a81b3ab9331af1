import { describe, expect, it } from "vitest";
import { deviceNamed, isSameDevice, isSamePort, portNamed } from "./names.ts";

describe("device names", () => {
  it.each([
    ["leaf1", "leaf1", true],
    ["leaf1", "LEAF1.dc1.example.net", true],
    ["leaf1", "leaf1(FDO21120U5D)", true],
    ["leaf1.dc1.example.net", "leaf1.dc2.example.net", false],
    ["leaf1.dc1", "leaf1.dc1.example.net.", true],
    ["leaf1", "leaf10", false],
    ["10.0.0.1", "10.0.0.2", false],
    ["10.0.0.1", "10", false],
    ["", "", false],
  ])("%s and %s mean the same device: %s", (left, right, isSame) => {
    expect(isSameDevice(left, right)).toBe(isSame);
    expect(isSameDevice(right, left)).toBe(isSame);
  });

  it("prefer an exact match, and match no device if several are possible", () => {
    expect(deviceNamed(["leaf1", "leaf1.a"], ["leaf1.a"])).toBe("leaf1.a");
    expect(deviceNamed(["leaf1.a", "leaf1.b"], ["leaf1"])).toBeUndefined();
    expect(deviceNamed(["leaf1"], ["00:00:5e:00:53:01", "leaf1.example"])).toBe("leaf1");
  });
});

describe("port names", () => {
  it.each([
    ["GigabitEthernet0/1", "Gi0/1", true],
    ["Ethernet1/49", "Eth1/49", true],
    ["Ethernet 1/49", "ethernet1/49", true],
    ["xe-0/0/1", "xe-0/0/1", true],
    ["Ethernet1/49", "Ethernet1/4", false],
    ["GigabitEthernet0/1", "TenGigabitEthernet0/1", false],
    ["E1/1", "Ethernet1/1", false],
    ["uplink to core", "uplink to core", true],
    ["up0", "vnet0", false],
    ["ge-0/0/0.0", "ge-0/0/0", true],
    ["ge-0/0/0.10", "ge-0/0/0", false],
    ["GE1/0/1", "GigabitEthernet1/0/1", true],
    ["TenGigE0/0/0/1", "TenGigabitEthernet0/0/0/1", true],
    ["TenGigE0/0/0/1", "Te0/0/0/1", true],
    ["XGE1/0/7", "Ten-GigabitEthernet1/0/7", true],
    ["XGE0/0/7", "XGigabitEthernet0/0/7", true],
    ["WGE1/0/7", "Twenty-FiveGigE1/0/7", true],
    ["BAGG1", "Bridge-Aggregation1", true],
    ["BE10", "Bundle-Ether10", true],
    ["e1-49-2", "ethernet-1/49/2", true],
    ["e1-4", "ethernet-1/49", false],
    ["bridge1/ether4", "ether4", true],
  ])("%s and %s mean the same port: %s", (left, right, isSame) => {
    expect(isSamePort(left, right)).toBe(isSame);
    expect(isSamePort(right, left)).toBe(isSame);
  });

  it("match by port description if the port ID is a MAC address", () => {
    expect(portNamed(["Eth1", "Eth2"], ["02:00:00:00:00:01", "Eth2"])).toBe("Eth2");
  });
});
