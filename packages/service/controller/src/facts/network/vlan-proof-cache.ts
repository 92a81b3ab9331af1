/**
 * Caches test results that show which VM networks reach which host. Migrations always send packets. Plans, comparisons and restarts send packets only for
 * networks without a recent result. A gap stays until a later test disproves it.
 */
import { isConclusive } from "@trunkline/migration";
import type { VlanProof } from "@trunkline/migration";
import { networkNameOf, renamedNic } from "@trunkline/model";
import type { VmNic } from "@trunkline/model";
import { Knowledge } from "../../knowledge/knowledge.ts";
import type { PacketTest } from "../../knowledge/knowledge.ts";
import { GuestTrafficTests } from "./guest-traffic.ts";
import type { ProofWorld } from "./vlan-proof-capture.ts";
import { forwardingUplinks, isConnected, placeOf } from "./vlan-proof-place.ts";
import type { TriedNic, UplinkPlace } from "./vlan-proof-place.ts";
import { nicsToTry, tryNics } from "./vlan-proof.ts";
import type { ProofQuestion } from "./vlan-proof.ts";
import { NetworkMatches } from "./network-matches.ts";

const limits = {
  /** Maximum age of a successful test for plans. */
  vlanPassedFreshMs: 10 * 60_000,
  /** Maximum age of a failed test for plans. It is short because the switch port may have been corrected. */
  vlanFailedFreshMs: 60_000,
  /** Maximum age of a test for restarts after a failure, because a stopped VM cannot send packets. */
  vlanAtStartMs: 60 * 60_000,
  /** Number of VMs tested in a network before an inconclusive result is accepted. */
  vlanSpeakers: 3,
} as const;

export class VlanProofCache {
  readonly guestTraffic: GuestTrafficTests;
  readonly matches: NetworkMatches;
  readonly #world: ProofWorld;
  readonly #gaps: Map<string, PacketTest>;
  readonly #remembered: Map<string, PacketTest>;
  readonly #underWay = new Map<string, Promise<unknown>>();

  /** @param knowledge by default, the results stay in this object. */
  constructor(world: ProofWorld, { packetTests } = new Knowledge(world.clock)) {
    this.#remembered = packetTests.last;
    this.#gaps = packetTests.gaps;
    this.#world = world;
    this.guestTraffic = new GuestTrafficTests(world);
    this.matches = new NetworkMatches(world);
  }

  /** Always sends packets. */
  async prove(question: ProofQuestion, signal: AbortSignal): Promise<readonly VlanProof[]> {
    const { tried, settled } = nicsToTry(question);
    return this.#withGaps(question, [...settled, ...(await this.#try(question, tried, signal))]);
  }

  /** Uses recent results of any VM in the same network. Tests one VM at a time until there is a result. */
  async recall(question: ProofQuestion, signal: AbortSignal): Promise<readonly VlanProof[]> {
    const { tried, settled } = nicsToTry(question);
    for (;;) {
      const open = tried.filter((one) => this.#recentProof(question, one) === undefined);
      const busy = open.flatMap((one) => this.#underWay.get(networkOf(question, one)) ?? []);
      if (busy.length > 0) {
        await Promise.allSettled(busy);
        signal.throwIfAborted();
        continue;
      }
      const fresh = new Map((await this.#try(question, open, signal)).map((proof) => [proof.mac, proof]));
      const proofs = tried.flatMap((one) => fresh.get(one.nic.mac) ?? this.#recentProof(question, one) ?? []);
      return this.#withGaps(question, [...settled, ...proofs]);
    }
  }

  /**
   * Returns cached VLAN test results of the target, for a VM that does not run. A failed test counts only if its packets
   * arrived in another VLAN, or if the target received no packets at all from the network. Otherwise, another device may
   * have caused the failure.
   */
  provenAt({ vm, target, targetNetworking }: ProofQuestion): readonly VlanProof[] {
    return vm.nics.flatMap((nic) => {
      const there = placeOf(nic, target, targetNetworking);
      if (nic.isLinkDown === true) return [];
      const endings = [
        attachmentText(target, nic),
        ...(there?.known === true ? [placeText(target, there.value)] : []),
      ].map((ending) => ending + renameText(nic, targetNetworking));
      const found = [...this.#remembered, ...this.#gaps]
        .filter(([network, one]) => endings.some((ending) => network.endsWith(ending)) && this.#isProof(one))
        .toSorted(([, one], [, other]) => other.atMs - one.atMs);
      return found.slice(0, 1).map(([, { proof }]) => ({ ...proof, mac: nic.mac }));
    });
  }

  #isProof({ proof, atMs }: PacketTest): boolean {
    const hears = proof.hearsOthers?.target;
    const isAboutTarget = proof.strayVlan !== undefined || (hears?.known === true && !hears.value);
    const isHeard = proof.isHeard.known && proof.isHeard.value;
    return (
      this.#world.clock.nowMs() - atMs <= limits.vlanAtStartMs && (isHeard || (isConclusive(proof) && isAboutTarget))
    );
  }

  async #try(question: ProofQuestion, tried: readonly TriedNic[], signal: AbortSignal): Promise<readonly VlanProof[]> {
    const work = tryNics(this.#world, question, tried, signal);
    const networks = tried.map((one) => networkOf(question, one));
    for (const network of networks) this.#underWay.set(network, work);
    try {
      const proofs = await work;
      for (const [at, proof] of proofs.entries()) this.#remember(networks[at] ?? "", proof, question.vm.name);
      for (const proof of proofs) this.#noteGap(question, proof);
      return proofs;
    } finally {
      for (const network of networks) if (this.#underWay.get(network) === work) this.#underWay.delete(network);
    }
  }

  #remember(network: string, proof: VlanProof, speaker: string): void {
    const before = this.#remembered.get(network);
    const silentVms = isConclusive(proof) ? 0 : (before?.silentVms ?? 0) + 1;
    const atMs = this.#world.clock.nowMs();
    this.#remembered.set(network, { proof: { ...proof, speaker }, atMs, silentVms });
  }

  #noteGap({ vm, source, target, targetNetworking }: ProofQuestion, proof: VlanProof): void {
    const nic = vm.nics.find(({ mac }) => mac === proof.mac);
    if (nic === undefined) return;
    const { clock } = this.#world;
    const key = source + attachmentText(target, nic) + renameText(nic, targetNetworking);
    const gap = this.#gaps.get(key);
    const held = { ...proof, speaker: vm.name, heldSince: clock.timestamp() };
    if (isGap(proof)) this.#gaps.set(key, { proof: held, atMs: clock.nowMs(), silentVms: 0 });
    else if (gap !== undefined && disproves(proof, gap.proof)) this.#gaps.delete(key);
  }

  /** Replaces results that prove nothing with the gap that an earlier test has found. */
  #withGaps(
    { vm, source, target, targetNetworking }: ProofQuestion,
    proofs: readonly VlanProof[],
  ): readonly VlanProof[] {
    return vm.nics.filter(isConnected).flatMap((nic) => {
      const proof = proofs.find(({ mac }) => mac === nic.mac);
      const gap = this.#gaps.get(source + attachmentText(target, nic) + renameText(nic, targetNetworking));
      const isOpen = proof === undefined ? Object.keys(targetNetworking.unread).length > 0 : !isGap(proof);
      return gap !== undefined && isOpen ? { ...gap.proof, mac: nic.mac } : (proof ?? []);
    });
  }

  #recentProof(question: ProofQuestion, one: TriedNic): VlanProof | undefined {
    const found = this.#remembered.get(networkOf(question, one));
    if (found === undefined) return undefined;
    const { proof, atMs, silentVms } = found;
    if (silentVms > 0 && silentVms < limits.vlanSpeakers) return undefined;
    const isHeard = proof.isHeard.known && proof.isHeard.value;
    const isLost = proof.returns?.some(({ hasArrived }) => hasArrived.known && !hasArrived.value) === true;
    const freshMs = isHeard && !isLost ? limits.vlanPassedFreshMs : limits.vlanFailedFreshMs;
    return this.#world.clock.nowMs() - atMs <= freshMs ? { ...proof, mac: one.nic.mac } : undefined;
  }
}

const losesReturn = ({ returns = [] }: VlanProof): boolean =>
  returns.some(({ isStandby, hasArrived }) => !isStandby && hasArrived.known && !hasArrived.value);

export const isGap = (proof: VlanProof): boolean =>
  isConclusive(proof) && ((proof.isHeard.known && !proof.isHeard.value) || losesReturn(proof));

/** A frame that arrives at the target says nothing about a gap in the other direction. */
const disproves = (proof: VlanProof, gap: VlanProof): boolean =>
  isConclusive(proof) && (!losesReturn(gap) || (proof.returns ?? []).every(({ hasArrived }) => hasArrived.known));

/** Uses only the VM's definition, so that a gap is also found while the target cannot be read. */
const attachmentText = (target: string, { network, portGroup, bridge, device, vlans }: VmNic): string =>
  ` to ${target} ${JSON.stringify([network ?? bridge ?? device, portGroup, vlans])}`;

/** The test of a NIC that gets another network says nothing about NICs that keep theirs, or get a third one. */
function renameText(nic: VmNic, { renames }: ProofQuestion["targetNetworking"]): string {
  const renamed = renamedNic(nic, renames);
  return renamed === nic ? "" : ` renamed ${JSON.stringify([nic, renamed].map(networkNameOf))}`;
}

const networkOf = ({ source, target, targetNetworking }: ProofQuestion, { nic, here, there }: TriedNic): string =>
  `${here === undefined ? source : placeText(source, here)}${placeText(target, there)}${renameText(nic, targetNetworking)}`;

/** Contains the tags and cables, so that a result is not used after the host's network has changed. */
const placeText = (host: string, place: UplinkPlace): string =>
  ` at ${host} ${place.name} ${JSON.stringify(forwardingUplinks(place))}`;
