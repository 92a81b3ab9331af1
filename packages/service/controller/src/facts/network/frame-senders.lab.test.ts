/** A real bridge stands for a switch with port security: its MAC table shows every source address that it has seen. */
import { usedNetworks } from "@trunkline/migration";
import { nic, vm } from "@trunkline/migration/testing";
import { hostName } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { networkingOf } from "../../network/host-bridges.ts";
import { readFabric } from "../../network/read-fabric.ts";
import { testNetworks } from "../../readiness/test-networks.ts";
import { BridgedHosts, objectionsTo, on } from "./bridged-hosts.fixture.ts";
import { networkEnd } from "../../readiness/network-end.ts";

const never = new AbortController().signal;

/** Returns the addresses that the switch has learned at the ports of hosts, and that no device and no guest has. */
const inventedAddresses = (): readonly string[] =>
  ["h1", "h2", "h3"].flatMap((host) => {
    const own = [host, "guest", "twin"].flatMap((machine) => on(machine, "cat /sys/class/net/*/address").split("\n"));
    const learned = on("sw", `bridge fdb show brport ${host} dynamic`).match(/^\S+/gm) ?? [];
    return learned.filter((mac) => !own.includes(mac));
  });

describe.runIf(process.getuid?.() === 0)("the switch sees no invented address", () => {
  test.for([
    ["a healthy target", "true", []],
    ["a target without the guest's VLAN", "ebtables -A FORWARD -o h2 -p 802_1Q -j DROP", ["block guest-vlan"]],
    // The target's own frames in another VLAN have the same source address as its test frames.
    ["a target whose untagged frames are lost", "ebtables -A FORWARD -i h2 -p ! 802_1Q -j DROP", ["block vlan-heard"]],
  ] as const)("in the checks of a migration to %s", async ([, fault, expected]) => {
    const hosts = new BridgedHosts();
    hosts.keepSending("guest", { tags: [40] });
    hosts.keepSending("h2", { tags: [10], mac: on("h2", "cat /sys/class/net/eth0/address").trim() });
    on("sw", fault);
    expect(objectionsTo(await hosts.facts())).toEqual(expected);
    expect(inventedAddresses()).toEqual([]);
  });

  test.for([
    ["works", "true", "ok"],
    ["lacks the network", "ebtables -A FORWARD -i h2 -j DROP; ebtables -A FORWARD -o h2 -j DROP", "missing"],
  ] as const)("in the standing test of a host with two uplinks that %s", async ([, fault, state]) => {
    const { world } = new BridgedHosts();
    on("h2", "ip link add eth1 up master br0 type veth peer name elsewhere; ip link set elsewhere up");
    on("sw", fault);
    const reading = readFabric(world, never);
    const hosts = new Map(
      await Promise.all(
        world.inventory.hosts.map(async ({ name }) => [name, await networkingOf(world, name, reading, never)] as const),
      ),
    );
    const networks = usedNetworks([{ vm: vm({ nics: [nic({ vlans: [] })] }), host: hostName("h1") }], hosts);
    const cells = await testNetworks(world, { networks, hosts, endOf: networkEnd }, never);
    expect(cells.find(({ host, by }) => host === "h2" && by === "cluster")?.state).toBe(state);
    expect(inventedAddresses()).toEqual([]);
  });
});
