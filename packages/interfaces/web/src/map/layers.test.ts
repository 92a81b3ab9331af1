import { describe, expect, test } from "vitest";
import { indexFabric, parseFabricDocument, linksOnMap } from "@trunkline/fabric";
import { endpointNamed, gatewayMarks, pathMarks, vlanMarks, whyNoEnd } from "./layers.ts";

const text = `
defaults: { capacity: 1G, latency: 20us }
sites: [dc1, dc2]
segments:
  - { name: web, vlan: 10, subnets: 10.1.10.0/24 }
  - { name: db, vlan: 20, subnets: 10.1.20.0/24 }
devices:
  - { name: h1, kind: host, site: dc1, ports: [{ name: up, trunk: [10, 20] }] }
  - { name: h2, kind: host, site: dc2, ports: [{ name: up, trunk: [10, 20] }] }
  - { name: r1, kind: switch, site: dc1, ports: [{ name: h1, trunk: [10, 20] }, { name: r2, trunk: [10, 20] }] }
  - { name: r2, kind: switch, site: dc2, ports: [{ name: h2, trunk: [10] }, { name: r1, trunk: [10, 20] }] }
links:
  - { a: h1/up, b: r1/h1 }
  - { a: h2/up, b: r2/h2 }
  - { a: r1/r2, b: r2/r1, dci: { technology: dark-fibre }, capacity: 1G, latency: 1ms }
gateways:
  - { name: gw-web, segment: web, kind: vrrp, group: 10, address: 10.1.10.1, members: [{ device: r1, address: 10.1.10.2, priority: 120 }, { device: r2, address: 10.1.10.3 }] }
  - { name: gw-db, segment: db, kind: vrrp, group: 20, address: 10.1.20.1, members: [{ device: r1, address: 10.1.20.2, priority: 120 }, { device: r2, address: 10.1.20.3 }] }
endpoints:
  - { name: web1, device: h1, nics: [{ segment: web, addresses: 10.1.10.50 }] }
  - { name: db1, device: h1, nics: [{ segment: db, addresses: 10.1.20.50 }] }
flows:
  - { from: web1, to: db1, rate: 100M }
`;
const index = indexFabric(parseFabricDocument(text, "two sites"));
const nothing = { placement: new Map(), streams: [] };

test("a VLAN missing on one end of a link is marked with the port, and each host shows its number of members", () => {
  const { links, devices, lines } = vlanMarks(index, "db");
  expect(Object.fromEntries(links)).toEqual({ "h1/up--r1/h1": "on", "h2/up--r2/h2": "half", "r1/r2--r2/r1": "on" });
  expect(Object.fromEntries(devices)).toEqual({ h1: "1 in db" });
  expect(lines).toEqual(["2 of 3 links carry db", "h2 ↔ r2: missing on r2/h2"]);
});

test("hosts of both sites use the only active router", () => {
  const { devices } = gatewayMarks(index, "web");
  expect(Object.fromEntries(devices)).toEqual({
    r1: "active for web",
    r2: "standby",
    h1: "gateway r1",
    h2: "gateway r1",
  });
});

test("a VM migrated to another site uses the link between the sites", () => {
  const move = { endpoint: "web1", target: "h2" };
  const marks = pathMarks(index, { from: "web1", to: "db1", placement: new Map(), move });
  expect(Object.fromEntries(marks.links)).toEqual({
    "h1/up--r1/h1": "both",
    "h2/up--r2/h2": "after",
    "r1/r2--r2/r1": "after",
  });
  expect(marks.lines[0]).toBe("Site crossings per round trip: 0 now, 2 after the migration");
});

test("a path may start at a device of the map, and a wrong end is explained", () => {
  const outside = { name: "clients", kind: "external", device: "r1", nics: [] } as const;
  const known = indexFabric({ ...index.fabric, endpoints: [...index.fabric.endpoints, outside] });
  expect([endpointNamed(known, "r1"), endpointNamed(known, "web1"), endpointNamed(known, "h1")]).toEqual([
    "clients",
    "web1",
    undefined,
  ]);
  expect(whyNoEnd(known, "h1")).toContain("Select one of its VMs");
  expect(whyNoEnd(known, "nobody")).toBe("Not on the map");
  expect(whyNoEnd(known, "r1")).toBeUndefined();
});

describe("link loads", () => {
  const ratios = (links: ReturnType<typeof linksOnMap>) =>
    Object.fromEntries(links.map(({ a, aToB, bToA }) => [a, [aToB.ratio, bToA.ratio]]));

  test("flows follow the hosts of their VMs", () => {
    expect(ratios(linksOnMap(index, nothing))).toEqual({ h1: [0.1, 0.1], h2: [0, 0], r1: [0, 0] });
    const away = linksOnMap(index, { ...nothing, placement: new Map([["web1", "h2"]]) });
    expect(ratios(away)).toEqual({ h1: [0, 0.1], h2: [0.1, 0], r1: [0, 0.1] });
  });

  test("migrations add their rates, up to the capacity of the link", () => {
    const devices = index.fabric.devices.map((device, at) =>
      device.kind === "host" ? { ...device, migration: { segment: "web", address: `10.1.10.1${at}/24` } } : device,
    );
    const migrating = indexFabric({ ...index.fabric, devices });
    const withTwo = (rateBps: number) => {
      const stream = { source: "h1", target: "h2", rateBps };
      return ratios(linksOnMap(migrating, { ...nothing, streams: [stream, stream] }))["h2"];
    };
    expect(withTwo(200e6)).toEqual([0, 0.4]);
    expect(withTwo(700e6)).toEqual([0, 1]);
  });

  test("port counters have precedence", () => {
    const measured = { fromABps: 700e6, fromBBps: null, measuredAt: "2026-03-01T12:00:00.000Z" };
    const links = index.fabric.links.map((link) => (link.a.device === "h1" ? { ...link, measured } : link));
    const measuredIndex = indexFabric({ ...index.fabric, links });
    expect(ratios(linksOnMap(measuredIndex, nothing))["h1"]).toEqual([0.7, 0.1]);
  });

  test("without flows the traffic of VMs gives the load of a host's only uplink; other links are unknown", () => {
    const vms = [{ name: "web1", host: "h1", rates: { sentBps: 500e6, receivedBps: 250e6 } }];
    const bare = indexFabric({ ...index.fabric, flows: [], measured: { vms, gateways: [], cards: [] } });
    expect(ratios(linksOnMap(bare, nothing))).toEqual({
      h1: [0.5, 0.25],
      h2: [null, null],
      r1: [null, null],
    });
  });
});
