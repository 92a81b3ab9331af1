/** Dry runs towards 39 networks that were built on Linux, pinged, and then listed by the API of Proxmox VE 9.2.11. */
import { parseFabricDocument } from "@trunkline/fabric";
import type { CheckResult } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { answer, faultFile, hasRecordings, recording, withRecorded, worstOf } from "./recorded-proxmox.fixture.ts";

type Entry = Record<string, unknown>;

interface Layout {
  name: string;
  source: string;
  nic: string;
  guestTag: number | null;
  ping: string;
  expected: string;
  switch: { native: number; eno1: number[]; eno2: number[]; isLacp: boolean };
  network: Entry[];
  bridges: {
    name: string;
    vlan_filtering: number;
    ports: { name: string; vlans?: string[]; primary_vlan?: number }[];
  }[];
}

const layouts = (hasRecordings ? faultFile("layouts.jsonl").trim().split("\n") : []).map(
  (line) => JSON.parse(line) as Layout,
);

/** db1 moves from pve2 to pve1. */
async function dryRun(target: Layout): Promise<readonly CheckResult[]> {
  const nodes = Object.entries({ pve1: target, pve2: layouts.find(({ name }) => name === target.source) ?? target });
  const cables = nodes.flatMap(
    (
      [
        node,
        {
          switch: { native, isLacp, ...trunks },
          network,
        },
      ],
      at,
    ) =>
      Object.entries(trunks).map(([card, trunk], number) => ({
        node,
        card: (network.find(({ altnames }) => String(altnames) === card)?.["iface"] as string | undefined) ?? card,
        port: { name: `Ethernet${at + 1}/${number + 1}`, trunk, native, ...(isLacp && { lag: "Port-Channel1" }) },
      })),
  );
  const document = {
    devices: [
      { name: "sw1", kind: "switch", platform: "eos", ports: cables.map(({ port }) => port) },
      ...nodes.map(([name]) => ({
        name,
        kind: "host",
        ports: cables.filter(({ node }) => node === name).map(({ card }) => ({ name: card })),
      })),
    ],
    links: cables.map(({ node, card, port }) => ({ a: `${node}/${card}`, b: `sw1/${port.name}` })),
  };
  const exchanges = [
    ...recording("pending-uplink"),
    ...nodes.flatMap(([node, { network, bridges }]) => [
      answer(`/nodes/${node}/network`, network),
      answer(`/nodes/${node}/sdn/zones/localnetwork/bridges`, bridges),
    ]),
    answer(
      "/cluster/status",
      nodes.map(([name]) => ({ type: "node", name, online: 1 })),
    ),
  ].map((one) =>
    one.path.endsWith("/config")
      ? answer(one.path, one.path.includes("/102/") ? { net0: `virtio=BC:24:11:00:01:02,${target.nic}` } : {})
      : one,
  );
  return await withRecorded(
    exchanges,
    async (scene) => await scene.dryRun("db1", "pve1"),
    parseFabricDocument(JSON.stringify(document), "switch.yaml"),
  );
}

/** Follows a printed fix as an administrator would. The kernel's list changes as after a reload. */
function withFix(broken: Layout, fix: string): Layout {
  const layout = structuredClone(broken);
  const entry = (name = ""): Entry => layout.network.find(({ iface }) => iface === name) ?? {};
  const [bridge, kernel = { name: "", vlan_filtering: 0, ports: [] }] = [entry("vmbr0"), layout.bridges[0]];
  const [port = { name: "" }] = kernel.ports;
  const device = layout.network.find(({ type }) => type === "vlan") ?? {};
  const steps: readonly (readonly [RegExp, (...words: string[]) => unknown])[] = [
    [/interface (?:Ethernet1\/1|Port-Channel1);.* vlan add (\d+)/, (vlan) => layout.switch.eno1.push(Number(vlan))],
    [/interface (?:Ethernet1\/2|Port-Channel1);.* vlan add (\d+)/, (vlan) => layout.switch.eno2.push(Number(vlan))],
    [/send VLAN 5 tagged on port Ethernet1\/1/, () => Object.assign(layout.switch, { native: 1, eno1: [5, 10, 20] })],
    [
      /"iface (\w+)": bridge-vids ([^;]+);.*ifreload -a/,
      (name, vids) => {
        entry(name)["bridge_vids"] = vids;
        port.vlans = String(entry(port.name)["bridge_vids"] ?? bridge["bridge_vids"]).split(" ");
      },
    ],
    [
      /"iface (\w+)": (\S+) in ovs_options;.*ifreload -a/,
      (name, ovs_options) => Object.assign(entry(name), { ovs_options }),
    ],
    [
      /make vmbr0 VLAN-aware/,
      () => {
        Object.assign(bridge, { bridge_vlan_aware: 1, bridge_vids: "2-4094" });
        Object.assign(port, { vlans: ["2-4094"], primary_vlan: 1 });
        kernel.vlan_filtering = 1;
      },
    ],
    [
      /use only vmbr0\.10|create the VLAN device on vmbr0/,
      () => Object.assign(device, { iface: "vmbr0.10", "vlan-raw-device": "vmbr0" }),
    ],
    [
      /by a bridge (\w+) on the uplink's VLAN (\d+)/,
      (iface, vlan) => Object.assign(device, { iface, type: "bridge", bridge_ports: `eno1.${vlan}`, "vlan-id": null }),
    ],
    [
      /(?:on pve1 (?:to )?VLAN|leave with tag) (\d+)$/,
      (vlan) => {
        port.name = `eno1.${vlan}`;
        bridge["bridge_ports"] = port.name;
      },
    ],
    [/make VLAN 1 the native VLAN of port eno1/, () => Object.assign(port, { primary_vlan: 1 })],
    [/let vmbr0 on pve1 pass frames without a tag/, () => Object.assign(entry("eno1"), { ovs_tag: null })],
    [/give the NIC the tag (\d+)/, (tag) => Object.assign(layout, { nic: `${layout.nic},tag=${tag}` })],
  ];
  for (const [pattern, step] of steps) {
    const words = pattern.exec(fix);
    if (words !== null) step(...words.slice(1));
  }
  // The recording has removed these lines. Without them, the cables of the bond are unknown.
  if (layout.name === "bond-master-gap")
    for (const card of ["eno1", "eno2"]) entry(card)["options"] = ["bond-master bond0"];
  return layout;
}

const settingsOf = ({ nic, switch: ports, network, bridges }: Layout): string =>
  JSON.stringify([
    nic,
    ports,
    network
      .map((entry) => JSON.stringify(entry, ["iface", "bridge_ports", "ovs_tag", "ovs_options", "cidr"]))
      .toSorted(),
    JSON.stringify(bridges, ["vlan_filtering", "ports", "name", "vlans", "primary_vlan"]),
  ]);

describe.runIf(hasRecordings)("recorded layouts", () => {
  test("are complete", () => expect(layouts).toHaveLength(39));

  test.each(layouts)("$name: $expected, and each fix passes", async (layout) => {
    const [worst, words = ""] = layout.expected.split(", saying that ");
    const checks = await dryRun(layout);
    expect(worstOf(checks)).toBe(worst);
    expect(checks.map(({ message }) => message).join("\n")).toContain(words);
    if (worst !== "block" && worst !== "warn") return;
    const fixes = checks.flatMap(({ severity, fix = "none" }) => (severity === "pass" ? [] : fix.split("; or ")));
    for (const fixed of fixes.map((fix) => withFix(layout, fix))) {
      expect((await dryRun(fixed)).filter(({ severity }) => severity !== "pass")).toEqual([]);
      // Two layouts lost pings for a reason that their settings do not show: no carrier, and no ifreload.
      const failed = layouts.filter(({ ping, expected }) => ping.includes("lost") && !expected.startsWith("pass"));
      expect(failed.map(settingsOf)).not.toContain(settingsOf(fixed));
    }
  });
});
