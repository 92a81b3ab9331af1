import { expect, it } from "vitest";
import { emptyFabric } from "./fabric.ts";
import type { Fabric } from "./fabric.ts";
import type { FabricPort, PortVlans } from "./ports.ts";
import { hostsApart } from "./vlan-islands.ts";

const trunk = (...trunks: readonly number[]): PortVlans => ({ kind: "trunk", trunks });
const plugged = (...tags: readonly number[]): readonly FabricPort[] =>
  tags.map((tag, index) => ({ name: `vm${index}`, vlans: { kind: "access", tag } }));

/** Hosts on one switch. VLAN 20 connects all of them. */
function view(
  hosts: Readonly<Record<string, { readonly uplink: PortVlans; readonly ports: readonly FabricPort[] }>>,
): Fabric {
  const names = Object.keys(hosts);
  return {
    ...emptyFabric,
    devices: [
      ...Object.entries(hosts).map(([name, { uplink, ports }]) => ({
        name,
        kind: "host" as const,
        bridge: "br0",
        ports: [
          { name: "br0", vlans: { kind: "trunk", trunks: "all" } as const },
          { name: "up0", vlans: uplink },
          { name: "migr0", vlans: { kind: "access", tag: 20 } as const },
          ...ports,
        ],
      })),
      { name: "s1", kind: "switch", ports: names.map((name) => ({ name, vlans: { kind: "trunk", trunks: "all" } })) },
    ],
    links: names.map((name) => ({ a: { device: name, port: "up0" }, b: { device: "s1", port: name } })),
  };
}

const source = { uplink: trunk(20, 100), ports: plugged(100, 100) };
const areApart = (target: Parameters<typeof view>[0][string], from = source): boolean =>
  hostsApart(view({ h1: from, h2: target }), () => [20])("h1", "h2");

it("hosts are separated if none of the VLANs in use on one host leads to the other", () => {
  expect(areApart({ uplink: trunk(20, 101), ports: plugged(101, 101) })).toBe(true);
  expect(areApart({ uplink: trunk(20, 100), ports: [] })).toBe(false);
  expect(
    areApart(
      { uplink: trunk(20, 101), ports: [] },
      { uplink: trunk(20, 100, 101), ports: plugged(100, 100, 101, 101) },
    ),
  ).toBe(false);
});

it("hosts are not separated because of unknown or undescribed ports", () => {
  expect(areApart({ uplink: { kind: "unknown", why: "silent" }, ports: [] })).toBe(false);
  // A VM with a trunk of its own may need any VLAN.
  const router = { uplink: trunk(20, 100), ports: [...plugged(100, 100), { name: "vm9", vlans: trunk(100) }] };
  expect(areApart({ uplink: trunk(20), ports: [] }, router)).toBe(false);
  const unlinked = view({ h1: source, h2: { uplink: trunk(20), ports: [] } });
  expect(hostsApart({ ...unlinked, links: unlinked.links.slice(0, 1) }, () => [20])("h1", "h2")).toBe(false);
});

it("hosts are not separated because of a VLAN with a single VM, or of ports of the host itself", () => {
  expect(areApart({ uplink: trunk(20), ports: [] }, { uplink: trunk(20, 100), ports: plugged(100) })).toBe(false);
  expect(areApart({ uplink: trunk(20), ports: [] }, { uplink: trunk(20, 100), ports: plugged(100, 100, 20) })).toBe(
    false,
  );
});

it("hosts are not separated because of a VLAN whose VMs LISP follows", () => {
  const separate = view({ h1: source, h2: { uplink: trunk(20, 101), ports: plugged(101, 101) } });
  const web = { name: "web", vlan: 100, subnets: [] };
  const followed = { segment: "web", mode: "lisp-across", ingress: [] } as const;
  const apartWith = (hostRoutes: Fabric["hostRoutes"]): boolean =>
    hostsApart({ ...separate, segments: [web], hostRoutes }, () => [20])("h1", "h2");
  expect(apartWith([followed])).toBe(false);
  expect(apartWith([{ ...followed, mode: "vmto" }])).toBe(true);
});
