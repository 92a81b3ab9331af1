/** Compares the control planes of the leaves of one VLAN, and describes each difference with its lines and its fix. */
import { listText } from "@trunkline/model";
import type { Conflict, FilePlace, TunnelFault } from "../config-import.ts";
import { routeTarget, when } from "../tunnel-config.ts";
import type { Commands, Remark, RouteTargets, VniControl } from "../tunnel-config.ts";
import type { Speaker } from "./evpn-speakers.ts";
import type { Switch } from "./switches.ts";

export interface Leaf extends VniControl {
  readonly owner: Switch;
  readonly speaker: Speaker | undefined;
  readonly address: string;
  readonly vlan: number;
  readonly vni: number;
  /** The line that maps the VLAN. */
  readonly line: number;
}

const udpPortOf = ({ owner }: Leaf): number => owner.config.tunnel?.udpPort ?? 4789;

function accepts({ targets, speaker, owner }: Leaf, target: string): boolean {
  if (targets === undefined) return false;
  if (targets.imports.includes(target)) return true;
  const number = target.slice(target.indexOf(":"));
  return (
    targets.imports.includes(`*${number}`) ||
    (speaker?.rewritesTargets === true && targets.imports.includes(`${owner.config.bgp?.asn}${number}`))
  );
}

const hears = (leaf: Leaf, other: Leaf): boolean =>
  other.targets?.exports.some((target) => accepts(leaf, target)) === true;

export const lists = (leaf: Leaf, other: Leaf): boolean =>
  leaf.address === other.address || leaf.floodList?.addresses.has(other.address) === true;

/** Returns the first reason why frames do not pass in both directions. */
export function conflictOf(one: Leaf, other: Leaf): Conflict | undefined {
  if (one.vni !== other.vni) return "vni";
  if (udpPortOf(one) !== udpPortOf(other)) return "udp-port";
  const usesEvpn = one.targets !== undefined || other.targets !== undefined;
  const isStatic =
    (one.targets === undefined || other.targets === undefined) &&
    one.floodList !== undefined &&
    other.floodList !== undefined;
  if (usesEvpn && !isStatic && !(hears(one, other) && hears(other, one))) return "targets";
  if (one.multicast?.group !== other.multicast?.group) return "multicast";
  if (one.multicast !== undefined || (usesEvpn && !isStatic)) return undefined;
  return lists(one, other) && lists(other, one) ? undefined : "flood-list";
}

const namesOf = (leaves: readonly Leaf[]): string => listText(leaves.map(({ owner }) => owner.name));

const placeOf = ({ owner, line }: Leaf, at?: Omit<Remark, "text">): FilePlace => ({
  file: at?.file ?? owner.config.file,
  line: at?.line ?? line,
});

const faultAt = (
  leaf: Leaf,
  kind: TunnelFault["kind"],
  text: string,
  places: readonly FilePlace[] = [placeOf(leaf)],
  commands: Commands = [],
): TunnelFault => ({ kind, device: leaf.owner.name, message: `${leaf.owner.name} ${text}`, places, commands });

/** @param main the leaves between which the VLAN works. */
export function faultsOf(leaf: Leaf, main: readonly Leaf[]): readonly TunnelFault[] {
  const { vlan, vni, defects } = leaf;
  if (main[0] !== undefined && main[0].vni !== vni) return [mappingFault(leaf, main)];
  if (defects.length > 0)
    return defects.map((defect) => ({
      cause: defect.cause,
      ...faultAt(
        leaf,
        "defect",
        `${defect.text}, so VLAN ${vlan} does not cross VXLAN there`,
        [placeOf(leaf, defect)],
        defect.repair?.(main[0]),
      ),
    }));
  const model = main.find((other) => conflictOf(leaf, other) !== undefined);
  const kind = model && conflictOf(leaf, model);
  if (model === undefined || kind === undefined) return [];
  const others = main.filter((other) => conflictOf(leaf, other) === kind);
  const differs = (
    valueOf: (one: Leaf) => string,
    at: (one: Leaf) => Omit<Remark, "text"> | undefined,
    commands?: Commands,
  ): readonly TunnelFault[] => {
    const same = others.filter((other) => valueOf(other) === valueOf(model));
    return [
      faultAt(
        leaf,
        kind,
        `has ${valueOf(leaf)} for VLAN ${vlan} (VNI ${vni}), but ${namesOf(same)} ${same.length === 1 ? "has" : "have"} ${valueOf(model)}: the VLAN does not pass between these leaves`,
        [leaf, model].map((one) => placeOf(one, at(one))),
        commands,
      ),
    ];
  };
  switch (kind) {
    case "vni":
      return [mappingFault(leaf, main)];
    case "udp-port":
      return differs(
        (one) => `the UDP port ${udpPortOf(one)}`,
        ({ owner }) => owner.config.tunnel,
      );
    case "multicast":
      return differs(
        ({ multicast }) => (multicast === undefined ? "no multicast group" : `the multicast group ${multicast.group}`),
        ({ multicast }) => multicast,
      );
    case "targets":
      return differs(
        ({ targets }) => targetsText(targets),
        ({ targets, owner }) => targets ?? owner.config.bgp,
        targetCommands(leaf, others),
      );
    case "flood-list":
      return [...floodFault(leaf, others), ...others.flatMap((other) => floodFault(other, [leaf]))];
  }
}

/**
 * Reports a missing or wrong VNI for a VLAN. The commands set the correct VNI and add its missing settings.
 * @param leaf its VNI is 0 if the VLAN is not mapped.
 */
export function mappingFault(leaf: Leaf, main: readonly Leaf[]): TunnelFault {
  const { owner, vlan, vni } = leaf;
  const [model] = main;
  if (model === undefined)
    return faultAt(leaf, "unmapped", `maps VLAN ${vlan} to no VNI, so the VLAN ends at this leaf`);
  const mapped = { ...leaf, ...owner.config.tunnel?.control(vlan, model.vni), vni: model.vni };
  const further = [
    ...faultsOf(mapped, main),
    ...when(mapped.defects.length > 0, ...faultsOf({ ...mapped, defects: [] }, main)),
  ];
  const define = when(
    owner.config.showsAllVlans &&
      !owner.config.vlans.has(vlan) &&
      ["eos", "ios", "aos-cx"].includes(owner.config.platform),
    `vlan ${vlan}`,
  );
  const commands = mapped.map && [
    ...define,
    ...mapped.map,
    ...further.flatMap((fault) => (fault.device === owner.name ? fault.commands : [])),
  ];
  const wanted = `to VNI ${model.vni}, as ${namesOf(main)} ${main.length === 1 ? "does" : "do"}`;
  const text = vni === 0 ? `does not map VLAN ${vlan} ${wanted}` : `maps VLAN ${vlan} to VNI ${vni}, not ${wanted}`;
  return faultAt(leaf, vni === 0 ? "unmapped" : "vni", text, [placeOf(leaf), placeOf(model)], commands);
}

export function sessionFault(leaf: Leaf, main: readonly Leaf[]): TunnelFault {
  const [broken] = [leaf, main[0]].flatMap((one) => one?.speaker?.brokenSessions ?? []);
  const text = `has no chain of EVPN sessions to ${namesOf(main)}, so VLAN ${leaf.vlan} does not pass between these leaves`;
  if (broken === undefined) return faultAt(leaf, "sessions", text, [placeOf(leaf, leaf.owner.config.bgp)]);
  return faultAt(leaf, "sessions", `${text}: ${broken.owner.name} ${broken.text}`, [
    placeOf({ ...leaf, owner: broken.owner }, broken),
  ]);
}

function targetsText(targets: RouteTargets | undefined): string {
  if (targets === undefined) return "no EVPN instance";
  const [imports, exports] = [targets.imports, targets.exports].map((own) => listText([...new Set(own)]) || "none");
  const kind = targets.isAutomatic === true ? "automatic route target" : "route target";
  if (imports !== exports && (exports === "none" || targets.exports.some((own) => !targets.imports.includes(own))))
    return `the ${kind}s ${imports} (import) and ${exports} (export)`;
  return imports === "none" ? "no route target" : `the ${kind} ${exports}`;
}

/** Only adds targets, because leaves outside the input may use the present ones. */
function targetCommands(leaf: Leaf, others: readonly Leaf[]): Commands | undefined {
  const distinct = (targets: readonly (string | undefined)[]): readonly string[] => [
    ...new Set(targets.flatMap((target) => routeTarget(target ?? "") ?? [])),
  ];
  const imports = distinct(others.filter((other) => !hears(leaf, other)).map(({ targets }) => targets?.exports[0]));
  const offered = others.flatMap(({ targets }) => targets?.exports ?? []);
  const exports = distinct(
    others.filter((other) => !hears(other, leaf)).map((other) => offered.find((target) => accepts(other, target))),
  );
  return imports.length + exports.length === 0 ? undefined : leaf.addTargets?.(imports, exports);
}

function floodFault(leaf: Leaf, others: readonly Leaf[]): readonly TunnelFault[] {
  const missing = others.filter((other) => !lists(leaf, other));
  const addresses = [...new Set(missing.map(({ address }) => address))];
  const state =
    leaf.floodList === undefined
      ? "has neither an EVPN instance nor a flood list"
      : `lacks ${listText(addresses)} in its flood list`;
  const hasEvpn = (leaf.owner.config.bgp?.sessions.length ?? 0) > 0;
  return when(
    missing.length > 0,
    faultAt(
      leaf,
      "flood-list",
      `${state} for VLAN ${leaf.vlan} (VNI ${leaf.vni}): its broadcasts, such as ARP requests, do not reach ${namesOf(missing)}`,
      [placeOf(leaf, leaf.floodList)],
      hasEvpn && leaf.floodList === undefined ? [] : leaf.addPeers?.(addresses),
    ),
  );
}
