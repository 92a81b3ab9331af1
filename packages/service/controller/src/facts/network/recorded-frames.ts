/** Turns the test frames between the two ends of a NIC into observations, and finds them again for plans. */
import { networksOnTarget } from "@trunkline/migration";
import type { FrameTest, KeptTest, Observation } from "@trunkline/migration";
import { msSince } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import type { NetworkRecord } from "../../knowledge/network-record.ts";
import { hasArrived, isLost } from "./frame-test.ts";
import type { FrameKind } from "./frame-test.ts";
import { forwardingUplinks } from "./vlan-proof-place.ts";
import type { NicEnd } from "./vlan-proof-place.ts";

/** Time for which plans use a result. It is short after a failure, because a person may have corrected the port. */
export const freshMs = { passed: 10 * 60_000, failed: 60_000 } as const;

type RecordWorld = Pick<World, "clock" | "inventory">;
type Ends = readonly [source: NicEnd, target: NicEnd];

export interface TestedFrames {
  readonly ends: Ends;
  readonly kind: FrameKind;
  readonly frames: FrameTest;
  readonly isOneWay?: boolean;
  readonly startedAt: string;
}

export const setupOf = ({ host, place }: Pick<NicEnd, "host" | "place">): string =>
  `${host} ${place.name} ${JSON.stringify(forwardingUplinks(place))}`;

export const ageMsOf = ({ clock }: RecordWorld, { testedAt }: Observation): number => msSince(clock, testedAt);

/** Lost frames count as a loss only if the VM has something to lose. */
export function observationsOfFrames(world: RecordWorld, tested: TestedFrames): readonly Observation[] {
  const { ends, kind, frames, startedAt } = tested;
  const [source, target] = ends;
  const { tag, bytes } = kind;
  const isUsed = tag !== 0 || (bytes !== undefined && source.nic.mtu !== undefined);
  const isLoss = isUsed && isLost(frames.arrives) && frames.worksOnSource === true;
  const state = hasArrived(frames.arrives) ? "ok" : isLoss ? "missing" : "unknown";
  const what = bytes === undefined ? "test frames" : `packets of ${bytes} bytes`;
  const hosts = `between ${source.host} and ${target.host}`;
  // An untagged frame says nothing about the further VLANs of a trunk.
  return networksOf(world, ends)
    .slice(0, 1)
    .map((network) => ({
      network,
      host: target.host,
      peers: [source.host],
      by: "hosts",
      direction: tested.isOneWay === true ? "in" : undefined,
      tag: tag === 0 ? undefined : tag,
      bytes,
      state,
      isCertain: isLoss,
      message: `${what} ${state === "ok" ? "pass" : "do not pass"} ${hosts}`,
      fix: isLoss && bytes !== undefined ? `set an MTU of ${bytes} bytes on all ports ${hosts}` : undefined,
      testedAt: state === "ok" ? startedAt : world.clock.timestamp(),
      test: { setups: [setupOf(source), setupOf(target)], frames },
    }));
}

/** @param failedMs replaces the usual age of a test that did not pass. */
export function recentFrames(
  world: RecordWorld,
  record: NetworkRecord,
  { ends, kind }: Pick<TestedFrames, "ends" | "kind">,
  failedMs: number = freshMs.failed,
): FrameTest | undefined {
  const [network] = networksOf(world, ends);
  const wanted = ends.map(setupOf).join();
  const fits = ({ setups, frames }: KeptTest, { tag = 0, bytes }: Observation): boolean =>
    frames !== undefined && setups.join() === wanted && tag === kind.tag && bytes === kind.bytes;
  const found = network === undefined ? undefined : record.lastTest(network, ends[1].host, fits);
  if (found === undefined) return undefined;
  return ageMsOf(world, found) < (found.state === "ok" ? freshMs.passed : failedMs) ? found.test?.frames : undefined;
}

function networksOf({ inventory }: RecordWorld, [source, target]: Ends): readonly string[] {
  const hosts = { source: source.host, target: target.host, inventory };
  const move = { ...hosts, sourceNetworking: source.networking, targetNetworking: target.networking };
  return networksOnTarget(move, source.nic).map(({ id }) => id);
}
