/** Turns findings into the numbered problems of a report, with their places in the files and their commands. */
import { checkFabric, endName, renderChanges } from "@trunkline/fabric";
import type { ConfigChange, FabricIndex, Finding } from "@trunkline/fabric";
import type { ReportSources, SourcePlace } from "./sources.ts";

export interface Problem extends Pick<
  Finding,
  "rule" | "severity" | "certainty" | "subjects" | "message" | "evidence"
> {
  /** Counts from 1, the most serious first. */
  readonly number: number;
  /** Devices and ports that cause the problem. */
  readonly causes: readonly { readonly device: string; readonly port?: string }[];
  readonly places: readonly SourcePlace[];
  /** Commands in the syntax of each device's platform. Empty if no fix is proven to be harmless. */
  readonly commands: readonly string[];
  readonly advice?: string;
  /** Less serious findings that the same change fixes. */
  readonly related: readonly Pick<Finding, "rule" | "message">[];
}

type Cause = Problem["causes"][number];

/** Places of one problem. A longer list no longer tells the reader where to start. */
const placesShown = 6;

export function problemsOf(index: FabricIndex, sources: ReportSources): readonly Problem[] {
  const problems: Problem[] = [];
  const hasOnlyVms = index.fabric.endpoints.every(({ kind }) => kind === "vm");
  const relatedByChange = new Map<string, Pick<Finding, "rule" | "message">[]>();
  // An RVTools export does not show the limits of Network I/O Control, so notes about their absence would be guesses.
  const isGuess = ({ rule, severity }: Finding): boolean =>
    rule === "move-network" && severity === "info" && sources.rows.size > 0;
  const findings = checkFabric(index).filter((finding) => !hasOwnSection(index, finding) && !isGuess(finding));
  for (const finding of findings.toSorted((left, right) => rankOf(left) - rankOf(right))) {
    const { rule, severity, certainty, subjects, evidence, fix = [], advice } = finding;
    const message = hasOnlyVms ? finding.message.replaceAll(/(?<=\d )endpoint/g, "VM") : finding.message;
    const keys = fix.map((change) => changeKey(index, change));
    const earlier = keys.every((key) => relatedByChange.has(key)) ? relatedByChange.get(keys[0] ?? "") : undefined;
    if (earlier !== undefined) {
      earlier.push({ rule, message });
      continue;
    }
    const related: Pick<Finding, "rule" | "message">[] = [];
    for (const key of keys) if (!relatedByChange.has(key)) relatedByChange.set(key, related);
    const causes = causesOf(index, finding);
    problems.push({
      number: problems.length + 1,
      rule,
      severity,
      certainty,
      message,
      subjects,
      evidence,
      causes,
      places: placesOf(index, sources, finding, causes),
      commands: withoutRepeatedDevice(renderChanges(index.fabric, fix)),
      advice,
      related,
    });
  }
  return problems;
}

/** Trombones, sprawl and the doubts that unknown cables cause have their own sections. */
function hasOwnSection(index: FabricIndex, { rule, certainty, subjects: [subject = ""] }: Finding): boolean {
  if (rule === "trombone-egress" || rule === "vlan-sprawl") return true;
  const [{ device, port = "" } = { device: "" }] = causesNamed(index, subject);
  return rule === "vlan-path" && certainty !== "yes" && index.port({ device, port })?.hasUnknownCable === true;
}

/** Each change starts with a comment that names its device. One comment is enough for several changes in a row. */
function withoutRepeatedDevice(lines: readonly string[]): readonly string[] {
  let device = "";
  return lines.filter((line) => {
    const isRepeated = line === device;
    if (/^[!#] on /.test(line)) device = line;
    return !isRepeated;
  });
}

const rankOf = ({ severity, certainty }: Finding): number =>
  2 * ["block", "warn", "info"].indexOf(severity) + (certainty === "yes" ? 0 : 1);

/** Changes to different ports of one link group are the same change. */
function changeKey(index: FabricIndex, change: ConfigChange): string {
  if (!("port" in change)) return JSON.stringify(change);
  const port = `${change.port.device}/${index.port(change.port)?.lag ?? change.port.port}`;
  return JSON.stringify({ ...change, port, before: undefined });
}

function causesOf(index: FabricIndex, { rule, fix = [], subjects }: Finding): readonly Cause[] {
  const changed = fix.map((change): Cause => ("port" in change ? change.port : { device: change.device }));
  // Later subjects are the devices that suffer, so only the first subjects of the same kind count.
  const named = subjects.map((subject) => causesNamed(index, subject)).filter((causes) => causes.length > 0);
  const isPort = named[0]?.[0]?.port !== undefined;
  const causes =
    changed.length > 0 && rule !== "undefined-vlan"
      ? changed
      : named.flat().filter(({ port }) => (port !== undefined) === isPort);
  return [...new Map(causes.map((cause) => [`${cause.device}/${cause.port ?? ""}`, cause])).values()];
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
  { rule, subjects, fix = [] }: Finding,
  causes: readonly Cause[],
): readonly SourcePlace[] {
  const rowOf = (key: string): SourcePlace | undefined => {
    const found = rows.get(key);
    return found === undefined ? undefined : { file: found.file, sheet: found.sheet, line: found.row };
  };
  const [subject = ""] = subjects;
  const gateway = subjects.find((name) => index.gateway(name) !== undefined);
  const isAboutMtu = rule === "mtu-path" || fix.some(({ kind }) => kind === "set-mtu");
  const ofCauses = causes.map(({ device, port }): SourcePlace | undefined => {
    const lines = places.get(device);
    if (lines === undefined) return rowOf(endName({ device, port: port ?? subject })) ?? rowOf(device);
    if (port === undefined) {
      const isAboutGateway = gateway !== undefined && rule !== "vlan-path";
      const [firstVlan] = rule === "vlan-path" ? lines.vlans.values() : [];
      return (isAboutGateway ? lines.gateways.get(gateway) : firstVlan) ?? lines.device;
    }
    const own = lines.ports.get(port);
    return isAboutMtu ? (own?.mtu ?? own?.port) : own?.vlans;
  });
  const ofVms = causes.length === 0 ? subjects.map(rowOf) : [];
  const found = [...ofCauses, ...ofVms].filter((place) => place !== undefined);
  return [...new Map(found.map((place) => [JSON.stringify(place), place])).values()].slice(0, placesShown);
}
