import { describe, expect, it } from "vitest";
import { known, unknown } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { VmNic } from "@trunkline/model";
import type { HostLink } from "@trunkline/ports";
import { bridgesOf } from "../../network/host-bridges.ts";
import type { NetworkingReading } from "../../network/host-bridges.ts";
import { placeOf } from "./vlan-proof-place.ts";
import { cablesBelow } from "../../discovery/link-stack.ts";

const link = (name: string, more: Partial<HostLink> = {}): HostLink => ({
  name,
  mtu: 1500,
  isUp: true,
  isVlanAware: false,
  ...more,
});
const host = hostName("h1");
const devices: readonly HostLink[] = [
  link("br30", { kind: "bridge" }),
  link("bond0.30", { kind: "vlan", vlan: 30, lower: "bond0", master: "br30" }),
  link("all", { kind: "bridge", isVlanAware: true, defaultVlan: 1 }),
  link("eno9", { master: "all", portVlans: { kind: "trunk", trunks: [1, 7], native: 1 } }),
  link("bond0", { kind: "bond" }),
  link("eno1", { master: "bond0" }),
  link("eno2", { master: "bond0" }),
  link("uplink", { kind: "veth" }),
];
const links = known(devices);
const port = (name: string, native?: number): { name: string; vlans: { kind: "trunk"; trunks: "all" } } => ({
  name,
  vlans: { kind: "trunk", trunks: "all", ...(native === undefined ? {} : { native }) },
});

function networkingWith(native?: number): NetworkingReading {
  const switched = [{ name: "br0", ports: [port("uplink", native), port("vnet0")] }];
  const found = bridgesOf(host, known(switched), links, []);
  return { ...found, links, networks: unknown("none"), devices: known([{ name: "eno5" }]) };
}

const nic = (change: Partial<VmNic>): VmNic => ({ mac: "m", kind: "bridge", vlans: [], isTrunk: false, ...change });

describe("placeOf", () => {
  it("returns the VLAN tags with which frames at the uplink reach a NIC", () => {
    const tags = (change: Partial<VmNic>, native?: number): unknown => {
      const place = placeOf(nic(change), host, networkingWith(native));
      return place?.known === true
        ? place.value.uplinks.flatMap(({ port: name, accepts }) => [name, ...accepts.toSorted((a, b) => a - b)])
        : place;
    };
    // The VLAN device removes the tag before a capture sees the frame.
    expect(tags({ bridge: "br30" })).toEqual(["bond0.30", 0]);
    expect(tags({ bridge: "all", vlans: [7] })).toEqual(["eno9", 7]);
    expect(tags({ bridge: "all", vlans: [8] })).toEqual(["eno9"]);
    expect(tags({ bridge: "br0", vlans: [10] })).toEqual(["uplink", 10]);
    expect(tags({ bridge: "br0", vlans: [10] }, 10)).toEqual(["uplink", 0, 10]);
    expect(tags({ bridge: "br0" })).toEqual(["uplink", 0]);
    expect(tags({ kind: "direct", device: "eno5" })).toEqual(["eno5", 0]);
    expect(tags({ bridge: "br-missing" })).toBeUndefined();
  });
});

describe("cablesBelow", () => {
  it("returns the network cards below a VLAN device on a bond, because these receive LLDP", () => {
    expect(cablesBelow(["bond0.30"], devices)).toEqual(["eno1", "eno2"]);
    expect(cablesBelow(["uplink"], devices)).toEqual(["uplink"]);
    expect(cablesBelow(["eno7"], [])).toEqual(["eno7"]);
  });
});
