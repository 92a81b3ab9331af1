/**
 * Three hosts with the Linux bridge br0, their switch, a client and a guest, each in a network namespace. The guest has
 * a NIC on h1 and a twin of it on h2, so that a test can compare the checks with what the kernel does there.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { emptyFabric } from "@trunkline/fabric";
import { checkMove, known } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { HostName, VmNic } from "@trunkline/model";
import type { NetworkReader, TestFrame } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { onTestFinished } from "vitest";
import { shellPorts } from "../../../../adapters/src/host/shell-ports.ts";
import { commandShell } from "../../../../adapters/src/system/command-shell.ts";
import { systemClock } from "../../../../adapters/src/system/system-clock.ts";
import { facts, nic, vm } from "@trunkline/migration/testing";
import { Knowledge } from "../../knowledge/knowledge.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { readFabric } from "../../network/read-fabric.ts";
import { inspectNics } from "./inspect-nics.ts";
import type { NicQuestion } from "./inspect-nics.ts";
import { PacketTests } from "./packet-tests.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2", "h3"].map(hostName);
const machines = [...hosts, "sw", "client", "guest", "twin"];
const namespaceOf = (machine: string): string => `tl-bridged${process.pid}-${machine}`;
export const guestMac = nic().mac;

export const on = (machine: string, script: string): string =>
  execFileSync("ip", ["netns", "exec", namespaceOf(machine), "sh", "-ec", script], { encoding: "utf8" });

export class BridgedHosts {
  readonly world: InformedWorld;
  readonly cache: PacketTests;
  /** Hosts whose commands fail. */
  readonly withoutShell = new Set<string>();

  /** VLANs that the guest has registered with its NIC. */
  readonly registered: number[] = [];

  /** Builds the namespaces for the current test. */
  constructor() {
    for (const name of machines.map(namespaceOf)) {
      execFileSync("ip", ["netns", "add", name]);
      onTestFinished(() => void execFileSync("ip", ["netns", "delete", name]));
    }
    const cable = (port: string, machine: string, options = ""): string =>
      `ip link add name ${port} ${options} up master br0 type veth peer name eth0 netns ${namespaceOf(machine)};`;
    const bridge = "ip link add br0 up type bridge mcast_snooping 0;";
    on("sw", bridge + [...hosts, "client"].map((machine) => cable(machine, machine)).join(""));
    // No device may change its address after it has sent a frame, because the switch would remember the former one.
    for (const host of hosts)
      on(
        host,
        `${bridge} ip link set br0 address "$(cat /sys/class/net/eth0/address)"; ip link set eth0 up master br0`,
      );
    on("h1", cable("vnet0", "guest"));
    on("h2", cable("vnet7", "twin", `address fe${guestMac.slice(2)}`));
    on("guest", `ip link set eth0 address ${guestMac} up`);
    for (const [at, machine] of ["client", "twin"].entries())
      on(
        machine,
        `ip link set eth0 up; ip address add 192.0.2.${at + 1}/24 dev eth0; ip address add 2001:db8::${at + 1}/64 dev eth0 nodad`,
      );
    const ports = shellPorts((host) =>
      commandShell(host, this.withoutShell.has(host) ? ["false"] : ["ip", "netns", "exec", namespaceOf(host)]),
    );
    this.world = {
      ...ports,
      network: (host: HostName) => withTaps(ports.network(host) as NetworkReader),
      clock: systemClock,
      inventory: { hosts: hosts.map((name) => ({ name })), switches: [], links: [], probes: [], services: [] },
      virtualSwitches: () => [],
      neighbours: async () => [],
      hypervisor: () => ({
        networks: async () => [],
        guestAddresses: async () => ["192.0.2.3", "2001:db8::3"],
        guestVlans: async () => [{ mac: guestMac, vlans: this.registered }],
        announce: async () => await this.send("guest", {}),
      }),
      knowledge: new Knowledge(new VirtualClock()),
    } as unknown as InformedWorld;
    this.cache = new PacketTests(this.world, this.world.knowledge.networks);
  }

  async send(machine: string, frame: Partial<TestFrame>): Promise<void> {
    await this.world
      .packets(hostName(machine))
      ?.sendReverseArp([{ device: "eth0", mac: guestMac, tags: [], ...frame }], never);
  }

  keepSending(machine: string, frame: Partial<TestFrame>): void {
    const timer = setInterval(() => void this.send(machine, frame), 300);
    onTestFinished(() => clearInterval(timer));
  }

  /** Gathers the facts of a migration from h1 to h2. */
  async facts(ofNic: Partial<VmNic> = {}, change: Partial<NicQuestion> = {}): Promise<MoveFacts> {
    const guest = vm({ nics: [nic({ vlans: [], mtu: undefined, ...ofNic })] });
    const ends = { source: hostName("h1"), target: hostName("h2") };
    const question = { vm: guest, ...ends, reading: readFabric(this.world, never), vlanProofs: this.cache, ...change };
    return facts({ vm: guest, fabric: emptyFabric, ...(await inspectNics(this.world, question, never)) });
  }

  /** Returns the addresses at which the client can open a TCP connection to port 7 of the twin. */
  async reachedAt(): Promise<readonly string[]> {
    const listen = 'net.createServer((socket) => socket.destroy()).listen(7, () => console.log("ready"))';
    const server = spawn("ip", ["netns", "exec", namespaceOf("twin"), process.execPath, "-e", listen]);
    try {
      await once(server.stdout, "data");
      on("client", "ip neighbour flush all");
      const connect = ["netns", "exec", namespaceOf("client"), "nc", "-z", "-w", "3"];
      return ["192.0.2.2", "2001:db8::2"].filter((address) => spawnSync("ip", [...connect, address, "7"]).status === 0);
    } finally {
      server.kill();
      await once(server, "exit");
    }
  }
}

/** The guests are connected by veth pairs instead of tap devices. */
const withTaps = (reader: NetworkReader): NetworkReader => ({
  ...reader,
  openVSwitchBridges: async () => known([]),
  links: async (signal) =>
    (await reader.links(signal)).map((link) => (link.name.startsWith("vnet") ? { ...link, kind: "tun" } : link)),
});

export const objectionsTo = (found: MoveFacts): readonly string[] =>
  checkMove(found).flatMap(({ severity, rule }) => (severity === "pass" ? [] : [`${severity} ${rule}`]));
