/** The test frames pass real bridges, and tcpdump finds them. */
import { unknown, usedNetworks } from "@trunkline/migration";
import type { Observation } from "@trunkline/migration";
import { framesContract } from "@trunkline/contracts";
import { nic, vm } from "@trunkline/migration/testing";
import { hostName } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { BridgedHosts, on } from "../facts/network/bridged-hosts.fixture.ts";
import { captureAt, whileSending } from "../facts/network/exchange-frames.ts";
import { networkingOf } from "../network/host-bridges.ts";
import { readFabric } from "../network/read-fabric.ts";
import { testNetworks } from "./test-networks.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { testNetworksAt } from "./networks-at-host.ts";
import { networkEnd } from "./network-end.ts";

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];

async function observe(world: InformedWorld, mtu?: number): Promise<readonly Observation[]> {
  const reading = readFabric(world, never);
  const hosts = new Map(
    await Promise.all(
      world.inventory.hosts.map(async ({ name }) => [name, await networkingOf(world, name, reading, never)] as const),
    ),
  );
  const networks = usedNetworks([{ vm: vm({ nics: [nic({ vlans: [], mtu })] }), host: h1 }], hosts);
  return await testNetworks(world, { networks, hosts, endOf: networkEnd }, never);
}

async function statesOn({ world }: BridgedHosts): Promise<readonly string[]> {
  return (await observe(world))
    .flatMap(({ host, state, by }) => (by === "cluster" ? `${host} ${state}` : []))
    .toSorted();
}

describe.runIf(process.getuid?.() === 0)("the test of networks", () => {
  test("finds a switch port outside the network, and teaches the switch only addresses of the hosts", async () => {
    const hosts = new BridgedHosts();
    expect(await statesOn(hosts)).toEqual(["h1 ok", "h2 ok", "h3 ok"]);
    const own = on("h3", "cat /sys/class/net/eth0/address /sys/class/net/br0/address").split("\n");
    expect(own).toEqual(
      expect.arrayContaining([...(on("sw", "bridge fdb show brport h3 dynamic").match(/^\S+/gm) ?? ["none"])]),
    );
    on("sw", "ip link set h3 nomaster");
    expect(await statesOn(hosts)).toEqual(["h1 ok", "h2 ok", "h3 missing"]);
  });

  test.each(["test frames", "packets"])("one host is tested with %s", async (means) => {
    const hosts = new BridgedHosts();
    const captureTestFrames = async () => unknown("the host cannot capture test frames");
    const world: InformedWorld = {
      ...hosts.world,
      fabricDocument: async () => undefined,
      packets: (host) => {
        const packets = hosts.world.packets(host);
        return packets && (means === "packets" && host === h2 ? { ...packets, captureTestFrames } : packets);
      },
    };
    const tested = async () =>
      await testNetworksAt(world, h2, [{ vm: vm({ nics: [nic({ vlans: [] })] }), host: h1 }], never);
    expect(await tested()).toMatchObject([
      { name: "br0", state: "ok", message: expect.stringContaining(means) as string },
    ]);
    on("sw", "ip link set h2 nomaster");
    expect(await tested()).toMatchObject([{ state: "missing" }]);
    on("h2", "ip link delete br0");
    expect(await tested()).toMatchObject([{ state: "missing", message: "h2 has no br0" }]);
  });

  test("tells 100 VLANs and stacked tags apart", async () => {
    const { world } = new BridgedHosts();
    on("h2", "ip link set lo up");
    const sent = [[], [7, 8], ...Array.from({ length: 100 }, (_, at) => [at + 2])].map((tags, at) => ({
      device: "eth0",
      tags,
      label: String(at).padStart(8, "0"),
    }));
    const frames = sent.map((frame) => ({ ...frame, mac: "02:00:00:00:00:01" }));
    const senders = { frames: new Map([[h1, frames]]), pace: "steady" } as const;
    const { arrivals } = await whileSending(
      world,
      senders,
      never,
      async (sending) => await captureAt(world, h2, { devices: ["lo", "eth0"], seconds: 6 }, sending),
    );
    const received = arrivals.known ? arrivals.value.map(({ device, tags, label }) => ({ device, tags, label })) : [];
    expect(new Set(received)).toEqual(new Set(sent));
  });

  test.for(framesContract)("$duty", async ({ check }) => {
    const { world } = new BridgedHosts();
    const [sender, listener] = [world.packets(h1), world.packets(h2)];
    if (sender === undefined || listener === undefined) throw new Error("the hosts have no shell");
    const cut = (): void => void on("sw", "ip link set h2 nomaster");
    await expect(check({ sender, listener, device: "eth0", clock: world.clock, cut })).resolves.toBeUndefined();
  });

  test.for([
    ["no device", "true", []],
    ["a switch port", "ip link set h3 mtu 1500", ["h3 cluster"]],
  ] as const)("finds the MTU of a VM if %s is too small", async ([, fault, expected]) => {
    const { world } = new BridgedHosts();
    for (const machine of ["h1", "h2", "h3", "sw"])
      on(
        machine,
        "for name in $(ls /sys/class/net | grep -E '^(eth|vnet|h|client)'); do ip link set dev $name mtu 9000; done",
      );
    on("sw", fault);
    const losses = async (): Promise<readonly string[]> =>
      (await observe(world, 9_000)).flatMap(({ host, by, state, bytes }) =>
        state === "missing" && bytes === 9_000 ? `${host} ${by}` : [],
      );
    expect(await losses()).toEqual(expected);
    on("h3", "ip link set eth0 mtu 1500");
    expect(await losses()).toEqual(["h3 host"]);
  });
});
