import { describe, expect, it } from "vitest";
import { device, networkOf } from "../../../adapters/src/host/network/host-network.fixture.ts";
import { sharedNetworks } from "./shared-networks.ts";

describe("the networks that two hosts share", () => {
  /** Management and VMs on one bridge, a second network card, the default network of libvirt, and an unplugged card. */
  const host = (last: number, speeds = {}) =>
    networkOf(
      [
        device("lo", { addresses: ["127.0.0.1/8"] }),
        device("eno1", { master: "br0" }),
        device("br0", { kind: "bridge", addresses: [`192.0.2.${last}/24`] }),
        device("eno2", { mtu: 9000, addresses: [`198.51.100.${last}/24`, `2001:db8::${last}/64`] }),
        device("virbr0", { kind: "bridge", addresses: [`192.168.122.${last}/24`] }),
        device("eno3", { flags: ["UP", "NO-CARRIER"], addresses: [`203.0.113.${last}/24`] }),
      ],
      { eno1: 10_000, eno2: 10_000, ...speeds },
    );

  it("are sorted by their suitability for migrations, without networks that do not connect the hosts", () => {
    const found = sharedNetworks(host(1), host(2));
    expect(found.map(({ targetAddress }) => targetAddress)).toEqual(["198.51.100.2", "2001:db8::2", "192.0.2.2"]);
    expect(found[0]).toEqual({
      sourceAddress: "198.51.100.1",
      targetAddress: "198.51.100.2",
      mtu: 9000,
      speedBps: 10e9,
    });
  });

  it("have the speed of the slower host", () => {
    const [first] = sharedNetworks(host(1), host(2, { eno2: 1_000 }));
    expect(first).toMatchObject({ targetAddress: "192.0.2.2", speedBps: 10e9 });
  });

  it("need two different addresses in one subnet", () => {
    expect(sharedNetworks(host(1), host(1))).toEqual([]);
  });
});
