import {
  checkFabric,
  endName,
  indexFabric,
  parseFabricDocument,
  withPortHints,
  writeFabricDocument,
} from "@trunkline/fabric";
import type { Fabric, PortHints } from "@trunkline/fabric";
import { describe, expect, it } from "vitest";
import { Notes } from "../notes.ts";
import { readCsv } from "../tables/read-csv.ts";
import { rvtoolsFabric } from "./rvtools-fabric.ts";
import type { RvtoolsImport, RvtoolsOptions } from "./rvtools-fabric.ts";

/** Two hosts with a standard switch for vMotion and a distributed switch for VMs. Rows are separated by ` / `. */
const tables = {
  vInfo: `VM,Powerstate,CPUs,Memory,Datacenter,Cluster,Host / web/1,poweredOn,2,4096,dc,prod,esx-1.example.org / old,poweredOff,2,4096,dc,prod,esx-2.example.org`,
  vHost:
    "Host,Datacenter,Cluster,# Cores,# Memory / esx-1.example.org,dc,prod,8,65536 / esx-2.example.org,dc,prod,8,65536",
  vNetwork: `VM,Adapter,Network,Switch,Connected,Mac Address,IPv4 Address / web/1,Vmxnet3,Web,dvs,True,00:50:56:00:00:01,"10.0.10.5, 169.254.1.1" / web/1,Vmxnet3,DB,dvs,False,, / web/1,Vmxnet3,Plain,dvs,True,,`,
  vNIC: `Host,Network Device,Speed,MAC,Switch,Uplink port / ${[1, 2]
    .flatMap((host) =>
      ["vSwitch0,", "dvs,Uplink 1", "dvs,Uplink 2", ","].map(
        (rest, nic) => `esx-${host}.example.org,vmnic${nic},10000,02:00:00:00:0${host}:0${nic},${rest}`,
      ),
    )
    .join(" / ")}`,
  vPort: "Host,Port Group,Switch,VLAN / esx-1.example.org,vMotion,vSwitch0,40 / esx-2.example.org,vMotion,vSwitch0,40",
  dvPort: "Port,Switch,VLAN,Active Uplink,Standby Uplink / Web,dvs,10,Uplink 1,Uplink 2 / DB,dvs,20,, / Plain,dvs,0,,",
  dvSwitch: 'Switch,Host members,Max MTU / dvs,"esx-1.example.org, esx-2.example.org",9000',
  vSC_VMK: "Host,Port Group,Device,IP Address,MTU / esx-1.example.org,vMotion,vmk1,10.0.40.1,9000",
};

function imported(options: RvtoolsOptions = {}, changed: Partial<typeof tables> = {}): RvtoolsImport {
  const sheets = Object.entries({ ...tables, ...changed }).map(([name, text]) => ({
    file: "a.xlsx",
    name,
    rows: [...readCsv([text.replaceAll(" / ", "\n")])],
  }));
  const result = rvtoolsFabric(sheets, options, new Notes());
  return { ...result, fabric: saved(result.fabric) };
}

const saved = (fabric: Fabric): Fabric => parseFabricDocument(writeFabricDocument(fabric), "fabric.yaml");

/** A saved switch whose ports Eth1, Eth2 and so on have these hints. */
function switchWith(hints: readonly PortHints[], trunk = "[10, 20]"): Fabric {
  const ports = hints.map((_, at) => `{ name: Eth${at + 1}, trunk: ${trunk}, native: 5, cable: unknown }`).join(", ");
  const text = `segments: [{ name: servers, vlan: 10 }]\ndevices: [{ name: sw, kind: switch, ports: [${ports}] }]`;
  const placed = hints.map((hint, at) => ({ device: "sw", port: `Eth${at + 1}`, ...hint }));
  return saved(withPortHints(parseFabricDocument(text, "switches.yaml"), placed));
}

const cables = (hints: readonly PortHints[], trunk?: string): readonly string[] =>
  imported({ into: switchWith(hints, trunk) }).fabric.links.map(({ a, b, source, knowledge = "known" }) =>
    [endName(a).replace(".example.org", ""), b.port, source, knowledge].join(" "),
  );

it("makes hosts with uplinks, port groups and vMotion, and running VMs with their connected adapters", () => {
  const { fabric, origins, openUplinks, notes } = imported();
  expect(fabric.devices[0]).toMatchObject({
    site: "dc",
    ports: [
      { name: "vmnic0", bridge: "vSwitch0", hasUnknownCable: true },
      { bridge: "dvs", mtu: 9_000 },
      { name: "vmnic2" },
    ],
    migration: { segment: "vMotion", address: "10.0.40.1" },
  });
  expect(fabric.devices[0]?.networks).toContainEqual({
    name: "Web",
    vlan: 10,
    bridge: "dvs",
    uplinks: { active: ["vmnic1"], standby: ["vmnic2"] },
  });
  expect(fabric.endpoints).toMatchObject([
    {
      name: "web-1",
      memoryMiB: 4_096,
      nics: [{ segment: "Web", network: "Web", mac: "00:50:56:00:00:01", addresses: ["10.0.10.5"] }],
    },
  ]);
  expect(fabric.segments).toMatchObject([{ vlan: 10 }, { vlan: 40, mtu: 9_000 }]);
  expect(fabric.clusters).toEqual([{ name: "prod", hosts: ["esx-1.example.org", "esx-2.example.org"] }]);
  expect([origins.get("esx-2.example.org/vMotion"), openUplinks.length]).toEqual([
    { file: "a.xlsx", sheet: "vPort", row: 3 },
    6,
  ]);
  expect(notes.map(({ message }) => message)).toContainEqual(expect.stringMatching(/^1 adapter .* no VLAN.*: Plain$/));
});

it("uses the segments of the switches, and their native VLAN for an untagged port group", () => {
  const { fabric } = imported({ into: switchWith([{ description: "esx-1 vmnic1" }]) });
  const vlans = fabric.endpoints[0]?.nics.map(({ segment }) => fabric.segments.find(({ name }) => name === segment));
  expect(vlans).toMatchObject([{ name: "servers" }, { vlan: 5 }]);
  expect(imported({ into: fabric }).fabric).toEqual(fabric);
});

it("finds port groups that differ within a cluster, without any cable", () => {
  const { fabric } = imported({}, { vPort: tables.vPort.replace(/40$/, "41") });
  expect(checkFabric(indexFabric(fabric)).map(({ message }) => message)).toContainEqual(
    expect.stringContaining('"vMotion" is VLAN 40 on esx-1.example.org but VLAN 41'),
  );
});

it("takes vMotion from the named port group, and refuses one without an adapter", () => {
  const changed = { vSC_VMK: tables.vSC_VMK.replace("vMotion", "DB") };
  expect(imported({ vmotion: "db" }, changed).fabric.devices[0]?.migration?.segment).toBe("DB");
  expect(() => imported({ vmotion: "other" })).toThrow("no VMkernel adapter is in the port group other");
});

describe("the cables of hosts", () => {
  it("come from neighbours, by the name or the MAC address of the uplink", () => {
    expect(
      cables([
        { neighbour: { device: "ESX-1", port: "vmnic0", source: "cdp" } },
        { neighbour: { device: "localhost", port: "0200.0000.0202", source: "lldp" } },
        { neighbour: { device: "storage", source: "lldp" }, description: "esx-2 vmnic0" },
      ]),
    ).toEqual(["esx-1/vmnic0 Eth1 cdp known", "esx-2/vmnic2 Eth2 lldp known"]);
  });

  it("come from descriptions that name exactly one host, and no management controller", () => {
    const texts = ["to_ESX_1:vmnic2", "esx-11 vmnic1", "esx-1 iLO", "esx-1 or esx-2", "esx-2"];
    expect(cables(texts.map((description) => ({ description })))).toEqual([
      "esx-1/vmnic2 Eth1 description known",
      "esx-2/vmnic1 Eth5 description assumed",
    ]);
  });

  it("stay unknown if the port fits several virtual switches", () => {
    expect(cables([{ description: "esx-2" }], "all")).toEqual([]);
  });

  it("come from MAC tables, unless a port has learned several hosts", () => {
    const learned = [
      ["00:50:56:00:00:01"],
      ["02:00:00:00:02:00"],
      ["02:00:00:00:01:02", "00:50:56:00:00:01", "02:00:00:00:02:01"],
    ];
    expect(cables(learned.map((macs) => ({ macs })))).toEqual([
      "esx-1/vmnic1 Eth1 mac-table assumed",
      "esx-2/vmnic0 Eth2 mac-table known",
    ]);
  });
});
