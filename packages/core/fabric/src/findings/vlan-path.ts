/** Rule vlan-path: puts the state of each NIC into words, on its host, on the other hosts of its cluster, and after a move. */
import { remembered } from "@trunkline/model";
import { judgeNic } from "../connection/judge-nic.ts";
import { isActive, nicState } from "../connection/nic-state.ts";
import type { NicDoubt, NicFault } from "../connection/nic-state.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Nic } from "../fabric.ts";
import { endName } from "../ports.ts";
import { listText } from "../words.ts";
import { brokenFlows } from "./traffic/broken-flows.ts";
import type { Finding } from "./finding.ts";
import { doubtText, faultText } from "./nic-texts.ts";
import { ordered } from "./ordered.ts";
import { gapsKey, gapSubject } from "./gaps.ts";
import type { MoveSituation } from "./situation.ts";
import { hostAdapters } from "../connection/host-adapters.ts";
import { describeChange } from "../fix/describe.ts";

/** A NIC on a host, with the endpoints that have such a NIC there. Without endpoints, a VM may migrate there. */
interface Place {
  readonly nic: Omit<Nic, "addresses">;
  /** Set for an adapter of the host itself. */
  readonly peer?: string | undefined;
  readonly host: string;
  readonly names: string[];
}

const nicKey = ({ segment, network, attachment }: Nic): string =>
  [segment, network, attachment?.bridge, attachment?.vlan].join("\n");

/** @param only the segments to judge. Default: all. */
export function vlanPathState(index: FabricIndex, only?: ReadonlySet<string>): readonly Finding[] {
  const causes = new Map<
    string,
    { readonly places: Place[]; readonly finding: (places: readonly Place[]) => Finding }
  >();
  for (const place of placesOf(index)) {
    const { nic, host, names, peer } = place;
    const { segment } = nic;
    if (only?.has(segment) === false) continue;
    const add = (key: string, finding: (places: readonly Place[]) => Finding): void => {
      remembered(causes, [segment, names.length > 0, key].join("\n"), () => ({ places: [], finding })).places.push(
        place,
      );
    };
    const own = nicState(index, { nic, vlan: segment, peer }, host);
    // Without the port group, it is still of interest whether the VLAN reaches the host.
    const { faults, doubts, main } =
      own.portGroupProblem === undefined || names.length > 0 ? own : nicState(index, { nic: {}, vlan: segment }, host);
    const atHost = faults.filter(({ kind }) => kind !== "path");
    const severity = (some: readonly NicFault[]) => (names.length > 0 && some.some(isActive) ? "block" : "warn");
    const groups = [
      atHost.filter(isActive),
      atHost.filter((fault) => fault.isStandby),
      ...faults.flatMap((fault) => (fault.kind === "path" ? [[fault]] : [])),
    ];
    for (const group of groups.filter((some) => some.length > 0))
      add(group.map(faultKey).join(), (places) =>
        faultFinding(index, group, severity(group), consequenceOf(places, group[0]), [segment, ...hostsOf(places)]),
      );
    const doubt = doubts.find(({ kind }) => kind === "path" || (kind === "uplink" && main !== host));
    if (doubt === undefined || faults.some(isActive)) continue;
    // Unknown cables of hosts are reported for their VMs already.
    if (peer !== undefined && (doubt.kind !== "path" || doubt.suspect === undefined)) continue;
    // Devices whose cables are all unknown share one finding. An import can have thousands of them.
    add(index.linksOf(host).length === 0 ? "no links" : doubtText(index, doubt).why, (places) =>
      doubtFinding(index, doubt, consequenceOf(places), segment, hostsOf(places)),
    );
  }
  return [...causes.values()].map(({ places, finding }) => finding(places));
}

function placesOf(index: FabricIndex): readonly Place[] {
  const byHost = new Map<string, Map<string, Place>>();
  const placeOf = (host: string, key: string, nic: Nic): Place =>
    remembered(
      remembered(byHost, host, () => new Map<string, Place>()),
      key,
      () => ({ nic, host, names: [] }),
    );
  const { endpoints, clusters } = ordered(index);
  for (const { name, device, nics } of endpoints)
    for (const nic of nics) placeOf(device, nicKey(nic), nic).names.push(name);
  for (const { hosts } of clusters) {
    const vms = hosts.flatMap((host) => index.endpointsAt(host)).filter(({ kind }) => kind === "vm");
    for (const [key, nic] of new Map(vms.flatMap(({ nics }) => nics.map((one) => [nicKey(one), one] as const))))
      for (const host of hosts) placeOf(host, key, nic);
  }
  const adapters = clusters
    .flatMap(({ hosts }) => hostAdapters(index, hosts.toSorted()))
    .map(({ host, peer, isMigration, ...nic }) => ({
      nic,
      host,
      peer,
      names: [isMigration ? "the migration adapter" : `the adapter in ${nic.network ?? nic.segment}`],
    }));
  return [...[...byHost.keys()].sort().flatMap((host) => [...(byHost.get(host)?.values() ?? [])]), ...adapters];
}

const hostsOf = (places: readonly Place[]): readonly string[] => [...new Set(places.map(({ host }) => host))];

const faultKey = (fault: NicFault): string =>
  `${fault.isStandby} ${fault.kind === "path" ? gapsKey(fault.reach.gaps) : fault.problem}`;

function consequenceOf(places: readonly Place[], fault?: NicFault): string {
  const hosts = listText(hostsOf(places));
  const names = [...new Set(places.flatMap((place) => place.names))].sort();
  const verb = fault?.isStandby === true ? "would be" : names.length === 1 ? "is" : "are";
  if (names.length > 0) return `${listText(names)} on ${hosts} ${verb} cut off`;
  const networks = [...new Set(places.map(({ nic }) => nic.network ?? nic.segment))].sort();
  return fault?.kind === "uplink"
    ? `a VM of ${listText(networks)} that migrates to ${hosts} would be cut off`
    : `cluster policy allows VMs of ${places[0]?.nic.segment ?? ""} on ${hosts}, where they would be cut off`;
}

export function vlanPathMoves(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  return situation.moves.flatMap((move) => {
    const {
      endpoint: { name, nics },
      source,
      target,
    } = move;
    const hasSourceFailed = source === situation.policy.failedHost;
    const consequence = `${name} on ${target} would be cut off`;
    const verdicts = nics.map((nic) => ({
      segment: nic.segment,
      ...judgeNic(index, { nic, vlan: nic.segment, source, target, hasSourceFailed }),
    }));
    const found = verdicts.flatMap(({ segment, faults, doubts }) => [
      ...faults.map((fault) =>
        faultFinding(index, [fault], fault.effect === "cuts-off" ? "block" : "warn", consequence, [
          segment,
          name,
          target,
        ]),
      ),
      // The network's verdict names assumed ports once for all VLANs.
      ...doubts
        .filter(({ kind }) => kind === "uplink" || kind === "path")
        .map((doubt) => doubtFinding(index, doubt, consequence, segment, [name, target])),
    ]);
    // If the VM is cut off or rescued, findings about its flows would repeat this.
    const isExplained = verdicts.some(
      ({ before, after, faults }) =>
        faults.some(({ effect }) => effect === "cuts-off") || (before.state === "cut-off" && after.state !== "cut-off"),
    );
    const flows = isExplained
      ? []
      : brokenFlows(index, situation, move, "vlan-path", ({ kind }) => kind === "no-reach");
    return [
      ...new Map(found.map((finding) => [finding.message, finding])).values(),
      ...flows.filter(({ certainty }) => certainty === "yes" || found.length === 0),
    ];
  });
}

/** @param faults one fault on a path, or several at the uplinks of one host. */
function faultFinding(
  index: FabricIndex,
  faults: readonly NicFault[],
  severity: "block" | "warn",
  consequence: string,
  affected: readonly string[],
): Finding {
  const texts = faults.map((fault) => faultText(index, fault));
  const path = faults.find((fault) => fault.kind === "path");
  const [fix, advice] = [
    texts.flatMap(({ repair }) => repair),
    texts.find((text) => text.advice !== undefined)?.advice,
  ];
  const causes = path?.reach.gaps.map(gapSubject) ?? texts.map(({ subject }) => subject);
  const when = faults.some(isActive) ? "" : " when the standby uplink takes over";
  return {
    rule: "vlan-path",
    severity,
    certainty: "yes",
    subjects: [...new Set([...causes, ...affected])],
    message: `${[...new Set(texts.map(({ problem }) => problem))].join(", ")}; ${consequence}${path === undefined ? "" : ` from ${path.peer}`}${when}`,
    evidence: faults.slice(0, 1).flatMap((fault) => evidenceOf(index, fault, affected[0] ?? "")),
    ...(fix.length > 0 && { fix }),
    ...(advice !== undefined && { advice }),
    ...(path !== undefined && { gaps: path.reach.gaps }),
  };
}

function evidenceOf(index: FabricIndex, fault: NicFault, segment: string): readonly string[] {
  if (fault.kind === "path")
    return [
      `the path with the fewest settings to fix: ${fault.reach.path.join(" - ")}`,
      ...fault.reach.unread.map((end) => `the VLANs of ${endName(end)} are unknown`),
    ];
  if (fault.kind === "site")
    return [`${segment} is in ${index.segment(segment)?.sites?.join(", ") ?? "no site that is described"}`];
  if (fault.kind === "shut") return ["no other described link carries the VLAN"];
  return [fault.isStandby ? "the uplink is on standby" : "the host may use any active uplink for the VM's frames"];
}

function doubtFinding(
  index: FabricIndex,
  doubt: NicDoubt,
  consequence: string,
  segment: string,
  affected: readonly string[],
): Finding {
  const { subject = segment, why, advice } = doubtText(index, doubt);
  const base = { rule: "vlan-path", severity: "warn", certainty: "unknown", evidence: [why] } as const;
  if (doubt.kind !== "path")
    return { ...base, subjects: [subject, segment, ...affected], message: `${why}; perhaps ${consequence}`, advice };
  const { reach, peer, suspect } = doubt;
  if (suspect !== undefined) {
    const { fix = [], ...finding } = faultFinding(index, [suspect], "warn", `probably ${consequence}`, [
      segment,
      ...affected,
    ]);
    const change = finding.advice ?? listText(fix.map(describeChange));
    return {
      ...finding,
      ...base,
      evidence: [`another path may exist: ${why}`],
      advice: `unless another path carries the VLAN: ${change}`,
    };
  }
  if (reach.kind === "disconnected")
    return {
      ...base,
      subjects: [...affected, segment],
      message: `no described path carries ${segment}: perhaps ${consequence} from ${peer}`,
      advice: "add missing links to the fabric document, or connect the segment",
    };
  const ports = reach.unread.map(endName);
  const isCableUnknown = reach.unread.every((end) => index.port(end)?.hasUnknownCable === true);
  const carrier = isCableUnknown
    ? `the devices connected to ${listText(ports)} carry`
    : `${listText(ports)} ${ports.length === 1 ? "carries" : "carry"}`;
  return {
    ...base,
    subjects: [...ports, segment, ...affected],
    message: `${ports.length === 0 ? why : `it is unknown whether ${carrier} ${segment}`}; perhaps ${consequence} from ${peer}`,
    advice: isCableUnknown
      ? "add the devices connected to these ports to the fabric document"
      : "read the settings of these ports",
  };
}
