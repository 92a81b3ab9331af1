import { standardMtu, unknown } from "@trunkline/migration";
import type { GuestTraffic, MoveFacts } from "@trunkline/migration";
import type { HostName, Renames, VmDescription } from "@trunkline/model";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { networkingOf } from "../../network/host-bridges.ts";
import type { NetworkingReading, StartedReading } from "../../network/host-bridges.ts";
import { readBridgePaths, readSourceFilters } from "./bridge-paths.ts";
import type { PacketTests } from "./packet-tests.ts";

export type NicFacts = Pick<
  MoveFacts,
  | "sourceNetworking"
  | "targetNetworking"
  | "vlanProofs"
  | "guestTraffic"
  | "bridgePaths"
  | "sourceFilters"
  | "networkMatches"
> &
  LateFacts;

export interface LateFacts {
  /** Set while the source still listens to the guest. Until it resolves, the guest's VLANs and frame size are unknown. */
  readonly lateTraffic?: Promise<readonly GuestTraffic[]> | undefined;
}

export interface NicQuestion {
  readonly vm: VmDescription | Promise<VmDescription>;
  readonly source: HostName;
  readonly target: HostName;
  readonly reading: StartedReading;
  readonly renames?: Renames | Promise<Renames | undefined> | undefined;
  readonly vlanProofs?: PacketTests;
  /** Plans use recent results. Migrations always send packets. */
  readonly isPlanned?: boolean;
  /** The answer may have `lateTraffic`. */
  readonly mayListenLate?: boolean | undefined;
  /** Tests only whether the broadcasts of the VM arrive. */
  readonly isOneWay?: boolean;
  readonly sourceIsSilent?: string;
}

export async function inspectNics(world: InformedWorld, question: NicQuestion, signal: AbortSignal): Promise<NicFacts> {
  const { source, target, reading, sourceIsSilent } = question;
  const [sourceNetworking, ofTarget, renames] = await Promise.all([
    sourceIsSilent === undefined
      ? networkingOf(world, source, reading, signal)
      : { ...unreadNetworking(sourceIsSilent), ...world.knowledge.bridges.get(source) },
    networkingOf(world, target, reading, signal),
    question.renames,
  ]);
  const targetNetworking = renames === undefined ? ofTarget : { ...ofTarget, renames };
  const both = { sourceNetworking, targetNetworking };
  const asked = { ...question, ...both, vm: await question.vm };
  const { vlanProofs: packetTests, isPlanned } = question;
  if (packetTests === undefined) return { ...both, vlanProofs: [] };
  if (sourceIsSilent !== undefined)
    return {
      ...both,
      vlanProofs: packetTests.provenAt(asked),
      networkMatches: await packetTests.matches.find(asked, packetTests.provenAt(asked), signal),
      bridgePaths: await readBridgePaths(world, asked, signal),
    };
  const proofs = isPlanned === true ? packetTests.recall(asked, signal) : packetTests.prove(asked, signal);
  if (question.isOneWay === true) return { ...both, vlanProofs: await proofs };
  // A reading of its own, so that a witness that answers too late does not count as unread in the rest of a plan.
  const ofWitness = async (host: HostName, inTime: AbortSignal): Promise<NetworkingReading> =>
    await networkingOf(world, host, { ...(await reading) }, inTime);
  const paths = readBridgePaths(world, asked, signal);
  const [vlanProofs, traffic, bridgePaths, sourceFilters] = await Promise.all([
    proofs,
    packetTests.guestTraffic.start({ ...asked, networkingOf: ofWitness }, signal),
    paths,
    readSourceFilters(world, source, asked.vm, signal),
  ]);
  const networkMatches = await packetTests.matches.find(asked, vlanProofs, signal);
  const found = { ...both, vlanProofs, bridgePaths, sourceFilters, networkMatches };
  if (question.mayListenLate !== true || !traffic.isListening) return { ...found, guestTraffic: await traffic.result };
  const open = unknown(`${source} still listens to the guest`);
  const guestTraffic = asked.vm.nics.map(({ mac, mtu = standardMtu }) => ({
    mac,
    families: [],
    vlans: open,
    fullSize: { bytes: mtu, arrives: open },
  }));
  return { ...found, guestTraffic, lateTraffic: traffic.result };
}

/** Leaves out the guest's traffic and the source's filters, which a restart after a failure of the source cannot read. */
export const withoutSourceTraffic = (facts: MoveFacts): MoveFacts => ({
  ...facts,
  vlanProofs: facts.vlanProofs.filter(
    ({ mac }) => facts.guestTraffic?.find((nic) => nic.mac === mac)?.usesOnlyTags !== true,
  ),
  guestTraffic: undefined,
  sourceFilters: undefined,
  bridgePaths: facts.bridgePaths?.map((path) => ({ ...path, sourceFirewall: undefined })),
});

const unreadNetworking = (why: string): NetworkingReading => ({
  bridges: [],
  unread: { linux: why, openvswitch: why },
  networks: unknown(why),
  devices: unknown(why),
  links: unknown(why),
});
