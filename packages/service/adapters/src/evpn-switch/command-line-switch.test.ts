/**
 * Leaf switches of three vendors with the same two VMs, one at a local port and one behind another leaf. The tables
 * have the columns from the vendors' documentation.
 */
import { evpnContract } from "@trunkline/contracts";
import { describe, expect, it } from "vitest";
import type { HostShell } from "../shell/host-shell.ts";
import { commandLineSwitch } from "./command-line-switch.ts";

const { signal } = new AbortController();
const [own, remote] = ["52:54:00:81:11:51", "52:54:00:81:11:52"];
const [ownAddress, remoteAddress] = ["10.81.110.51", "10.81.110.52"];

type Printed = Readonly<Record<string, string>>;

const eos: Printed = {
  "show interfaces vxlan 1": `Vxlan1 is up, line protocol is up (connected)
  Source interface is Loopback1 and is active with 10.81.255.1
  Static VLAN to VNI mapping is
    [110, 10110]      [120, 10120]
`,
  "show bgp evpn host-flap": "",
  "show mac address-table address 5254.0081.1151": `Vlan    Mac Address       Type        Ports      Moves   Last Move
----    -----------       ----        -----      -----   ---------
 110    5254.0081.1151    DYNAMIC     Et3        1       0:01:42 ago
Total Mac Addresses for this criterion: 1
`,
  "show mac address-table address 5254.0081.1152": ` 110    5254.0081.1152    DYNAMIC     Vx1        2       0:00:09 ago
`,
  "show vxlan address-table address 5254.0081.1152": `VLAN  Mac Address     Type      Prt  VTEP             Moves   Last Move
----  -----------     ----      ---  ----             -----   ---------
 110  5254.0081.1152  EVPN      Vx1  10.81.255.2      2       0:00:09 ago
`,
  "show ip arp vrf all": `
VRF: red
Address         Age (sec)  Hardware Addr   Interface
10.81.110.51      0:01:42  5254.0081.1151  Vlan110, Ethernet3
10.81.110.52            -  5254.0081.1152  Vlan110, Vxlan1
`,
  "show ip route vrf all 10.81.110.51": `VRF: red
 C        10.81.110.0/24 is directly connected, Vlan110
`,
  "show ip route vrf all 10.81.110.52": `VRF: red
 B E      10.81.110.52/32 [200/0] via VTEP 10.81.255.2 VNI 20000 router-mac 02:00:00:65:76:02 local-interface Vxlan1
`,
};

const nxOs: Printed = {
  "show nve interface nve1 detail": `Interface: nve1, State: Up, encapsulation: VXLAN
 Source-Interface: loopback1 (primary: 10.81.255.1, secondary: 0.0.0.0)
`,
  "show nve vni": `Interface VNI      Multicast-group   State Mode Type [BD/VRF]      Flags
nve1      10110    UnicastBGP        Up    CP   L2 [110]
nve1      20000    n/a               Up    CP   L3 [red]
`,
  "show l2route evpn mac all": `Topology    Mac Address    Prod   Flags         Seq No     Next-Hops
----------- -------------- ------ ------------- ---------- ----------------
110         5254.0081.1151 Local  L,            1          Eth1/3
110         5254.0081.1152 BGP    SplRcv        2          10.81.255.2 (Label: 10110)
`,
  "show l2route evpn mac-ip all": `Topology    Mac Address    Host IP          Prod   Flags         Seq No     Next-Hops
----------- -------------- ---------------- ------ ---------- ---------- ---------------
110         5254.0081.1151 10.81.110.51     HMM    L,            0         Local
110         5254.0081.1152 10.81.110.52     BGP    --            0         10.81.255.2 (Label: 10110)
`,
  "show ip route 10.81.110.51/32 vrf all": `IP Route Table for VRF "red"
10.81.110.51/32, ubest/mbest: 1/0, attached
    *via 10.81.110.51, Vlan110, [190/0], 00:13:08, hmm
`,
  "show ip route 10.81.110.52/32 vrf all": `IP Route Table for VRF "red"
10.81.110.52/32, ubest/mbest: 1/0
    *via 10.81.255.2%default, [20/0], 00:13:15, bgp-65001, external, tag 65002, seg
id: 20000 tunnelid: 0xa51ff02 encap: VXLAN
`,
};

const entry = (mac: string, origin: string, address: string): string => `Instance: default-switch

VN Identifier: 10110, MAC address: ${mac}
  State: 0x0
  Source: ${origin}, Rank: 1, Status: Active
    Mobility sequence number: 2 (minimum origin address 10.81.255.1)
    IP address: ${address}
      L3 route: ${address}/32, L3 context: red (irb.110)
    IP address: fe80::5054:ff:fe81:1151
`;
const junos: Printed = {
  "show ethernet-switching vxlan-tunnel-end-point source": `Logical System Name       Id  SVTEP-IP         IFL   L3-Idx    SVTEP-Mode
<default>                 0   10.81.255.1      lo0.0 0
`,
  "show evpn database state duplicate": "",
  [`show evpn database extensive mac-address ${own}`]: entry(own, "ge-0/0/3.0", ownAddress),
  [`show evpn database extensive mac-address ${remote}`]: entry(remote, "10.81.255.2", remoteAddress),
};

const printed = { eos, "nx-os": nxOs, junos } as const;
type Platform = keyof typeof printed;

const shellPrinting = (prints: Printed, commands: string[] = []): HostShell => ({
  run: async (command) => {
    commands.push(command.join(" "));
    const stdout = (prints[command.join(" ")] ?? "% Invalid input\n").replaceAll("\n", "\r\n");
    return await Promise.resolve({ status: 0, stdout, stderr: "" });
  },
});

describe.each(["eos", "nx-os", "junos"] as const)("%s", (platform: Platform) => {
  // Junos does not report the next hops of its host routes.
  const clauses = evpnContract.filter(({ duty }) => platform !== "junos" || !duty.includes("needs no tunnel"));
  it.each(clauses.map(({ duty, check }) => [duty, check] as const))("%s", async (_, check) => {
    let isSilent = false;
    const shell = shellPrinting(printed[platform]);
    const leaf = commandLineSwitch("leaf1", platform, {
      run: async (...commands) =>
        isSilent ? { status: 255, stdout: "", stderr: "Connection refused" } : await shell.run(...commands),
    });
    const setSilent = (silent: boolean) => async (): Promise<void> => {
      isSilent = silent;
      await Promise.resolve();
    };
    const harness = { leaf, mac: own, address: ownAddress, silence: setSilent(true), restore: setSilent(false) };
    await expect(check(harness)).resolves.toBeUndefined();
  });

  it("reports the location of a local and a remote VM", async () => {
    const evpnTable = await commandLineSwitch("leaf1", platform, shellPrinting(printed[platform])).lookUp(
      [own, remote],
      signal,
    );
    expect(evpnTable).toMatchObject({ platform, vteps: ["10.81.255.1"] });
    expect(evpnTable?.macs.map(({ mac, vni, place }) => [mac, vni, place.kind])).toEqual([
      [own, 10_110, "local"],
      [remote, 10_110, "remote"],
    ]);
    expect(evpnTable?.macs[1]?.place).toEqual({ kind: "remote", vtep: "10.81.255.2" });
    expect(evpnTable?.addresses.map(({ address, place }) => [address, place])).toEqual([
      [ownAddress, "local"],
      [remoteAddress, "remote"],
    ]);
  });

  it("returns nothing for a switch without a tunnel endpoint", async () => {
    expect(await commandLineSwitch("leaf1", platform, shellPrinting({})).lookUp([own], signal)).toBeUndefined();
  });
});

it.each(["eos", "nx-os"] as const)("%s returns the tunnel endpoint of a VM's host route", async (platform) => {
  const leaf = commandLineSwitch("leaf1", platform, shellPrinting(printed[platform]));
  expect(await leaf.routesTo([remoteAddress], signal)).toEqual([
    { device: "leaf1", address: remoteAddress, vteps: ["10.81.255.2"] },
  ]);
  expect(await commandLineSwitch("leaf1", platform, shellPrinting({})).routesTo([remoteAddress], signal)).toEqual([]);
});

it("pings a VM in the VRF of its address, and never sends an invalid address to the switch", async () => {
  const commands: string[] = [];
  for (const platform of ["eos", "nx-os", "junos"] as const) {
    const leaf = commandLineSwitch("leaf1", platform, shellPrinting(printed[platform], commands));
    await leaf.lookUp([own], signal);
    await leaf.ask(ownAddress, signal);
    await leaf.ask("10.0.0.1; reload", signal);
  }
  expect(commands.filter((command) => command.startsWith("ping"))).toEqual([
    "ping vrf red 10.81.110.51 repeat 1 timeout 1",
    "ping 10.81.110.51 vrf red count 1 timeout 1",
    "ping routing-instance red 10.81.110.51 count 1 wait 1",
  ]);
});

it.each([
  ["eos", { "show bgp evpn host-flap": " 110  5254.0081.1151  0:00:12 ago\n" }],
  ["nx-os", { "show l2route evpn mac all": "110  5254.0081.1151 Local  L,Dup,Pf,  9  Eth1/3\n" }],
  ["junos", { "show evpn database state duplicate": `     10110      ${own}  ge-0/0/3.0\n` }],
] as const)("%s reports a duplicate MAC address that the switch ignores", async (platform, change) => {
  const leaf = commandLineSwitch("leaf1", platform, shellPrinting({ ...printed[platform], ...change }));
  expect((await leaf.lookUp([own], signal))?.macs).toMatchObject([{ mac: own, isDuplicate: true, isIgnored: true }]);
});

it("reads the column order of older NX-OS releases", async () => {
  const older = {
    "show l2route evpn mac-ip all": `Topology    Mac Address    Prod   Flags         Seq No     Host IP         Next-Hops
----------- -------------- ------ ---------- --------------- ---------------
110         5254.0081.1151 HMM    --            0          10.81.110.51   Local
110         5254.0081.1152 BGP    --            0          10.81.110.52   10.81.255.2
`,
  };
  const leaf = commandLineSwitch("leaf1", "nx-os", shellPrinting({ ...nxOs, ...older }));
  expect((await leaf.lookUp([own, remote], signal))?.addresses).toEqual([
    { address: ownAddress, mac: own, vni: 10_110, place: "local" },
    { address: remoteAddress, mac: remote, vni: 10_110, place: "remote" },
  ]);
});

it("reports a static MAC entry as fixed", async () => {
  const fixed = { "show mac address-table address 5254.0081.1151": " 110    5254.0081.1151    STATIC      Et3\n" };
  const leaf = commandLineSwitch("leaf1", "eos", shellPrinting({ ...eos, ...fixed }));
  expect((await leaf.lookUp([own], signal))?.macs).toMatchObject([{ mac: own, isFixed: true }]);
});
