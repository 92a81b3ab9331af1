/** The test frames pass real bridges, and tcpdump finds them. */
import { unknown, usedNetworks } from "@trunkline/migration";
import { nic, vm } from "@trunkline/migration/testing";
import { hostName } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { BridgedHosts, on } from "../facts/network/bridged-hosts.fixture.ts";
import { networkingOf } from "../network/host-bridges.ts";
import { readFabric } from "../network/read-fabric.ts";
import { testNetworks } from "./test-networks.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { testNetworksAt } from "./networks-at-host.ts";

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];

async function statesOn({ world }: BridgedHosts): Promise<readonly string[]> {
  const reading = readFabric(world, never);
  const hosts = new Map(
    await Promise.all(
      world.inventory.hosts.map(async ({ name }) => [name, await networkingOf(world, name, reading, never)] as const),
    ),
  );
  const networks = usedNetworks([{ vm: vm({ nics: [nic({ vlans: [] })] }), host: h1 }], hosts);
  return (await testNetworks(world, networks, hosts, never))
    .map(({ host, outcome }) => `${host} ${outcome.state}`)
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
    const exchangeFrames = async () => unknown("the host cannot exchange frames");
    const world: InformedWorld = {
      ...hosts.world,
      fabricDocument: async () => undefined,
      packets: (host) => {
        const packets = hosts.world.packets(host);
        return packets && (means === "packets" ? { ...packets, exchangeFrames } : packets);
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
    const [, received] = await Promise.all([
      world.packets(h1)?.exchangeFrames({ frames, devices: ["eth0"], seconds: 6 }, never),
      world.packets(h2)?.exchangeFrames({ frames: [], devices: ["lo", "eth0"], seconds: 6 }, never),
    ]);
    expect(received?.known === true ? new Set(received.value) : received).toEqual(new Set(sent));
  });

  test.each([
    ["listen", { frames: [], devices: ["eth0", "absent"] }],
    [
      "send",
      { frames: [{ device: "absent", mac: "02:00:00:00:00:01", tags: [], label: "00000001" }], devices: ["eth0"] },
    ],
  ])("a host that cannot %s gives no result", async (_, exchange) => {
    const answer = await new BridgedHosts().world.packets(h1)?.exchangeFrames({ ...exchange, seconds: 1 }, never);
    expect(answer).toEqual({ known: false, why: expect.stringContaining("absent") as string });
  });
});
