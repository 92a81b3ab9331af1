import { readFileSync, writeFileSync } from "node:fs";
import { failureEffects, flowPath, indexFabric, linkId } from "@trunkline/fabric";
import { reversed, throughDocument } from "@trunkline/fabric/testing";
import { describe, expect, it } from "vitest";
import { importNetbox } from "./import-netbox.ts";

const golden = (name: string): URL => new URL(`./__golden__/${name}`, import.meta.url);
const input = (): Record<string, unknown> =>
  JSON.parse(readFileSync(golden("two-sites.input.json"), "utf8")) as Record<string, unknown>;

interface Panel {
  readonly positions: number;
  /** Position of each front port on the rear port, by the ID of the front port. */
  readonly fronts: Readonly<Record<number, number>>;
}

/** Two devices with the interfaces i1 and i2, and patch panels between them. Panels are named by their rear ports. */
function cabled(cables: readonly (readonly [string, string])[], panels: Readonly<Record<number, Panel>> = {}): unknown {
  const kinds: Readonly<Record<string, string>> = {
    i: "dcim.interface",
    f: "dcim.frontport",
    r: "dcim.rearport",
    p: "dcim.powerport",
  };
  const ends = (end: string): unknown => [{ object_type: kinds[end.slice(0, 1)], object_id: Number(end.slice(1)) }];
  const device = (id: number): object => ({ id, name: `d${id}` });
  return {
    "dcim/devices": [device(1), device(2)],
    "dcim/interfaces": [1, 2].map((id) => ({ id, name: "e1", device: device(id), type: "1000base-t" })),
    "dcim/cables": cables.map(([a, b], index) => ({ id: index + 1, a_terminations: ends(a), b_terminations: ends(b) })),
    "dcim/rear-ports": Object.entries(panels).map(([id, { positions }]) => ({ id: Number(id), positions })),
    "dcim/front-ports": Object.entries(panels).flatMap(([rear, { fronts }]) =>
      Object.entries(fronts).map(([id, position]) => ({
        id: Number(id),
        rear_port: { id: Number(rear) },
        rear_port_position: position,
      })),
    ),
  };
}

describe("import from NetBox", () => {
  it("returns the fabric and notes of the golden file", () => {
    const result = importNetbox(input());
    if (process.env["UPDATE_GOLDEN"] === "1")
      writeFileSync(golden("two-sites.fabric.json"), `${JSON.stringify(result, undefined, 2)}\n`);
    expect(result).toEqual(JSON.parse(readFileSync(golden("two-sites.fabric.json"), "utf8")));
    expect(throughDocument(result.fabric)).toEqual(result.fabric);
  });

  it("does not depend on the order of objects and fields", () => {
    expect(importNetbox(reversed(input())).fabric).toEqual(importNetbox(input()).fabric);
  });

  it("accepts API paths with prefix and slash, and lists instead of pages", () => {
    const data = input();
    const renamed = Object.fromEntries(Object.entries(data).map(([path, answer]) => [`/api/${path}/`, answer]));
    expect(importNetbox(renamed).fabric).toEqual(importNetbox(data).fabric);
    const { results } = data["dcim/devices"] as { results: unknown };
    expect(importNetbox({ ...data, "dcim/devices": results }).fabric).toEqual(importNetbox(data).fabric);
  });

  it("imports the same VLAN number in two sites as two segments", () => {
    const segments = importNetbox(input()).fabric.segments.filter(({ vlan }) => vlan === 130);
    expect(segments.map(({ name, sites }) => `${name} in ${sites?.join()}`)).toEqual([
      "data@DC 1 in DC 1",
      "data@dc2 in DC 2",
    ]);
  });

  it("finds the site of a VLAN group's rack, location or cluster", () => {
    const data = input();
    const scope = (type: string, more: object): unknown => [
      { id: 1, name: "stretched", scope_type: type, scope_id: 5, scope: { id: 5, name: "x" }, ...more },
    ];
    const sitesOf = (groups: unknown, more: object): unknown =>
      importNetbox({ ...data, "ipam/vlan-groups": groups, ...more }).fabric.segments.find(({ name }) => name === "web")
        ?.sites;
    expect(sitesOf(scope("dcim.rack", {}), { "dcim/racks": [{ id: 5, site: { id: 1, name: "DC 1" } }] })).toEqual([
      "DC 1",
    ]);
    expect(
      sitesOf(scope("dcim.location", {}), { "dcim/locations": [{ id: 5, site: { id: 2, name: "DC 2" } }] }),
    ).toEqual(["DC 2"]);
    const cluster = { id: 5, name: "c", scope_type: "dcim.site", scope: { id: 2, name: "DC 2" } };
    expect(sitesOf(scope("virtualization.cluster", {}), { "virtualization/clusters": [cluster] })).toEqual(["DC 2"]);
    expect(sitesOf(scope("dcim.rack", {}), {})).toBeUndefined();
  });

  it("imports a device that runs VMs as a host, regardless of its role", () => {
    const data = input() as { "dcim/devices": { results: { name: string; role: unknown; cluster: unknown }[] } };
    for (const device of data["dcim/devices"].results)
      if (device.name === "h1") Object.assign(device, { role: { slug: "misc" }, cluster: null });
    expect(importNetbox(data).fabric.devices.find(({ name }) => name === "h1")?.kind).toBe("host");
  });

  it("imports two switches as an MLAG pair if an aggregation group of a host is connected to both", () => {
    const data = cabled([["i1", "i2"]]) as Record<string, unknown[]>;
    const member = (id: number, device: number, lag: number): object => ({
      id,
      name: `e${id}`,
      device: { id: device },
      type: "1000base-t",
      lag: { id: lag },
    });
    const group = (id: number, device: number): object => ({
      id,
      name: `bond${device}`,
      device: { id: device },
      type: "lag",
      mode: "tagged-all",
    });
    data["dcim/devices"] = [1, 2, 3].map((id) => ({
      id,
      name: `d${id}`,
      role: { slug: id === 1 ? "server" : "leaf" },
    }));
    data["dcim/interfaces"] = [
      member(1, 1, 9),
      member(2, 2, 8),
      member(3, 1, 9),
      member(4, 3, 7),
      group(9, 1),
      group(8, 2),
      group(7, 3),
    ];
    const ends = (id: number): unknown => [{ object_type: "dcim.interface", object_id: id }];
    data["dcim/cables"] = [
      { id: 1, a_terminations: ends(1), b_terminations: ends(2) },
      { id: 2, a_terminations: ends(3), b_terminations: ends(4) },
    ];
    const { fabric } = importNetbox(data);
    expect(fabric.devices.map(({ mlag }) => mlag)).toEqual([undefined, "d2+d3", "d2+d3"]);
    expect(fabric.devices[0]?.ports.map(({ lag }) => lag)).toEqual(["bond1", "bond1"]);
  });

  it("sets VLANs to unknown if the port translates them or has no mode", () => {
    const leaf = importNetbox(input()).fabric.devices.find(({ name }) => name === "leaf1");
    expect(leaf?.ports.find(({ name }) => name === "Ethernet7")?.vlans).toMatchObject({ kind: "unknown" });
    const core = importNetbox(input()).fabric.devices.find(({ name }) => name === "core1");
    expect(core?.ports.map(({ vlans }) => vlans.kind)).toEqual(["unknown"]);
  });

  it("applies VLANs and MTU of an aggregation group to its members", () => {
    const leaf = importNetbox(input()).fabric.devices.find(({ name }) => name === "leaf1");
    expect(leaf?.ports.find(({ name }) => name === "Ethernet49")).toEqual({
      name: "Ethernet49",
      vlans: { kind: "trunk", trunks: "all" },
      mtu: 9214,
      lag: "Port-Channel1",
    });
  });

  it("reads cables of NetBox releases before 3.3", () => {
    const data = cabled([]) as Record<string, unknown>;
    data["dcim/cables"] = [
      {
        id: 1,
        termination_a_type: "dcim.interface",
        termination_a_id: 1,
        termination_b_type: "dcim.interface",
        termination_b_id: 2,
      },
    ];
    expect(importNetbox(data).fabric.links.map(linkId)).toEqual(["d1/e1--d2/e1"]);
  });
});

describe("a cable in NetBox", () => {
  const one = { positions: 1, fronts: {} };

  it.each<readonly [string, unknown, readonly string[]]>([
    ["connects two interfaces", cabled([["i1", "i2"]]), ["d1/e1--d2/e1"]],
    [
      "passes through a patch panel",
      cabled(
        [
          ["i1", "f11"],
          ["r10", "i2"],
        ],
        { 10: { ...one, fronts: { 11: 1 } } },
      ),
      ["d1/e1--d2/e1"],
    ],
    [
      "passes through two patch panels at the same position",
      cabled(
        [
          ["i1", "f12"],
          ["r10", "r20"],
          ["f22", "i2"],
        ],
        {
          10: { positions: 4, fronts: { 11: 1, 12: 2 } },
          20: { positions: 4, fronts: { 21: 1, 22: 2 } },
        },
      ),
      ["d1/e1--d2/e1"],
    ],
    [
      "does not connect different positions of two patch panels",
      cabled(
        [
          ["i1", "f11"],
          ["r10", "r20"],
          ["f22", "i2"],
        ],
        {
          10: { positions: 4, fronts: { 11: 1 } },
          20: { positions: 4, fronts: { 22: 2 } },
        },
      ),
      [],
    ],
    [
      "to a rear port with several positions creates no link",
      cabled([["i1", "r10"]], { 10: { positions: 2, fronts: { 11: 1 } } }),
      [],
    ],
    ["to a power port creates no link", cabled([["i1", "p7"]]), []],
    [
      "in a loop creates no link",
      cabled(
        [
          ["i1", "f11"],
          ["r10", "r20"],
          ["f21", "f11"],
        ],
        { 10: { ...one, fronts: { 11: 1 } }, 20: { ...one, fronts: { 21: 1 } } },
      ),
      [],
    ],
  ])("%s", (_what, data, links) => {
    const { fabric, notes } = importNetbox(data);
    expect(fabric.links.map(linkId)).toEqual(links);
    expect(notes.some(({ message }) => message.includes("no link was added"))).toBe(links.length === 0);
  });

  it("has the capacity of its slower interface, or none if both speeds are unknown", () => {
    const data = cabled([["i1", "i2"]]) as { "dcim/interfaces": { speed?: number; type?: string }[] };
    expect(importNetbox(data).fabric.links[0]?.capacityBps).toBe(1_000_000_000);
    Object.assign(data["dcim/interfaces"][0] ?? {}, { speed: 100_000 });
    expect(importNetbox(data).fabric.links[0]?.capacityBps).toBe(100_000_000);
    for (const port of data["dcim/interfaces"]) Object.assign(port, { speed: null, type: "other" });
    expect(importNetbox(data).fabric.links[0]).toEqual({
      a: { device: "d1", port: "e1" },
      b: { device: "d2", port: "e1" },
    });
  });
});

/** Returns the devices on the path between two VMs, or why there is no path. */
function pathIn(data: unknown, from: string, to: string): string {
  const fabric = throughDocument(importNetbox(data).fabric);
  const { forward } = flowPath(indexFabric(fabric), { name: "f", from, to, rateBps: 1 });
  if (forward.kind === "known") return forward.legs.flatMap(({ from: start, to: end }) => [start, end]).join(" ");
  return forward.kind === "broken" ? `broken: ${forward.why.message}` : `${forward.kind}: ${forward.why}`;
}

type Objects = Readonly<Record<string, readonly object[]>>;

/** Ports: `sw1/e1: 10 20` has tagged VLANs, `r1/e1` has no mode. Cables: `sw1/e1 r1/e1`. */
function network(
  ports: readonly string[],
  cables: readonly string[],
  more: Objects = {},
): Record<string, readonly object[]> {
  const names = [...new Set(ports.map((port) => port.split("/")[0] ?? ""))];
  const roles: Readonly<Record<string, string>> = { h: "server", r: "router", f: "firewall" };
  const vlan = (vid: string): object => ({ id: Number(vid), vid: Number(vid), name: `v${vid}` });
  const ends = ports.map((port) => port.split(":")[0] ?? "");
  const cabled = cables.map((cable) => cable.split(" ").map((end) => ends.indexOf(end) + 1));
  const end = (id: number | undefined): readonly object[] => [{ object_type: "dcim.interface", object_id: id }];
  return {
    "dcim/devices": names.map((name, index) => ({
      id: index + 1,
      name,
      role: { slug: roles[name.slice(0, 1)] ?? "switch" },
    })),
    "dcim/interfaces": ports.map((port, index) => {
      const [name = "", tagged] = port.split(": ");
      const [device = "", ...rest] = name.split("/");
      return {
        id: index + 1,
        name: rest.join("/"),
        device: { id: names.indexOf(device) + 1 },
        type: name.includes(".") ? "virtual" : "1000base-t",
        ...(tagged === undefined ? {} : { mode: "tagged", tagged_vlans: tagged.split(" ").map(vlan) }),
      };
    }),
    "dcim/cables": cabled.map(([a, b], index) => ({ id: index + 1, a_terminations: end(a), b_terminations: end(b) })),
    "ipam/vlans": ["10", "20"].map(vlan),
    "ipam/prefixes": [
      { id: 1, prefix: "10.0.10.0/24", vlan: { id: 10 } },
      { id: 2, prefix: "10.0.20.0/24", vlan: { id: 20 } },
    ],
    "ipam/ip-addresses": [],
    "ipam/fhrp-groups": [],
    ...more,
  };
}

const addressed = (...pairs: readonly (readonly [number, string])[]): Objects => ({
  "ipam/ip-addresses": pairs.map(([port, address], index) => ({
    id: index + 1,
    address,
    assigned_object_type: "dcim.interface",
    assigned_object_id: port,
  })),
});

/** VMs in VLANs 10, 10 and 20, on the devices with these numbers. */
const machines = (...devices: readonly number[]): Objects => ({
  "virtualization/virtual-machines": devices.map((device, index) => ({
    id: index + 1,
    name: `vm${index + 1}`,
    device: { id: device },
  })),
  "virtualization/interfaces": [10, 10, 20].slice(0, devices.length).map((id, index) => ({
    id: index + 1,
    name: "eth0",
    virtual_machine: { id: index + 1 },
    untagged_vlan: { id },
    mac_address: null,
    mac_addresses: [{ id: index + 1, mac_address: `52:54:00:00:00:0${index + 1}` }],
  })),
});

describe("a virtual chassis in NetBox", () => {
  const stack = (count: number, more: Objects = {}): Record<string, readonly object[]> => {
    const data = network(
      ["h1/e: 10", "h2/e: 10", ...Array.from({ length: count }, (_, at) => `sw${at + 1}/e: 10`)],
      ["h1/e sw1/e", `h2/e sw${count}/e`],
      { ...machines(1, 2), ...more },
    );
    const devices = data["dcim/devices"] ?? [];
    return {
      ...data,
      "dcim/devices": devices.map((device, at) =>
        at < 2 ? device : { ...device, virtual_chassis: { id: 1, name: "st" } },
      ),
    };
  };

  it.each([2, 3, 4])("with %i members forwards like one switch", (count) => {
    const { fabric, notes } = importNetbox(stack(count));
    expect(fabric.links.filter(({ kind }) => kind === "peer-link")).toHaveLength(count - 1);
    expect(notes.map(({ path }) => path)).toContain("virtual chassis st");
    expect(pathIn(stack(count), "vm1", "vm2")).toBe("h1 h2");
  });

  it("routes on every member, although only the master has VLAN interfaces in NetBox", () => {
    const data = network(
      ["h1/e: 10", "h2/e: 20", "sw1/e: 10", "sw2/e: 20", "sw1/Vlan10.0", "sw1/Vlan20.0"],
      ["h1/e sw1/e", "h2/e sw2/e"],
      { ...machines(1, 1, 2), ...addressed([5, "10.0.10.1/24"], [6, "10.0.20.1/24"]) },
    );
    const members = (data["dcim/devices"] ?? []).map((device, at) =>
      at < 2 ? device : { ...device, virtual_chassis: { id: 1, name: "st" } },
    );
    const stacked = { ...data, "dcim/devices": members };
    expect(importNetbox(stacked).fabric.gateways).toMatchObject([
      { segment: "v10", kind: "mlag", address: "10.0.10.1", members: [{ device: "sw1" }, { device: "sw2" }] },
      { segment: "v20", kind: "mlag", address: "10.0.20.1", members: [{ device: "sw1" }, { device: "sw2" }] },
    ]);
    const { fabric } = importNetbox(stacked);
    expect(
      failureEffects(indexFabric(fabric), { device: "sw1" }).map(({ kind, subjects }) => [kind, subjects]),
    ).toEqual([["cut-off", ["vm1", "vm2", "v10"]]]);
  });

  it("uses cables between its members as peer links", () => {
    const data = stack(2);
    const interfaces = [3, 4].map((device) => ({
      id: device + 10,
      name: "stack",
      device: { id: device },
      type: "other",
    }));
    const ends = (id: number): unknown => [{ object_type: "dcim.interface", object_id: id }];
    const { fabric } = importNetbox({
      ...data,
      "dcim/interfaces": [...(data["dcim/interfaces"] ?? []), ...interfaces],
      "dcim/cables": [...(data["dcim/cables"] ?? []), { id: 9, a_terminations: ends(13), b_terminations: ends(14) }],
    });
    expect(fabric.links.filter(({ kind }) => kind === "peer-link").map(linkId)).toEqual(["sw1/stack--sw2/stack"]);
  });
});

describe("a routed port in NetBox", () => {
  const vms = machines(1, 1, 1);

  it.each<readonly [string, readonly string[], readonly string[], Objects]>([
    [
      "carries the VLANs of its subinterfaces",
      ["h1/e: 10 20", "sw1/e: 10 20", "sw1/r: 10 20", "r1/e", "r1/e.10", "r1/e.20"],
      ["h1/e sw1/e", "sw1/r r1/e"],
      addressed([5, "10.0.10.1/24"], [6, "10.0.20.1/24"]),
    ],
    [
      "is in the VLAN of its address",
      ["h1/e: 10 20", "sw1/e: 10 20", "sw1/a", "r1/a", "sw1/b", "r1/b"],
      ["h1/e sw1/e", "sw1/a r1/a", "sw1/b r1/b"],
      addressed([4, "10.0.10.1/24"], [6, "10.0.20.1/24"]),
    ],
  ])("%s", (_what, ports, cables, addresses) => {
    const data = network(ports, cables, { ...vms, ...addresses });
    const access = (id: number): object => ({ mode: "access", untagged_vlan: { id } });
    const interfaces = (data["dcim/interfaces"] ?? []).map((port, at) =>
      ports[at] === "sw1/a" ? { ...port, ...access(10) } : ports[at] === "sw1/b" ? { ...port, ...access(20) } : port,
    );
    expect(pathIn({ ...data, "dcim/interfaces": interfaces }, "vm1", "vm3")).toBe("h1 r1 r1 h1");
  });

  it("gets a segment for its link if no VLAN contains its addresses", () => {
    const data = network(
      ["h1/e: 10", "r1/a: 10", "r1/x", "r2/x", "r2/a: 20", "h2/e: 20"],
      ["h1/e r1/a", "r1/x r2/x", "r2/a h2/e"],
      {
        ...machines(1, 1, 4),
        ...addressed([2, "10.0.10.1/24"], [3, "10.9.0.0/31"], [4, "10.9.0.1/31"], [5, "10.0.20.1/24"]),
      },
    );
    const { fabric } = importNetbox(data);
    expect(fabric.segments.find(({ name }) => name === "r1-r2")).toEqual({
      name: "r1-r2",
      vlan: 4094,
      subnets: ["10.9.0.0/31"],
    });
    expect(pathIn(data, "vm1", "vm3")).toBe("h1 r1 r1 r2 r2 h2");
  });

  it("of a host has unknown VLANs, because the host's address does not show the VLANs of its VMs", () => {
    const data = network(["h1/e", "sw1/e: 10"], ["h1/e sw1/e"], addressed([1, "10.0.20.5/24"]));
    expect(importNetbox(data).fabric.devices[0]?.ports[0]?.vlans.kind).toBe("unknown");
  });
});

describe("a NetBox export with missing or unsupported parts", () => {
  const disconnected = ["h1/e: 10", "h2/e: 10", "sw1/e: 10", "sw2/e: 10", "sw1/x: 10", "sw2/x: 10"];
  const cables = ["h1/e sw1/e", "h2/e sw2/e"];
  const vms = machines(1, 2);
  const ends = (...ids: readonly number[]): unknown =>
    ids.map((id) => ({ object_type: "dcim.interface", object_id: id }));
  const withCable = (cable: object): Objects => {
    const data = network(disconnected, cables, vms);
    return { ...data, "dcim/cables": [...(data["dcim/cables"] ?? []), { id: 9, ...cable }] };
  };

  it.each<readonly [string, Objects]>([
    ["a cable with several ends", withCable({ a_terminations: ends(5), b_terminations: ends(6, 99) })],
    [
      "ports whose cables are missing",
      {
        ...network(disconnected, cables, vms),
        "dcim/interfaces": (network(disconnected, cables, vms)["dcim/interfaces"] ?? []).map((port, at) =>
          at > 3 ? { ...port, cable: { id: 77 } } : port,
        ),
      },
    ],
  ])("%s: the path is unknown", (_what, data) => {
    expect(pathIn(data, "vm1", "vm2")).toMatch(/^unknown: the cables of sw1\/x and sw2\/x/);
  });

  it.each<readonly [string, Objects]>([
    [
      "terminations that are interfaces",
      {
        "vpn/l2vpn-terminations": [3, 4].map((id) => ({
          id,
          assigned_object_type: "dcim.interface",
          assigned_object_id: id,
        })),
      },
    ],
    [
      "a termination that is a VLAN",
      { "vpn/l2vpn-terminations": [{ id: 1, assigned_object_type: "ipam.vlan", assigned_object_id: 10 }] },
    ],
    [
      "interfaces that name their termination",
      {
        "dcim/interfaces": (network(disconnected, cables, vms)["dcim/interfaces"] ?? []).map((port, at) =>
          at === 2 || at === 3 ? { ...port, l2vpn_termination: { id: 1 } } : port,
        ),
      },
    ],
  ])("an L2VPN with %s: the path is unknown", (_what, l2vpn) => {
    const data = { ...network(disconnected, cables, vms), ...l2vpn };
    expect(pathIn(data, "vm1", "vm2")).toMatch(/^unknown: the cables of sw1\/l2vpn and sw2\/l2vpn/);
  });

  it.each<readonly [string, Objects]>([
    ["a complete export", network(disconnected, cables, vms)],
    [
      "an L2VPN at one end only",
      {
        ...network(disconnected, cables, vms),
        "vpn/l2vpn-terminations": [{ id: 1, assigned_object_type: "dcim.interface", assigned_object_id: 3 }],
      },
    ],
    ["a planned cable", withCable({ status: "planned", a_terminations: ends(5), b_terminations: ends(6, 99) })],
    [
      "a power cable",
      withCable({ a_terminations: ends(5), b_terminations: [{ object_type: "dcim.powerport", object_id: 1 }] }),
    ],
  ])("%s: the path is broken", (_what, data) => {
    expect(pathIn(data, "vm1", "vm2")).toMatch(/^broken: v10 does not connect h1 and h2/);
  });

  it("only the first page of cables: the path is unknown", () => {
    const data = network(disconnected, cables, vms);
    const results = data["dcim/cables"];
    expect(pathIn({ ...data, "dcim/cables": { count: 50, results } }, "vm1", "vm2")).toMatch(/^unknown/);
  });

  it("no gateways, or an unsupported gateway protocol: the path is unknown", () => {
    const data = network(["h1/e: 10 20", "sw1/e: 10 20"], ["h1/e sw1/e"], machines(1, 1, 1));
    expect(pathIn(data, "vm1", "vm3")).toBe("broken: v10 has no gateway and no router");
    const { "ipam/fhrp-groups": _groups, ...partial } = data;
    expect(pathIn(partial, "vm1", "vm3")).toMatch(/^unknown: .*gateways that are missing in the export/);
    const carp = {
      "ipam/fhrp-groups": [{ id: 1, protocol: "carp", ip_addresses: [{ address: "10.0.10.1/24" }] }],
      "ipam/fhrp-group-assignments": [{ id: 1, group: { id: 1 }, interface_type: "dcim.interface", interface_id: 2 }],
    };
    expect(pathIn({ ...data, ...carp }, "vm1", "vm3")).toMatch(/^unknown: .*gateway 10.0.10.1/);
  });

  it("tunnels: routed paths are unknown, and bridged paths are broken", () => {
    const ports = ["h1/e: 10 20", "r1/e: 10", "r1/Tunnel1.0", "h2/e: 10 20", "r2/e: 20", "r2/wg0.0"];
    const data = network(ports, ["h1/e r1/e", "h2/e r2/e"], {
      ...machines(1, 3, 3),
      ...addressed([2, "10.0.10.1/24"], [5, "10.0.20.1/24"]),
    });
    expect(pathIn(data, "vm1", "vm3")).toContain("unknown: r1 has no route to v20, but the cables of r1/Tunnel1");
    expect(pathIn(data, "vm1", "vm2")).toContain("broken");
  });

  it("no cables: the import reads links from the connected endpoints of interfaces", () => {
    const { "dcim/cables": _cables, ...data } = network(["h1/e: 10", "sw1/e: 10"], []);
    const interfaces = (data["dcim/interfaces"] ?? []).map((port, at) => ({
      ...port,
      connected_endpoints: [{ id: 2 - at }],
      connected_endpoints_type: "dcim.interface",
    }));
    expect(importNetbox({ ...data, "dcim/interfaces": interfaces }).fabric.links.map(linkId)).toEqual(["h1/e--sw1/e"]);
  });
});

it("the NetBox import uses the only MAC address of a VM interface without a primary MAC address", () => {
  const data = network(["h1/e: 10"], [], machines(1));
  expect(importNetbox(data).fabric.endpoints[0]?.nics[0]?.mac).toBe("52:54:00:00:00:01");
});

describe("import of invalid NetBox data", () => {
  it.each<readonly [string, unknown, string]>([
    ["an empty mapping", {}, "dcim/devices"],
    ["devices without interfaces", { "dcim/devices": [] }, "dcim/interfaces"],
    ["text instead of a list", { "dcim/devices": "none", "dcim/interfaces": [] }, "dcim/devices"],
    ["a page without results", { "dcim/devices": { count: 0 }, "dcim/interfaces": [] }, "dcim/devices.results"],
    ["an object without an ID", { "dcim/devices": [{ name: "a" }], "dcim/interfaces": [] }, "dcim/devices[0].id"],
    [
      "the same path twice",
      { "dcim/devices": [], "/api/dcim/devices/": [], "dcim/interfaces": [] },
      "/api/dcim/devices/",
    ],
    [
      "an invalid VLAN number",
      { "dcim/devices": [], "dcim/interfaces": [], "ipam/vlans": [{ id: 1, name: "x", vid: 5000 }] },
      "ipam/vlans[0].vid",
    ],
  ])("rejects %s and names the field", (_what, data, path) => {
    expect(() => importNetbox(data)).toThrow(
      expect.objectContaining({ code: "fabric.import", details: { path } }) as Error,
    );
  });
});

it.each([
  ["connected", "connected", true, undefined],
  ["planned", "connected", undefined, false],
  ["connected", "planned", undefined, false],
  ["connected", "connected", false, false],
])("a link through missing panels, with cables %s and %s, reachable: %s", (first, second, isReachable, isUp) => {
  const devices = [1, 2].map((id) => ({ id, name: `d${id}` }));
  const { links } = importNetbox({
    "dcim/devices": devices,
    "dcim/interfaces": devices.map((device) => ({
      id: device.id,
      name: "e1",
      device,
      type: "1000base-t",
      connected_endpoints: [{ id: 3 - device.id }],
      connected_endpoints_type: "dcim.interface",
      connected_endpoints_reachable: isReachable,
    })),
    "dcim/cables": [first, second].map((status, at) => ({
      id: at + 1,
      status,
      a_terminations: [{ object_type: "dcim.interface", object_id: at + 1 }],
      b_terminations: [{ object_type: "dcim.frontport", object_id: at + 1 }],
    })),
  }).fabric;
  expect(links.map((link) => link.isUp)).toEqual([isUp]);
});
