import { VirtualClock } from "@trunkline/simulator";
import { describe, expect, it } from "vitest";
import { checkStart, known, lossesOfVm, networkImpact, unknown } from "@trunkline/migration";
import type { MoveFacts, VlanProof } from "@trunkline/migration";
import { emptyFabric } from "@trunkline/fabric";
import { facts as moveFacts } from "@trunkline/migration/testing";
import { vmId, calendar } from "@trunkline/model";
import type { CheckResult, VmDescription, VmNic } from "@trunkline/model";
import { Knowledge } from "../../knowledge/knowledge.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { NetworkRecord } from "../../knowledge/network-record.ts";
import { fabricNow } from "../../network/fabric-now.ts";
import { readFabric } from "../../network/read-fabric.ts";
import { JumpingClock, VlanNetwork, cableWorks, cardAddress, source, target } from "./vlan-network.fixture.ts";
import type { PortMode, Wiring } from "./vlan-network.fixture.ts";
import { PacketTests } from "./packet-tests.ts";
import type { ProofQuestion } from "./vlan-proof.ts";

const clock = new JumpingClock();
const never = new AbortController().signal;
const working: Wiring = { host: "tagged", ports: ["tagged"], hasTcpdump: true, login: "sudo" };

const finished = async <T>(work: Promise<T>): Promise<T> => await clock.finish(work);

function questionOf(network: VlanNetwork, change: Partial<VmNic> = {}): ProofQuestion {
  const id = vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef");
  const nics = [{ ...network.nic, ...change }];
  const vm = { id, name: "web1", nics, disks: [], hostDevices: [], hostFiles: [] } as unknown as VmDescription;
  const [sourceNetworking, targetNetworking] = [network.networking(source), network.networking(target)];
  return { vm, source, target, sourceNetworking, targetNetworking };
}

const prove = async (network: VlanNetwork, change?: Partial<VmNic>): Promise<readonly VlanProof[]> =>
  await finished(new PacketTests(network.world).prove(questionOf(network, change), never));

/** Runs the packet test and the checks, and returns the results about VLANs, worst first. */
async function vlanChecks(wiring: Wiring): Promise<readonly CheckResult[]> {
  const network = new VlanNetwork(wiring, clock);
  const unread = unknown("not part of this test");
  const question = questionOf(network);
  const switches = wiring.isSwitchRead === true ? [{ name: "sw", status: async () => network.switchStatus }] : [];
  const world = {
    ...network.world,
    virtualSwitches: () => [],
    physicalSwitches: () => switches,
    knowledge: new Knowledge(new VirtualClock()),
  } as unknown as InformedWorld;
  const fabric = fabricNow({
    document: undefined,
    inventory: world.inventory,
    reading: await readFabric(world, never),
    hosts: new Map([
      [source, question.sourceNetworking],
      [target, question.targetNetworking],
    ]),
    placements: { get: () => source },
    vms: [question.vm],
  });
  const facts: MoveFacts = {
    ...question,
    driver: "client",
    sourceState: { kind: "absent" },
    targetState: { kind: "absent" },
    sourceHost: unread,
    targetHost: unread,
    targetMachines: unread,
    cpu: unread,
    targetMemoryMiB: unread,
    targetListening: unread,
    targetAvailableMiB: unread,
    equipment: unread,
    inFlight: [],
    disks: [],
    hostFiles: [],
    fabric,
    migrationNetwork: { sourceAddress: undefined, targetAddress: undefined, vlan: undefined, reaches: unread },
    vlanProofs: await new PacketTests(network.world).prove(question, never),
  };
  const predicted = { totalMs: 0, downtimeMs: 0, bytes: 0, rounds: 0, converges: true, basis: "" };
  const order = ["block", "unknown", "warn", "pass"];
  return checkStart(facts, networkImpact(facts, predicted).checks)
    .filter(({ rule }) => rule.startsWith("vlan-"))
    .toSorted((one, other) => order.indexOf(one.severity) - order.indexOf(other.severity));
}

const modes: readonly PortMode[] = ["tagged", "untagged", "native", "tagged with PVID", "missing"];
const hosts: readonly Wiring["host"][] = [...modes, "sub-interface", "card"];
const cablings: readonly Pick<Wiring, "ports" | "hasStandby">[] = modes.flatMap((mode) => [
  { ports: [mode] },
  { ports: [mode, mode] },
  { ports: [mode, "missing"] },
  { ports: [mode, "missing"], hasStandby: true },
  { ports: ["missing", mode], hasStandby: true },
]);

function truthOf({ host, ports, hasStandby = false }: Wiring): "block" | "warn" | "pass" {
  const works = ports.map((port) => cableWorks(host, port));
  if (works.every(Boolean)) return "pass";
  return hasStandby && works[0] === true ? "warn" : "block";
}

/** Returns each configuration whose worst result is not allowed. */
async function mismatches(
  setting: Omit<Wiring, "host" | "ports">,
  isAllowed: (severity: string | undefined, wiring: Wiring) => boolean,
): Promise<readonly string[]> {
  const hasBonds = setting.hasPriorityTags !== true && setting.isVmSilent !== true && setting.delayMs === undefined;
  const wirings = hosts.flatMap((host) =>
    cablings.filter(({ ports }) => hasBonds || ports.length === 1).map((cabling) => ({ ...setting, host, ...cabling })),
  );
  const found = wirings.map(async (wiring) => {
    const [worst] = await vlanChecks(wiring);
    return isAllowed(worst?.severity, wiring)
      ? []
      : [`${JSON.stringify(wiring)}: ${worst?.severity}, ${worst?.message}`];
  });
  return (await finished(Promise.all(found))).flat();
}

describe("without a readable switch", () => {
  it.each<[string, Omit<Wiring, "host" | "ports">]>([
    ["with tcpdump", { hasTcpdump: true, login: "sudo" }],
    ["without tcpdump", { hasTcpdump: false, login: "sudo" }],
    ["with priority tags", { hasTcpdump: true, login: "root", hasPriorityTags: true }],
    ["on hosts that need 2 s for each command", { hasTcpdump: true, login: "sudo", delayMs: 2_000 }],
  ])("every configuration gets its true result %s", async (_name, setting) => {
    // The MAC table of a bridge without VLAN filtering does not show tags.
    const isOpen = ({ host, hasTcpdump }: Wiring): boolean => host === "card" && !hasTcpdump;
    const isAllowed = (severity: string | undefined, wiring: Wiring): boolean =>
      severity === truthOf(wiring) || (severity === "unknown" && isOpen(wiring));
    expect(await mismatches(setting, isAllowed)).toEqual([]);
  });

  it.each<[string, Omit<Wiring, "host" | "ports">]>([
    ["for a user without sudo", { hasTcpdump: true, login: "user" }],
    ["on hosts that need 9 s for each command", { hasTcpdump: false, login: "sudo", delayMs: 9_000 }],
    ["for a VM that sends nothing", { hasTcpdump: true, login: "sudo", isVmSilent: true }],
  ])("every result is true or unknown %s", async (_name, setting) => {
    expect(
      await mismatches(setting, (severity, wiring) => [truthOf(wiring), "unknown"].includes(severity ?? "")),
    ).toEqual([]);
  });

  it.each<[string, Partial<Wiring>, string]>([
    ["the switch port", { ports: ["missing"] }, "allow VLAN 110 of br0 on port swp0 of switch sw"],
    ["the LAG", { ports: ["missing", "missing"] }, "on the LAG that contains port swp0 of switch sw and port swp1"],
    ["the active member", { ports: ["missing", "tagged"], hasStandby: true }, "on port swp0 of switch sw"],
    ["the target's bridge", { host: "missing" }, "bridge vlan add dev eth0 vid 110"],
  ])("the fix names %s", async (_name, change, fix) => {
    const blocks = (await finished(vlanChecks({ ...working, ...change }))).filter(
      ({ severity }) => severity === "block",
    );
    expect(blocks.map((block) => block.fix)).toEqual([expect.stringContaining(fix)]);
  });
});

describe("with a readable switch", () => {
  it.each<[string, Omit<Wiring, "host" | "ports">]>([
    ["with tcpdump", { hasTcpdump: true, login: "sudo" }],
    ["without tcpdump and sudo", { hasTcpdump: false, login: "user" }],
    ["for a VM that sends nothing", { hasTcpdump: true, login: "sudo", isVmSilent: true }],
  ])("every configuration gets its true result %s", async (_name, setting) => {
    const isTrue = (severity: string | undefined, wiring: Wiring): boolean => severity === truthOf(wiring);
    expect(await mismatches({ ...setting, isSwitchRead: true }, isTrue)).toEqual([]);
  });

  it("every fix names the LAG instead of its members", async () => {
    const checks = await finished(vlanChecks({ ...working, ports: ["missing", "missing"], isSwitchRead: true }));
    const fixes = checks.filter(({ severity }) => severity === "block").map(({ fix }) => fix);
    expect([...new Set(fixes)]).toEqual([expect.stringContaining("dev lag1")]);
  });
});

describe("a test with packets", () => {
  it("is not made for networks that end at their host, nor for VMs that do not run", async () => {
    const network = new VlanNetwork(working, clock);
    expect(await prove(network, { kind: "network", network: "default" })).toEqual([]);
    expect(await prove(network, { kind: "user" })).toEqual([]);
    expect(await prove(network, { port: undefined })).toEqual([]);
    expect(await prove(network, { isLinkDown: true })).toEqual([]);
    expect(network.announcements).toBe(0);
  });

  it.each([
    ["at once if it has no address to probe", [], true],
    ["only after it has had time to answer a probe", ["192.0.2.7"], false],
  ])("announces a VM %s", async (_name, addresses, isEarly) => {
    const network = new VlanNetwork({ ...working, host: "sub-interface", vmAddresses: addresses }, clock);
    const proof = new PacketTests(network.world).prove(questionOf(network), never);
    const early = clock.sleep(500, never).then(() => network.announcements > 0);
    await finished(proof);
    expect(await early).toBe(isEarly);
  });

  it("proves only the VLAN of the frame on a NIC with a trunk", async () => {
    const [proof] = await prove(new VlanNetwork(working, clock), { vlans: [10, 110], isTrunk: true });
    expect(proof).toMatchObject({ isHeard: known(true), vlan: 110, untested: ["VLAN 10"] });
  });
});

describe.each([true, false])("the source addresses of test frames (tcpdump: %s)", (hasTcpdump) => {
  const [first, second] = [cardAddress(target, 0), cardAddress(target, 1)];
  const bond = { ports: ["tagged", "tagged"] } as const;

  it.each<[string, Partial<Wiring>, readonly string[]]>([
    ["a card uses its own", { host: "native", ports: ["native"] }, [`eth0 ${first}`]],
    ["the active members of a bond use that of the bond", bond, [`eth0 ${first}`, `eth1 ${first}`]],
    ["a standby member uses its permanent one", { ...bond, hasStandby: true }, [`eth0 ${first}`, `eth1 ${second}`]],
  ])("%s", async (_name, change, senders) => {
    const network = new VlanNetwork({ ...working, ...change, hasTcpdump }, clock);
    const [proof] = await prove(network);
    expect([...network.senders]).toEqual(senders);
    expect(proof?.returns?.map(({ hasArrived }) => hasArrived)).toEqual(senders.map(() => known(true)));
  });

  it("a standby member whose address the bond uses stays silent and untested", async () => {
    const network = new VlanNetwork({ ...working, ...bond, hasStandby: true, lendingMember: 1, hasTcpdump }, clock);
    const [proof] = await prove(network);
    expect([...network.senders]).toEqual([`eth0 ${second}`]);
    expect(proof?.returns?.map(({ hasArrived }) => hasArrived.known)).toEqual([true, false]);
  });
});

describe("stored results of packet tests", () => {
  const other = { mac: "52:54:00:00:00:02" };
  const broken: Wiring = { ...working, ports: ["missing"] };

  it("apply to other VMs in the same network without new packets", async () => {
    const network = new VlanNetwork(broken, clock);
    const packetTests = new PacketTests(network.world);
    const [proven] = await finished(packetTests.prove(questionOf(network), never));
    const before = network.announcements;
    const recalled = await finished(packetTests.recall(questionOf(network, other), never));
    expect(recalled).toEqual([{ ...proven, ...other, speaker: "web1" }]);
    expect(network.announcements).toBe(before);
  });

  it("are made once, however many VMs need them at the same time", async () => {
    const network = new VlanNetwork(working, clock);
    const packetTests = new PacketTests(network.world);
    const asked = [{}, other, {}].map(async (change) => await packetTests.recall(questionOf(network, change), never));
    const answers = await finished(Promise.all(asked));
    expect(answers.flat().map(({ isHeard }) => isHeard)).toEqual([known(true), known(true), known(true)]);
    expect(network.captures).toBe(1);
  });

  it("need more than one silent VM, but not a test of every VM", async () => {
    const network = new VlanNetwork({ ...working, isVmSilent: true }, clock);
    const packetTests = new PacketTests(network.world);
    const captures: number[] = [];
    for (let vm = 0; vm < 4; vm += 1) {
      await finished(packetTests.recall(questionOf(network), never));
      captures.push(network.captures);
    }
    expect(captures).toEqual([2, 4, 6, 6]);
  });

  it("are made again after a minute, because a person may have corrected the switch port", async () => {
    const network = new VlanNetwork(broken, clock);
    const packetTests = new PacketTests(network.world);
    const isHeard = async (): Promise<unknown> =>
      (await finished(packetTests.recall(questionOf(network), never)))[0]?.isHeard;
    await isHeard();
    network.wiring = working;
    expect(await isHeard()).toEqual(known(false));
    await finished(clock.sleep(61_000, never));
    expect(await isHeard()).toEqual(known(true));
  });

  it.each(["prove", "recall"] as const)("keep a gap until a test disproves it (%s)", async (method) => {
    const network = new VlanNetwork(broken, clock);
    const networks = new NetworkRecord({ at: "2026-01-01T00:00:00.000Z", timeline: calendar });
    const packetTests = new PacketTests(network.world, networks);
    const isHeard = async (wiring: Wiring, change: Partial<ProofQuestion> = {}): Promise<unknown> => {
      network.wiring = wiring;
      await finished(clock.sleep(3_600_000, never));
      const question = { ...questionOf(network), ...change };
      const vlanProofs = await finished(packetTests[method](question, never));
      networks.add(lossesOfVm(moveFacts({ ...question, fabric: emptyFabric, vlanProofs }), networks));
      return known(networks.reach("device br0 110", target, { from: source })?.state !== "missing");
    };
    const why = "the output is too long";
    const targetNetworking = {
      ...network.networking(target),
      bridges: [],
      unread: { linux: why },
      links: unknown(why),
    };
    expect(await isHeard(broken)).toEqual(known(false));
    expect(await isHeard(broken, { targetNetworking })).toEqual(known(false));
    expect(await isHeard({ ...broken, delayMs: 30_000 })).toEqual(known(false));
    expect(await isHeard(working)).toEqual(known(true));
    expect(await isHeard(working, { targetNetworking })).toEqual(known(true));
  });

  it("are not used after the tags of the target's uplink have changed", async () => {
    const network = new VlanNetwork(working, clock);
    const packetTests = new PacketTests(network.world);
    await finished(packetTests.recall(questionOf(network), never));
    network.wiring = { ...working, host: "native" };
    const [proof] = await finished(packetTests.recall(questionOf(network), never));
    expect(proof?.returns).toEqual([{ device: "eth0", isStandby: false, hasArrived: known(false) }]);
  });
});
