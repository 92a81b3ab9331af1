/** Decides which VLANs each VXLAN tunnel endpoint exchanges with which others, and for which of them that is unknown. */
import { disjointSets, hasVlan, vlanRange } from "@trunkline/fabric";
import type { Device, Segment } from "@trunkline/fabric";
import { append, defined, remembered } from "@trunkline/model";
import type { LeafFault, TunnelFaults } from "../config-import.ts";
import type { SwitchConfig, UnreadLine } from "../switch-config.ts";
import type { Defect, Doubt } from "../tunnel-config.ts";
import type { Cabling } from "./cabling.ts";
import { speakersOf } from "./evpn-speakers.ts";
import type { Speaker } from "./evpn-speakers.ts";
import type { Peers } from "./pairs.ts";
import type { Sites } from "./sites.ts";
import type { Switch } from "./switches.ts";
import { mappingFault } from "./tunnel-faults.ts";
import type { Leaf } from "./tunnel-faults.ts";
import { underlayDefect } from "./underlay.ts";
import { islandsOf } from "./vni-islands.ts";

export interface Overlay {
  readonly vtepOf: (owner: Switch) => { readonly vtep: Device["vtep"]; readonly uncertainVlans: readonly number[] };
  readonly doubtsOf: (owner: Switch) => readonly UnreadLine[];
  readonly faults: TunnelFaults;
}

/** The state of one segment on its leaves. */
interface Stretch {
  readonly leaves: ReadonlyMap<Switch, Leaf>;
  /** 0 is the main island. */
  readonly islandOf: ReadonlyMap<Switch, number>;
  readonly faultsOf: (owner: Switch) => readonly LeafFault[];
}

export function overlayOf(
  switches: readonly Switch[],
  segments: readonly Segment[],
  cabling: Cabling,
  sites: Sites,
  peers: Peers,
): Overlay {
  const sets = disjointSets<string>();
  for (const { a, b } of cabling.cables) sets.join(a.owner.name, b.owner.name);
  const vteps = switches.filter(({ config }) => config.vtep !== undefined);
  const isJoined =
    new Set(vteps.map(({ name }) => sets.find(name))).size <= 1 &&
    vteps.every(({ config }) => config.vtep?.address !== undefined);
  const speakers = speakersOf(vteps.length === 0 ? [] : switches);
  const underlays = new Map(vteps.map((owner) => [owner, underlayDefect(owner, cabling)]));
  const leafAt = (owner: Switch, vlan: number): Leaf => leafOf(owner, vlan, speakers.get(owner), underlays.get(owner));
  const vlansOfVni = new Map<number, Set<number>>();
  for (const { config } of vteps)
    for (const [vlan, { vni }] of config.tunnel?.vnis ?? []) remembered(vlansOfVni, vni, () => new Set()).add(vlan);
  // A document has one VLAN number for each VNI, so it cannot describe such a VNI.
  const isTranslated = (vni = 0): boolean => (vlansOfVni.get(vni)?.size ?? 0) > 1;
  const ownersOf = (segment: Segment): readonly Switch[] =>
    vteps.filter((one) => segment.sites?.includes(sites.get(one) ?? "") !== false);
  const stretches = new Map<Segment, Stretch>();
  const stretch = (segment: Segment): Stretch =>
    remembered(stretches, segment, () => stretchOf(segment, ownersOf(segment), speakers, leafAt, peers, isTranslated));
  const extended = new Map<Switch, Segment[]>();
  for (const segment of segments)
    if (segment.vni !== undefined) for (const owner of ownersOf(segment)) append(extended, owner, segment);
  const statesOf = (owner: Switch) =>
    (extended.get(owner) ?? []).map((segment) => ({
      segment,
      vlan: segment.vlan,
      leaf: stretch(segment).leaves.get(owner),
      island: stretch(segment).islandOf.get(owner),
    }));

  const evident = vteps.flatMap((owner) =>
    statesOf(owner).flatMap(({ segment, vlan, leaf, island }) => {
      const { leaves, faultsOf } = stretch(segment);
      const isExpected = (): boolean =>
        servesVlan(owner.config, vlan) || leaves.get(peers.get(owner) ?? owner)?.address === owner.config.vtep?.address;
      return island !== 0 && leaves.size > 0 && (leaf !== undefined || isExpected()) ? faultsOf(owner) : [];
    }),
  );
  return {
    faults: {
      evident,
      of: (leaf, name) => {
        const [owner, segment] = [vteps.find((one) => one.name === leaf), segments.find((one) => one.name === name)];
        return owner === undefined || segment === undefined ? [] : stretch(segment).faultsOf(owner);
      },
    },
    doubtsOf: (owner) => {
      const doubts = new Map<string, UnreadLine>();
      for (const { vlan, leaf: { doubt } = {} } of statesOf(owner)) {
        const key = `${doubt?.line} ${doubt?.text}`;
        if (doubt !== undefined) doubts.set(key, { ...doubt, vlans: (doubts.get(key)?.vlans ?? 0n) | vlanRange(vlan) });
      }
      return [...doubts.values()];
    },
    vtepOf: (owner) => {
      const { vtep, vlans, platform } = owner.config;
      const states = statesOf(owner);
      const joined = states.filter(({ island }) => island !== undefined);
      const numbers = (some: typeof states): readonly number[] => some.map(({ vlan }) => vlan);
      const islands = [
        ...Map.groupBy(
          joined.filter(({ island }) => island !== 0),
          ({ island }) => island,
        ),
      ].map(([island, own]) => ({ name: `island-${island}`, vlans: numbers(own) }));
      return {
        vtep:
          vtep?.address === undefined
            ? undefined
            : defined({
                address: vtep.address,
                irb: vtep.hasRoutedVni === true ? "symmetric" : undefined,
                vlans: joined.length === states.length ? undefined : numbers(joined),
                islands: islands.length === 0 ? undefined : islands,
              } as const),
        uncertainVlans:
          vtep !== undefined && platform === "os10"
            ? [...vlans.keys()].toSorted((a, b) => a - b)
            : numbers(joined.filter(({ vlan, leaf }) => vlans.has(vlan) && (!isJoined || isTranslated(leaf?.vni)))),
      };
    },
  };
}

function stretchOf(
  { name: segment, vlan }: Segment,
  owners: readonly Switch[],
  speakers: ReadonlyMap<Switch, Speaker>,
  leafInVlan: (owner: Switch, vlan: number) => Leaf,
  peers: Peers,
  isTranslated: (vni?: number) => boolean,
): Stretch {
  const isRouted = ({ config: { tunnel } }: Switch): boolean =>
    tunnel?.routedVnis?.has(tunnel.vnis.get(vlan)?.vni ?? 0) === true;
  // The VNI of a VRF has another control plane, so only the defects that stop all tunnels count for it.
  const leafAt = (owner: Switch): Leaf => {
    const leaf = leafInVlan(owner, vlan);
    return isRouted(owner) ? { ...leaf, defects: leaf.defects.filter(({ stopsAll }) => stopsAll) } : leaf;
  };
  const isUnjudged = (owner: Switch): boolean =>
    owner.config.tunnel === undefined
      ? owner.config.vlans.get(vlan)?.vni !== undefined
      : isRouted(owner) && leafAt(owner).defects.length === 0;
  const mapped = withBundleDoubts(
    owners.filter((owner) => owner.config.tunnel?.vnis.has(vlan) === true && !isUnjudged(owner)).map(leafAt),
  );
  const leaves = new Map(mapped.map((leaf) => [leaf.owner, leaf]));
  const { islands, faults } = islandsOf(
    mapped,
    owners.filter((owner) => !leaves.has(owner) && speakers.get(owner)?.backbone !== undefined).map(leafAt),
  );
  const islandOf = new Map([
    ...owners.filter(isUnjudged).map((owner) => [owner, 0] as const),
    ...islands.flatMap((own, at) => own.map(({ owner }) => [owner, at] as const)),
  ]);
  const [main = []] = islands;
  return {
    leaves,
    islandOf,
    faultsOf: (owner) => {
      if (islandOf.get(owner) === 0) return [];
      const [leaf, peer] = [leaves.get(owner), leaves.get(peers.get(owner) ?? owner)];
      const differsFromPeer = peer !== undefined && islandOf.get(peer.owner) !== islandOf.get(owner);
      const isAlone =
        leaf !== undefined &&
        (islands[islandOf.get(owner) ?? -1] ?? []).every(({ address }) => address === leaf.address);
      const own =
        leaf === undefined
          ? [mappingFault(leafAt(owner), islands[islandOf.get(peer?.owner ?? owner) ?? 0] ?? [])]
          : (faults.get(leaf) ?? []);
      return own.map((fault) => ({
        ...fault,
        segment,
        leaf: owner.name,
        model: main[0]?.owner.name,
        isMistake:
          differsFromPeer ||
          isRouted(owner) ||
          (isAlone && mapped.length > 1 && !isTranslated(leaf.vni) && fault.kind !== "unmapped"),
      }));
    },
  };
}

function leafOf(owner: Switch, vlan: number, speaker: Speaker | undefined, underlay: Defect | undefined): Leaf {
  const { tunnel, vtep } = owner.config;
  const { vni = 0, line = tunnel?.line ?? owner.config.line } = tunnel?.vnis.get(vlan) ?? {};
  const control = tunnel?.control(vlan, vni) ?? { defects: [] };
  const { defect, doubt }: Partial<Speaker> = (control.targets && speaker) ?? {};
  const defects =
    defect === undefined || control.doubt !== undefined
      ? control.defects
      : [...control.defects, { ...defect, cause: "sessions" }];
  return {
    ...control,
    defects: underlay === undefined ? defects : [underlay, ...defects],
    doubt: control.doubt ?? doubt,
    owner,
    speaker,
    address: vtep?.address ?? "",
    vlan,
    vni,
    line,
  };
}

/** The routes of a bundle have an Ethernet tag, and those of a single VLAN have none (RFC 7432, 6.1 and 6.3). */
function withBundleDoubts(leaves: readonly Leaf[]): readonly Leaf[] {
  const count = (isBundled: boolean): number => leaves.filter((leaf) => leaf.isBundled === isBundled).length;
  const rarer = count(true) < count(false);
  const doubtOf = ({ targets, line }: Leaf): Doubt => ({
    text: "differs from other leaves in the use of a VLAN-aware bundle",
    command: "vlan-aware-bundle",
    line: targets?.line ?? line,
  });
  return leaves.map((leaf) => (leaf.isBundled === rarer ? { ...leaf, doubt: leaf.doubt ?? doubtOf(leaf) } : leaf));
}

const servesVlan = ({ vlans: known, interfaces, showsAllVlans }: SwitchConfig, vlan: number): boolean =>
  vlan !== 1 &&
  (known.has(vlan) || !showsAllVlans) &&
  [...interfaces.values()].some(
    ({ vlans, isPeerLink, isShutDown, parent, gateways, vlan: routed }) =>
      isPeerLink !== true &&
      isShutDown !== true &&
      parent === undefined &&
      (vlans.kind === "trunk"
        ? hasVlan(vlans.allowed, vlan)
        : vlans.kind === "access"
          ? vlans.tag === vlan
          : routed === vlan && gateways.length > 0),
  );
