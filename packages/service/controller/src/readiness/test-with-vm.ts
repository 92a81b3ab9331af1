/** Runs the packet test of a migration for one network, because it needs no tcpdump and tries each member of a bond. */
import { isConclusive, usedNetworks } from "@trunkline/migration";
import type { PlacedVm, UsedNetwork, VlanProof } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import { tryRead } from "../concurrency/try-read.ts";
import { PacketTests } from "../facts/network/packet-tests.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { NetworkingReading } from "../network/host-bridges.ts";
import type { TestOutcome } from "./network-end.ts";

export type ReadHost = (host: HostName) => Promise<NetworkingReading>;

export interface VmTest {
  readonly network: UsedNetwork;
  readonly user: PlacedVm;
  readonly host: HostName;
  readonly read: ReadHost;
}

/** Adds what arrives to the record. @returns undefined if the test proves nothing. */
export async function testWithVm(
  world: InformedWorld,
  { network, user, host: target, read }: VmTest,
  signal: AbortSignal,
): Promise<TestOutcome | undefined> {
  const { knowledge, inventory } = world;
  const [sourceNetworking, networking] = await Promise.all([read(user.host), read(target)]);
  const own = usedNetworks([user], knowledge.bridges, inventory).find(({ id }) => id === network.id);
  if (own === undefined) return undefined;
  const vm = { ...user.vm, nics: user.vm.nics.filter(({ mac }) => mac === own.nic.mac) };
  const question = { vm, source: user.host, target, sourceNetworking, targetNetworking: own.on(target, networking) };
  const proofs = await tryRead(new PacketTests(world, knowledge.networks).prove(question, signal));
  const [proof] = proofs.known ? proofs.value : [];
  if (proof === undefined) return undefined;
  if (isGap(proof)) return { state: "missing", message: `packets are lost between ${vm.name} and ${target}` };
  // A trunk's packet proves only the VLAN in which it was sent.
  const isOtherVlan = own.nic.vlans.some((vlan) => proof.untested?.includes(`VLAN ${vlan}`) === true);
  const isHeard = proof.isHeard.known && proof.isHeard.value && !isOtherVlan;
  return isHeard ? { state: "ok", message: `packets of ${vm.name} arrive at ${target}` } : undefined;
}

const losesReturn = ({ returns = [] }: VlanProof): boolean =>
  returns.some(({ isStandby, hasArrived }) => !isStandby && hasArrived.known && !hasArrived.value);

const isGap = (proof: VlanProof): boolean =>
  isConclusive(proof) && ((proof.isHeard.known && !proof.isHeard.value) || losesReturn(proof));
