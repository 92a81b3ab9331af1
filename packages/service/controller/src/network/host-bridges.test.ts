import { describe, expect, it } from "vitest";
import { known, unknown } from "@trunkline/migration";
import type { HostLink } from "@trunkline/ports";
import { parseLinks } from "../../../adapters/src/host/network/links.ts";
import { bridgesOf } from "./host-bridges.ts";

const device = (ifname: string, more: object = {}): object => ({
  ifname,
  mtu: 1500,
  flags: ["UP", "LOWER_UP"],
  ...more,
});
const kind = (info_kind: string, info_data: object = {}): object => ({ linkinfo: { info_kind, info_data } });
const read = (...devices: readonly object[]): readonly HostLink[] => parseLinks(JSON.stringify(devices)) ?? [];

const none = known([]);
const port = (name: string): { name: string; vlans: { kind: "trunk"; trunks: "all" } } => ({
  name,
  vlans: { kind: "trunk", trunks: "all" },
});

describe("bridgesOf", () => {
  it("returns Linux bridges with their uplinks, without the ports of VMs", () => {
    const links = read(
      device("br-vm", kind("bridge", { vlan_filtering: 0 })),
      device("eno1.30", { ...kind("vlan", { protocol: "802.1Q", id: 30 }), link: "eno1", master: "br-vm" }),
      device("vnet0", { ...kind("tun"), master: "br-vm" }),
      device("eno1"),
      {},
    );
    expect(bridgesOf("h", none, known(links), [])).toEqual({
      bridges: [
        {
          name: "br-vm",
          make: "linux",
          mtu: 1500,
          uplinks: [
            {
              name: "eno1.30",
              mtu: 1500,
              vlan: 30,
              subinterfaces: [],
              cables: [{ name: "eno1", isUp: true, isStandby: false }],
            },
          ],
        },
      ],
      unread: {},
    });
  });

  it("uses a veth device as uplink only if the bridge has no physical one", () => {
    const bridge = device("br0", kind("bridge"));
    const pair = device("veth1", { ...kind("veth"), master: "br0" });
    const uplinks = (...devices: readonly object[]): unknown =>
      bridgesOf("h", none, known(read(...devices)), []).bridges[0]?.uplinks?.map(({ name }) => name);
    expect(uplinks(bridge, pair)).toEqual(["veth1"]);
    expect(uplinks(bridge, pair, device("bond0", { ...kind("bond"), master: "br0" }))).toEqual(["bond0"]);
  });

  it("returns Open vSwitch and Linux bridges, and prefers the uplinks of Open vSwitch that the inventory contains", () => {
    const ports = ["eno2", "eno3", "vnet1", "patch-a"].map(port);
    const switched = known([{ name: "ovs0", mtu: 1500, ports }]);
    const links = known(
      read(device("eno2"), device("eno3"), device("vnet1", kind("tun")), device("br0", kind("bridge"))),
    );
    const cable = { a: { device: "h", port: "eno3" }, b: { device: "sw", port: "p1" } };
    const names = (cables: readonly (typeof cable)[]): unknown =>
      bridgesOf("h", switched, links, cables).bridges.map(({ name, uplinks }) => [
        name,
        uplinks?.map((one) => one.name),
      ]);
    expect(names([])).toEqual([
      ["ovs0", ["eno2", "eno3"]],
      ["br0", []],
    ]);
    expect(names([cable])).toEqual([
      ["ovs0", ["eno3"]],
      ["br0", []],
    ]);
  });

  it("returns the reason if one kind of bridges could not be read", () => {
    expect(bridgesOf("h", unknown("no OVSDB"), unknown("no shell"), []).unread).toEqual({
      linux: "no shell",
      openvswitch: "no OVSDB",
    });
    expect(parseLinks("Usage: ip [ OPTIONS ]")).toBeUndefined();
  });

  it("returns the network cards of an Open vSwitch bond", () => {
    const switched = known([
      { name: "ovs0", ports: [port("bond0"), port("vnet1")], interfaces: ["eno1", "eno2", "vnet1"] },
    ]);
    const links = known(read(device("eno1"), device("eno2"), device("eno3"), device("vnet1", kind("tun"))));
    const [bridge] = bridgesOf("h", switched, links, []).bridges;
    expect(bridge?.uplinks?.map(({ name }) => name)).toEqual(["eno1", "eno2"]);
  });
});
