/** Turns findings into the numbered problems of a report, with their places in the files and their commands. */
import { bridgeName, checkFabric, endName, rangeText, segmentTopology } from "@trunkline/fabric";
import type { ConfigChange, FabricIndex, Finding } from "@trunkline/fabric";
import { append, countText, listText } from "@trunkline/model";
import type { ProblemRule, SettingFinding } from "../settings/setting-finding.ts";
import { remediesOf } from "./proven-commands.ts";
import type { FindingGroup } from "./proven-commands.ts";
import type { ReportSources, SourcePlace } from "./sources.ts";

export interface Problem extends Pick<Finding, "severity" | "certainty" | "subjects" | "message" | "evidence"> {
  /** Counts from 1, the most serious first. */
  readonly number: number;
  readonly rule: ProblemRule;
  /** Devices and ports that cause the problem. */
  readonly causes: readonly { readonly device: string; readonly port?: string }[];
  readonly places: readonly SourcePlace[];
  /** Commands in the syntax of each device's platform. Empty if no fix is proven to be harmless. */
  readonly commands: readonly string[];
  readonly advice?: string;
  /** Other findings with the same cause. */
  readonly related: readonly Pick<Problem, "rule" | "message">[];
}

type Cause = Problem["causes"][number];

/** Places of a problem without a repair. A longer list no longer tells the reader where to start. */
const placesShown = 6;
const vlansNamed = 8;

/** @param further findings about settings, and about anything else that the rules of the fabric do not report. */
export function problemsOf(
  index: FabricIndex,
  sources: ReportSources,
  further: readonly SettingFinding[],
): readonly Problem[] {
  const hasOnlyVms = index.fabric.endpoints.every(({ kind }) => kind === "vm");
  const worded = (message: string): string => (hasOnlyVms ? message.replaceAll(/(?<=\d )endpoint/g, "VM") : message);
  // An RVTools export does not show the limits of Network I/O Control, so notes about their absence would be guesses.
  const isGuess = ({ rule, severity }: Finding): boolean =>
    rule === "move-network" && severity === "info" && sources.rows.size > 0;
  const findings = withoutDownRouters(index, checkFabric(index)).filter(
    (finding) => !hasOwnSection(index, finding) && !isGuess(finding),
  );
  const groups = groupsOf(index, [...findings, ...further]).toSorted(
    (left, right) => rankOf(worstOf(left)) - rankOf(worstOf(right)),
  );
  const remedies = remediesOf(index, sources, groups);
  return groups.map((group, at): Problem => {
    const [first, ...others] = group;
    const alike = group.filter(({ rule, explains }) =>
      first.explains === undefined ? rule === first.rule : explains !== undefined,
    );
    const { severity, certainty } = worstOf(group);
    const { commands = [], advice } = remedies.get(group) ?? {};
    return {
      number: at + 1,
      rule: first.rule,
      severity,
      certainty,
      message: `${worded(first.message)}${blockedBypass(index, first)}${first.rule === "duplicate" ? furtherAddresses(alike) : furtherVlans(index, alike)}`,
      subjects: [...new Set(group.flatMap(({ subjects }) => subjects))],
      evidence: first.evidence,
      causes: distinct(alike.flatMap((finding) => causesOf(index, finding))),
      places: distinct(
        alike.flatMap((finding) => finding.places ?? placesOf(index, sources, finding, causesOf(index, finding))),
      ).slice(0, commands.length > 0 ? undefined : placesShown),
      commands,
      advice: [advice, first.advice].filter(Boolean).join("; ") || undefined,
      related: distinct(
        others
          .filter(({ message }) => message !== first.message)
          .map(({ rule, message }) => ({ rule, message: worded(message) })),
      ),
    };
  });
}

/** A router that lacks the VLAN is not a second active one: its SVI is down, which is reported itself. */
function withoutDownRouters(index: FabricIndex, findings: readonly Finding[]): readonly Finding[] {
  const lacking = findings.filter(({ rule, severity }) => rule === "undefined-vlan" && severity !== "info");
  return findings.filter(({ rule, subjects: [name = ""] }) => {
    const { segment = "", members = [] } = (rule === "fhrp-election" ? index.gateway(name) : undefined) ?? {};
    const isDown = (device: string) =>
      lacking.some(({ subjects }) => subjects.includes(segment) && subjects.includes(device));
    return members.length !== 2 || !members.some(({ device }) => isDown(device));
  });
}

const distinct = <Item>(items: readonly Item[]): readonly Item[] => [
  ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
];

const worstOf = (group: FindingGroup): SettingFinding =>
  group.reduce((worst, one) => (rankOf(one) < rankOf(worst) ? one : worst));

/** With one tree for several VLANs, the link that has the VLAN can be the blocked one. */
function blockedBypass(index: FabricIndex, { rule, certainty, subjects }: SettingFinding): string {
  const segment = subjects.find((subject) => index.segment(subject) !== undefined);
  if (rule !== "vlan-path" || certainty !== "yes" || segment === undefined) return "";
  const { blocked, components } = segmentTopology(index, segment);
  const ports = blocked.flatMap(({ reason, at, links: [id = ""] }) => {
    const { a, b } = index.link(id) ?? {};
    const [near = [], far = []] = [a, b].map((end) =>
      components.find((devices) => devices.includes(end?.device ?? "")),
    );
    const wouldHelp = near !== far && [...near, ...far].some((device) => subjects.includes(device));
    return reason === "spanning-tree" && wouldHelp ? [endName(at)] : [];
  });
  return ports.length === 0 ? "" : `; spanning tree blocks the other path with this VLAN at ${listText(ports)}`;
}

const furtherAddresses = ({ length }: readonly SettingFinding[]): string =>
  length < 2 ? "" : `; the same holds for ${countText(length - 1, "more address", "more addresses")}`;

function furtherVlans(index: FabricIndex, findings: readonly SettingFinding[]): string {
  const [own = [], ...others] = findings.map(({ subjects }) =>
    subjects.flatMap((name) => index.segment(index.gateway(name)?.segment ?? name)?.vlan ?? []),
  );
  const further = others.flat().filter((vlan) => !own.includes(vlan));
  const count = new Set(further).size;
  if (count > vlansNamed) return `; the same holds for ${count} more VLANs`;
  return count === 0 ? "" : `; the same holds for VLAN ${rangeText(further).replaceAll(",", ", ")}`;
}

/** Findings have one cause if a setting explains them, if one change fixes them, or if one rule names the same interfaces. */
function groupsOf(index: FabricIndex, findings: readonly SettingFinding[]): readonly FindingGroup[] {
  const byCause = new Map<string, [SettingFinding, ...SettingFinding[]]>();
  const causeOfChange = new Map<string, string>();
  // Two routers are both active because of the gap in their VLAN.
  const causeOfGap = new Map<string | undefined, string>();
  const causeOfSplit = ({ rule, severity, subjects: [gateway = ""] }: SettingFinding): string | undefined =>
    rule === "fhrp-election" && severity === "warn" ? causeOfGap.get(index.gateway(gateway)?.segment) : undefined;
  const settings = findings.filter(({ explains }) => explains !== undefined);
  const keyOf = ({ cause, message }: SettingFinding): string => cause ?? message;
  for (const setting of settings) append(byCause, keyOf(setting), setting);
  for (const finding of findings
    .filter(({ explains }) => explains === undefined)
    .sort((left, right) => rankOf(left) - rankOf(right))) {
    const changes = (finding.fix ?? []).map((change) => changeKey(index, change));
    const sameFix = changes.every((key) => causeOfChange.has(key)) ? causeOfChange.get(changes[0] ?? "") : undefined;
    const explained = settings.filter(({ explains }) => explains?.(finding) === true).map(keyOf);
    for (const cause of explained.length > 0
      ? new Set(explained)
      : [sameFix ?? causeOfSplit(finding) ?? causeKey(index, finding)]) {
      append(byCause, cause, finding);
      const isBetweenSwitches =
        finding.rule === "vlan-path" &&
        finding.severity === "block" &&
        !causesOf(index, finding).some((one) => facesHost(index, one));
      if (isBetweenSwitches) for (const subject of finding.subjects) causeOfGap.set(subject, cause);
      for (const key of changes) if (!causeOfChange.has(key)) causeOfChange.set(key, cause);
    }
  }
  return [...byCause.values()].filter(
    (group) =>
      group[0].needsEffect !== true ||
      group.some(({ severity, explains }) => explains === undefined && severity !== "info"),
  );
}

const facesHost = (index: FabricIndex, { device, port }: Cause): boolean =>
  index
    .linksOf(device)
    .some(
      ({ near, far }) => near.port === port && [near, far].some((end) => index.device(end.device)?.kind === "host"),
    );

function causeKey(index: FabricIndex, finding: SettingFinding): string {
  const { rule, severity, certainty, subjects, message, advice, fix } = finding;
  const kind = [rule, severity === "info", certainty, fix === undefined].join();
  const bridges = subjects.map((subject) => bridgeName(index, subject.split("/")[0] ?? ""));
  if (rule === "fhrp-election" || rule === "port-guard")
    return [kind, advice, bridges.slice(1), rule === "port-guard" && bridges[0]].join("\n");
  if (rule === "duplicate" && index.link(subjects[0] ?? "") === undefined)
    return [kind, advice, subjects.slice(1)].join("\n");
  if (rule === "channel") return [kind, advice, bridges.sort()].join("\n");
  const causes = ["vlan-path", "mtu-path", "trunk-symmetry", "peer-link", "fhrp-half-filtered"].includes(rule)
    ? causesOf(index, finding)
    : [];
  const interfaces = causes.map(({ device, port = "" }) => {
    const lag = index.port({ device, port })?.lag;
    return lag === undefined ? `${device}/${port}` : `${bridgeName(index, device)}/${lag}`;
  });
  return [kind, ...(interfaces.length === 0 ? [message] : new Set(interfaces.sort()))].join("\n");
}

/** Trombones, sprawl and the doubts that unknown cables cause have their own sections. */
function hasOwnSection(index: FabricIndex, { rule, certainty, subjects: [subject = ""] }: Finding): boolean {
  if (rule === "trombone-egress" || rule === "vlan-sprawl") return true;
  const [{ device, port = "" } = { device: "" }] = causesNamed(index, subject);
  return rule === "vlan-path" && certainty !== "yes" && index.port({ device, port })?.hasUnknownCable === true;
}

const rankOf = ({ severity, certainty }: SettingFinding): number =>
  2 * ["block", "warn", "info"].indexOf(severity) + (certainty === "yes" ? 0 : 1);

/** Changes to different ports of one link group are the same change. */
function changeKey(index: FabricIndex, change: ConfigChange): string {
  if (!("port" in change)) return JSON.stringify(change);
  const port = `${change.port.device}/${index.port(change.port)?.lag ?? change.port.port}`;
  return JSON.stringify({ ...change, port, before: undefined });
}

function causesOf(index: FabricIndex, { rule, fix = [], subjects }: SettingFinding): readonly Cause[] {
  const changed = fix.map((change): Cause => ("port" in change ? change.port : { device: change.device }));
  // Later subjects are the devices that suffer, so only the first subjects of the same kind count.
  const named = subjects.map((subject) => causesNamed(index, subject)).filter((causes) => causes.length > 0);
  const isPort = named[0]?.[0]?.port !== undefined;
  const causes =
    changed.length > 0 && rule !== "undefined-vlan"
      ? changed
      : named.flat().filter(({ port }) => (port !== undefined) === isPort);
  return causes;
}

function causesNamed(index: FabricIndex, subject: string): readonly Cause[] {
  if (index.device(subject) !== undefined) return [{ device: subject }];
  const link = index.link(subject);
  if (link !== undefined) return [link.a, link.b];
  const [, device = "", port = ""] = /^([^/]+)\/(.+)$/.exec(subject) ?? [];
  if (index.port({ device, port }) !== undefined) return [{ device, port }];
  const members = index.device(device)?.ports.filter(({ lag, lagInterface }) => lag === port || lagInterface === port);
  return members?.map(({ name }) => ({ device, port: name })) ?? [];
}

function placesOf(
  index: FabricIndex,
  { places, rows }: ReportSources,
  { rule, subjects, fix = [] }: SettingFinding,
  causes: readonly Cause[],
): readonly SourcePlace[] {
  const rowOf = (key: string): SourcePlace | undefined => {
    const found = rows.get(key);
    return found === undefined ? undefined : { file: found.file, sheet: found.sheet, line: found.row };
  };
  const [subject = ""] = subjects;
  const gateway = subjects.find((name) => index.gateway(name) !== undefined);
  const isAboutMtu = rule === "mtu-path" || fix.some(({ kind }) => kind === "set-mtu");
  const ofCauses = causes.flatMap(({ device, port }): SourcePlace | readonly SourcePlace[] | undefined => {
    const lines = places.get(device);
    if (lines === undefined) return rowOf(endName({ device, port: port ?? subject })) ?? rowOf(device);
    if (port === undefined) {
      const isAboutGateway = gateway !== undefined && rule !== "vlan-path";
      const [firstVlan] = rule === "vlan-path" ? lines.vlans.values() : [];
      return (isAboutGateway ? lines.gateways.get(gateway) : firstVlan) ?? lines.device;
    }
    const own = lines.ports.get(port);
    if (isAboutMtu) return own?.mtu ?? own?.port;
    return own?.repeatedVlans ?? own?.vlans;
  });
  const gatewayPlaces = (subject: string) => {
    const { name = "", members = [] } = index.gateway(subject.replace(/^gateway /, "")) ?? {};
    return members.map(({ device }) => places.get(device)?.gateways.get(name));
  };
  const ofVms = causes.length === 0 ? [...subjects.map(rowOf), ...subjects.flatMap(gatewayPlaces)] : [];
  return [...ofCauses, ...ofVms].filter((place) => place !== undefined);
}
