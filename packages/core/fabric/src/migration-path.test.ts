import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { Inventory, InventoryLink, Network } from "@trunkline/model";
import { linkId, pathFinder } from "./migration-path.ts";
import type { MigrationPath } from "./migration-path.ts";

const end = (text: string): InventoryLink["a"] => {
  const [device = "", port = ""] = text.split("/");
  return { device, port };
};

/** Links look like `h1/up0 sw1/p1`. Devices whose names start with h are hosts. */
function cluster(links: readonly string[], vlan?: number): Inventory {
  const described = links.map((link): InventoryLink => {
    const [a = "", b = ""] = link.split(" ");
    return { a: end(a), b: end(b) };
  });
  const devices = new Set([...described.flatMap(({ a, b }) => [a.device, b.device]), "h1", "h2"]);
  const migration = vlan === undefined ? {} : { migration: { address: "10.20.0.1", vlan } };
  return {
    hosts: [...devices]
      .filter((name) => name.startsWith("h"))
      .map((name) => ({ name: hostName(name), uri: `qemu+tcp://${name}/system`, ...migration })),
    switches: [...devices]
      .filter((name) => !name.startsWith("h"))
      .map((name) => ({ name, bridge: "br0", ovsdb: `unix:/${name}.sock` })),
    links: described,
    probes: [],
    services: [],
  };
}

/** Returns the network with links that block some VLANs. */
const closing = (network: Network, closedTo: Readonly<Record<string, readonly number[]>>): Network => ({
  hosts: network.hosts,
  links: network.links.map((link) => {
    const vlans = closedTo[linkId(link)];
    return vlans === undefined ? link : { ...link, closedTo: vlans };
  }),
});

const linkIds = (path: MigrationPath): readonly string[] =>
  path.kind === "known" ? path.links.map((link) => link.id) : [];

function idsOf(path: MigrationPath): readonly string[] | string {
  return path.kind === "known" ? path.links.map((link) => link.id) : path.why;
}

const oneSwitch = ["h1/up0 sw1/p-h1", "sw1/p-h2 h2/up0"];

describe("links on the path of a migration", () => {
  it("are the two uplinks of hosts on one switch", () => {
    const path = pathFinder(cluster(oneSwitch))("h1", "h2");
    expect(idsOf(path)).toEqual(["h1/up0--sw1/p-h1", "h2/up0--sw1/p-h2"]);
    expect(path).toMatchObject({ isAmbiguous: false });
  });

  it("are the links of all shortest paths, marked as ambiguous, if there are several", () => {
    const twoSpines = ["h1/up0 l1/p1", "l1/s1 s1/l1", "l1/s2 s2/l1", "s1/l2 l2/s1", "s2/l2 l2/s2", "l2/p2 h2/up0"];
    const path = pathFinder(cluster([...twoSpines, "l1/x x/1", "x/2 y/1", "y/2 l2/y"]))("h1", "h2");
    expect(path).toMatchObject({ kind: "known", isAmbiguous: true });
    expect(idsOf(path)).toHaveLength(6);
  });

  it("include both of two parallel cables", () => {
    const path = pathFinder(cluster([...oneSwitch, "h1/up1 sw1/p-h1b"]))("h1", "h2");
    expect(path).toMatchObject({ isAmbiguous: true });
    expect(idsOf(path)).toHaveLength(3);
  });

  it("do not include a link that blocks the migration VLAN", () => {
    const around = cluster([...oneSwitch, "h1/up1 sw2/p1", "sw2/p2 sw3/p1", "sw3/p2 h2/up1"], 20);
    expect(idsOf(pathFinder(closing(around, { "h1/up0--sw1/p-h1": [10] }))("h1", "h2"))).toHaveLength(2);
    expect(idsOf(pathFinder(closing(around, { "h1/up0--sw1/p-h1": [10, 20] }))("h1", "h2"))).toEqual([
      "h1/up1--sw2/p1",
      "h2/up1--sw3/p2",
      "sw2/p2--sw3/p1",
    ]);
  });

  it.each([
    ["no links are known", cluster([]), "no links are known"],
    ["the hosts are not connected", cluster(["h1/u s1/p", "h2/u s2/p"]), "no described path connects h1 and h2"],
    [
      "a link blocks the migration VLAN",
      closing(cluster(oneSwitch, 20), { "h2/up0--sw1/p-h2": [20] }),
      "no described path that carries the migration VLAN 20 connects h1 and h2",
    ],
  ])("are unknown, with a reason, if %s", (_what, network, why) => {
    expect(pathFinder(network)("h1", "h2")).toEqual({ kind: "unknown", why });
  });

  it("include links that block the VLANs if the hosts have different migration VLANs", () => {
    const routed = closing(cluster(oneSwitch, 20), { "h2/up0--sw1/p-h2": [20] });
    const hosts = routed.hosts.map((host) =>
      host.name === "h2" ? { ...host, migration: { address: "10.21.0.1", vlan: 21 } } : host,
    );
    expect(idsOf(pathFinder({ ...routed, hosts })("h1", "h2"))).toHaveLength(2);
  });

  it("are unknown for a missing host, and from a host to itself", () => {
    const inventory = cluster(oneSwitch);
    expect(idsOf(pathFinder(inventory)("h1", "h9"))).toBe("the inventory has no host h9");
    expect(idsOf(pathFinder(inventory)("h2", "h2"))).toBe("source and target are both h2");
  });
});

describe("migration paths in random networks", () => {
  const devices = ["h1", "h2", "a", "b", "c"];
  const cable = fc
    .tuple(fc.constantFrom(...devices), fc.constantFrom(...devices))
    .filter(([left, right]) => left !== right);
  const cables = fc
    .uniqueArray(cable, { maxLength: 9, selector: ([left, right]) => `${left} ${right}` })
    .map((pairs) => pairs.map(([left, right], index) => `${left}/p${index} ${right}/q${index}`));

  it("contain exactly the links that a brute-force search finds", async () => {
    await fc.assert(
      fc.property(cables, (links) => {
        const inventory = cluster(links);
        const paths = shortestPaths(inventory.links);
        const path = pathFinder(inventory)("h1", "h2");
        const expected = [...new Set(paths.flat())].toSorted();
        expect(path).toMatchObject(
          paths.length === 0 ? { kind: "unknown" } : { kind: "known", isAmbiguous: paths.length > 1 },
        );
        expect(linkIds(path)).toEqual(expected);
      }),
      { numRuns: 500 },
    );
  });

  it("do not depend on the direction, on the order of the links or on the order of their ends", async () => {
    await fc.assert(
      fc.property(cables, (links) => {
        const turned = links.toReversed().map((link) => link.split(" ").toReversed().join(" "));
        const forwards = pathFinder(cluster(links))("h1", "h2");
        const backwards = pathFinder(cluster(turned))("h2", "h1");
        expect(backwards.kind).toBe(forwards.kind);
        expect(backwards).toMatchObject(forwards.kind === "known" ? { isAmbiguous: forwards.isAmbiguous } : {});
        expect(linkIds(backwards)).toEqual(linkIds(forwards));
      }),
    );
  });
});

/** Brute force: finds all paths without loops from h1 to h2, and returns the link IDs of the shortest ones. */
function shortestPaths(links: readonly InventoryLink[]): readonly (readonly string[])[] {
  const found: string[][] = [];
  const walk = (device: string, visited: readonly string[], flowPath: readonly string[]): void => {
    if (device === "h2") found.push([...flowPath]);
    else
      for (const link of links)
        for (const [near, far] of [[link.a, link.b] as const, [link.b, link.a] as const])
          if (near.device === device && !visited.includes(far.device))
            walk(far.device, [...visited, far.device], [...flowPath, linkId(link)]);
  };
  walk("h1", ["h1"], []);
  const shortest = Math.min(...found.map((flowPath) => flowPath.length));
  return found.filter((flowPath) => flowPath.length === shortest);
}
