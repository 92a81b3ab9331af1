import { describe, expect, it } from "vitest";
import { device, networkOf } from "./host-network.fixture.ts";
import { parseHostNetwork } from "./host-network.ts";

describe("a host's network", () => {
  it("has bridges with ports and uplinks, and virtual devices with the speed of the network cards below them", () => {
    const network = networkOf(
      [
        device("eno1", { master: "bond0" }),
        device("eno2", { master: "bond0" }),
        device("bond0", { kind: "bond", master: "br0" }),
        device("vnet0", { kind: "tun", master: "br0" }),
        device("br0", { kind: "bridge", data: { vlan_filtering: 1 } }),
        device("br0.20", { kind: "vlan", data: { id: 20 }, link: "br0", addresses: ["198.51.100.1/24"] }),
      ],
      { eno1: 25_000, eno2: 25_000, bond0: 50_000, vnet0: 10_000, br0: 10_000 },
      {
        vlans: JSON.stringify([
          {
            ifname: "bond0",
            vlans: [
              { vlan: 1, flags: ["PVID", "Egress Untagged"] },
              { vlan: 10, vlanEnd: 12 },
            ],
          },
        ]),
      },
    );
    expect(network.bridges).toEqual([
      {
        name: "br0",
        kind: "linux",
        mtu: 1500,
        isVlanAware: true,
        ports: [{ name: "bond0", untagged: 1, tagged: [10, 11, 12] }, { name: "vnet0" }],
        uplinks: ["bond0"],
      },
    ]);
    expect(network.devices.find(({ name }) => name === "br0.20")).toMatchObject({ vlan: 20, speedBps: 25e9 });
  });

  it("has permanent addresses only, and no speed if none is reported", () => {
    const addresses = [
      "192.0.2.1/24",
      { text: "192.0.2.250/24", secondary: true },
      { text: "fe80::1/64", scope: "link" },
      { text: "2001:db8::1:2/64", temporary: true },
    ];
    const [eno1] = networkOf([device("eno1", { addresses })], { eno1: -1 }).devices;
    expect(eno1).toMatchObject({ addresses: [{ address: "192.0.2.1", prefixLength: 24 }] });
    expect(eno1?.speedBps).toBeUndefined();
  });

  it.each(["", 'Option "-j" is unknown, try "ip -help".', "{}"])("cannot be read from: %j", (addresses) => {
    expect(parseHostNetwork({ addresses, speeds: "", vlans: "", routes: "" })).toBeUndefined();
  });
});
