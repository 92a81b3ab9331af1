/**
 * Finds out which VLANs a guest tags itself, and tests them and the NIC's MTU between source and target. A migration
 * listens at the NIC's tap device. A plan listens once at the uplink for all its VMs, and shares the results of tests.
 * QEMU adds the VLANs in which the guest is silent.
 */
import { carries } from "@trunkline/fabric";
import { bridgeOfNic, known, pathMtuOf, standardMtu, unknown } from "@trunkline/migration";
import type { FrameTest, GuestTraffic, GuestVlan, Known } from "@trunkline/migration";
import type { HostName, VmNic } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { CountRequest, FrameCount, GuestAddress, RegisteredVlans } from "@trunkline/ports";
import { SharedWork } from "../../concurrency/shared-work.ts";
import { tryRead } from "../../concurrency/try-read.ts";
import type { NetworkRecord } from "../../knowledge/network-record.ts";
import { RecentMap } from "../../knowledge/recent-map.ts";
import type { NetworkingReading } from "../../network/host-bridges.ts";
import { hasArrived, isLost, testBothWays, testFrames } from "./frame-test.ts";
import type { FrameKind } from "./frame-test.ts";
import { freshMs, observationsOfFrames, recentFrames, setupOf } from "./recorded-frames.ts";
import type { ProofWorld } from "./vlan-proof-capture.ts";
import { admitsTag, endOf, isConnected, linkOf, uplinksFor } from "./vlan-proof-place.ts";
import type { NicEnd } from "./vlan-proof-place.ts";
import type { ProofQuestion } from "./vlan-proof.ts";

/** Listening time at the tap device. VRRP, CARP and ping send once a second. */
export const listenMs = 2_000;

const limits = {
  /** Time for which a VLAN counts as used after the guest was seen in it. */
  usedMs: 60 * 60_000,
  /** Further hosts that listen if the target does not receive a frame, and the time that each has to list its devices. */
  witnesses: 2,
  witnessMs: 5_000,
} as const;

export interface TrafficQuestion extends ProofQuestion {
  readonly isPlanned?: boolean;
  readonly networkingOf: (host: HostName, signal: AbortSignal) => Promise<NetworkingReading>;
}

export interface StartedTraffic {
  /** True if the result takes seconds. */
  readonly isListening: boolean;
  readonly result: Promise<readonly GuestTraffic[]>;
}

type Ends = readonly [source: NicEnd, target: NicEnd];
type Counts = Known<readonly FrameCount[]>;

interface HeardNic {
  readonly ends: Ends;
  readonly sent: Counts;
  readonly registered: readonly GuestAddress[];
}

interface Shared<Result> {
  readonly result: Promise<Result>;
  untilMs: number;
}

export class GuestTrafficTests {
  readonly #world: ProofWorld;
  readonly #record: NetworkRecord;
  readonly #used = new RecentMap<readonly (GuestAddress & { readonly atMs: number })[]>();
  readonly #captures = new RecentMap<Shared<Counts>>();
  readonly #registered = new RecentMap<Shared<Known<readonly RegisteredVlans[]>>>();
  readonly #equalTests = new SharedWork<readonly FrameTest[]>();

  constructor(world: ProofWorld, record: NetworkRecord) {
    this.#world = world;
    this.#record = record;
  }

  async start(question: TrafficQuestion, signal: AbortSignal): Promise<StartedTraffic> {
    const { vm, source, target, sourceNetworking, targetNetworking } = question;
    const nics = vm.nics.filter(isConnected).flatMap((nic): Ends[] => {
      const [from, to] = [endOf(nic, source, sourceNetworking), endOf(nic, target, targetNetworking)];
      return from === undefined || to === undefined ? [] : [[from, to]];
    });
    const asked = await Promise.all(
      nics.map(async (ends) => {
        const listens = showsTags(ends);
        const sent = listens ? this.#listen(question, ends, signal) : Promise.resolve(known([]));
        // Prevents an unhandled rejection while the filters are read.
        sent.catch(() => undefined);
        const filters = await this.#filtersOf(question, ends, signal);
        const registered = filters.flatMap(({ mac, vlans }) => vlans.map((tag) => ({ mac, tag })));
        return { ends, registered, listens, sent };
      }),
    );
    const test = async (): Promise<readonly GuestTraffic[]> => {
      const heard = await Promise.all(
        asked.map(async (nic) => ({
          ...nic,
          sent: await nic.sent,
        })),
      );
      const results: GuestTraffic[] = [];
      // The NICs take turns, which limits the captures on each host.
      for (const nic of heard) results.push(await this.#trafficOf(question, nic, signal));
      return results;
    };
    const result = test();
    // Prevents an unhandled rejection if another fact fails first.
    result.catch(() => undefined);
    return { isListening: asked.some(({ listens }) => listens), result };
  }

  async #listen({ isPlanned }: TrafficQuestion, ends: Ends, signal: AbortSignal): Promise<Counts> {
    const [source] = ends;
    if (isPlanned !== true) return await countAt(this.#world, source, atTap(source.nic, "sent"), signal);
    const [uplink] = uplinksFor(source, 0);
    if (uplink === undefined || uplink.vlan !== undefined) return known([]);
    const key = `${source.host} ${uplink.port}`;
    const capture = async (): Promise<Counts> =>
      await countAt(this.#world, source, { device: uplink.port, direction: "out" }, signal);
    const all = await (this.#recent(this.#captures, key) ??
      this.#share(this.#captures, key, capture(), (one) => one.known, signal));
    return all.known ? known(all.value.filter(({ mac }) => mac === source.nic.mac)) : all;
  }

  async #filtersOf(
    { vm, isPlanned }: TrafficQuestion,
    ends: Ends,
    signal: AbortSignal,
  ): Promise<readonly RegisteredVlans[]> {
    if (!showsTags(ends)) return [];
    const [{ host, nic }] = ends;
    const read = async () => (await this.#world.hypervisor(host).guestVlans?.(vm.id, signal)) ?? [];
    const recent = isPlanned === true ? this.#recent(this.#registered, vm.id) : undefined;
    const all = await (recent ?? this.#share(this.#registered, vm.id, tryRead(read()), (one) => one.known, signal));
    if (!all.known) return [];
    return all.value.filter(({ mac }) => mac === nic.mac || vm.nics.length === 1);
  }

  /** Tests small untagged frames beside tagged ones, because a trunk without a native VLAN drops only the former. */
  async #usesOnlyTags(
    question: TrafficQuestion,
    ends: Ends,
    vlans: readonly GuestVlan[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const working = vlans.find(({ arrives }) => hasArrived(arrives));
    if (working === undefined) return false;
    const [untagged] = await this.#test(question, ends, [{ tag: 0 }, { tag: working.vlan }], signal);
    return isLost(untagged?.arrives) && untagged?.worksOnSource !== true;
  }

  async #trafficOf(
    question: TrafficQuestion,
    { ends, sent, registered }: HeardNic,
    signal: AbortSignal,
  ): Promise<GuestTraffic> {
    const [source, target] = ends;
    const counts = sent.known ? sent.value : [];
    const heard = this.#withEarlier(`${question.vm.id} ${source.nic.mac}`, counts);
    const used = [...heard, ...registered];
    const tags = [...new Set(used.map(({ tag }) => tag))]
      .filter((tag) => forwardsTag(source, tag))
      .toSorted((one, other) => one - other);
    const tested = tags.filter((tag) => uplinksFor(target, tag).length > 0);
    const bytes = Math.min(source.nic.mtu ?? Infinity, ...ends.map(mtuOf));
    const results = await this.#test(question, ends, [{ tag: 0, bytes }, ...tested.map((tag) => ({ tag }))], signal);
    const [fullSize, ...ofTags] = results;
    const isOpen = ofTags.some(({ arrives, worksOnSource }) => isLost(arrives) && worksOnSource !== true);
    const received = isOpen ? await countAt(this.#world, source, atTap(source.nic, "received"), signal) : known([]);
    const vlans = tags.map((vlan): GuestVlan => {
      const { arrives = known(false), worksOnSource = false } = ofTags[tested.indexOf(vlan)] ?? {};
      return {
        vlan,
        senders: [...new Set(used.filter(({ tag }) => tag === vlan).map(({ mac }) => mac))],
        droppedAt: droppedAt(ends, vlan),
        arrives,
        worksOnSource: worksOnSource || (received.known && received.value.some(({ tag }) => tag === vlan)),
      };
    });
    const mayUseUntagged =
      !sent.known ||
      fullSize?.arrives.known === true ||
      counts.some(({ tag, family }) => tag === 0 && family !== undefined);
    return {
      mac: source.nic.mac,
      usesOnlyTags: !mayUseUntagged && (await this.#usesOnlyTags(question, ends, vlans, signal)),
      vlans: sent.known || vlans.length > 0 ? known(vlans) : sent,
      families: [...new Set(counts.flatMap(({ family }) => family ?? []))],
      fullSize: fullSize && { ...fullSize, bytes },
    };
  }

  /** A guest that is quiet for a moment still uses its VLANs. */
  #withEarlier(nic: string, counts: readonly FrameCount[]): readonly GuestAddress[] {
    const atMs = this.#world.clock.nowMs();
    const earlier = (this.#used.get(nic) ?? []).filter((one) => atMs - one.atMs < limits.usedMs);
    const current = counts.filter(({ tag }) => tag !== 0).map(({ mac, tag }) => ({ mac, tag, atMs }));
    const used = [...new Map([...earlier, ...current].map((one) => [`${one.mac} ${one.tag}`, one])).values()];
    if (used.length > 0) this.#used.set(nic, used);
    return used;
  }

  async #test(
    question: TrafficQuestion,
    ends: Ends,
    kinds: readonly FrameKind[],
    signal: AbortSignal,
  ): Promise<readonly FrameTest[]> {
    const recent = (): readonly FrameTest[] | undefined => {
      if (question.isPlanned !== true) return undefined;
      const found = kinds.flatMap((kind) => recentFrames(this.#world, this.#record, { ends, kind }) ?? []);
      if (found.length === kinds.length) return found;
      // This rare fault is not worth a test between all pairs of hosts.
      const later = { arrives: unknown("it is tested when the migration starts") };
      return areOrdinary(kinds) ? kinds.map(() => later) : undefined;
    };
    const work = async (wanted: AbortSignal): Promise<readonly FrameTest[]> => {
      const startedAt = this.#world.clock.timestamp();
      const tests = await testKinds(this.#world, question, ends, kinds, wanted);
      wanted.throwIfAborted();
      const about = { ends, startedAt, isOneWay: areOrdinary(kinds) };
      const tested = kinds.flatMap((kind, at) => tests.slice(at, at + 1).map((frames) => ({ ...about, kind, frames })));
      this.#record.add(tested.flatMap((one) => observationsOfFrames(this.#world, one)));
      return tests;
    };
    const key = JSON.stringify([kinds, question.isPlanned, ...ends.map(setupOf)]);
    const shared = async (wanted: AbortSignal): Promise<readonly FrameTest[]> => recent() ?? (await work(wanted));
    const read = await tryRead(this.#equalTests.ask(key, shared, signal));
    return read.known ? read.value : kinds.map(() => ({ arrives: read }));
  }

  #recent<Result>(cache: RecentMap<Shared<Result>>, key: string): Promise<Result> | undefined {
    const found = cache.get(key);
    return found !== undefined && this.#world.clock.nowMs() < found.untilMs ? found.result : undefined;
  }

  async #share<Result>(
    cache: RecentMap<Shared<Result>>,
    key: string,
    work: Promise<Result>,
    hasPassed: (result: Result) => boolean,
    signal: AbortSignal,
  ): Promise<Result> {
    const { clock } = this.#world;
    const entry = { result: work, untilMs: clock.nowMs() + freshMs.failed };
    cache.set(key, entry);
    const result = await work;
    if (signal.aborted) cache.delete(key);
    else if (hasPassed(result)) entry.untilMs = clock.nowMs() + freshMs.passed;
    return result;
  }
}

/** Inside the VLAN of a sub-interface, switches do not see the guest's tags. */
const showsTags = (ends: Ends): boolean =>
  mayTag(ends[0]) && ends.some(({ place }) => place.uplinks.some(({ outerVlan }) => outerVlan === undefined));

const areOrdinary = (kinds: readonly FrameKind[]): boolean =>
  kinds.every(({ tag, bytes = 0 }) => tag === 0 && bytes <= standardMtu);

async function testKinds(
  world: ProofWorld,
  { networkingOf }: TrafficQuestion,
  ends: Ends,
  kinds: readonly FrameKind[],
  signal: AbortSignal,
): Promise<readonly FrameTest[]> {
  const [source] = ends;
  // Tunnels, which are the usual limit below the standard size, limit both directions.
  const results = await (areOrdinary(kinds) ? testFrames : testBothWays)(world, ends, kinds, signal);
  const others = results.some(isLost)
    ? world.inventory.hosts.filter(({ name }) => ends.every(({ host }) => host !== name))
    : [];
  const witnessed = await Promise.all(
    others.slice(0, limits.witnesses).map(async ({ name }) => {
      const inTime = AbortSignal.any([signal, world.clock.deadline(limits.witnessMs)]);
      const witness = endOf(source.nic, name, await networkingOf(name, inTime));
      return witness === undefined ? [] : await testBothWays(world, [source, witness], kinds, signal);
    }),
  );
  return results.map((arrives, at) => ({ arrives, worksOnSource: witnessed.some((found) => hasArrived(found[at])) }));
}

type CapturePoint = Pick<CountRequest, "device" | "direction">;

/** A tap device receives the frames that the guest sends, but a macvtap device sends them. */
export const atTap = ({ port = "", kind }: VmNic, frames: "sent" | "received"): CapturePoint => ({
  device: port,
  direction: (frames === "sent") === (kind === "direct") ? "out" : "in",
});

export async function countAt(
  world: ProofWorld,
  { host }: NicEnd,
  point: CapturePoint,
  signal: AbortSignal,
): Promise<Counts> {
  return (await world.packets(host)?.countFrames({ ...point, seconds: listenMs / 1_000 }, signal)) ?? unknown(noShell);
}

/** False for an access port, which drops the guest's tags. */
export function mayTag({ nic, networking, place }: NicEnd): boolean {
  const ofPort = linkOf(networking, nic.port)?.portVlans;
  const hasSeveral =
    ofPort?.kind === "trunk" && (ofPort.trunks === "all" || ofPort.trunks.some((vlan) => vlan !== ofPort.native));
  return nic.isTrunk || hasSeveral || place.uplinks.some(({ vlan }) => vlan === undefined);
}

/** True if frames with this tag leave the host on which the VM runs. */
export function forwardsTag(source: NicEnd, tag: number): boolean {
  const vlans = linkOf(source.networking, source.nic.port)?.portVlans;
  const isAdmitted = admitsTag(source, tag) || (vlans !== undefined && carries(vlans, tag) !== "no");
  return isAdmitted && uplinksFor(source, tag).length > 0;
}

function droppedAt([source, target]: Ends, tag: number): GuestVlan["droppedAt"] {
  if (uplinksFor(target, tag).length === 0) return "uplink";
  if (admitsTag(target, tag)) return undefined;
  return admitsTag(source, tag) ? "port" : "hook";
}

function mtuOf({ nic, networking, place }: NicEnd): number {
  const bridge = bridgeOfNic(nic, networking);
  return (bridge && pathMtuOf(bridge)) ?? linkOf(networking, place.name)?.mtu ?? standardMtu;
}
