/**
 * Imports saved switch configurations, with the neighbour tables, MAC tables and CSV files that lie beside them. The
 * readers turn each configuration into a `SwitchConfig`. network/ then finds cables, pairs, sites, segments and gateways.
 */
import {
  deviceName,
  emptyFabric,
  importError,
  noteList,
  sanitizeFabric,
  sharedVlanLists,
  sortedBy,
  sortedFabric,
  withKnownCables,
} from "@trunkline/fabric";
import type { Device, NoteList, PortHint } from "@trunkline/fabric";
import { TrunklineError, defined } from "@trunkline/model";
import { limits } from "../limits.ts";
import type { ConfigImport, DevicePlaces, FileUse, SavedFile } from "./config-import.ts";
import { Cabling } from "./network/cabling.ts";
import { deviceOf } from "./network/devices.ts";
import { gatewaysOf } from "./network/gateways.ts";
import { cableLink, otvLinks } from "./network/links.ts";
import { domainName, lagNames, peerLinkOf, peersOf } from "./network/pairs.ts";
import { savedFacts } from "./network/saved-facts.ts";
import type { SavedFacts } from "./network/saved-facts.ts";
import { segmentTable } from "./network/segments.ts";
import { areFromLocations, sitesOf } from "./network/sites.ts";
import { switchNames, switchOf } from "./network/switches.ts";
import type { Switch } from "./network/switches.ts";
import { unreadSwitches } from "./network/unread-switches.ts";
import { overlayOf } from "./network/vxlan.ts";
import { readFile } from "./read-files.ts";
import type { FileContent } from "./read-files.ts";
import type { SwitchConfig } from "./switch-config.ts";
import { nameByFolders, routingFiles } from "./file-names.ts";
import { chooseVersion, versionText } from "./versions.ts";
import type { Choice, Rival } from "./versions.ts";

/** @throws fabric.import if no file contains a configuration, or if there are too many interfaces. */
export function importConfigs(files: readonly SavedFile[]): ConfigImport {
  const routing = routingFiles(files);
  const companions = new Set(routing.values());
  const contents = readFiles(
    files.filter((file) => !companions.has(file)),
    routing,
  );
  nameByFolders(contents.flatMap(({ configs }) => configs));
  const imported = importContents(contents);
  const withCommands = (content: FileContent, commands: ReadonlyMap<string, readonly string[]>): FileContent => {
    const file = content.configs.some(({ name }) => commands.has(name))
      ? files.find(({ name }) => name === content.name)
      : undefined;
    if (file === undefined) return content;
    const changed = readFile(
      file,
      routing.get(file.name),
      content.configs.map((config) => withMembers(config, commands.get(config.name) ?? [])),
    );
    for (const [at, config] of changed.configs.entries()) config.name = content.configs[at]?.name ?? config.name;
    return changed;
  };
  const readAgain = (device: string, commands: readonly string[]): Device | undefined => {
    const own = contents.filter(
      ({ name }, at) => name === imported.configs.get(device)?.file || imported.files[at]?.device === device,
    );
    return importContents(
      own.map((content) => withCommands(content, new Map([[device, commands]]))),
    ).fabric.devices.find(({ name }) => name === device);
  };
  return {
    ...imported,
    files: imported.files.flatMap((use) => [
      use,
      ...[routing.get(use.name) ?? []].flat().map(({ name }) => ({ ...use, name })),
    ]),
    readAgain,
    importAgain: (commands) => importContents(contents.map((content) => withCommands(content, commands))),
  };
}

/** IOS and NX-OS copy a setting of a port-channel into the configuration of its members. */
function withMembers({ interfaces }: SwitchConfig, commands: readonly string[]): readonly string[] {
  return commands
    .join("\n")
    .split(/\n(?! )/)
    .flatMap((block) => {
      const [head = "", ...settings] = block.split("\n");
      const members = [...interfaces.values()].filter(
        ({ role, parent, vlansLine }) => role === "port" && vlansLine !== undefined && head === `interface ${parent}`,
      );
      return [head, ...members.map(({ name }) => `interface ${name}`)].flatMap((line) => [line, ...settings]);
    });
}

function importContents(contents: readonly FileContent[]): Omit<ConfigImport, "readAgain" | "importAgain"> {
  const notes = noteList();
  const choices = choicesOf(contents);
  const switches = switchesOf(choices, notes);
  const names = switchNames(switches);
  const facts = savedFacts(contents, names, notes);
  for (const { name, config } of switches)
    if (config.usesVtp === true && !config.showsAllVlans)
      notes.add(
        `${config.file}:${config.line}`,
        `${name} may get its VLANs by VTP, so it is unknown which VLANs it defines`,
      );
  const cabling = new Cabling(switches, names, notes);
  cabling.addStated(facts.neighbours);
  cabling.addDescribedPorts();
  cabling.addPointToPoint();
  cabling.addNamedSwitches();
  const peers = peersOf(switches, cabling, notes);
  for (const [one, peer] of peers) cabling.connectInOrder(peerLinkOf(one), peerLinkOf(peer), "peer-link", false);
  const sites = sitesOf(switches, facts.sites, peers, cabling, notes);
  const { segments, attachments, unplaced } = segmentTable(switches, peers, sites, cabling);
  const gateways = gatewaysOf(attachments);

  const vlans = new Map(segments.map(({ name, vlan }) => [name, vlan]));
  const elected = gateways.flatMap(({ gateway }) =>
    gateway.group === undefined ? [] : [{ gateway, vlan: vlans.get(gateway.segment) ?? 0 }],
  );
  const otv = otvLinks(switches, sites, elected);
  const unread = unreadSwitches(contents, switches, cabling, sites);
  const links = [...cabling.cables.map((cable) => cableLink(cable, sites, elected)), ...otv.links, ...unread.links];

  const context = {
    cabling,
    lags: lagNames(switches, peers),
    listOf: sharedVlanLists(),
    notes,
    overlay: overlayOf(switches, segments, cabling, sites, peers),
  };
  const [attached, loose] = [
    Map.groupBy(attachments, ({ owner }) => owner),
    Map.groupBy(unplaced, ({ owner }) => owner),
  ];
  const built = switches.map((owner) => ({
    owner,
    ...deviceOf(
      owner,
      {
        site: sites.get(owner),
        mlag: domainName(owner, peers),
        attachments: attached.get(owner) ?? [],
        unplaced: (loose.get(owner) ?? []).map(({ config }) => config.name),
      },
      context,
    ),
  }));
  const fabric = withKnownCables({
    ...emptyFabric,
    sites: [...new Set(sites.values())].map((name) => ({ name })),
    segments,
    devices: [...built.map(({ device }) => device), ...otv.overlays, ...unread.devices],
    links,
    gateways: gateways.map(({ gateway }) => gateway),
  });

  const gatewayLines = Map.groupBy(
    gateways.flatMap(({ gateway, lines }) => lines.map((one) => ({ ...one, gateway }))),
    ({ owner }) => owner,
  );
  const places = built.map(({ owner, ports }): readonly [string, DevicePlaces] => {
    const { file, line, vlans: defined } = owner.config;
    return [
      owner.name,
      {
        device: { file, line },
        vlans: new Map(
          [...defined].map(([vlan, setting]) => [vlan, { file: setting.file ?? file, line: setting.line }]),
        ),
        ports,
        gateways: new Map(gatewayLines.get(owner)?.map((one) => [one.gateway.name, { file, line: one.line }])),
      },
    ];
  });
  const unreadLines = new Map(
    switches.map((one) => [one.name, [...one.config.unreadLines, ...context.overlay.doubtsOf(one)]]),
  );
  for (const { name, config } of switches)
    for (const { text, line, file = config.file } of unreadLines.get(name) ?? [])
      notes.add(`${file}:${line}`, `${name} ${text}`);
  for (const {
    message,
    places: [place],
  } of context.overlay.faults.evident.filter(({ isMistake, kind }) => isMistake || kind !== "sessions"))
    notes.add(`${place?.file}:${place?.line}`, message);
  const uses = fileUses(contents, choices, facts);
  for (const { name, why } of uses) if (why !== undefined) notes.add(name, `is not used: ${why}`);
  return {
    fabric: sortedFabric(sanitizeFabric(fabric, notes)),
    notes: notes.sorted(),
    places: new Map(places),
    portHints: portHints(switches, cabling, facts),
    openTrunks: built.flatMap(({ openTrunks }) => openTrunks),
    files: uses,
    unreadLines,
    tunnels: context.overlay.faults,
    configs: new Map(switches.map(({ name, config }) => [name, config])),
    areSitesGuessed: areFromLocations(sites, facts.sites),
  };
}

function readFiles(files: readonly SavedFile[], routing: ReadonlyMap<string, SavedFile>): readonly FileContent[] {
  let interfaces = 0;
  const contents = sortedBy(files, ({ name }) => name).map((file) => {
    const content = readFile(file, routing.get(file.name));
    for (const config of content.configs) interfaces += config.interfaces.size;
    if (interfaces > limits.importedInterfaces)
      throw importError("", `has more than ${limits.importedInterfaces} interfaces`, "Import the network in parts.");
    return content;
  });
  if (contents.some(({ configs }) => configs.length > 0)) return contents;
  const foreign = contents.find(({ unsupported }) => unsupported !== undefined);
  const error = importError(
    foreign?.name ?? (files.length === 1 ? (files[0]?.name ?? "") : ""),
    foreign === undefined
      ? "contains no switch configuration"
      : `is a configuration of ${foreign.unsupported}, which is not supported`,
    "Use the running configurations of Cisco IOS or NX-OS, Arista EOS, Aruba AOS-CX, Dell OS10, Junos or Cumulus Linux.",
  );
  const details = { ...error.details, hasNoConfiguration: true, unsupported: foreign?.unsupported ?? null };
  throw new TrunklineError(error.code, error.message, { details, hint: error.hint });
}

function choicesOf(contents: readonly FileContent[]): readonly Choice[] {
  const configs = contents.flatMap((content) => content.configs);
  for (const config of configs) config.name = deviceName(config.name);
  const choices = [...Map.groupBy(configs, ({ name }) => name.toLowerCase()).values()].flatMap(([first, ...others]) =>
    first === undefined ? [] : [chooseVersion([first, ...others])],
  );
  return sortedBy(choices, ({ chosen }) => chosen.name);
}

function switchesOf(choices: readonly Choice[], notes: NoteList): readonly Switch[] {
  const configs = choices.map(({ chosen }) => chosen);
  for (const { name, file, remarks } of configs)
    for (const { line, message } of remarks) notes.add(`${file}:${line}`, `${name} ${message}`);
  return configs.map(switchOf);
}

const rivalReasons: Readonly<Record<Rival["relation"], (chosen: SwitchConfig) => string>> = {
  equal: ({ file, name }) => `${file} is the same configuration of ${name}`,
  older: ({ file, name }) => `${file} is a newer configuration of ${name}`,
  unordered: ({ file, name }) =>
    `${file} is a different configuration of ${name}, and it is unknown which one is newer`,
  "other-switch": ({ file, name }) => `${file} has the same host name ${name}, but may be another switch`,
};

function fileUses(contents: readonly FileContent[], choices: readonly Choice[], facts: SavedFacts): readonly FileUse[] {
  const used = Map.groupBy(choices, ({ chosen }) => chosen.file);
  const rivals = Map.groupBy(
    choices.flatMap(({ chosen, rivals: own }) => own.map((rival) => ({ ...rival, chosen }))),
    ({ config }) => config.file,
  );
  return contents.map(({ name, unsupported, unsupportedName, isEmpty }): FileUse => {
    const [own = [], replaced = []] = [used.get(name), rivals.get(name)];
    // A log of several switches may be the source of one, and leave the version of another open.
    const open = replaced.find(({ relation }) => relation === "unordered" || relation === "other-switch");
    if (open !== undefined) return { name, kind: "unused", why: rivalReasons[open.relation](open.chosen) };
    const versions = own.flatMap((choice) => {
      const text = versionText(choice);
      return text === undefined ? [] : [`${choice.chosen.name}: ${text}`];
    });
    if (own[0] !== undefined)
      return defined({
        name,
        kind: "configuration",
        device: own[0].chosen.name,
        version: versions.join("; ") || undefined,
      } as const);
    if (isEmpty === true) return { name, kind: "unused", why: "it is empty, as after a failed backup" };
    const [rival] = replaced;
    const why =
      rival !== undefined
        ? rivalReasons[rival.relation](rival.chosen)
        : unsupported !== undefined
          ? `it is a configuration of ${unsupported}, which is not supported`
          : "it is not a configuration, a neighbour table, a MAC table, a whole VLAN table or a CSV of cables or sites";
    if (unsupportedName !== undefined) return { name, kind: "unused", why, device: deviceName(unsupportedName) };
    return (
      facts.uses.get(name) ?? { name, kind: "unused", why, content: rival === undefined ? "unrelated" : "replaced" }
    );
  });
}

function portHints(switches: readonly Switch[], cabling: Cabling, facts: SavedFacts): readonly PortHint[] {
  return switches.flatMap(({ name, ports }) =>
    ports.flatMap((port) => {
      const macs = facts.macs.get(port);
      const evidence = defined({
        description: port.own.description,
        lagDescription: port.logical === port.own ? undefined : port.logical.description,
        neighbour: cabling.neighbours.get(port),
        macs: macs === undefined ? undefined : [...new Set(macs)],
      });
      return cabling.farEnd(port) !== undefined || Object.keys(evidence).length === 0
        ? []
        : [{ device: name, port: port.name, ...evidence }];
    }),
  );
}
