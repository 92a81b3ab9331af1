import { unknown } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import type { HostName, VmDescription } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { networkingOf } from "../network/host-bridges.ts";
import type { NetworkingReading, StartedReading } from "../network/host-bridges.ts";
import type { VlanProofBook } from "./vlan-proof-book.ts";

export type NicFacts = Pick<MoveFacts, "sourceNetworking" | "targetNetworking" | "vlanProofs">;

export interface NicQuestion {
  readonly vm: VmDescription | Promise<VmDescription>;
  readonly source: HostName;
  readonly target: HostName;
  readonly reading: StartedReading;
  readonly vlanProofs?: VlanProofBook;
  /** Plans use recent results. Migrations always send packets. */
  readonly isPlanned?: boolean;
  readonly isOneWay?: boolean;
  readonly sourceIsSilent?: string;
}

export async function lookAtNics(world: World, question: NicQuestion, signal: AbortSignal): Promise<NicFacts> {
  const { source, target, reading, sourceIsSilent } = question;
  const [sourceNetworking, targetNetworking] = await Promise.all([
    sourceIsSilent === undefined ? networkingOf(world, source, reading, signal) : unreadNetworking(sourceIsSilent),
    networkingOf(world, target, reading, signal),
  ]);
  const both = { sourceNetworking, targetNetworking };
  const asked = { ...question, ...both, vm: await question.vm };
  const { vlanProofs: book, isPlanned } = question;
  if (book === undefined) return { ...both, vlanProofs: [] };
  if (sourceIsSilent !== undefined) return { ...both, vlanProofs: book.provenAt(asked) };
  const proofs = isPlanned === true ? book.recall(asked, signal) : book.prove(asked, signal);
  return { ...both, vlanProofs: await proofs };
}

const unreadNetworking = (why: string): NetworkingReading => ({
  bridges: [],
  unread: { linux: why, openvswitch: why },
  networks: unknown(why),
  devices: unknown(why),
  links: unknown(why),
});
