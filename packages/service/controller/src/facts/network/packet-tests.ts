/**
 * Tests the networks of a VM with its own packets, and adds the results to the record. Migrations always send packets.
 * Plans send them only for networks without a recent result.
 */
import { arrivalsOfVm, isConclusive, known, networksOnTarget } from "@trunkline/migration";
import type { KeptTest, Observation, VlanProof } from "@trunkline/migration";
import type { VmNic } from "@trunkline/model";
import { momentOf } from "@trunkline/ports";
import { NetworkRecord } from "../../knowledge/network-record.ts";
import { GuestTrafficTests } from "./guest-traffic.ts";
import { NetworkMatches } from "./network-matches.ts";
import { ageMsOf, freshMs, setupOf } from "./recorded-frames.ts";
import type { ProofWorld } from "./vlan-proof-capture.ts";
import { placeOf } from "./vlan-proof-place.ts";
import type { TriedNic } from "./vlan-proof-place.ts";
import { nicsToTry, tryNics } from "./vlan-proof.ts";
import type { ProofQuestion } from "./vlan-proof.ts";

const limits = {
  /** Maximum age of a passed test for restarts after a failure, because a stopped VM cannot send packets. */
  vlanAtStartMs: 60 * 60_000,
  /** Number of VMs tested in a network before an inconclusive result is accepted. */
  vlanSpeakers: 3,
} as const;

export class PacketTests {
  readonly guestTraffic: GuestTrafficTests;
  readonly matches: NetworkMatches;
  readonly #world: ProofWorld;
  readonly #record: NetworkRecord;
  readonly #underWay = new Map<string, Promise<unknown>>();

  /** @param record by default, the results stay in this object. */
  constructor(world: ProofWorld, record = new NetworkRecord(momentOf(world.clock))) {
    this.#world = world;
    this.#record = record;
    this.guestTraffic = new GuestTrafficTests(world, record);
    this.matches = new NetworkMatches(world, record);
  }

  /** Always sends packets. */
  async prove(question: ProofQuestion, signal: AbortSignal): Promise<readonly VlanProof[]> {
    const { tried, settled } = nicsToTry(question);
    return this.#forNics(question, [...settled, ...(await this.#try(question, tried, signal))]);
  }

  /** Uses recent results of any VM in the same network. Tests one VM at a time until there is a result. */
  async recall(question: ProofQuestion, signal: AbortSignal): Promise<readonly VlanProof[]> {
    const { tried, settled } = nicsToTry(question);
    for (;;) {
      const recent = new Map(tried.map((one) => [one, this.#recentProof(question, one)]));
      const open = tried.filter((one) => recent.get(one) === undefined);
      const busy = open.flatMap((one) => this.#underWay.get(setupsOf(question, one).join()) ?? []);
      if (busy.length === 0) {
        const proofs = [...recent.values(), ...(await this.#try(question, open, signal))];
        return this.#forNics(question, [...settled, ...proofs.filter((proof) => proof !== undefined)]);
      }
      await Promise.allSettled(busy);
      signal.throwIfAborted();
    }
  }

  /** Returns the packets that have recently arrived at the target from any host, for a VM that does not run. */
  provenAt(question: ProofQuestion): readonly VlanProof[] {
    const { vm, target, targetNetworking } = question;
    return vm.nics.flatMap((nic) => {
      const there = placeOf(nic, target, targetNetworking);
      if (nic.isLinkDown === true || there?.known !== true) return [];
      const setup = setupOf({ host: target, place: there.value });
      const found = this.#lastTest(question, nic, ({ setups }, { state }) => state === "ok" && setups[1] === setup);
      const proof = found?.test?.proof;
      const isRecent = found !== undefined && ageMsOf(this.#world, found) <= limits.vlanAtStartMs;
      return proof !== undefined && isRecent ? [{ ...proof, mac: nic.mac }] : [];
    });
  }

  async #try(question: ProofQuestion, tried: readonly TriedNic[], signal: AbortSignal): Promise<readonly VlanProof[]> {
    const { clock, inventory } = this.#world;
    const startedAt = clock.timestamp();
    const test = async (): Promise<readonly VlanProof[]> => {
      const found = await tryNics(this.#world, question, tried, signal);
      const proofs = found.map((proof) => ({ ...proof, testedAt: clock.timestamp() }));
      for (const one of tried) {
        const proof = proofs.find(({ mac }) => mac === one.nic.mac);
        if (proof === undefined) continue;
        const silentVms = isConclusive(proof) ? 0 : (this.#sameTest(question, one)?.test?.silentVms ?? 0) + 1;
        const kept = { setups: setupsOf(question, one), proof: { ...proof, speaker: question.vm.name }, silentVms };
        this.#record.add(arrivalsOfVm({ ...question, inventory, nic: one.nic, proof, kept, startedAt }));
      }
      return proofs;
    };
    const [work, keys] = [test(), tried.map((one) => setupsOf(question, one).join())];
    for (const key of keys) this.#underWay.set(key, work);
    try {
      return await work;
    } finally {
      for (const key of keys) if (this.#underWay.get(key) === work) this.#underWay.delete(key);
    }
  }

  #forNics(question: ProofQuestion, proofs: readonly VlanProof[]): readonly VlanProof[] {
    return question.vm.nics.flatMap((nic) => {
      const proof = proofs.find(({ mac }) => mac === nic.mac);
      if (proof?.hearsOthers === undefined || !this.#hasSourceLost(question, nic)) return proof ?? [];
      return { ...proof, hearsOthers: { source: known(false), target: known(true) } };
    });
  }

  /** True if the test frames of the hosts show that the source has lost a network which the target still has. */
  #hasSourceLost(question: ProofQuestion, nic: VmNic): boolean {
    const { source, target } = question;
    const networks = networksOnTarget({ ...question, inventory: this.#world.inventory }, nic);
    return networks.some(({ id }) => {
      const here = this.#record.reach(id, source, { from: target, counts: ({ by }) => by === "cluster" });
      const there = this.#record.reach(id, target, { counts: ({ by }) => by !== "vm" });
      return here?.state === "missing" && here.hasWorked === true && here.isAlone === true && there?.state === "ok";
    });
  }

  #recentProof(question: ProofQuestion, one: TriedNic): VlanProof | undefined {
    const found = this.#sameTest(question, one);
    const { proof, silentVms = 0 } = found?.test ?? {};
    if (found === undefined || proof === undefined) return undefined;
    if (silentVms > 0 && silentVms < limits.vlanSpeakers) return undefined;
    const isHeard = proof.isHeard.known && proof.isHeard.value;
    const isLost = proof.returns?.some(({ hasArrived }) => hasArrived.known && !hasArrived.value) === true;
    const isFresh = ageMsOf(this.#world, found) <= (isHeard && !isLost ? freshMs.passed : freshMs.failed);
    return isFresh ? { ...proof, mac: one.nic.mac } : undefined;
  }

  #sameTest(question: ProofQuestion, one: TriedNic): Observation | undefined {
    const wanted = setupsOf(question, one).join();
    return this.#lastTest(question, one.nic, ({ setups }) => setups.join() === wanted);
  }

  #lastTest(
    question: ProofQuestion,
    nic: VmNic,
    fits: (test: KeptTest, of: Observation) => boolean,
  ): Observation | undefined {
    const [network] = networksOnTarget({ ...question, inventory: this.#world.inventory }, nic);
    const isOfVm = (test: KeptTest, of: Observation): boolean => test.proof !== undefined && fits(test, of);
    return network && this.#record.lastTest(network.id, question.target, isOfVm);
  }
}

const setupsOf = ({ source, target }: ProofQuestion, { here, there }: TriedNic): KeptTest["setups"] => [
  here === undefined ? source : setupOf({ host: source, place: here }),
  setupOf({ host: target, place: there }),
];
