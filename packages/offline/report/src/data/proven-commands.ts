/**
 * Writes the commands of all problems, and proves them as printed: each switch is read again with the text appended, in
 * both orders. The problems must then be gone, and no path may be lost. A device without a saved configuration gets
 * the change in the fabric instead.
 */
import {
  applyChanges,
  carries,
  checkRepaired,
  describeChange,
  indexFabric,
  listed,
  lostPaths,
  objectionText,
  passing,
  platformOf,
  renderChanges,
  tagSent,
  vlanPortOf,
} from "@trunkline/fabric";
import type { ConfigChange, Device, Fabric, FabricIndex, Port } from "@trunkline/fabric";
import type { LeafFault } from "@trunkline/importers";
import { settingsAt } from "../settings/setting-finding.ts";
import type { SettingFinding, TypedCommands } from "../settings/setting-finding.ts";
import type { ReportSources } from "./sources.ts";
import { concerns, isAccepted } from "./unread-lines.ts";

/** The findings of one cause. The first gives the words. */
export type FindingGroup = readonly [SettingFinding, ...SettingFinding[]];

export interface Remedy {
  readonly commands: readonly string[];
  readonly advice?: string | undefined;
}

interface Draft {
  readonly group: FindingGroup;
  readonly changes: readonly ConfigChange[];
  readonly texts: readonly TypedCommands[];
}

/** Each round drops the drafts that fail, and proves the rest again. */
const rounds = 3;

const deviceOf = (change: ConfigChange): string => ("port" in change ? change.port.device : change.device);

export function remediesOf(
  index: FabricIndex,
  sources: ReportSources,
  groups: readonly FindingGroup[],
): ReadonlyMap<FindingGroup, Remedy> {
  const remedies = new Map<FindingGroup, Remedy>();
  let drafts = groups.map((group) => draftOf(index, sources, group)).filter(({ texts }) => texts.length > 0);
  const drop = (reasonFor: (draft: Draft) => string | undefined): void => {
    for (const draft of drafts) {
      const why = reasonFor(draft);
      const words = draft.changes.map(describeChange).join(", ");
      if (why !== undefined)
        remedies.set(draft.group, { commands: [], advice: [words, why].filter(Boolean).join("; ") });
    }
    drafts = drafts.filter(({ group }) => !remedies.has(group));
  };
  drop(({ changes }) => changes.map((change) => obstacleTo(index, sources, change)).find(Boolean));
  for (let round = 1, count = 0; drafts.length !== count; round += 1) {
    count = drafts.length;
    if (count > 0) drop(round > rounds ? () => unproven : prove(index, sources, drafts));
  }
  for (const { group, changes, texts } of drafts)
    remedies.set(group, {
      commands: texts.flatMap(({ lines }) => lines),
      advice: changes.some(({ kind }) => kind === "set-mtu") ? "a change of the MTU can interrupt the link" : undefined,
    });
  return remedies;
}

const unproven = "no commands are given, because their effect could not be proven";

function draftOf(index: FabricIndex, sources: ReportSources, group: FindingGroup): Draft {
  const { explains, tunnel } = group[0];
  const typed = tunnel === undefined ? group[0].typed : tunnelCommands(group);
  if (explains !== undefined) {
    const isWritable = typed !== undefined && platformOf(index.device(typed.device)) !== undefined;
    return {
      group,
      changes: [],
      texts: isWritable
        ? [
            {
              ...typed,
              lines: [
                `${/^(?:set|net|nv) /.test(typed.lines[0] ?? "") ? "#" : "!"} on ${typed.device}`,
                ...typed.lines,
              ],
            },
          ]
        : [],
    };
  }
  const changes = merged(
    index,
    sources,
    group.flatMap(({ fix = [] }) => fix),
  );
  const texts = [...Map.groupBy(changes, deviceOf)].map(([device, own]) => ({
    device,
    lines: withoutRepeatedHeads(renderChanges(index.fabric, own)),
  }));
  return { group, changes, texts };
}

/** A separation that may be intended gets commands only if it cuts a known host off. */
const sureTunnels = (group: FindingGroup): readonly SettingFinding[] =>
  group.filter(
    ({ tunnel, certainty, explains }) =>
      tunnel !== undefined &&
      (certainty === "yes" || group.some((effect) => effect.certainty === "yes" && explains?.(effect) === true)),
  );

function tunnelCommands(group: FindingGroup): TypedCommands | undefined {
  const texts = new Set(sureTunnels(group).map(({ typed }) => typed?.lines.join("\n") ?? ""));
  if (texts.size === 0 || texts.has("")) return undefined;
  const lines = withoutRepeatedHeads([...texts].flatMap((text) => text.split("\n")));
  const commit = { net: "net commit", nv: "nv config apply" }[lines[0]?.split(" ")[0] ?? ""];
  return { device: group[0].typed?.device ?? "", lines: commit === undefined ? lines : [...lines, commit] };
}

/** Gives each port one MTU, and an access port one list with all its new VLANs. */
function merged(index: FabricIndex, sources: ReportSources, changes: readonly ConfigChange[]): readonly ConfigChange[] {
  const keyOf = (change: ConfigChange): string =>
    "port" in change
      ? `${change.kind} ${change.port.device}/${change.kind === "set-mtu" ? change.port.port : vlanPortOf(index.fabric, change.port)}`
      : JSON.stringify(change);
  return [...Map.groupBy(changes, keyOf).values()].flatMap((own): readonly ConfigChange[] => {
    const [first] = own;
    if (first?.kind === "set-mtu") {
      const mtu = Math.max(...own.map((one) => ("mtu" in one ? (one.mtu ?? 0) : 0)));
      // The switched ports of some Nexus models accept only the jumbo MTU of the system.
      const ports =
        settingsAt(sources, first.port)?.config.platform === "nx-os"
          ? (index.device(first.port.device)?.ports ?? [])
          : [];
      return [{ ...first, mtu: Math.max(mtu, ...ports.map((port) => (port.isRouted === true ? 0 : (port.mtu ?? 0)))) }];
    }
    if (first?.kind !== "allow-vlan") return first?.kind === "define-vlan" ? [first] : own;
    const { port, before } = first;
    const trunks = listed(own.flatMap((one) => ("vlan" in one ? one.vlan : [])));
    if (before.kind !== "access") return trunks.map((vlan) => ({ ...first, vlan }));
    return [{ kind: "set-vlans", port, before, vlans: { kind: "trunk", trunks, native: before.tag } }];
  });
}

/** Each change names its device and its interface. Once is enough for several changes in a row. */
function withoutRepeatedHeads(lines: readonly string[]): readonly string[] {
  let head = "";
  return lines.filter((line, at) => {
    if (/^[!#] /.test(line)) return lines.indexOf(line) === at;
    const isRepeated = line === head && line.startsWith("interface ");
    if (!line.startsWith(" ")) head = line;
    return !isRepeated;
  });
}

/** Returns the reason why the device would refuse the command, or why it belongs elsewhere. */
function obstacleTo(index: FabricIndex, sources: ReportSources, change: ConfigChange): string | undefined {
  const device = deviceOf(change);
  if (platformOf(index.device(device)) === undefined)
    return `Trunkline writes no commands for the platform of ${device}`;
  if (!("port" in change))
    return sources.switches?.configs.get(device)?.usesVtp === true
      ? "with VTP, define the VLAN on the server, and check that it arrives"
      : undefined;
  const { config, logical } = settingsAt(sources, change.port) ?? {};
  if (logical?.profile !== undefined)
    return `make the change in the profile ${logical.profile.name}, which other ports may use too`;
  if (
    change.kind === "set-mtu" &&
    config?.platform === "ios" &&
    logical?.mtuLine === undefined &&
    logical?.vlans.kind !== "routed"
  )
    return `${device} takes the MTU from "system mtu", whose change may need a reload`;
  return undefined;
}

/** Returns a function that gives the reason why a draft fails. */
function prove(
  index: FabricIndex,
  sources: ReportSources,
  drafts: readonly Draft[],
): (draft: Draft) => string | undefined {
  const isSaved = (device: string): boolean => sources.switches?.configs.has(device) === true;
  const byDevice = Map.groupBy(
    drafts
      .filter((draft) => !isOfTunnel(draft))
      .flatMap(({ texts }) => texts)
      .filter(({ device }) => isSaved(device)),
    ({ device }) => device,
  );
  const changed = new Map([...byDevice].map(([name, texts]) => [name, deviceAfter(index, sources, name, texts)]));
  const tunnels = drafts.some(isOfTunnel) ? tunnelsAfter(index, sources, drafts) : undefined;
  const isHarmful = (draft: Draft): boolean =>
    isOfTunnel(draft)
      ? tunnels?.isRepaired(draft) !== true
      : draft.texts.some(({ device }) => isSaved(device) && changed.get(device) === undefined);
  if (drafts.some(isHarmful)) return (draft) => (isHarmful(draft) ? unproven : undefined);
  const described = applyChanges(
    index.fabric,
    drafts.flatMap(({ changes }) => changes).filter((change) => !isSaved(deviceOf(change))),
  );
  const fabric = {
    ...described,
    devices: described.devices.map((device) => ({
      ...(changed.get(device.name) ?? device),
      ...tunnels?.changes.get(device.name),
    })),
  };
  const touched = touchedSegments(index, fabric);
  const after = indexFabric(fabric);
  const objections = lostPaths(index, after, touched);
  if (objections.length > 0) return () => `together with the other changes, ${objectionText(objections)}`;
  const keyOf = ({ rule, subjects }: SettingFinding): string =>
    [rule, subjects[0], subjects.find((subject) => index.segment(subject) !== undefined)].join("\n");
  const named = drafts
    .flatMap(({ group }) => group.flatMap(({ subjects }) => subjects))
    .filter((subject) => index.segment(subject) !== undefined);
  const left = new Set(
    checkRepaired(after, new Set(named))
      .filter(({ severity, certainty }) => severity !== "info" && certainty === "yes")
      .map(keyOf),
  );
  return ({ group }) => (group.some((finding) => left.has(keyOf(finding))) ? unproven : undefined);
}

const isOfTunnel = ({ group }: Draft): boolean => group[0].tunnel !== undefined;

/** A tunnel has two ends, so all switches are imported again. Undefined if the result depends on the order. */
function tunnelsAfter(index: FabricIndex, sources: ReportSources, drafts: readonly Draft[]) {
  const { switches } = sources;
  const texts = drafts.flatMap((draft) => draft.texts);
  const [after, reversed] = [texts, texts.toReversed()].map((order) =>
    switches?.importAgain(
      new Map(
        [...Map.groupBy(order, ({ device }) => device)].map(([name, own]) => [name, own.flatMap(({ lines }) => lines)]),
      ),
    ),
  );
  if (switches === undefined || after === undefined || !isSame(after.fabric.devices, reversed?.fabric.devices))
    return undefined;
  const isNew = ({ leaf, segment }: LeafFault): boolean => switches.tunnels.of(leaf, segment).length === 0;
  if (after.tunnels.evident.some(isNew)) return undefined;
  const isGone = ({ leaf, device, segment }: LeafFault): boolean =>
    after.tunnels.of(leaf, segment).length === 0 &&
    after.unreadLines
      .get(device)
      ?.some(
        (line) =>
          line.port === undefined && !isAccepted(sources, line) && concerns(line, index.vlanOf(segment, device) ?? 0),
      ) !== true;
  const changed = after.fabric.devices.filter(
    ({ name, vtep }) => vtep !== undefined && !isSame(vtep, index.device(name)?.vtep),
  );
  return {
    changes: new Map(changed.map(({ name, vtep, vlans }) => [name, { vtep, vlans }])),
    isRepaired: ({ group }: Draft): boolean =>
      sureTunnels(group).every(({ tunnel }) => tunnel !== undefined && isGone(tunnel)),
  };
}

/** Undefined if the commands change nothing that is read, depend on their order, or take something away. */
function deviceAfter(
  index: FabricIndex,
  { switches }: ReportSources,
  name: string,
  texts: readonly TypedCommands[],
): Device | undefined {
  const read = (some: readonly TypedCommands[]) =>
    switches?.readAgain(
      name,
      some.flatMap(({ lines }) => lines),
    );
  const [device, before, after] = [index.device(name), read([]), read(texts)];
  if (
    device === undefined ||
    before === undefined ||
    after?.ports.length !== before.ports.length ||
    isSame(before, after)
  )
    return undefined;
  if (
    texts.length > 1 &&
    (!isSame(after, read(texts.toReversed())) || texts.some((text) => isSame(before, read([text]))))
  )
    return undefined;
  // A switch that is read alone has no segments for its routed links, so only changed VLANs are taken over.
  const edited = new Map(
    after.ports.flatMap((port, at) => {
      const old = before.ports[at];
      const kept = isSame(port.vlans, old?.vlans) ? index.port({ device: name, port: port.name })?.vlans : undefined;
      return isSame(port, old) ? [] : [[port.name, { ...port, vlans: kept ?? port.vlans }] as const];
    }),
  );
  if (!device.ports.every((port) => keepsTraffic(index, name, port, edited.get(port.name)))) return undefined;
  const ports = device.ports.map((port) => {
    const { vlans, mtu } = edited.get(port.name) ?? port;
    return { ...port, vlans, mtu };
  });
  return { ...device, ports, vlans: isSame(before.vlans, after.vlans) ? device.vlans : after.vlans };
}

const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);

function keepsTraffic(index: FabricIndex, device: string, before: Port, after: Port | undefined): boolean {
  if (after === undefined) return true;
  const far = index.linksOf(device).find(({ near }) => near.port === before.name)?.farPort?.vlans;
  const passed = (vlan: number): boolean => far === undefined || carries(far, vlan) !== "no";
  return (
    after.vlans.kind !== "unknown" &&
    (after.mtu ?? 0) >= (before.mtu ?? 0) &&
    listed(passing(before.vlans))
      .filter(passed)
      .every((vlan) => tagSent(before.vlans, vlan) === tagSent(after.vlans, vlan))
  );
}

const islandOf = ({ vtep }: Device, vlan: number): string | undefined =>
  vtep?.vlans?.includes(vlan) === false
    ? undefined
    : (vtep?.islands?.find(({ vlans }) => vlans.includes(vlan))?.name ?? "");

function touchedSegments(index: FabricIndex, { devices, segments }: Fabric): readonly string[] {
  const names = devices.flatMap((after) => {
    const before = index.device(after.name) ?? after;
    if (before.ports === after.ports && before.vlans === after.vlans && before.vtep === after.vtep) return [];
    const ports = after.ports
      .map(({ vlans }, at) => [before.ports[at]?.vlans ?? vlans, vlans] as const)
      .filter(([old, vlans]) => old !== vlans);
    const differs = (vlan = 0): boolean =>
      before.vlans?.includes(vlan) !== after.vlans?.includes(vlan) ||
      islandOf(before, vlan) !== islandOf(after, vlan) ||
      ports.some(([old, vlans]) => tagSent(old, vlan) !== tagSent(vlans, vlan));
    return segments.map(({ name }) => name).filter((name) => differs(index.vlanOf(name, after.name)));
  });
  return [...new Set(names)];
}
