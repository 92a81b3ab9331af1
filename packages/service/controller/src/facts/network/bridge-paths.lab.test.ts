/** Compares the checks of the target's bridge with what the kernel does with real firewall rules. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { checkMove, checkStart } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import { beforeEach, describe, expect, test } from "vitest";
import { BridgedHosts, objectionsTo, on } from "./bridged-hosts.fixture.ts";
import { readBridgePaths } from "./bridge-paths.ts";
import { networkingOf } from "../../network/host-bridges.ts";
import { readFabric } from "../../network/read-fabric.ts";
import { facts, nic, vm } from "@trunkline/migration/testing";

const never = new AbortController().signal;
const forward = (...rules: readonly string[]): string => rules.map((rule) => `iptables -A FORWARD ${rule};`).join("");
const closed = "iptables -P FORWARD DROP;";
const established = "-m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT";
const docker = `${closed} iptables -N DOCKER-USER; iptables -A DOCKER-USER -j RETURN;
  ${forward("-j DOCKER-USER", `-o docker0 ${established}`, "-i docker0 ! -o docker0 -j ACCEPT")}
  iptables -t raw -A PREROUTING -d 172.17.0.2 ! -i docker0 -j DROP;`;
const notCalled = "sysctl -q net.bridge.bridge-nf-call-iptables=0;";
const nft = (family: string, rules: string, more = ""): string =>
  `nft 'table ${family} site { ${more} chain through { type filter hook forward priority 0; ${rules}; }; }';`;
const zones = (bridge: string): string =>
  nft(
    "inet",
    "policy drop; ct status dnat accept; iifname vmap @zones",
    `chain open { accept; }; map zones { type ifname: verdict; elements = { "${bridge}": goto open }; };`,
  );
const stateful = closed + forward(established, "-p tcp --dport 7 -j ACCEPT");

const [block, warn] = ["block bridge-firewall", "warn bridge-firewall"];

/** The rules of the target, the objections, and the rules of the source. */
const firewalls: readonly (readonly [string, string, readonly string[], string?])[] = [
  ["no rules", "true", []],
  ["Docker", docker, [block]],
  ["Docker without br_netfilter", docker + notCalled, []],
  ["Docker, called by one bridge", `${docker}${notCalled} ip link set br0 type bridge nf_call_iptables 1`, [block]],
  [
    "Docker with an exception",
    `${docker} iptables -I DOCKER-USER -m physdev --physdev-is-bridged -m comment --comment "no -j DROP" -j ACCEPT`,
    [],
  ],
  ["an exception for all bridges", closed + forward("-i br+ -j LOG", "-i br+ -j ACCEPT"), []],
  ["an exception for one direction", closed + forward("-m physdev --physdev-in vnet+ -j ACCEPT"), [block]],
  ["only ping and known connections", forward(established, "-p icmp -j ACCEPT", "-j REJECT"), [block]],
  ["legacy tables", "iptables-legacy -P FORWARD DROP", [block]],
  ["closed for IPv6", "ip6tables -P FORWARD DROP", [block]],
  ["no neighbour discovery", "ip6tables -A FORWARD -p ipv6-icmp -j DROP", [block]],
  ["a closed port", forward("-p tcp --dport 7 -j DROP"), [warn]],
  [
    "fewer closed ports than the source",
    forward("-p tcp --dport 8 -j DROP"),
    [],
    forward("-p tcp --dport 9 -j DROP", "-p tcp --dport 8 -j DROP"),
  ],
  ["no invalid packets", forward("-m conntrack --ctstate INVALID -j DROP", established), []],
  ["the source's stateful rules", stateful, ["warn connection-tracking"], stateful],
  ["ebtables without ARP", "ebtables -A FORWARD -p ARP -j DROP", [block]],
  ["ebtables for other ports", "ebtables -A FORWARD -i ! eth0 -o ! eth0 -j DROP", []],
  ["nftables with a zone for the bridge", zones("br0"), []],
  ["nftables with a zone for another bridge", zones("br1"), [block, block]],
  ["nftables for frames", nft("bridge", "ether type ip6 drop"), [block]],
  ["nftables for another VLAN", nft("bridge", "vlan id 40 drop"), []],
];

/** Leaves out the tests with packets, which take seconds. */
async function bridgeFacts({ world }: BridgedHosts) {
  const [source, target, reading] = [hostName("h1"), hostName("h2"), readFabric(world, never)];
  const question = {
    vm: vm({ nics: [nic({ vlans: [] })] }),
    sourceNetworking: await networkingOf(world, source, reading, never),
    targetNetworking: await networkingOf(world, target, reading, never),
  };
  return facts({
    ...question,
    bridgePaths: await readBridgePaths(world, { ...question, source, target, reading }, never),
  });
}

const objections = async (hosts: BridgedHosts): Promise<readonly string[]> =>
  objectionsTo(await bridgeFacts(hosts)).filter((text) => !text.includes("vlan-"));

describe.runIf(process.getuid?.() === 0)("the target's bridge", () => {
  beforeEach(({ skip }) => {
    skip(!existsSync("/proc/sys/net/bridge"), "the kernel has not loaded br_netfilter");
    skip(spawnSync("nft", ["--version"]).status !== 0, "nft is not installed");
  });

  test.for(firewalls)("with the firewall: %s", async ([, onTarget, expected, onSource = "true"]) => {
    const hosts = new BridgedHosts();
    on("h1", onSource);
    on("h2", onTarget);
    expect(await objections(hosts)).toEqual(expected);
    expect(await hosts.reachedAt()).toHaveLength(2 - expected.filter((text) => text.endsWith("firewall")).length);
  });

  test.for([docker, zones("br1"), "ip link set br0 type bridge stp_state 1"])(
    "is repaired by the fix (%#)",
    async (fault) => {
      const hosts = new BridgedHosts();
      on("h2", fault);
      on("h2", checkMove(await bridgeFacts(hosts))[0]?.fix?.replace("on h2: ", "") ?? "false");
      expect(await objections(hosts)).toEqual([]);
      expect(await hosts.reachedAt()).toHaveLength(2);
    },
  );

  test("does not block a restart, and does not need the failed source", async () => {
    const hosts = new BridgedHosts();
    on("h2", docker);
    hosts.withoutShell.add("h1");
    const [worst] = checkStart(await hosts.facts({}, { sourceIsSilent: "h1 does not answer" }));
    expect(worst).toMatchObject({ rule: "bridge-firewall", severity: "warn" });
  });
});
