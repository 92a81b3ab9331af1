import { emptyFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { describe, expect, it } from "vitest";
import { neededHosts } from "./needed-hosts.ts";

const host = (name: string) => ({ name, kind: "host", ports: [] }) as const;
const cable = (a: string, b: string) => ({ a: { device: a, port: `to-${b}` }, b: { device: b, port: `to-${a}` } });
const nics = [{ segment: "users", addresses: [] }];

const fabric: Fabric = {
  ...emptyFabric,
  segments: [{ name: "users", vlan: 10, subnets: [] }],
  devices: [host("h1"), host("h2"), host("h3"), { name: "s1", kind: "switch", ports: [] }],
  links: [cable("h1", "s1"), cable("h2", "s1"), cable("h3", "s1")],
  endpoints: [{ name: "vm1", kind: "vm", device: "h3", nics }],
};
const neededIn = (change: Partial<Fabric>, ...absent: readonly string[]): readonly string[] =>
  [...neededHosts({ ...fabric, ...change }, new Set(absent)).keys()].toSorted();

describe("hosts that other devices need awake", () => {
  it("do not include hosts that only run VMs", () => {
    expect(neededIn({})).toEqual([]);
  });

  it("include the last host that serves a gateway in use, or every candidate if no host serves it", () => {
    const members = [{ device: "h1" }, { device: "h2" }];
    const gateways = [{ name: "gw", segment: "users", kind: "vrrp", address: "10.0.0.1", members }] as const;
    expect(neededIn({ gateways })).toEqual([]);
    expect(neededIn({ gateways }, "h1")).toEqual(["h2"]);
    expect(neededIn({ gateways }, "h1", "h2")).toEqual(["h1", "h2"]);
    expect(neededIn({ gateways, endpoints: [] }, "h1")).toEqual([]);
  });

  it("include storage servers, firewalls without a peer, and the only path to a device", () => {
    const nas = { name: "nas", kind: "server", device: "h2", nics } as const;
    expect(neededIn({ endpoints: [...fabric.endpoints, nas] })).toEqual(["h2"]);
    const wall = (name: string, device: string) =>
      ({ name, kind: "firewall", device, isStateful: "yes", cluster: "walls" }) as const;
    expect(neededIn({ services: [wall("f1", "h1")] })).toEqual(["h1"]);
    expect(neededIn({ services: [wall("f1", "h1"), wall("f2", "h2")] })).toEqual([]);
    expect(neededIn({ services: [wall("f1", "h1"), wall("f2", "h2")] }, "h2")).toEqual(["h1"]);
    const devices = [...fabric.devices, { name: "box", kind: "switch", ports: [] }] as const;
    expect(neededIn({ devices, links: [...fabric.links, cable("h3", "box")] })).toEqual(["h3"]);
  });
});
