import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { Fabric } from "@trunkline/fabric";
import { HostsWithoutVlans } from "./hosts-without-vlans.ts";

/** Two racks with `size` hosts each. Rack 0 has VLAN 100, rack 1 has VLAN 101. */
function racks(size: number): Fabric {
  const hosts = Array.from({ length: 2 * size }, (_, at) => ({ name: `h${at}`, rack: at % 2, at }));
  const vlans = (rack: number) => ({ kind: "trunk", trunks: [100 + rack] }) as const;
  const devices = [
    ...hosts.map(({ name, rack }) => ({ name, kind: "host", ports: [{ name: "up", vlans: vlans(rack) }] }) as const),
    { name: "core", kind: "switch", ports: hosts.map(({ name, rack }) => ({ name, vlans: vlans(rack) })) } as const,
  ];
  const links = hosts.map(({ name }) => ({
    a: { device: name, port: "up" },
    b: { device: "core", port: name },
  }));
  const none = { sites: [], segments: [], gateways: [], hostRoutes: [], services: [], endpoints: [], flows: [] };
  return { ...none, devices, links, clusters: [] };
}

const lacking = (size: number, vlans: readonly number[]): readonly string[] => {
  const names = Array.from({ length: 2 * size }, (_, at) => hostName(`h${at}`));
  const nic = { mac: "52:54:00:00:00:01", vlans, isTrunk: false, kind: "bridge" };
  return [...new HostsWithoutVlans(names).of({ nics: [nic] }, racks(size))];
};

it("leaves out the hosts of racks without the VM's VLAN", () => {
  expect(lacking(8, [100])).toEqual(["h1", "h3", "h5", "h7", "h9", "h11", "h13", "h15"]);
  expect(lacking(8, [])).toEqual([]);
});

it("leaves out no host if few others remain, because the description may be wrong", () => {
  expect(lacking(7, [100])).toEqual([]);
});
