/** Compares the commands for all changes on all platforms with golden files. `npx vitest run -u` updates the files. */
import { fileURLToPath } from "node:url";
import { describe, expect, it, test } from "vitest";
import { buildFabric, fabricEnd, portVlans } from "../fabric.fixture.ts";
import type { Platform } from "../fabric.ts";
import type { ConfigChange } from "../config-change.ts";
import { describeChange } from "./describe.ts";
import { everyChange, everyFabric } from "./every-change.fixture.ts";
import { renderChange, renderChanges } from "./render.ts";

/** Valid interface names for the fixture's ports on each platform. Linux and Open vSwitch accept any name. */
const interfaceNames: Readonly<Partial<Record<Platform, Readonly<Record<string, string>>>>> = (() => {
  const ports = ["p-access", "p-trunk", "p-native", "p-bond", "p-unread", "p-gateway", "p-all"];
  const named = (prefix: string, group: string) => ({
    ...Object.fromEntries(ports.map((port, at) => [port, `${prefix}${at + 1}`])),
    bond0: group,
  });
  return {
    ios: named("GigabitEthernet1/0/", "Port-channel1"),
    "nx-os": named("Ethernet1/", "port-channel1"),
    eos: named("Ethernet", "Port-Channel1"),
    junos: named("xe-0/0/", "ae1"),
    "aos-cx": named("1/1/", "lag1"),
    cumulus: named("swp", "bond1"),
    nvue: named("swp", "bond1"),
  };
})();

function withInterfaceNames<Data>(platform: Platform, data: Data): Data {
  const names = Object.entries(interfaceNames[platform] ?? {});
  const text = names.reduce((json, [from, to]) => json.replaceAll(`"${from}"`, `"${to}"`), JSON.stringify(data));
  return JSON.parse(text) as Data;
}

const platforms: readonly Platform[] = [
  "open-vswitch",
  "linux-bridge",
  "ios",
  "nx-os",
  "eos",
  "junos",
  "aos-cx",
  "cumulus",
  "nvue",
];
const kinds: Readonly<Record<ConfigChange["kind"], true>> = {
  "allow-vlan": true,
  "remove-vlans": true,
  "set-native": true,
  "set-vlans": true,
  "define-vlan": true,
  "undefine-vlan": true,
  "set-mtu": true,
  "filter-gateway": true,
  "add-gateway-address": true,
  "remove-gateway-address": true,
};

test("the fixture contains a change of every kind", () => {
  const found = new Set(Object.values(everyChange).flatMap((changes) => changes.map(({ kind }) => kind)));
  expect([...found].sort()).toEqual(Object.keys(kinds).sort());
});

test.each(platforms)("changes are rendered for %s as in the golden file", async (platform) => {
  const fabric = withInterfaceNames(platform, everyFabric);
  const text = Object.entries(withInterfaceNames(platform, everyChange))
    .map(([title, changes]) =>
      [
        `# ${title}`,
        ...changes.flatMap((change) => [`# = ${describeChange(change)}`, ...renderChange(fabric, change, platform)]),
      ].join("\n"),
    )
    .join("\n\n");
  const golden = fileURLToPath(new URL(`__golden__/${platform}.txt`, import.meta.url));
  await expect(`${text}\n`).toMatchFileSnapshot(golden);
});

test("a change is rendered for the device's platform, for Open vSwitch if it has an OVSDB address, or as plain text", () => {
  const fabric = buildFabric({
    devices: { sw1: { ovsdb: "unix:/run/sw1.sock" }, sw2: { platform: "junos" } },
    links: ["sw1/p1 sw2/xe-0/0/1", "sw3/Ethernet1 sw2/xe-0/0/2"],
  });
  const change = (end: string): ConfigChange => ({
    kind: "allow-vlan",
    port: fabricEnd(end),
    vlan: 20,
    before: portVlans("trunk 10"),
  });
  expect(renderChange(fabric, change("sw1/p1"))).toEqual(["ovs-vsctl --db=unix:/run/sw1.sock add port p1 trunks 20"]);
  expect(renderChange(fabric, change("sw2/xe-0/0/1"))).toEqual([
    "# on sw2",
    "set interfaces xe-0/0/1 unit 0 family ethernet-switching vlan members 20",
  ]);
  expect(renderChange(fabric, change("sw3/Ethernet1"))).toEqual(["sw3/Ethernet1: allow VLAN 20"]);
  expect(renderChange(fabric, change("sw3/Ethernet1"), "eos")).toEqual([
    "! on sw3",
    "interface Ethernet1",
    " switchport trunk allowed vlan add 20",
  ]);
});

test.each(["open-vswitch", "linux-bridge", "ios", "nx-os", "eos", "junos", undefined] as const)(
  "the commands for %s name the device",
  (platform) => {
    const parts = { ports: { "left/p1": "trunk 10", "right/p1": "trunk 10" } };
    const device = platform === undefined ? {} : { platform, ovsdb: "unix:/run/openvswitch/db.sock" };
    const fabric = buildFabric({ ...parts, devices: { left: device, right: device } });
    const [left, right] = ["left", "right"].map((name) =>
      renderChange(fabric, {
        kind: "allow-vlan",
        port: fabricEnd(`${name}/p1`),
        vlan: 20,
        before: portVlans("trunk 10"),
      }),
    );
    expect(left?.[0]).toContain("left");
    expect(right?.[0]).toContain("right");
    expect(left?.map((line) => line.replace("left", "right"))).toEqual(right);
  },
);

test.each(["open-vswitch", "linux-bridge"] as const)(
  "the commands for %s quote port names with shell characters",
  (platform) => {
    const device = { platform, ovsdb: "unix:/run/my switch/db.sock" };
    const fabric = buildFabric({ devices: { sw1: device }, ports: { "sw1/p1; reboot": "trunk 10" } });
    const port = { device: "sw1", port: "p1; reboot" };
    const text = renderChange(fabric, { kind: "allow-vlan", port, vlan: 20, before: portVlans("trunk 10") }).join("\n");
    expect(text).toContain("'p1; reboot'");
    expect(text.replaceAll(/'[^']*'/g, "")).not.toMatch(/reboot|my switch/);
  },
);

test("a list of VLANs that is too long for one command is split", () => {
  const vlans = Array.from({ length: 200 }, (_, index) => 2 + index * 3);
  const change: ConfigChange = {
    kind: "remove-vlans",
    port: fabricEnd("sw1/p-all"),
    vlans,
    before: portVlans("trunk all"),
  };
  const lines = renderChange(withInterfaceNames("ios", everyFabric), withInterfaceNames("ios", change), "ios");
  expect(lines.length).toBeGreaterThan(2);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThan(254);
  expect(lines.slice(2).flatMap((line) => (line.split("remove ")[1] ?? "").split(",").map(Number))).toEqual(vlans);
});

describe("an interface name that is invalid on the platform", () => {
  const changesOf = (platform: Platform, lag: string, ports: readonly string[]) => {
    const fabric = buildFabric({
      devices: { sw: { platform } },
      ports: Object.fromEntries(ports.map((port) => [`sw/${port}`, { vlans: portVlans("trunk 10"), lag }])),
    });
    const changes = ports.map((port): ConfigChange => ({
      kind: "allow-vlan",
      port: { device: "sw", port },
      vlan: 20,
      before: portVlans("trunk 10"),
    }));
    return renderChanges(fabric, changes);
  };

  it.each([
    ["ios", "to-h2", ["Gi1/0/2", "Gi1/0/3"], "on the port-channel of Gi1/0/2 and Gi1/0/3 of sw: allow VLAN 20"],
    ["nx-os", "vpc11", ["Eth1/1"], "on the port-channel of Eth1/1 of sw: allow VLAN 20"],
    ["eos", "lag1", ["Et1", "Et2"], "on the port-channel of Et1 and Et2 of sw: allow VLAN 20"],
    ["junos", "up", ["xe-0/0/1"], "on the aggregated Ethernet interface of xe-0/0/1 of sw: allow VLAN 20"],
    ["linux-bridge", "to-h2", ["swp1", "swp2"], "on the bond of swp1 and swp2 of sw: allow VLAN 20"],
  ] as const)("is replaced by plain text, once for an aggregation group (%s)", (platform, lag, ports, text) => {
    expect(changesOf(platform, lag, ports)).toEqual([text]);
  });

  it.each([
    ["ios", "Po3", "interface Po3"],
    ["ios", "port-channel3", "interface port-channel3"],
    ["nx-os", "port-channel 11", "interface port-channel 11"],
    ["eos", "Port-Channel3", "interface Port-Channel3"],
    ["junos", "ae3", "set interfaces ae3 unit 0 family ethernet-switching vlan members 20"],
    ["linux-bridge", "bond3", "on sw: bridge vlan add dev bond3 vid 20"],
  ] as const)("is not confused with a valid name: %s accepts %s", (platform, lag, line) => {
    expect(changesOf(platform, lag, ["x1", "x2"])).toContain(line);
  });

  it("is also replaced by plain text if it is the name of a port", () => {
    const fabric = buildFabric({ devices: { sw: { platform: "ios" } }, ports: { "sw/uplink": "trunk 10" } });
    const port = { device: "sw", port: "uplink" };
    expect(renderChange(fabric, { kind: "allow-vlan", port, vlan: 20, before: portVlans("trunk 10") })).toEqual([
      "on port uplink of sw: allow VLAN 20",
    ]);
  });
});
