/**
 * Watches during a copy whether the VM's networks still reach the target. It reads the record, and adds tests of its
 * own. Only the hosts send, because an announcement of the VM could cross its switch-over.
 */
import { acceptedLoss, areHostsJoined, gapsOfNic, networksOnTarget, usedNetworks } from "@trunkline/migration";
import type { MoveFacts, UsedNetwork } from "@trunkline/migration";
import { isBefore } from "@trunkline/model";
import type { HostName, MoveRequest, VmNic } from "@trunkline/model";
import { unlessAborted, timelineOf } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { hasArrived, testBothWays } from "../../facts/network/frame-test.ts";
import { observationsOfFrames } from "../../facts/network/recorded-frames.ts";
import { endOf, isConnected } from "../../facts/network/vlan-proof-place.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { networkingOf } from "../../network/host-bridges.ts";
import { readFabric } from "../../network/read-fabric.ts";
import { testNetworks } from "../../readiness/test-networks.ts";
import type { JudgedMove } from "../judged-move.ts";
import type { TargetWatch } from "./target-storage.ts";
import { networkEnd } from "../../readiness/network-end.ts";

const limits = {
  pollMs: 1_000,
  /** Pause before each test. The end of a copy cannot be foreseen, because QEMU skips unused memory in an instant. */
  pauseMs: 10_000,
  /** Longest time that a paused guest waits for a test whose first frames are missing. The guard allows 3 s. */
  resultMs: 2_000,
  /** Duration of an outage after which the migration is cancelled. Spanning tree may block a port for 50 s. */
  outageMs: 60_000,
} as const;

export class TargetNetwork implements TargetWatch {
  readonly #world: InformedWorld;
  readonly #request: MoveRequest;
  readonly #beganAt: string;
  /** The losses that a person has accepted, by the address of the NIC. */
  readonly #accepted: ReadonlyMap<string, ReturnType<typeof acceptedLoss>>;
  #facts: MoveFacts;
  #doubtfulTest: Promise<unknown> | undefined;

  constructor(
    world: InformedWorld,
    request: MoveRequest,
    { facts, checks, late }: Pick<JudgedMove, "facts" | "checks" | "late">,
  ) {
    this.#accepted = new Map(facts.vm.nics.map((nic) => [nic.mac, acceptedLoss(facts, checks, nic)]));
    this.#world = world;
    this.#request = request;
    this.#facts = facts;
    this.#beganAt = world.clock.timestamp();
    if (late !== undefined) void tryRead(late).then((read) => (this.#facts = read.known ? read.value.facts : facts));
  }

  get isInDoubt(): boolean {
    return this.#doubtfulTest !== undefined || this.#hasGap;
  }

  async isLost(): Promise<boolean> {
    if (this.#doubtfulTest !== undefined && !this.#hasGap)
      await tryRead(unlessAborted(this.#doubtfulTest, this.#world.clock.deadline(limits.resultMs)));
    // Doubt that remains counts as a loss, because a cancellation costs only time.
    return this.isInDoubt;
  }

  async watch(onOutage: () => void, signal: AbortSignal, isCopying: () => boolean): Promise<void> {
    const { clock, knowledge } = this.#world;
    // Between other hosts, test frames can disprove nothing.
    const joined = this.#nics.filter((nic) => areHostsJoined(this.#facts, nic, knowledge.networks));
    let [testedMs, lostSinceMs] = [clock.nowMs(), Infinity];
    while (this.#nics.length > 0) {
      await clock.sleep(limits.pollMs, signal).catch(() => undefined);
      if (signal.aborted) return;
      const nowMs = clock.nowMs();
      lostSinceMs = this.#hasGap ? Math.min(lostSinceMs, nowMs) : Infinity;
      if (nowMs - lostSinceMs >= limits.outageMs) onOutage();
      // During the last pass, a test would end too late, and its programs would lengthen the pause on busy hosts.
      if (nowMs - testedMs < limits.pauseMs || !isCopying()) continue;
      const onDoubt = (): void => {
        this.#doubtfulTest = test;
      };
      const test: Promise<unknown> = tryRead(this.#test(joined, onDoubt, signal));
      await test;
      this.#doubtfulTest = undefined;
      testedMs = clock.nowMs();
    }
  }

  get #nics(): readonly VmNic[] {
    // The VM returns from a host that cuts it off, so that no frame of this host arrives.
    if (this.#request.asked.undoes !== undefined) return [];
    return this.#facts.vm.nics.filter((nic) => isConnected(nic) && this.#accepted.get(nic.mac) !== "all");
  }

  /** The checks have judged all earlier losses. */
  get #hasGap(): boolean {
    return this.#nics.some((nic) =>
      [undefined, ...this.#tagsOf(nic)].some((tag) => {
        const gaps = gapsOfNic(this.#facts, nic, this.#world.knowledge.networks, {
          tag,
          counts: ({ testedAt, bytes, isCertain }) =>
            isBefore(timelineOf(this.#world.clock), this.#beganAt, testedAt) &&
            (bytes === undefined || (isCertain === true && !this.#accepted.get(nic.mac))),
        });
        return gaps.length > 0;
      }),
    );
  }

  /** Returns the VLANs that the guest tags itself, and that reached the target before the copy. */
  #tagsOf({ mac }: VmNic): readonly number[] {
    const vlans = this.#facts.guestTraffic?.find((one) => one.mac === mac)?.vlans;
    return (vlans?.known === true ? vlans.value : []).flatMap(({ vlan, arrives }) => (hasArrived(arrives) ? vlan : []));
  }

  async #test(joined: readonly VmNic[], onDoubt: () => void, signal: AbortSignal): Promise<void> {
    const world = this.#world;
    const { networks: record } = world.knowledge;
    const only = new Map(joined.flatMap((nic) => this.#partsOf(nic)));
    if (only.size > 0) {
      const reading = readFabric(world, signal);
      const hosts = await Promise.all(
        [...new Set([...only.values()].flat())].map(
          async (host) => [host, await networkingOf(world, host, reading, signal)] as const,
        ),
      );
      const question = { networks: [...only.keys()], hosts: new Map(hosts), endOf: networkEnd, only };
      const ofTarget = (host: HostName): void => (host === this.#request.target ? onDoubt() : undefined);
      record.add(await testNetworks(world, { ...question, onDoubt: ofTarget }, signal));
    }
    for (const nic of this.#nics) await this.#testTags(nic, signal);
  }

  /** Returns the networks of a NIC with the hosts that test them. A third host shows on which side a fault lies. */
  #partsOf(nic: VmNic): readonly (readonly [UsedNetwork, readonly HostName[]])[] {
    const { knowledge, inventory } = this.#world;
    const { source, target } = this.#request;
    const { vm, targetNetworking } = this.#facts;
    const atTarget = networksOnTarget(this.#facts, nic);
    return usedNetworks([{ vm: { ...vm, nics: [nic] }, host: source }], knowledge.bridges, inventory).map((network) => {
      const { id } = atTarget.find(({ label }) => label === network.label) ?? network;
      const on: UsedNetwork["on"] = (host, networking) =>
        host === target ? { ...networking, renames: targetNetworking.renames } : network.on(host, networking);
      const third = knowledge.networks.reach(id, source)?.peers.find((host) => host !== target && host !== source);
      return [{ ...network, id, on }, third === undefined ? [source, target] : [source, target, third]];
    });
  }

  async #testTags(nic: VmNic, signal: AbortSignal): Promise<void> {
    const { source, target } = this.#request;
    const { sourceNetworking, targetNetworking } = this.#facts;
    const [from, to] = [endOf(nic, source, sourceNetworking), endOf(nic, target, targetNetworking)];
    const kinds = this.#tagsOf(nic).map((tag) => ({ tag }));
    if (from === undefined || to === undefined || kinds.length === 0) return;
    const about = { ends: [from, to], startedAt: this.#world.clock.timestamp() } as const;
    const results = await testBothWays(this.#world, about.ends, kinds, signal);
    const tested = kinds.flatMap((kind, at) =>
      results.slice(at, at + 1).map((arrives) => ({ ...about, kind, frames: { arrives, worksOnSource: true } })),
    );
    this.#world.knowledge.networks.add(tested.flatMap((one) => observationsOfFrames(this.#world, one)));
  }
}
