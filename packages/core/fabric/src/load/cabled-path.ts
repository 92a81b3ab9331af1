/** Estimates the path of a migration whose VLAN is unknown: the fewest cables between the migration cards of two hosts. */
import { hostName } from "@trunkline/model";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { cardsOfHost } from "../measured/with-traffic.ts";
import { pathFinder } from "../migration-path.ts";
import type { PathFinder } from "../migration-path.ts";
import type { FabricEnd } from "../ports.ts";
import type { Crossing, Path } from "../traffic-path.ts";

const finders = memoTable<PathFinder>("paths between migration cards");

export function cabledPath(index: FabricIndex, source: string, target: string): Path | undefined {
  const found = index.remember(finders, "", () => finderOf(index))(source, target);
  if (found.kind === "unknown") return undefined;
  const hops = Map.groupBy(
    found.links.toSorted((one, other) => one.hop - other.hop),
    ({ hop }) => hop,
  );
  const crossings = [...hops.values()].flatMap((parallel) =>
    parallel.map(({ id, from }): Crossing => {
      const { far, isBetweenSites = false } = index.linkFrom(id, from) ?? {};
      return { link: id, from, to: far?.device ?? "", vlan: 0, share: 1 / parallel.length, isBetweenSites };
    }),
  );
  const latencyUs = { known: false, why: "the VLAN of the migration network is unknown" } as const;
  return { kind: "known", waypoints: [], legs: [{ segment: "", from: source, to: target, crossings }], latencyUs };
}

function finderOf(index: FabricIndex): PathFinder {
  const { measured, links } = index.fabric;
  const isUsed = ({ device, port }: FabricEnd): boolean =>
    cardsOfHost(index, device).find((card) => card.port === port)?.carriesMigrations !== false;
  return pathFinder({
    hosts: (measured?.cards ?? []).map(({ device }) => ({ name: hostName(device) })),
    links: links.filter(({ a, b, isUp }) => isUp !== false && isUsed(a) && isUsed(b)),
  });
}
