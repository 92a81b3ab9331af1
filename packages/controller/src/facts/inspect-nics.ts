import { unknown } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import type { HostName, VmDescription } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { networkingOf } from "../network/host-bridges.ts";
import type { NetworkingReading, StartedReading } from "../network/host-bridges.ts";
import type { VlanProofCache } from "./vlan-proof-cache.ts";

export type NicFacts = Pick<MoveFacts, "sourceNetworking" | "targetNetworking" | "vlanProofs">;

export interface NicQuestion {
  readonly vm: VmDescription | Promise<VmDescription>;
  readonly source: HostName;
  readonly target: HostName;
  readonly reading: StartedReading;
  readonly vlanProofs?: VlanProofCache;
  /** Plans use recent results. Migrations always send packets. */
  readonly isPlanned?: boolean;
  readonly isOneWay?: boolean;
  readonly sourceIsSilent?: string;
}

export async function inspectNics(world: World, question: NicQuestion, signal: AbortSignal): Promise<NicFacts> {
  const { source, target, reading, sourceIsSilent } = question;
  const [sourceNetworking, targetNetworking] = await Promise.all([
    sourceIsSilent === undefined ? networkingOf(world, source, reading, signal) : unreadNetworking(sourceIsSilent),
    networkingOf(world, target, reading, signal),
  ]);
  const both = { sourceNetworking, targetNetworking };
  const asked = { ...question, ...both, vm: await question.vm };
  const { vlanProofs: proofCache, isPlanned } = question;
  if (proofCache === undefined) return { ...both, vlanProofs: [] };
  if (sourceIsSilent !== undefined) return { ...both, vlanProofs: proofCache.provenAt(asked) };
  const proofs = isPlanned === true ? proofCache.recall(asked, signal) : proofCache.prove(asked, signal);
  return { ...both, vlanProofs: await proofs };
}

const unreadNetworking = (why: string): NetworkingReading => ({
  bridges: [],
  unread: { linux: why, openvswitch: why },
  networks: unknown(why),
  devices: unknown(why),
  links: unknown(why),
});
