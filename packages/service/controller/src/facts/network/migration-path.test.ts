import { hostName } from "@trunkline/model";
import type { Inventory, MoveRequest } from "@trunkline/model";
import { emptyFabric } from "@trunkline/fabric";
import { VirtualClock } from "@trunkline/simulator";
import { describe, expect, test } from "vitest";
import { shellPorts } from "../../../../adapters/src/host/shell-ports.ts";
import { Knowledge } from "../../knowledge/knowledge.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { chooseMigrationPath, overNetwork } from "./migration-path.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];
const host = (name: typeof h1, last: number) => ({
  name,
  uri: "qemu:///system",
  migration: {
    address: `10.20.0.${last}`,
    vlan: 20,
    tls: "required" as const,
    also: [{ address: `10.21.0.${last}`, vlan: 21, rateBps: 1e9 }],
  },
});
const inventory: Inventory = { hosts: [host(h1, 1), host(h2, 2)], switches: [], links: [], probes: [], services: [] };

type Run = (command: readonly string[]) => Promise<{ status: number; stdout: string; stderr: string }>;
const worldOf = (declared: Inventory, runOn: (host: string) => Run): InformedWorld =>
  ({
    inventory: declared,
    clock: { nowMs: () => 0 },
    ...shellPorts((host: string) => ({
      run: async (command: readonly string[]) => await runOn(host)(command[0] === "env" ? command.slice(2) : command),
    })),
    knowledge: new Knowledge(new VirtualClock()),
  }) as unknown as InformedWorld;

/** A world in which these addresses answer a ping, each with its round-trip time in milliseconds. */
const worldWith = (reached: Readonly<Record<string, number>>): InformedWorld => {
  const run = async ([command, ...args]: readonly string[]) => {
    if (command === "timeout") return { status: 124, stdout: "", stderr: "" };
    const ms = reached[args.at(-1) ?? ""];
    const stdout = command === "cat" ? "4096 131072 6291456" : `rtt min/avg/max/mdev = ${ms}/300.2/900.3/0.0 ms`;
    return await Promise.resolve({ status: command === "ping" && ms === undefined ? 1 : 0, stdout, stderr: "" });
  };
  return worldOf(inventory, () => run);
};
const moveOver = (targetAddress: string): MoveRequest => ({ target: h2, plan: { targetAddress } }) as MoveRequest;
const choose = async (reached: Readonly<Record<string, number>>, ...alongside: readonly MoveRequest[]) =>
  await chooseMigrationPath(worldWith(reached), h1, h2, alongside, new AbortController().signal);

describe("with two migration networks", () => {
  const both = { "10.20.0.2": 0.2, "10.21.0.2": 0.2 };

  test("a migration uses the first network, the second one if the first is in use, and the first one if both are in use", async () => {
    const [first, second] = [moveOver("10.20.0.2"), moveOver("10.21.0.2")];
    const taken = [await choose(both), await choose(both, first), await choose(both, first, second)];
    expect(taken.map(({ targetAddress }) => targetAddress)).toEqual(["10.20.0.2", "10.21.0.2", "10.20.0.2"]);
    expect(taken[1]).toMatchObject({ sourceAddress: "10.21.0.1", vlan: 21 });
  });

  test("a migration uses the network in which the target answers, and the TCP window is read if the target is far away", async () => {
    expect(await choose({ "10.21.0.2": 150 }, moveOver("10.21.0.2"))).toMatchObject({
      targetAddress: "10.21.0.2",
      roundTripMs: 150,
      windowBytes: 3_145_728,
    });
    expect(await choose({})).toMatchObject({ targetAddress: "10.20.0.2", reaches: { known: true, value: false } });
  });

  test("the network checks use the VLAN of the chosen network", async () => {
    const usedNetwork = overNetwork(emptyFabric, inventory, await choose(both, moveOver("10.20.0.2")));
    expect(usedNetwork.inventory.hosts.map(({ migration }) => migration?.vlan)).toEqual([21, 21]);
    expect(overNetwork(emptyFabric, inventory, await choose(both))).toEqual({ document: emptyFabric, inventory });
  });
});

describe("without migration addresses in the inventory", () => {
  const plain: Inventory = { ...inventory, hosts: [h1, h2].map((name) => ({ name, uri: "qemu:///system" })) };
  const device = (name: string, address: string, mtu = 1500) => ({
    ifname: name,
    mtu,
    flags: ["UP"],
    address: "52:54:00:00:00:01",
    addr_info: [{ local: address, prefixlen: 24, scope: "global" }],
  });

  /** Two networks with 1 and 10 Gbit/s. @param reached the largest packet that each address answers. */
  const choosePlain = async (reached: Readonly<Record<string, number>>, mtu = 1500, qemuConf = "") => {
    const run =
      (host: string): Run =>
      async (command) => {
        if (command[0] === "timeout") return { status: 124, stdout: "", stderr: "" };
        const text = command.join(" ");
        if (text.includes("qemu.conf")) return { status: 0, stdout: qemuConf, stderr: "" };
        const last = host === "h1" ? 1 : 2;
        const devices = [device("eno1", `192.0.2.${last}`), device("eno2", `198.51.100.${last}`, mtu)];
        const size = Number(command[command.indexOf("-s") + 1]);
        const limit = reached[command.at(-1) ?? ""] ?? 0;
        const isLost = command[0] === "ping" && (limit === 0 || (command.includes("-s") && size > limit));
        const stdout = text.includes("address show")
          ? JSON.stringify(devices)
          : text.includes("speed")
            ? "/sys/class/net/eno1/speed:1000\n/sys/class/net/eno2/speed:10000\n"
            : "rtt min/avg/max/mdev = 0.2/0.2/0.2/0.0 ms";
        return await Promise.resolve({ status: isLost ? 1 : 0, stdout, stderr: "" });
      };
    return await chooseMigrationPath(worldOf(plain, run), h1, h2, [], new AbortController().signal);
  };

  test.each([
    ['migration_host = "192.0.2.2"', "192.0.2.2"],
    ['migration_address = "192.0.2.2"', "192.0.2.2"],
    ['migration_address = "0.0.0.0"\n#migration_host = "192.0.2.2"', "198.51.100.2"],
  ])("with %j in qemu.conf, a migration goes to %s", async (setting, targetAddress) => {
    expect(await choosePlain({ "192.0.2.2": 1500, "198.51.100.2": 1500 }, 1500, setting)).toMatchObject({
      targetAddress,
    });
  });

  test("a migration uses the faster common network, or the other one if the target does not answer in the faster one", async () => {
    expect(await choosePlain({ "192.0.2.2": 1500, "198.51.100.2": 1500 })).toMatchObject({
      sourceAddress: "198.51.100.1",
      targetAddress: "198.51.100.2",
      rateBps: 10e9,
      isFound: true,
      reaches: { known: true, value: true },
    });
    expect(await choosePlain({ "192.0.2.2": 1500 })).toMatchObject({ targetAddress: "192.0.2.2", rateBps: 1e9 });
  });

  test("a network that loses packets of the hosts' MTU is avoided, or reported if it is the only one", async () => {
    expect(await choosePlain({ "192.0.2.2": 1500, "198.51.100.2": 1500 }, 9000)).toMatchObject({
      targetAddress: "192.0.2.2",
      avoided: { targetAddress: "198.51.100.2", lostBytes: 9000 },
    });
    expect(await choosePlain({ "198.51.100.2": 1500 }, 9000)).toMatchObject({ lostBytes: 9000 });
    expect(await choosePlain({ "198.51.100.2": 9000 }, 9000)).not.toHaveProperty("lostBytes");
  });
});

describe("if ping fails", () => {
  const answer = (status: number, stderr = "", stdout = "") => ({ status, stdout, stderr });
  type Answer = ReturnType<typeof answer>;
  const denied = answer(
    2,
    "ping: socket: Operation not permitted\nping: => missing cap_net_raw+p capability or setuid?",
  );
  const lost = answer(1, "", "3 packets transmitted, 0 received, 100% packet loss");
  const needsPassword = answer(1, "sudo: a password is required");
  const refused = answer(1, "bash: connect: Connection refused");
  const missing = answer(127, "timeout: failed to run command");
  const chooseWith = async (ping: Answer, sudo: Answer, timeout: Answer) => {
    const answers: Readonly<Record<string, Answer>> = { ping, sudo, timeout };
    const run: Run = async ([program = ""]) => answers[program] ?? answer(1);
    return await chooseMigrationPath(
      worldOf(inventory, () => run),
      h1,
      h2,
      [],
      new AbortController().signal,
    );
  };

  test.each([
    ["sudo runs ping", denied, answer(0), answer(124), true, undefined],
    ["TCP decides without sudo", denied, needsPassword, refused, true, expect.stringContaining("cap_net_raw")],
    ["TCP decides if ICMP is dropped", lost, needsPassword, refused, true, "ping gets no answer"],
    ["TCP confirms that the network is down", lost, needsPassword, answer(124), false, "ping gets no answer"],
    ["nothing is known if no test can run", denied, needsPassword, missing, undefined, undefined],
  ])("%s", async (_name, ping, sudo, tcp, isReached, failure) => {
    const { reaches, pingFailure } = await chooseWith(ping, sudo, tcp);
    expect([reaches.known ? reaches.value : undefined, pingFailure]).toEqual([isReached, failure]);
  });
});

test.each([
  ["15.0/15.2/15.9", { roundTripMs: 15, longestRoundTripMs: undefined }],
  ["12.0/40.0/95.0", { roundTripMs: 12, longestRoundTripMs: 95 }],
])("further pings of %s ms distinguish distance from load", async (times, expected) => {
  const run: Run = async (command) => {
    const stdout = `rtt min/avg/max/mdev = ${command.includes("10") ? times : "15.0/16.0/17.0"}/0.1 ms`;
    return { status: 0, stdout, stderr: "" };
  };
  const world = worldOf(inventory, () => run);
  const { roundTripMs, longestRoundTripMs } = await chooseMigrationPath(
    world,
    h1,
    h2,
    [],
    new AbortController().signal,
  );
  expect({ roundTripMs, longestRoundTripMs }).toEqual(expected);
});
