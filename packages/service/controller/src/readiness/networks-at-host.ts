/**
 * Tests one column of the matrix, before a standby and after the wake-up. Each network has one partner, a host where a VM
 * uses it, so both hosts send and the rest of the cluster is left alone.
 */
import { indexFabric } from "@trunkline/fabric";
import { isRouted, notTested, usedNetworks } from "@trunkline/migration";
import type { PlacedVm, UsedNetwork } from "@trunkline/migration";
import { commonNetworkName, namesOfHost, networkNameOf } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import { tryRead } from "../concurrency/try-read.ts";
import { activeCablesOf } from "../facts/network/vlan-proof-place.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { fabricNow } from "../network/fabric-now.ts";
import { networkingOf } from "../network/host-bridges.ts";
import type { NetworkingReading } from "../network/host-bridges.ts";
import { readFabric } from "../network/read-fabric.ts";
import { networkEnd } from "./network-end.ts";
import type { TestOutcome } from "./network-end.ts";
import { testWithVm } from "./test-with-vm.ts";
import type { ReadHost } from "./test-with-vm.ts";
import { testNetworks } from "./test-networks.ts";

const limits = {
  /** Maximum number of VMs that send packets, because each test can take seconds. */
  speakers: 32,
  /** Number of VMs that are tried in one network. A silent VM proves nothing. */
  speakersOfNetwork: 3,
} as const;

export interface NetworkAtHost extends Pick<TestOutcome, "state" | "message"> {
  readonly label: string;
  /**
   * The common name of the bridge, network or card, followed by its VLANs. Unlike the network's ID, it stays the same when
   * a host gets other names. Older records of a standby name all VLANs of a trunk at once, as `aliases` do.
   */
  readonly name: string;
  readonly aliases: readonly string[];
}

/** @param vms the running VMs of the other hosts. */
export async function testNetworksAt(
  world: InformedWorld,
  host: HostName,
  vms: readonly PlacedVm[],
  signal: AbortSignal,
): Promise<readonly NetworkAtHost[]> {
  const { knowledge, inventory } = world;
  const [reading, document] = await Promise.all([readFabric(world, signal), tryRead(world.fabricDocument())]);
  const read: ReadHost = async (name) => await networkingOf(world, name, reading, signal);
  const index = indexFabric(
    fabricNow({ document: document.known ? document.value : undefined, inventory, reading, placements: new Map() }),
  );
  // LISP forwards no broadcasts between sites.
  const partnersOf = ({ nic, users }: UsedNetwork): readonly PlacedVm[] =>
    users.filter((user) => !isRouted(index, nic.vlans, user.host, host));
  const networks = usedNetworks(vms, knowledge.bridges, inventory);
  const pairs = new Map(networks.map((network) => [network, [partnersOf(network)[0]?.host ?? host, host]]));
  const hosts = [...new Set([...pairs.values()].flat())];
  const networkings = new Map(await Promise.all(hosts.map(async (name) => [name, await read(name)] as const)));
  const found = await testNetworks(world, { networks, hosts: networkings, endOf: networkEnd, only: pairs }, signal);
  // With only two hosts in a test, nothing shows that a fault is the partner's.
  knowledge.networks.add(found.filter((one) => one.host === host));
  const results: NetworkAtHost[] = [];
  let speakers = 0;
  for (const network of networks) {
    const own = found.filter((one) => one.host === host && one.network === network.id && one.bytes === undefined);
    const ofFrames = own.find(({ state }) => state === "missing") ?? own.at(-1) ?? notTested;
    const isOpen =
      ofFrames.state === "unknown" || (ofFrames.state === "ok" && hasSeveralCables(network, host, await read(host)));
    let ofVm: TestOutcome | undefined;
    for (const user of isOpen ? partnersOf(network).slice(0, limits.speakersOfNetwork) : []) {
      if (ofVm !== undefined || speakers >= limits.speakers) break;
      speakers += 1;
      ofVm = await testWithVm(world, { network, user, host, read }, signal);
    }
    const outcome = ofVm ?? ofFrames;
    const last = knowledge.networks.reach(network.id, host);
    const { state, message } = outcome.state === "unknown" && last?.state === "missing" ? last : outcome;
    results.push({ state, message, label: network.label, ...namesOf(world, network) });
  }
  signal.throwIfAborted();
  return results;
}

/** Test frames leave a bond through only one of its members. */
function hasSeveralCables(network: UsedNetwork, host: HostName, networking: NetworkingReading): boolean {
  const end = networkEnd(network, host, networking);
  return "uplinks" in end && end.uplinks.flatMap(activeCablesOf).length > 1;
}

function namesOf({ inventory }: InformedWorld, { nic, users }: UsedNetwork): Pick<NetworkAtHost, "name" | "aliases"> {
  const own = networkNameOf(nic) ?? nic.device ?? "";
  const [place] = commonNetworkName(namesOfHost(inventory, users[0]?.host ?? ""), own).split("/");
  const trunks = users
    .flatMap(({ vm }) => vm.nics)
    .filter(({ vlans }) => vlans.length > 1 && nic.vlans.some((vlan) => vlans.includes(vlan)));
  return { name: [place, ...nic.vlans].join(" "), aliases: trunks.map(({ vlans }) => [place, ...vlans].join(" ")) };
}
