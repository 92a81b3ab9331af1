/**
 * Finds the paths from a device to an MLAG pair that is its gateway. The hash of the link group selects the member.
 * That member routes the frame, so the peer link is not used.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { summed } from "../layer-two/stretches.ts";
import { bridged } from "./bridged-stretch.ts";
import type { WayPart } from "./compose.ts";
import type { Crossing } from "../traffic-path.ts";

export interface HashedPart extends WayPart {
  readonly device: string;
}

const hashed = memoTable<readonly HashedPart[]>("hashed stretches");

export function hashedStretches(
  index: FabricIndex,
  segment: string,
  from: string,
  members: readonly string[],
): readonly HashedPart[] {
  const name = [segment, from, ...members].join("\u0000");
  return index.remember(hashed, name, () => find(index, segment, from, members));
}

function find(index: FabricIndex, segment: string, from: string, members: readonly string[]): readonly HashedPart[] {
  const [first = from] = members;
  const path = bridged(index, segment, from, first);
  const [leg] = path.kind === "known" ? path.legs : [];
  if (path.kind !== "known" || leg === undefined) return [{ device: first, probability: 1, path }];
  // A member routes the frames that it receives, so crossings that start at a member are not used.
  const crossings = leg.crossings.filter((crossing) => !members.includes(crossing.from));
  return members.flatMap((device): readonly HashedPart[] => {
    const arriving = chances(crossings, device);
    const probability = arriving.get(from) ?? 0;
    if (probability === 0) return [];
    const own = crossings.flatMap((crossing) => {
      const share = (crossing.share * (arriving.get(crossing.to) ?? 0)) / probability;
      return share === 0 ? [] : [{ ...crossing, share }];
    });
    const stretches = own.flatMap(({ link, from: near, vlan, share }, distance) => {
      const view = index.linkFrom(link, near);
      return view === undefined ? [] : [{ view, vlan, share, distance, overheadBytes: 0 }];
    });
    const { latencyUs } = summed(stretches, { doubts: [], assumed: [] });
    const size = path.mtu === undefined ? {} : { mtu: path.mtu };
    const uncertainties = path.doubts === undefined ? {} : { doubts: path.doubts };
    const part = { kind: "known", waypoints: [], legs: [{ ...leg, to: device, crossings: own }], latencyUs } as const;
    return [{ device, probability, path: { ...part, ...size, ...uncertainties } }];
  });
}

/** For each device on the path, the share of its traffic that reaches `target`. */
function chances(crossings: readonly Crossing[], target: string): ReadonlyMap<string, number> {
  const found = new Map([[target, 1]]);
  // Crossings are sorted along the path. Reverse order ensures that the following devices are already known.
  for (const { from } of crossings.toReversed()) {
    if (from === target) continue;
    const leaving = crossings.filter((crossing) => crossing.from === from);
    const total = leaving.reduce((sum, { share }) => sum + share, 0);
    const fitting = leaving.reduce((sum, { share, to }) => sum + share * (found.get(to) ?? 0), 0);
    found.set(from, total === 0 ? 0 : fitting / total);
  }
  return found;
}
