/**
 * Tests with packets whether a NIC's replacement on the target is the same network, and searches the target for a network
 * that it lacks by name. The hosts send the frames if the VM cannot.
 */
import {
  isConclusive,
  known,
  networksOffered,
  tagsOnCables,
  unknown,
  whyNotConnectable,
  withNamesOf,
} from "@trunkline/migration";
import type { Known, NetworkMatch, VlanProof } from "@trunkline/migration";
import { networkNameOf, renamedNic } from "@trunkline/model";
import type { VmNic } from "@trunkline/model";
import { SharedWork } from "../../concurrency/shared-work.ts";
import type { NetworkRecord } from "../../knowledge/network-record.ts";
import { hasArrived, testBothWays } from "./frame-test.ts";
import type { FrameKind } from "./frame-test.ts";
import { freshMs, observationsOfFrames, recentFrames } from "./recorded-frames.ts";
import type { ProofWorld } from "./vlan-proof-capture.ts";
import { endOf } from "./vlan-proof-place.ts";
import type { NicEnd } from "./vlan-proof-place.ts";
import type { ProofQuestion } from "./vlan-proof.ts";

const limits = {
  /** Networks of the target that are tried for one NIC. Each wrong one takes seconds. */
  candidates: 4,
} as const;

interface MatchQuestion extends ProofQuestion {
  readonly isPlanned?: boolean;
  readonly sourceIsSilent?: string;
}

export class NetworkMatches {
  readonly #world: ProofWorld;
  readonly #record: NetworkRecord;
  readonly #equalTests = new SharedWork<number>();

  constructor(world: ProofWorld, record: NetworkRecord) {
    this.#world = world;
    this.#record = record;
  }

  /** @param proofs the tests with the VM's own packets. */
  async find(
    question: MatchQuestion,
    proofs: readonly VlanProof[],
    signal: AbortSignal,
  ): Promise<readonly NetworkMatch[]> {
    const { vm, targetNetworking } = question;
    const matches: NetworkMatch[] = [];
    for (const nic of vm.nics) {
      const renamed = renamedNic(nic, targetNetworking.renames);
      const name = networkNameOf(renamed);
      const isMissing = name !== undefined && !networksOffered(targetNetworking).includes(name);
      if (renamed === nic && !isMissing) continue;
      const proof = proofs.find(({ mac }) => mac === nic.mac);
      const isSame = isMissing ? undefined : await this.#isSame(question, nic, proof, signal);
      matches.push({
        mac: nic.mac,
        isSame,
        proposal: hasArrived(isSame) ? undefined : await this.#propose(question, nic, signal),
      });
    }
    return matches;
  }

  async #isSame(
    question: MatchQuestion,
    nic: VmNic,
    proof: VlanProof | undefined,
    signal: AbortSignal,
  ): Promise<Known<boolean>> {
    const { source, target, sourceNetworking, targetNetworking, sourceIsSilent } = question;
    if (proof !== undefined && isConclusive(proof) && (proof.untested === undefined || sourceIsSilent !== undefined))
      return proof.isHeard;
    if (sourceIsSilent !== undefined) return unknown(sourceIsSilent);
    const [from, to] = [endOf(nic, source, sourceNetworking), endOf(nic, target, targetNetworking)];
    if (from === undefined || to === undefined)
      return unknown(`no uplink of the network is known on ${from === undefined ? source : target}`);
    const isReached = (await this.#firstReached(question, from, [to], signal)) === 0;
    return isReached ? known(true) : unknown("no test frame of the hosts was seen to pass in both directions");
  }

  async #propose(question: MatchQuestion, nic: VmNic, signal: AbortSignal): Promise<string | undefined> {
    const { source, target, sourceNetworking, targetNetworking } = question;
    const [from, own] = [endOf(nic, source, sourceNetworking), networkNameOf(nic)];
    if (from === undefined || own === undefined) return undefined;
    const failed = networkNameOf(renamedNic(nic, targetNetworking.renames));
    const tags = tagsOnCables(nic, sourceNetworking);
    // Networks with the same tags are the most likely ones. Among them, a NIC should keep its kind.
    const rankOf = ({ networking }: NicEnd): number =>
      (tagsOnCables(nic, networking) === tags ? 0 : 2) +
      ((renamedNic(nic, networking.renames).network === undefined) === (nic.network === undefined) ? 0 : 1);
    const candidates = networksOffered(targetNetworking)
      .filter((name) => name !== failed)
      .map((to) => withNamesOf({ ...targetNetworking, renames: undefined }, [nic], {}, {}, [{ from: own, to }]))
      .filter((networking) => whyNotConnectable(nic, networking) === undefined)
      .flatMap((networking) => endOf(nic, target, networking) ?? [])
      .toSorted((one, other) => rankOf(one) - rankOf(other))
      .filter((end, at, all) => all.findIndex((other) => textOf(other) === textOf(end)) === at)
      .slice(0, limits.candidates);
    const found = candidates[await this.#firstReached(question, from, candidates, signal)];
    return found && networkNameOf(renamedNic(nic, found.networking.renames));
  }

  /** @returns the index of the first end that exchanges frames with `from`, or -1. */
  async #firstReached(
    { isPlanned }: MatchQuestion,
    from: NicEnd,
    ends: readonly NicEnd[],
    signal: AbortSignal,
  ): Promise<number> {
    const work = async (wanted: AbortSignal): Promise<number> =>
      (isPlanned === true ? this.#recentlyReached(from, ends) : undefined) ?? (await this.#test(from, ends, wanted));
    return await this.#equalTests.ask(`${isPlanned} ${[from, ...ends].map(textOf).join()}`, work, signal);
  }

  /** Plans use a failed search as long as a successful one, because it takes many seconds. */
  #recentlyReached(from: NicEnd, ends: readonly NicEnd[]): number | undefined {
    const found = ends.map((to) => recentFrames(this.#world, this.#record, { ends: [from, to], kind }, freshMs.passed));
    const at = found.findIndex((frames) => hasArrived(frames?.arrives));
    return at < 0 && found.includes(undefined) ? undefined : at;
  }

  async #test(from: NicEnd, ends: readonly NicEnd[], signal: AbortSignal): Promise<number> {
    const done = new AbortController();
    const until = AbortSignal.any([signal, done.signal]);
    const startedAt = this.#world.clock.timestamp();
    const tests = ends.map(async (to, at) => {
      const [arrives] = await testBothWays(this.#world, [from, to], [kind], until);
      if (arrives !== undefined && !until.aborted)
        this.#record.add(observationsOfFrames(this.#world, { ends: [from, to], kind, frames: { arrives }, startedAt }));
      if (hasArrived(arrives)) return at;
      throw new Error("no frame has passed");
    });
    const passed = await Promise.any(tests).catch(() => -1);
    done.abort();
    await Promise.allSettled(tests);
    return passed;
  }
}

const kind: FrameKind = { tag: 0 };

const textOf = ({ host, place }: NicEnd): string => JSON.stringify([host, place]);
