import { hostName, vmId } from "@trunkline/model";
import type {
  ManagedHost,
  ManagedHostNetwork,
  ManagedNetwork,
  ManagedNic,
  ManagedVm,
  ManagerReading,
} from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import { buildFabric } from "../fabric.fixture.ts";
import { emptyFabric } from "../fabric.ts";
import type { Fabric } from "../fabric.ts";
import { checkFabric, checkMoves } from "../findings/check.ts";
import { renderChange } from "../fix/render.ts";
import { linkId } from "../migration-path.ts";
import { withManagedCluster } from "./managed-cluster.ts";
import { managedNicChecks } from "./nic-checks.ts";

const host = (name: string, network: ManagedHostNetwork): ManagedHost => ({
  name: hostName(name),
  observedAt: "2026-01-01T00:00:00.000Z",
  isInMaintenance: false,
  cpuThreads: 8,
  cpuUsedRatio: 0,
  memoryMiB: 8192,
  memoryUsedMiB: 0,
  containerMemoryMiB: 0,
  network,
});

function readingOf(
  product: ManagerReading["product"],
  h1: ManagedHostNetwork,
  h2: ManagedHostNetwork,
  nic: Partial<ManagedNic>,
) {
  const vm: ManagedVm = {
    id: vmId("0".repeat(32)),
    key: "100",
    name: "db",
    host: hostName("h1"),
    power: "running",
    vcpus: 1,
    memoryMiB: 512,
    cpuUsedRatio: 0,
    memoryInUseMiB: null,
    isHaManaged: false,
    nics: [{ name: "net0", network: product === "proxmox" ? "vmbr0" : "DB", isConnected: true, addresses: [], ...nic }],
  };
  const reading: ManagerReading = {
    product,
    version: "1",
    cluster: "prod",
    readAt: "2026-01-01T00:00:00.000Z",
    hasQuorum: true,
    isBalancing: false,
    hosts: [host("h1", h1), host("h2", h2)],
    vms: [vm],
    rules: [],
    migrations: [],
    peers: [],
    remarks: [],
  };
  return { reading, vm };
}

/** Moves the VM from h1 to h2. */
function judge(base: Fabric, ...parts: Parameters<typeof readingOf>) {
  const { reading, vm } = readingOf(...parts);
  const managed = withManagedCluster(base, reading);
  const index = indexFabric(managed.fabric);
  const checks = managedNicChecks(index, reading, vm, hostName("h2"));
  return {
    ...managed,
    checks,
    open: checks.filter(({ severity }) => severity !== "pass"),
    severities: [...new Set(checks.map(({ severity }) => severity).filter((severity) => severity !== "pass"))],
    blocks: checkMoves(index, [{ endpoint: "db", target: "h2" }]).filter(({ severity }) => severity === "block"),
    findings: checkFabric(index),
  };
}

describe("Proxmox VE", () => {
  const bridge = (trunks: readonly number[] | "all", parts: Partial<ManagedNetwork> = {}): ManagedHostNetwork => ({
    uplinks: [{ name: "eno1", switch: "vmbr0", trunks, ...(trunks !== "all" && { native: 1 }) }],
    networks: [
      {
        name: "vmbr0",
        kind: "linux-bridge",
        switch: "vmbr0",
        vlan: 4095,
        defaultVlan: trunks === "all" ? 0 : 1,
        active: ["eno1"],
        standby: [],
        ...parts,
      },
    ],
  });
  const wired = (second: string): Fabric =>
    buildFabric({
      links: ["h1/eno1 sw/p1", "h2/eno1 sw/p2"],
      ports: { "sw/p1": "trunk 10,20 native 5", "sw/p2": second },
    });
  const complete = wired("trunk 10,20 native 5");

  test.each([{ tag: 20 }, {}, { tag: 10, trunks: [20] }])("passes %j between both kinds of Linux bridges", (nic) => {
    const { open, blocks, findings } = judge(complete, "proxmox", bridge("all"), bridge([10, 20]), nic);
    expect([open, blocks]).toEqual([[], []]);
    expect(findings.filter(({ rule }) => ["vlan-path", "trunk-symmetry", "port-group"].includes(rule))).toEqual([]);
  });

  test("blocks a VLAN that the switch port lacks, and reports the host before any move", () => {
    const { open, blocks, findings } = judge(wired("trunk 10 native 5"), "proxmox", bridge("all"), bridge("all"), {
      tag: 20,
    });
    expect(open).toMatchObject([{ severity: "block", subject: "sw/p2" }]);
    expect(blocks).not.toEqual([]);
    expect(findings.map(({ message }) => message).join("\n")).toContain("migrates to h2 would be cut off");
  });

  test("writes the fix of an uplink for /etc/network/interfaces", () => {
    const fixOf = (target: ManagedHostNetwork) =>
      judge(complete, "proxmox", bridge("all"), target, { tag: 20 }).open[0]?.fix;
    expect(fixOf(bridge([10]))).toBe(
      'on h2, in /etc/network/interfaces under "iface vmbr0": bridge-vids 10 20; on h2: ifreload -a',
    );
    expect(fixOf(bridge([10], { kind: "open-vswitch" }))).toContain('"iface eno1": trunks=10,20 in ovs_options');
  });

  test("blocks a VLAN of the guest's own list", () => {
    expect(judge(complete, "proxmox", bridge("all"), bridge([10]), { tag: 10, trunks: [20] }).severities).toEqual([
      "block",
    ]);
  });

  test("only warns about the VLAN of a disconnected NIC", () => {
    const nic = { tag: 20, isConnected: false };
    expect(judge(complete, "proxmox", bridge("all"), bridge([10]), nic).severities).toEqual(["warn"]);
  });

  test("blocks a NIC without a tag if the native VLAN differs", () => {
    expect(judge(wired("trunk 10,20 native 6"), "proxmox", bridge("all"), bridge("all"), {}).severities).toEqual([
      "block",
    ]);
  });

  test("blocks a missing bridge, a bridge without an uplink, and a smaller MTU", () => {
    const rules = (source: ManagedHostNetwork, target: ManagedHostNetwork) =>
      judge(complete, "proxmox", source, target, { tag: 20 }).open.map(({ rule, severity }) => `${rule} ${severity}`);
    expect(rules(bridge("all"), bridge("all", { name: "vmbr1" }))).toEqual(["bridge-present block"]);
    expect(rules(bridge("all"), bridge("all", { active: [] }))).toEqual(["vlan-trunked block"]);
    expect(rules(bridge("all", { mtu: 9000 }), bridge("all", { mtu: 1500 }))).toEqual(["bridge-mtu block"]);
  });

  test("warns about a bridge that has no uplink anywhere", () => {
    const internal = bridge("all", { active: [] });
    const { severities, blocks } = judge(complete, "proxmox", internal, internal, { tag: 20 });
    expect([severities, blocks]).toEqual([["warn"], []]);
  });

  test.each<[string, Fabric, ManagedHostNetwork, Partial<ManagedNic>]>([
    ["unknown cables", emptyFabric, bridge("all"), { tag: 20 }],
    ["unknown cables and no tag", emptyFabric, bridge("all"), {}],
    ["changes that were not applied", complete, { ...bridge("all"), unknown: "not applied" }, { tag: 20 }],
    ["a host that was never read", complete, { uplinks: [], networks: [], unknown: "silent" }, { tag: 20 }],
    ["a bridge that only the target builds on a tunnel", complete, bridge("all", { unknown: "VXLAN" }), { tag: 20 }],
    ["a card that is passed through", complete, bridge("all"), { unknown: "PCI" }],
    ["hundreds of guest VLANs", complete, bridge("all"), { trunks: Array.from({ length: 200 }, (_, at) => at + 2) }],
  ])("is unknown with %s", (_, base, target, nic) => {
    const { severities, blocks } = judge(base, "proxmox", bridge("all"), target, nic);
    expect([severities, blocks]).toEqual([["unknown"], []]);
  });

  test("blocks a NAT bridge whose address differs", () => {
    const nat = (address: string) => bridge("all", { active: [], address });
    const rules = (address: string) =>
      judge(complete, "proxmox", nat("10.1.0.1/24"), nat(address), {}).open.map(
        ({ rule, severity }) => `${rule} ${severity}`,
      );
    expect(rules("10.2.0.1/24")).toContain("same-network block");
    expect(rules("10.1.0.1/24")).toEqual(["vlan-trunked warn"]);
  });

  test("keeps a block in spite of a doubt, but no pass", () => {
    const severities = (trunks: readonly number[]) =>
      judge(complete, "proxmox", bridge("all"), bridge(trunks, { doubt: "the zone has an error" }), { tag: 20 })
        .severities;
    expect([severities([10]), severities([20])]).toEqual([["block"], ["unknown"]]);
  });

  test("takes cables from the neighbours of switch ports", () => {
    const hints = { neighbour: { device: "h2.example.org", port: "eno1", source: "lldp" } } as const;
    const base = buildFabric({ ports: { "sw/p2": { hints } } });
    const { fabric, openUplinks } = judge(base, "proxmox", bridge("all"), bridge("all"), { tag: 20 });
    expect(fabric.links.map(linkId)).toEqual([
      linkId({ a: { device: "h2", port: "eno1" }, b: { device: "sw", port: "p2" } }),
    ]);
    expect(openUplinks).toEqual([{ device: "h1", port: "eno1" }]);
  });
});

describe("vSphere", () => {
  const teamed = (
    port: number,
    parts: Partial<ManagedNetwork> = {},
    heardVlans: readonly number[] = [],
  ): ManagedHostNetwork => ({
    uplinks: ["leaf1", "leaf2"].map((leaf, at) => ({
      name: `vmnic${at}`,
      switch: "vSwitch0",
      trunks: "all",
      speedBps: 25e9,
      heardVlans,
      neighbour: { protocol: "cdp", names: [`${leaf}.example.org(FDO1)`], ports: [`Ethernet1/${port}`] },
    })),
    networks: [
      {
        name: "DB",
        kind: "port-group",
        switch: "vSwitch0",
        vlan: 20,
        active: ["vmnic0", "vmnic1"],
        standby: [],
        ...parts,
      },
    ],
  });
  const leaves = (last: string, links: readonly string[] = []): Fabric =>
    buildFabric({
      links: ["leaf1/Eth1/9 leaf2/Eth1/9", ...links],
      ports: {
        "leaf1/Eth1/1": "trunk 20,30",
        "leaf1/Eth1/2": "trunk 20,30",
        "leaf2/Eth1/1": "trunk 20,30",
        "leaf2/Eth1/2": last,
      },
    });

  test("finds the cables by CDP, and passes", () => {
    const { open, blocks, fabric, openUplinks } = judge(leaves("trunk 20"), "vsphere", teamed(1), teamed(2), {});
    expect([open, blocks, openUplinks]).toEqual([[], [], []]);
    expect(fabric.links.filter(({ source, capacityBps }) => source === "cdp" && capacityBps === 25e9)).toHaveLength(4);
  });

  test("blocks if an active uplink lacks the VLAN, and warns if it is on standby", () => {
    expect(judge(leaves("trunk 30"), "vsphere", teamed(1), teamed(2), {}).open).toMatchObject([
      { severity: "block", subject: "leaf2/Eth1/2" },
    ]);
    const standby = teamed(2, { active: ["vmnic0"], standby: ["vmnic1"] });
    expect(judge(leaves("trunk 30"), "vsphere", teamed(1), standby, {}).severities).toEqual(["warn"]);
  });

  test("believes CDP instead of an old description", () => {
    expect(
      judge(leaves("trunk 30", ["h2/vmnic1 leaf2/Eth1/7"]), "vsphere", teamed(1), teamed(2), {}).severities,
    ).toEqual(["block"]);
  });

  test("gives esxcli commands for a port group that is missing or has another VLAN", () => {
    const fixOf = (parts: Partial<ManagedNetwork>) =>
      judge(leaves("trunk 20,30"), "vsphere", teamed(1), teamed(2, parts), {}).open[0]?.fix;
    const set = "esxcli network vswitch standard portgroup set --portgroup-name=DB --vlan-id=20";
    expect(fixOf({ vlan: 30 })).toBe(`on h2: ${set}`);
    expect(fixOf({ name: "Other" })).toBe(
      `on h2: esxcli network vswitch standard portgroup add --portgroup-name=DB --vswitch-name=vSwitch0 && ${set}`,
    );
  });

  test("sets the MTU on the virtual switch", () => {
    const { fabric } = judge(leaves("trunk 20"), "vsphere", teamed(1), teamed(2), {});
    expect(renderChange(fabric, { kind: "set-mtu", port: { device: "h2", port: "vmnic0" }, mtu: 9000 })).toEqual([
      "on h2: esxcli network vswitch standard set --vswitch-name=vSwitch0 --mtu=9000",
    ]);
  });

  test("shows switches that were not read, and proves nothing through them unless the VLAN was heard", () => {
    const { fabric, severities, blocks } = judge(emptyFabric, "vsphere", teamed(1), teamed(2), {});
    expect(fabric.devices.filter(({ kind }) => kind === "switch")).toHaveLength(2);
    expect([severities, blocks]).toEqual([["unknown"], []]);
    const { checks } = judge(emptyFabric, "vsphere", teamed(1), teamed(2, {}, [20]), {});
    expect(checks.map(({ rule, severity }) => `${rule} ${severity}`)).toEqual([
      "bridge-present pass",
      "vlan-heard pass",
    ]);
  });

  test.each([{ vlan: 0, unknown: "DB is an NSX segment" }, { vlan: 4095 }])(
    "is unknown for the port group %j",
    (parts) => {
      const { severities, unknownNics } = judge(leaves("trunk 20"), "vsphere", teamed(1, parts), teamed(2, parts), {});
      expect(severities).toEqual(["unknown"]);
      expect(unknownNics).toMatchObject([{ name: "db/net0" }]);
    },
  );
});
