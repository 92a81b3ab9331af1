/** Divides the leaves of one VLAN into islands: groups in which the control planes of all leaves agree. */
import type { TunnelFault } from "../config-import.ts";
import { conflictOf, faultsOf, lists, mappingFault, sessionFault } from "./tunnel-faults.ts";
import type { Leaf } from "./tunnel-faults.ts";

export interface Islands {
  /** The first is the main island. Leaves with a defect are in none. */
  readonly islands: readonly (readonly Leaf[])[];
  /** The causes for each leaf outside the main island. */
  readonly faults: ReadonlyMap<Leaf, readonly TunnelFault[]>;
}

/** @param idleGateways the border gateways that do not map the VLAN. */
export function islandsOf(leaves: readonly Leaf[], idleGateways: readonly Leaf[]): Islands {
  const faults = new Map<Leaf, readonly TunnelFault[]>();
  const sound = leaves.filter(({ defects }) => defects.length === 0);
  const usesEvpn =
    sound.some(({ targets }) => targets !== undefined) && sound.every(({ floodList }) => floodList === undefined);
  const others: (readonly Leaf[])[] = [];
  const cores = [...Map.groupBy(sound, ({ speaker }) => (usesEvpn ? speaker?.domain : "")).values()].map((own) => {
    const [core = [], ...rest] = cliquesOf(own);
    for (const leaf of rest.flat())
      faults.set(
        leaf,
        faultsOf(
          leaf,
          core.filter((other) => disagree(leaf, other)),
        ),
      );
    others.push(...rest);
    return core;
  });
  const isSound = (core: readonly Leaf[]): number => Number(gatewaysIn(core).length > 0);
  const [first = [], ...further] = cores.sort((a, b) => isSound(b) - isSound(a) || b.length - a.length);
  for (const leaf of leaves) if (leaf.defects.length > 0) faults.set(leaf, faultsOf(leaf, first));
  const main = [...first];
  for (const core of further) {
    const [near, far] = [gatewaysIn(core), gatewaysIn(first)];
    const pairs = near.flatMap((one) =>
      far.filter(({ speaker }) => speaker?.backbone === one.speaker?.backbone).map((other) => [one, other] as const),
    );
    const crossing = pairs.flatMap(([one, other]) =>
      disagree(one, other) ? [...faultsOf(one, [other]), ...faultsOf(other, [one])] : [],
    );
    // Gateways share the traffic, so each of them must pass it.
    if (pairs.length > 0 && crossing.length === 0) {
      main.push(...core);
      continue;
    }
    const isOwnGateway = ({ speaker }: Leaf): boolean =>
      speaker?.backbone !== undefined && speaker.domain === core[0]?.speaker?.domain;
    const atGateways = [
      ...crossing,
      ...leaves.filter(isOwnGateway).flatMap((leaf) => faults.get(leaf) ?? []),
      ...idleGateways.filter(isOwnGateway).map((leaf) => mappingFault(leaf, core)),
    ];
    for (const leaf of core)
      faults.set(
        leaf,
        atGateways.length > 0
          ? atGateways
          : [
              sessionFault(leaf, first),
              ...faultsOf(leaf, far.length > 0 ? [] : first.filter((other) => disagree(leaf, other))),
            ],
      );
    others.push(core);
  }
  return { islands: [main, ...others], faults };
}

/** Returns the border gateways as other domains see them. */
const gatewaysIn = (leaves: readonly Leaf[]): readonly Leaf[] =>
  leaves
    .filter(({ speaker }) => speaker?.backbone !== undefined)
    .map((leaf) => ({
      ...leaf,
      targets: leaf.remoteTargets ?? leaf.targets,
      multicast: undefined,
      addTargets: leaf.remoteTargets === undefined ? leaf.addTargets : undefined,
    }));

const disagree = (one: Leaf, other: Leaf): boolean =>
  one.doubt === undefined && other.doubt === undefined ? conflictOf(one, other) !== undefined : one.vni !== other.vni;

/** Leaves with few conflicts come first, so that the odd one is blamed. Of two, it is the incomplete one. */
function cliquesOf(leaves: readonly Leaf[]): readonly (readonly Leaf[])[] {
  if (leaves.every((leaf, at) => leaves.every((other, before) => before >= at || !disagree(leaf, other))))
    return [leaves];
  const isIncomplete = (leaf: Leaf): boolean =>
    disagree(leaf, leaf) || (leaf.targets ?? leaf.floodList ?? leaf.multicast) === undefined;
  const ranked = leaves.map((leaf) => ({
    leaf,
    conflicts:
      leaves.filter((other) => disagree(leaf, other)).length +
      (isIncomplete(leaf) ? leaves.length : 0) +
      (leaves.some((other) => !lists(leaf, other)) ? 0.5 : 0),
  }));
  const cliques: Leaf[][] = [];
  for (const { leaf } of ranked.sort((a, b) => a.conflicts - b.conflicts)) {
    const own = cliques.find((clique) => !clique.some((other) => disagree(leaf, other)));
    if (own === undefined) cliques.push([leaf]);
    else own.push(leaf);
  }
  return cliques;
}
