import { describe, expect, test } from "vitest";
import { boundsOf, layoutOf, neighbourOf } from "./layout.ts";
import type { Box, LayoutDevice, LayoutLink } from "./layout.ts";

const link = (a: string, b: string): LayoutLink => ({ a: { device: a }, b: { device: b } });

function cluster(hosts: number, hostsOfRack: number): { devices: LayoutDevice[]; links: LayoutLink[] } {
  const racks = Math.ceil(hosts / hostsOfRack);
  const leaves = Array.from({ length: racks }, (_, at) => `leaf-${at + 1}`);
  const names = Array.from({ length: hosts }, (_, at) => `host-${at + 1}`);
  return {
    devices: [
      ...names.map((name) => ({ name, kind: "host" })),
      ...leaves.map((name) => ({ name, kind: "switch" })),
      { name: "spine-1", kind: "switch" },
      { name: "router-1", kind: "router" },
      { name: "internet", kind: "external" },
    ],
    links: [
      ...names.map((name, at) => link(name, `leaf-${1 + Math.floor(at / hostsOfRack)}`)),
      ...leaves.map((name) => link(name, "spine-1")),
      link("spine-1", "router-1"),
      link("router-1", "internet"),
    ],
  };
}

const isApart = (one: Box, other: Box): boolean =>
  one.x + one.width <= other.x ||
  other.x + other.width <= one.x ||
  one.y + one.height <= other.y ||
  other.y + other.height <= one.y;

describe("positions on the map", () => {
  test("1,000 hosts do not overlap", () => {
    const { devices, links } = cluster(1_000, 40);
    const { devices: placed, racks } = layoutOf(devices, links);
    expect(placed).toHaveLength(devices.length);
    expect(racks).toHaveLength(25);
    const overlaps = placed.flatMap((one, at) => placed.slice(at + 1).filter((other) => !isApart(one, other)));
    expect(overlaps).toEqual([]);
    expect(racks.flatMap((one, at) => racks.slice(at + 1).filter((other) => !isApart(one, other)))).toEqual([]);
  });

  test("do not depend on the order of devices and links", () => {
    const { devices, links } = cluster(30, 10);
    expect(layoutOf(devices.toReversed(), links.toReversed())).toEqual(layoutOf(devices, links));
  });

  test("adding a host does not move the others", () => {
    const [before, after] = [cluster(28, 10), cluster(29, 10)].map(({ devices, links }) => layoutOf(devices, links));
    expect(after?.devices.filter(({ name }) => name !== "host-29")).toEqual(before?.devices);
  });

  test("tiers from the top: outside, routers, spine, leaf, hosts; switches of a pair side by side", () => {
    const { devices, links } = cluster(4, 4);
    const pair = layoutOf([...devices, { name: "leaf-2", kind: "switch" }], [...links, link("host-1", "leaf-2")]);
    const heights = ["internet", "router-1", "spine-1", "leaf-1", "leaf-2", "host-1"].map(
      (name) => pair.devices.find((device) => device.name === name)?.y ?? Number.NaN,
    );
    expect(heights).toEqual(heights.toSorted((one, other) => one - other));
    expect(heights[3]).toBe(heights[4]);
  });

  test("narrow screens stack all devices, with two switches side by side at most", () => {
    const { devices, links } = cluster(8, 4);
    const sited = devices.map((device) => (device.kind === "host" ? { ...device, site: "north" } : device));
    const spines = [2, 3].map((at) => ({ name: `spine-${at}`, kind: "switch" }));
    for (const all of [devices, sited, [...devices, ...spines]]) {
      const layout = layoutOf(all, links, true);
      expect(boundsOf(layout).width).toBeLessThan(500);
      const { devices: placed } = layout;
      expect(placed).toHaveLength(all.length);
      const overlaps = placed.flatMap((one, at) => placed.slice(at + 1).filter((other) => !isApart(one, other)));
      expect(overlaps).toEqual([]);
    }
  });

  test("a switch without a site belongs to the site of one of its hosts", () => {
    const { devices, sites } = layoutOf(
      [
        { name: "a", kind: "host", site: "north" },
        { name: "b", kind: "host", site: "south" },
        { name: "leaf", kind: "switch" },
      ],
      [link("a", "leaf"), link("b", "leaf")],
    );
    expect(devices.map(({ name, tier }) => `${name} ${tier}`)).toEqual(["leaf leaf", "a host", "b host"]);
    expect(sites.map(({ name }) => name)).toEqual(["north", "south"]);
  });

  test("hosts without links have positions, and sites are side by side", () => {
    const { devices, sites } = layoutOf(
      [
        { name: "b", kind: "host", site: "south" },
        { name: "a", kind: "host", site: "north" },
      ],
      [],
    );
    expect(devices.map(({ name }) => name)).toEqual(["a", "b"]);
    expect(sites.map(({ name }) => name)).toEqual(["north", "south"]);
    expect(isApart(sites[0] as Box, sites[1] as Box)).toBe(true);
  });
});

test("arrow keys find the nearest device and stop at the edge", () => {
  const { devices } = layoutOf(cluster(8, 4).devices, cluster(8, 4).links);
  const from = (name: string, ...keys: ("left" | "right" | "up" | "down")[]): string | undefined =>
    keys.reduce<string | undefined>(
      (at, key) => (at === undefined ? undefined : neighbourOf(devices, at, key)?.name),
      name,
    );
  expect(from("host-2", "right")).toBe("host-3");
  expect(from("host-4", "right")).toBe("host-5");
  expect(from("host-2", "up")).toBe("leaf-1");
  expect(from("leaf-1", "up", "up", "up")).toBe("internet");
  expect(from("host-1", "left")).toBeUndefined();
});
