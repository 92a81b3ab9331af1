import { describe, expect, it } from "vitest";
import { parseNetwork } from "./network.ts";

describe("parseNetwork", () => {
  it("parses a NAT network with both notations of the prefix length", () => {
    const nat = (ip: string): string =>
      `<network><name>default</name><forward/><bridge name='virbr0' stp='on'/><ip address='192.168.122.1' ${ip}/></network>`;
    const expected = { name: "default", forwardMode: "nat", bridge: "virbr0", addresses: ["192.168.122.1/24"] };
    expect(parseNetwork(nat("netmask='255.255.255.0'"))).toMatchObject(expected);
    expect(parseNetwork(nat("prefix='24'"))).toMatchObject(expected);
    expect(parseNetwork(nat("netmask='255.0.255.0'")).addresses).toEqual(["192.168.122.1"]);
    expect(parseNetwork(nat("netmask='0.0.0.0'")).addresses).toEqual(["192.168.122.1/0"]);
  });

  it("parses an isolated network", () => {
    expect(parseNetwork("<network><name>n</name></network>")).toEqual({
      name: "n",
      vlanTags: [],
      portGroups: [],
      addresses: [],
      devices: [],
    });
  });

  it("parses an Open vSwitch network with port groups and VLANs", () => {
    const xml = `<network><name>lan</name><forward mode='bridge'/><bridge name='br0'/><mtu size='9000'/><virtualport type='openvswitch'/>
      <vlan><tag id='5'/></vlan><portgroup name='web' default='yes'><vlan><tag id='10'/></vlan></portgroup>
      <portgroup name='all'><vlan trunk='yes'><tag id='20'/><tag id='30'/></vlan></portgroup></network>`;
    expect(parseNetwork(xml)).toMatchObject({
      forwardMode: "bridge",
      bridge: "br0",
      virtualPort: "openvswitch",
      mtu: 9000,
      vlanTags: [5],
      portGroups: [
        { name: "web", isDefault: true, vlanTags: [10] },
        { name: "all", isDefault: false, vlanTags: [20, 30] },
      ],
    });
  });

  it("parses pools of macvtap devices and of virtual functions", () => {
    const pool = `<network><name>p</name><forward dev='eno1' mode='passthrough'><interface dev='eno1'/><interface dev='eno2'/></forward></network>`;
    expect(parseNetwork(pool)).toMatchObject({ forwardMode: "passthrough", devices: ["eno1", "eno2"] });
    const cards = `<network><name>p</name><forward mode='hostdev'><pf dev='enp5s0f0'/></forward></network>`;
    expect(parseNetwork(cards)).toMatchObject({ forwardMode: "hostdev", devices: ["enp5s0f0"] });
  });

  it("rejects other documents and invalid VLANs", () => {
    expect(() => parseNetwork("<domain/>")).toThrow("not a <network>");
    expect(() => parseNetwork("<network><name>n</name><vlan><tag id='x'/></vlan></network>")).toThrow("VLAN tag");
  });
});
