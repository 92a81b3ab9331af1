/**
 * Caches test results that show which VM networks reach which host. Migrations always send packets. Plans, comparisons and restarts send packets only for
 * networks without a recent result.
 */
import type { VlanProof } from "@trunkline/migration";
import type { ProofWorld } from "./vlan-proof-capture.ts";
import { forwardingUplinks, placeOf } from "./vlan-proof-place.ts";
import type { TriedNic, UplinkPlace } from "./vlan-proof-place.ts";
import { nicsToTry, tryNics } from "./vlan-proof.ts";
import type { ProofQuestion } from "./vlan-proof.ts";

const limits = {
  /** Maximum age of a successful test for plans. */
  vlanPassedFreshMs: 10 * 60_000,
  /** Maximum age of a failed test for plans. It is short because the switch port may have been corrected. */
  vlanFailedFreshMs: 60_000,
  /** Maximum age of a test for restarts after a failure, because a stopped VM cannot send packets. */
  vlanAtStartMs: 60 * 60_000,
  /** Number of VMs tested in a network before an inconclusive result is accepted. */
  vlanSpeakers: 3,
  vlanProofsCached: 10_000,
} as const;

interface Remembered {
  readonly proof: VlanProof;
  readonly atMs: number;
  /** Consecutive VMs without a conclusive result. A silent VM proves nothing. */
  readonly silentVms: number;
}

export class VlanProofCache {
  readonly #world: ProofWorld;
  readonly #remembered = new Map<string, Remembered>();
  readonly #underWay = new Map<string, Promise<unknown>>();

  constructor(world: ProofWorld) {
    this.#world = world;
  }

  /** Ignores cached results. */
  async prove(question: ProofQuestion, signal: AbortSignal): Promise<readonly VlanProof[]> {
    const { tried, settled } = nicsToTry(question);
    return [...settled, ...(await this.#try(question, tried, signal))];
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
      return [...settled, ...proofs];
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
      if (there?.known !== true) return [];
      const ending = placeText(target, there.value);
      const found = [...this.#remembered]
        .filter(([network, one]) => network.endsWith(ending) && this.#isProof(one))
        .toSorted(([, one], [, other]) => other.atMs - one.atMs);
      return found.slice(0, 1).map(([, { proof }]) => ({ ...proof, mac: nic.mac }));
    });
  }

  #isProof({ proof, atMs }: Remembered): boolean {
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
      return proofs;
    } finally {
      for (const network of networks) if (this.#underWay.get(network) === work) this.#underWay.delete(network);
    }
  }

  #remember(network: string, proof: VlanProof, speaker: string): void {
    const before = this.#remembered.get(network);
    const silentVms = isConclusive(proof) ? 0 : (before?.silentVms ?? 0) + 1;
    const atMs = this.#world.clock.nowMs();
    // Moves the entry to the end, because a full cache drops its first entry.
    this.#remembered.delete(network);
    this.#remembered.set(network, { proof: { ...proof, speaker }, atMs, silentVms });
    const [oldest] = this.#remembered.keys();
    if (this.#remembered.size > limits.vlanProofsCached && oldest !== undefined) this.#remembered.delete(oldest);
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

/** A missing broadcast proves a problem only if it left the source. */
export const isConclusive = ({ isHeard, hasLeft, strayVlan }: VlanProof): boolean =>
  isHeard.known && (isHeard.value || strayVlan !== undefined || (hasLeft?.known === true && hasLeft.value));

const networkOf = ({ source, target }: ProofQuestion, { here, there }: TriedNic): string =>
  `${here === undefined ? source : placeText(source, here)}${placeText(target, there)}`;

/** Contains the tags and cables, so that a result is not used after the host's network has changed. */
const placeText = (host: string, place: UplinkPlace): string =>
  ` at ${host} ${place.name} ${JSON.stringify(forwardingUplinks(place))}`;
