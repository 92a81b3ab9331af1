/**
 * Recorded output of a Linux switch: a bridge with VLANs, a bond, a port outside any bridge, and a bridge without
 * VLANs.
 */
import { describe, expect, it } from "vitest";
import { switchContract } from "@trunkline/contracts";
import type { HostShell } from "../shell/host-shell.ts";
import { linuxSwitchReader } from "./linux-switch-reader.ts";

const { signal } = new AbortController();

const link = (ifindex: number, ifname: string, more: object = {}): object => ({
  ifindex,
  ifname,
  flags: ["BROADCAST", "MULTICAST", "UP", "LOWER_UP"],
  mtu: 9216,
  operstate: "UP",
  link_type: "ether",
  address: `02:00:00:00:00:0${ifindex}`,
  stats64: {
    rx: { bytes: 1000, packets: 10, errors: 1, dropped: 9 },
    tx: { bytes: 2000, packets: 20, errors: 2, dropped: 3 },
  },
  ...more,
});
const inBridge = (master: string): object => ({
  master,
  linkinfo: { info_slave_kind: "bridge", info_slave_data: { state: "forwarding" } },
});
const bridge = (vlan_filtering: number): object => ({
  linkinfo: { info_kind: "bridge", info_data: { vlan_filtering } },
});

const links = [
  { ifindex: 1, ifname: "lo", flags: ["LOOPBACK"], link_type: "loopback" },
  link(2, "eth0", { ifalias: "management", operstate: "DOWN", flags: [] }),
  link(3, "swp1", inBridge("br0")),
  link(4, "swp2", { master: "bond0", linkinfo: { info_slave_kind: "bond" } }),
  link(5, "bond0", { master: "br0", linkinfo: { info_kind: "bond", info_slave_kind: "bridge" } }),
  link(6, "br0", bridge(1)),
  link(7, "swp7", inBridge("plain")),
  link(8, "plain", bridge(0)),
  link(9, "vlan10", { linkinfo: { info_kind: "vlan" } }),
];
const trunk = [
  { vlan: 1, flags: ["PVID"] },
  { vlan: 10, vlanEnd: 11 },
];
const vlans = [
  { ifname: "swp1", vlans: [{ vlan: 20, flags: ["PVID", "Egress Untagged"] }] },
  { ifname: "bond0", vlans: trunk },
  { ifname: "swp7", vlans: [{ vlan: 1, flags: ["PVID", "Egress Untagged"] }] },
  { ifname: "br0", vlans: [{ vlan: 10 }] },
];
const macs = [
  "02:aa:00:00:00:02 dev bond0 vlan 11 master br0 ",
  "02:aa:00:00:00:01 dev swp1 vlan 20 master br0 static",
  "02:00:00:00:00:03 dev swp1 vlan 20 master br0 permanent",
  "33:33:00:00:00:01 dev swp1 self permanent",
  "",
].join("\n");

/** Answers each command of the script like a shell. Missing commands end with status 127. */
const shellPrinting = (outputs: Readonly<Record<string, string>>): HostShell => ({
  run: async (command) => {
    const script = command.at(-1) ?? "";
    const stdout = script
      .split("; printf '\\n--trunkline-- %s\\n' $?")
      .filter((part) => part !== "")
      .map((part) => {
        const [, output] = Object.entries(outputs).find(([start]) => part.includes(start)) ?? [];
        return `${output ?? ""}\n--trunkline-- ${output === undefined ? 127 : 0}\n`;
      })
      .join("");
    return await Promise.resolve({ status: 0, stdout, stderr: "" });
  },
});
const outputsOfLeaf = {
  "ip -j": JSON.stringify(links),
  "bridge -j vlan": JSON.stringify(vlans),
  "bridge fdb": macs,
  "grep -s": "/sys/class/net/swp1/speed:25000\n/sys/class/net/eth0/speed:-1\n",
  "uname -n": "leaf1\n",
};

describe("a Linux switch", () => {
  it("reports its ports, LAGs, VLANs and MAC addresses", async () => {
    const { name, reading, remarks, portFaults } = await linuxSwitchReader("leaf1", shellPrinting(outputsOfLeaf)).read(
      signal,
    );
    expect(name).toBe("leaf1");
    expect(reading.ports.map((port) => [port.name, port.oper, port.lag, port.pvid, port.vlansUnread])).toEqual([
      ["eth0", "down", undefined, undefined, undefined],
      ["swp1", "up", undefined, 20, undefined],
      ["swp2", "up", "bond0", undefined, undefined],
      ["bond0", "up", undefined, 1, undefined],
      ["swp7", "up", undefined, undefined, true],
    ]);
    expect(reading.ports[1]).toMatchObject({ speedBps: 25_000_000_000, mtu: 9216, stp: "forwarding", admin: "up" });
    expect(reading.vlans).toEqual([
      { id: 1, name: "", tagged: ["bond0"], untagged: [] },
      { id: 10, name: "", tagged: ["bond0"], untagged: [] },
      { id: 11, name: "", tagged: ["bond0"], untagged: [] },
      { id: 20, name: "", tagged: [], untagged: ["swp1"] },
    ]);
    expect([...reading.macs]).toEqual([
      { mac: "02:aa:00:00:00:02", vlan: 11, port: "bond0" },
      { mac: "02:aa:00:00:00:01", vlan: 20, port: "swp1" },
    ]);
    expect(portFaults?.["swp1"]).toEqual({ errors: 3, drops: 3 });
    expect(remarks.map(({ message }) => message)).toEqual([expect.stringContaining("no LLDP neighbours")]);
  });

  it.each(switchContract.map(({ duty, check }) => [duty, check] as const))("%s", async (_, check) => {
    let isSilent = false;
    const shell = shellPrinting(outputsOfLeaf);
    const reader = linuxSwitchReader("leaf1", {
      run: async (...command) =>
        isSilent ? { status: 255, stdout: "", stderr: "Permission denied" } : await shell.run(...command),
    });
    const setSilent = (silent: boolean) => async (): Promise<void> => {
      isSilent = silent;
      await Promise.resolve();
    };
    await expect(
      check({ reader, secrets: [], silence: setSilent(true), restore: setSilent(false) }),
    ).resolves.toBeUndefined();
  });

  it("reads the VLAN format of iproute2 before 4.19", async () => {
    const old = {
      ...outputsOfLeaf,
      "bridge -j vlan": JSON.stringify({ swp1: [{ vlan: 5, flags: ["PVID", "Egress Untagged"] }] }),
    };
    const { reading } = await linuxSwitchReader("leaf1", shellPrinting(old)).read(signal);
    expect(reading.vlans).toEqual([{ id: 5, name: "", tagged: [], untagged: ["swp1"] }]);
  });

  it("reports VLANs and MAC addresses as unread if their commands fail, and throws without iproute2", async () => {
    const { "bridge -j vlan": _vlans, "bridge fdb": _macs, ...less } = outputsOfLeaf;
    const { reading, remarks } = await linuxSwitchReader("leaf1", shellPrinting(less)).read(signal);
    expect(reading.sources).toEqual({ vlans: null, macs: null });
    expect(remarks).toHaveLength(3);
    await expect(linuxSwitchReader("leaf1", shellPrinting({})).read(signal)).rejects.toMatchObject({
      code: "switch.refused",
    });
  });
});
