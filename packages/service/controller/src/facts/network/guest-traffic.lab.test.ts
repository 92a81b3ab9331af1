/** Tests the frames of a guest with the real tcpdump and real Linux bridges. */
import { checkMove, checkStart } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { CheckResult, MoveRequest } from "@trunkline/model";
import { describe, expect, test, vi } from "vitest";
import { holdBlocks, liftBlocks } from "../../moves/hold-blocks.ts";
import { followAddresses } from "../../moves/verify/guest-addresses.ts";
import { lostFrames } from "../../moves/verify/lost-frames.ts";
import { BridgedHosts, guestMac, objectionsTo, on } from "./bridged-hosts.fixture.ts";
import { withoutSourceTraffic } from "./inspect-nics.ts";
import { PacketTests } from "./packet-tests.ts";

const never = new AbortController().signal;
const request = { vmName: "web1", source: hostName("h1"), target: hostName("h2") } as MoveRequest;
const dropVlan = (way: string): string => on("sw", `ebtables -A FORWARD ${way} -p 802_1Q --vlan-id 40 -j DROP`);

describe.runIf(process.getuid?.() === 0)("the frames of a guest", () => {
  test.for([
    ["another host", "-o h3", []],
    ["the way to the target", "-o h2", ["block guest-vlan"]],
    ["the way from the target", "-i h2", ["block guest-vlan"]],
    ["the source", "-i h1", ["warn guest-vlan"]],
  ] as const)("get the same result in a plan and a migration if %s lacks their VLAN", async ([, way, expected]) => {
    const hosts = new BridgedHosts();
    hosts.keepSending("guest", { tags: [40] });
    dropVlan(way);
    expect(objectionsTo(await hosts.facts({}, { isPlanned: true }))).toEqual(expected);
    expect(objectionsTo(await hosts.facts({}, { vlanProofs: new PacketTests(hosts.world) }))).toEqual(expected);
  });

  test("are tested in a VLAN in which the guest is silent", async () => {
    const hosts = new BridgedHosts();
    hosts.registered.push(40);
    expect(objectionsTo(await hosts.facts())).toEqual([]);
    dropVlan("-o h2");
    expect(objectionsTo(await hosts.facts())).toEqual(["block guest-vlan"]);
  });

  test.for([
    ["no port has", "", "warn"],
    ["only the target lacks", "-o h2", "block"],
  ] as const)("that all have tags are judged if %s a native VLAN", async ([, way, severity]) => {
    const hosts = new BridgedHosts();
    hosts.keepSending("guest", { tags: [40] });
    on("sw", `for chain in FORWARD OUTPUT; do ebtables -A $chain ${way} -p ! 802_1Q -j DROP; done`);
    const objections = objectionsTo(await hosts.facts()).filter((text) => !text.startsWith("unknown"));
    expect(objections).toEqual([`${severity} vlan-heard`]);
  });

  test("meet the same firewall in a predicted failover as in a real one", async () => {
    const hosts = new BridgedHosts();
    on("h2", "sysctl -q net.bridge.bridge-nf-call-iptables=1; iptables -P FORWARD DROP");
    const live = await hosts.facts();
    const all = [live, withoutSourceTraffic(live), await hosts.facts({}, { sourceIsSilent: "h1 has failed" })];
    const found = all.map((facts) => checkStart(facts).find(({ rule }) => rule === "bridge-firewall")?.severity);
    expect(found).toEqual(["block", "warn", "warn"]);
  });

  test("need no third host for a block if the guest receives frames in the VLAN", async () => {
    const hosts = new BridgedHosts();
    hosts.withoutShell.add("h3");
    hosts.keepSending("guest", { tags: [40] });
    hosts.keepSending("client", { tags: [40], mac: "02:00:00:00:00:09" });
    dropVlan("-o h2");
    expect(objectionsTo(await hosts.facts())).toEqual(["block guest-vlan"]);
  });

  test.for([
    [9000, 9000, []],
    [9000, 1500, ["block frame-size"]],
    [1500, 1450, ["block frame-size"]],
  ] as const)("with an MTU of %i are tested at a switch port with %i", async ([mtu, ofPort, expected]) => {
    const hosts = new BridgedHosts();
    for (const machine of ["h1", "h2", "h3", "sw"])
      on(
        machine,
        `for name in $(ls /sys/class/net | grep -E '^(eth|vnet|h|client)'); do ip link set dev $name mtu ${mtu}; done`,
      );
    on("sw", `ip link set dev h2 mtu ${ofPort}`);
    const facts = await hosts.facts({ mtu });
    expect(objectionsTo(facts)).toEqual(expected);
    const nics = followAddresses(hosts.world, request, facts, AbortSignal.abort());
    const lost = expected.map(() => ({ nic: guestMac, bytes: mtu, workedBefore: true }));
    expect(await lostFrames(hosts.world, facts, nics, never)).toEqual(lost);
  });

  test("are announced for each address, and tested again in each VLAN", async () => {
    const hosts = new BridgedHosts();
    const inner = "02:00:00:00:00:36";
    hosts.keepSending("guest", { tags: [40] });
    await hosts.send("guest", { mac: inner });
    const facts = await hosts.facts();
    const portsOf = () => ["sw", "h1", "h2"].map((name) => on(name, `bridge fdb get ${inner} br br0`).split(" ")[2]);
    const nics = followAddresses(hosts.world, request, facts, AbortSignal.abort());
    expect(portsOf()).toEqual(["h1", "vnet0", "eth0"]);
    expect(await nics[0]?.announce(request, never)).toMatchObject([
      { severity: "pass", message: expect.stringContaining(`${guestMac} in VLAN 40`) },
    ]);
    await expect.poll(portsOf).toEqual(["h2", "eth0", "vnet7"]);
    expect(await lostFrames(hosts.world, facts, nics, never)).toEqual([]);
    dropVlan("-o h2");
    expect(await lostFrames(hosts.world, facts, nics, never)).toEqual([
      { nic: guestMac, vlan: 40, workedBefore: true },
    ]);
  });

  test.for([
    ["are announced for an address that the bridge forgets during the copy", false],
    ["are not announced for an address that another machine takes during the copy", true],
  ] as const)("%s", async ([, isTaken]) => {
    const hosts = new BridgedHosts();
    const inner = "02:00:00:00:00:36";
    await hosts.send("guest", { mac: inner });
    const [resumed, readAgain] = [new AbortController(), Promise.withResolvers<void>()];
    const sleep = vi
      .fn<() => Promise<void>>()
      .mockImplementationOnce(async () => {
        on("h1", `bridge fdb del ${inner} dev vnet0 master`);
        if (isTaken) await hosts.send("client", { mac: inner });
      })
      .mockImplementation(async () => {
        resumed.abort();
        readAgain.resolve();
      });
    const world = { ...hosts.world, clock: { ...hosts.world.clock, sleep } };
    const [nic] = followAddresses(world, request, await hosts.facts(), resumed.signal);
    await readAgain.promise;
    await nic?.announce(request, never);
    await expect.poll(() => on("sw", `bridge fdb get ${inner} br br0`).split(" ")[2]).toBe(isTaken ? "client" : "h2");
  });

  test("are judged on a host with 500 bridges and 200 taps as on a small one", async () => {
    const hosts = new BridgedHosts();
    const small = checkMove(await hosts.facts());
    on(
      "h2",
      `for n in $(seq 500); do echo "link add b$n type bridge"; echo "link add p$n master b$n type veth peer name q$n"
      if [ $n -le 200 ]; then echo "tuntap add t$n mode tap"; echo "link set t$n master b$n"; fi; done | ip -batch -`,
    );
    expect(checkMove(await hosts.facts())).toEqual(small);
    on("sw", "ip link set dev h2 nomaster");
    expect(objectionsTo(await hosts.facts())).toContain("block vlan-heard");
  });

  test("stay blocked without the target's shell, until a reading or a person lifts the block", async () => {
    const hosts = new BridgedHosts();
    const blocks = async (hasShell: boolean, accepted?: readonly string[]): Promise<readonly CheckResult[]> => {
      hosts.withoutShell[hasShell ? "delete" : "add"]("h2");
      const facts = await hosts.facts();
      const all = checkMove(facts, holdBlocks(hosts.world, "migration", facts, checkMove(facts)));
      liftBlocks(hosts.world, facts, accepted);
      return all.filter(({ severity }) => severity === "block");
    };
    const blocked = [{ rule: "same-network" }];
    on("h2", "ip link set eth0 nomaster");
    const checks = await blocks(true);
    expect([checks, await blocks(false), await blocks(false, ["same-network"])]).toMatchObject([
      blocked,
      blocked,
      blocked,
    ]);
    expect(await blocks(false)).toEqual([]);
    expect([await blocks(true), await blocks(false)]).toMatchObject([blocked, blocked]);
    on("h2", "ip link set eth0 master br0");
    expect([await blocks(true), await blocks(false)]).toEqual([[], []]);
  });
});
